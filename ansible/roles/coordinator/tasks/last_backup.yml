---
- name: Back up the state before it is removed
  when: not quorate_remove_backups | default(false) | bool
  block:
    - name: Check whether it has a SQLite state
      ansible.builtin.shell: >-
        if [ -e /var/lib/quorate-coordinator/state.db ] && ! grep -Eqs '^store: *.?postgresql' /etc/quorate/coordinator.yml; then echo yes; fi
      register: quorate_coordinator_sqlite
      changed_when: false
      check_mode: false

    - name: Make the last backup
      ansible.builtin.include_tasks: backup.yml
      vars:
        quorate_coordinator_occasion: before-removal
      when: quorate_coordinator_sqlite.stdout | default('') == "yes" and not ansible_check_mode
