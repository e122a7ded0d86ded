---
- name: Back it up, unless the playbook has done so
  ansible.builtin.include_tasks: last_backup.yml
  when: quorate_coordinator_state_place.rc is not defined or quorate_removes_coordinator is not defined

- name: Remove what was added beside the package
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: ["{{ quorate_coordinator_drop_ins }}", /etc/quorate/store.password, /etc/quorate/coordinator.yml.id, /var/lib/quorate-coordinator.ansible]

- name: Remove the packages, with configuration and state
  ansible.builtin.include_role:
    name: quorate.quorate.packages
    tasks_from: remove
  vars:
    quorate_packages_names: [quorate-coordinator, quorate]

- name: Remove its state, if the package was gone before
  ansible.builtin.file:
    path: /var/lib/quorate-coordinator
    state: absent

- name: Remove its backups, if that is meant
  ansible.builtin.file:
    path: /var/backups/quorate-coordinator
    state: absent
  when: quorate_remove_backups | default(false) | bool

- name: Remove its user
  ansible.builtin.user:
    name: quorate-coordinator
    state: absent

- name: Let systemd forget it
  ansible.builtin.systemd:
    daemon_reload: true
