---
# quorate_coordinator_occasion begins the name of the backup.
- name: Check whether it has a SQLite state
  ansible.builtin.shell: >-
    if [ -e /var/lib/quorate-coordinator/state.db ] && ! grep -Eqs '^store: *.?postgresql' /etc/quorate/coordinator.yml; then echo yes; fi
  register: quorate_coordinator_sqlite
  changed_when: false
  check_mode: false

- name: Back up the SQLite state
  when: quorate_coordinator_sqlite.stdout | default('') == "yes" and not ansible_check_mode
  block:
    - name: Make a place for the backups
      ansible.builtin.file:
        path: /var/backups/quorate-coordinator
        state: directory
        owner: root
        group: root
        mode: "0700"

    - name: Back up
      ansible.builtin.command: >-
        quorate-coordinator backup --without-results
        /var/backups/quorate-coordinator/{{ quorate_coordinator_occasion }}-{{ now(utc=true, fmt='%Y-%m-%dT%H-%M-%SZ') }}
      register: quorate_coordinator_backed_up
      changed_when: true

    - name: Print where the backup is
      ansible.builtin.debug:
        msg: The backup is {{ quorate_coordinator_backed_up.cmd | last }} on {{ inventory_hostname }}
