---
- name: Back up the state before it is removed
  when: not quorate_remove_backups | default(false) | bool
  ansible.builtin.import_tasks: backup.yml
  vars:
    quorate_coordinator_occasion: before-removal
