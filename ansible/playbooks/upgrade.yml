---
# Brings the packages up to date: the coordinators first, one after the other, then the probes, one region after the other.
# After each step every monitor has to have its votes again before the next begins; a failure stops it all there. Monitors that
# lacked votes before it began are not waited for.
- name: Look for variables that have no effect
  ansible.builtin.import_playbook: variables.yml

- name: Who can be reached
  hosts: quorate_coordinator:quorate_probes
  strategy: linear
  become: true
  gather_subset: ["!all"]

- name: Coordinator
  hosts: quorate_coordinator
  strategy: linear
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: See which monitors lack votes already
      quorate.quorate.quorum:
        wait: 0
        fail: false
      register: quorate_upgrade_before
      # Before a rollback, the coordinator may have failed, or have been stopped for 'quorate-coordinator rollback'.
      failed_when: quorate_upgrade_before is failed and not quorate_packages_allow_downgrade | default(false) | bool

    # The last one mostly stands by. So the one that works hands over once.
    - name: Upgrade one coordinator after the other
      ansible.builtin.include_tasks: tasks/upgrade_coordinator.yml
      loop: "{{ ansible_play_hosts_all | reverse }}"
      loop_control:
        loop_var: quorate_upgrade_coordinator
      when: inventory_hostname == quorate_upgrade_coordinator

- name: Probes, one region after the other
  hosts: quorate_probes
  strategy: linear
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: See which monitors of the external coordinator lack votes already
      quorate.quorate.quorum:
        wait: 0
        fail: false
        external: "{{ quorate_external_coordinator }}"
      delegate_to: "{{ quorate_probe_coordinator | default('localhost') or inventory_hostname }}"
      run_once: true
      register: quorate_upgrade_external
      when: quorate_external_coordinator | default({}) | length > 0

    - name: Upgrade the probes of a region
      ansible.builtin.include_tasks: tasks/upgrade_region.yml
      loop: "{{ ansible_play_hosts_all | map('extract', hostvars, 'quorate_probe_region') | unique | sort }}"
      loop_control:
        loop_var: quorate_upgrade_region
      when: quorate_probe_region == quorate_upgrade_region

- name: Command line
  hosts: quorate_cli:!quorate_coordinator
  strategy: linear
  gather_facts: false
  tasks:
    - name: Name the hosts whose command line is not upgraded
      ansible.builtin.debug:
        msg: To upgrade the command line on {{ ansible_play_hosts | join(', ') }}, run 'ansible-playbook quorate.quorate.site --tags cli'
      run_once: true
