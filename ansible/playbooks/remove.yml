---
# Takes everything away again: programs, configuration, state, users, and the packages that came along. The coordinator's backups
# stay, unless quorate_remove_backups is true.
- name: Ask once more
  hosts: quorate_probes:quorate_cli:quorate_coordinator
  strategy: linear
  gather_facts: false
  tasks:
    - name: Go on only if that is meant
      ansible.builtin.assert:
        that: quorate_remove | default(false) | bool
        fail_msg: "This removes quorate from {{ ansible_play_hosts | length }} hosts, with all its state. If you mean it: -e quorate_remove=true"
        quiet: true
      run_once: true
      any_errors_fatal: true

    - name: Choose what each host loses
      ansible.builtin.import_tasks: tasks/remove_scope.yml

# Before the probes are deregistered, so that the backup has them. A SQLite coordinator is the only host of this play, so its failure ends
# the run. any_errors_fatal would also end it for an unreachable host that is ignored.
- name: Backup
  hosts: quorate_coordinator
  strategy: linear
  become: true
  gather_facts: false
  tasks:
    - name: Back up the coordinator
      ansible.builtin.include_role:
        name: quorate.quorate.coordinator
        tasks_from: last_backup
        apply:
          ignore_unreachable: "{{ quorate_probe_coordinator | default(none) == '' }}"
      when: quorate_removes_coordinator

- name: Probes
  hosts: quorate_probes
  strategy: linear
  become: true
  gather_facts: false
  tasks:
    - name: Remove the probe
      ansible.builtin.include_role:
        name: quorate.quorate.probe
        tasks_from: remove

- name: Command line
  hosts: quorate_cli
  strategy: linear
  become: true
  gather_subset: ["!all"]
  tasks:
    - name: Remove the command line
      ansible.builtin.include_role:
        name: quorate.quorate.cli
        tasks_from: remove
      when: quorate_removes_cli

- name: Coordinator
  hosts: quorate_coordinator
  strategy: linear
  become: true
  gather_subset: ["!all"]
  tasks:
    - name: Remove the coordinator
      ansible.builtin.include_role:
        name: quorate.quorate.coordinator
        tasks_from: remove
      when: quorate_removes_coordinator

    - name: Report a coordinator that stays
      ansible.builtin.debug:
        msg: The coordinator on {{ inventory_hostname }} stays, because --limit does not name the group quorate_coordinator
      when: not quorate_removes_coordinator
