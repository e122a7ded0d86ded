---
- name: Bring the packages up to date
  ansible.builtin.import_tasks: install.yml

- name: See that it runs
  when: not ansible_check_mode
  block:
    - name: Wait until it runs
      ansible.builtin.systemd:
        name: quorate-coordinator
        state: started
      register: quorate_coordinator_unit
      until: quorate_coordinator_unit.status.ActiveState | default("") == "active" # while it is started again and again: activating
      retries: 15
      delay: 1

  rescue:
    - name: Read what it says
      ansible.builtin.command: journalctl -u quorate-coordinator -p warning -n 3 -o cat --no-pager
      register: quorate_coordinator_said
      changed_when: false

    - name: Find the newest backup of its version
      ansible.builtin.shell: >-
        ls -d /var/backups/quorate-coordinator/before-upgrade-from-{{ quorate_packages_plan.diff.after['quorate-coordinator'] }}-2* | tail -n 1
      register: quorate_coordinator_backup
      changed_when: false
      failed_when: false

    - name: Say why it does not run
      ansible.builtin.fail:
        msg: >-
          {{ ['the coordinator does not start:'] + quorate_coordinator_said.stdout_lines
             + (['If its database is of a newer version, go back to the state from before that version.',
                 'That loses all later changes; the newer state is kept in /var/lib/quorate-coordinator/before-restore:',
                 'systemctl stop quorate-coordinator', 'quorate-coordinator restore --replace ' ~ quorate_coordinator_backup.stdout,
                 'systemctl start quorate-coordinator'] if quorate_coordinator_backup.stdout else []) }}
