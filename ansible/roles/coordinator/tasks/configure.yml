---
- name: See whether its state is in PostgreSQL
  ansible.builtin.command: grep -c '^store. *postgresql' /etc/quorate/coordinator.yml
  register: quorate_coordinator_elsewhere
  changed_when: false
  failed_when: false
  check_mode: false
  when: quorate_coordinator_config.store is not defined

- name: Refuse to go back to an old state on this machine
  ansible.builtin.assert:
    that: quorate_coordinator_elsewhere.rc | default(1) != 0
    fail_msg: The state of this coordinator is in PostgreSQL, and would be missing without it. Set quorate_coordinator_store again
    quiet: true

- name: Let another coordinator take over before a restart
  when: quorate_coordinator_cluster_address | length > 0 and not ansible_check_mode
  block:
    - name: See whether it would restart
      ansible.builtin.include_tasks: service.yml
      vars:
        quorate_coordinator_planning: true

    - name: Hand over before the restart
      ansible.builtin.include_tasks: hand_over.yml
      when: quorate_coordinator_configured.restarted

- name: Configure and start it
  ansible.builtin.import_tasks: service.yml

# Older versions have no id, and a standby does not respond while no coordinator is active.
- name: Read the id of the installation
  ansible.builtin.command: quorate status -o json
  register: quorate_coordinator_identity
  changed_when: false
  failed_when: false
  when: not ansible_check_mode

- name: Keep its warnings from recommending 'quorate setup', whose edits the next run would reject
  ansible.builtin.file:
    path: /etc/quorate/coordinator.yml.setup
    state: absent

- name: Keep it from starting as a new installation when its state directory is not mounted
  ansible.builtin.copy:
    content: "{{ quorate_coordinator_id }}\n"
    dest: /etc/quorate/coordinator.yml.id
    owner: root
    group: root
    mode: "0644"
  vars:
    quorate_coordinator_id: "{{ (quorate_coordinator_identity.stdout | from_json).installation.id | default('', true) }}"
  when:
    - quorate_coordinator_identity.rc | default(1) == 0
    - quorate_coordinator_id | length > 0
