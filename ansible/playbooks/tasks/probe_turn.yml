---
# quorate_turn: a region whose running probes change now; "" for all probes that are new or silent, or do not change.
- name: Set up the probes of this turn
  ansible.builtin.include_role:
    name: quorate.quorate.probe
  when: quorate_probe_turn == quorate_turn

- name: Stop when a probe does not vote with the inventory's settings
  ansible.builtin.assert:
    that: quorate_blocking | length == 0
    fail_msg: >-
      {{ quorate_blocking | join(', ') }}: failed with the inventory's settings, so no further region is changed.
      Correct them, and run the playbook again. If the fault is the host's own, drain its probe
    quiet: true
  run_once: true
  any_errors_fatal: true
  when: quorate_turns != ['']
  vars:
    quorate_blocking: "{{ ansible_play_hosts_all | difference(ansible_play_hosts) | map('extract', hostvars) | quorate.quorate.blocking_hosts }}"

- name: See that the monitors have kept their votes
  when: quorate_turn | length > 0 and not ansible_check_mode
  block:
    - name: Wait for the votes
      quorate.quorate.quorum:
        excuse: "{{ quorate_turn_before.short | default([]) }}"
        wait: "{{ quorate_probe_patience | default(60) }}"
      delegate_to: "{{ quorate_probe_coordinator | default(groups['quorate_coordinator'][0]) }}"
      run_once: true
      register: quorate_turn_after
      failed_when: false

    # Otherwise the next run would excuse these monitors, and go on to the next region.
    - name: Undo the change that has cost them
      ansible.builtin.include_role:
        name: quorate.quorate.probe
        tasks_from: undo
      when: quorate_turn_after.msg is defined and quorate_probe_turn == quorate_turn

    - name: Stop when too few probes vote
      ansible.builtin.fail:
        msg: >-
          {{ quorate_turn_after.msg }}. The probes of {{ quorate_turn }} have their previous settings.
          If you mean the change, pause these monitors with 'quorate monitor pause', and resume them after the run
      run_once: true
      any_errors_fatal: true
      when: quorate_turn_after.msg is defined
