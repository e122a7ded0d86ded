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

- name: Choose wake_after
  ansible.builtin.import_tasks: wake_after.yml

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
