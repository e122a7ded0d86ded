---
# quorate_coordinator_occasion begins the name of the backup.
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
