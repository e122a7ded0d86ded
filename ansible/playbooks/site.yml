---
# Everything: coordinators, one after the other, then the probes and the monitors. A second run changes nothing.
- name: Look for variables that have no effect
  ansible.builtin.import_playbook: variables.yml

- name: Coordinator
  hosts: quorate_coordinator
  serial: 1
  become: true
  gather_subset: ["!all"]
  tags: [coordinator]
  roles:
    - quorate.quorate.coordinator

- name: Probes
  ansible.builtin.import_playbook: probes.yml

- name: Command line
  hosts: quorate_cli
  become: true
  gather_subset: ["!all"]
  tags: [cli]
  roles:
    - quorate.quorate.cli

- name: Monitors
  hosts: quorate_coordinator
  serial: 1
  become: true
  gather_facts: false
  tags: [monitors]
  tasks:
    - name: Register secrets, objects and API keys
      ansible.builtin.include_role:
        name: quorate.quorate.coordinator
        tasks_from: register
