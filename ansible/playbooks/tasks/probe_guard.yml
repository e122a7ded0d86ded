---
- name: Note the failures that stop further changes of probes
  ansible.builtin.set_fact:
    quorate_turn_reached: "{{ quorate_turn }}"
    quorate_turn_blockers: >-
      {%- set lines = [] -%}
      {%- for host in quorate_turn_failed | map('extract', hostvars) | quorate.quorate.blocking_hosts -%}
      {%- set _ = lines.append(host ~ ': ' ~ quorate_turn_causes['changed' if hostvars[host].quorate_probe_turn | default('') else 'silent']) -%}
      {%- endfor -%}
      {{ lines }}
  run_once: true
  vars:
    quorate_turn_failed: >-
      {{ ansible_play_hosts_all | difference(ansible_play_hosts | map('extract', hostvars) | rejectattr('quorate_probe_failure')
                                             | map(attribute='inventory_hostname') | list) }}
    quorate_turn_causes:
      changed: >-
        failed with the inventory's settings, so no further region is changed.
        Correct them, and run the playbook again. If the fault is the host's own, drain its probe
      silent: >-
        was silent before this run, and still is, so no voting probe is changed.
        Repair it as the diagnosis of its host suggests, or drain it, and run the playbook again

- name: Report these failures
  ansible.builtin.debug:
    msg: "{{ quorate_turn_blockers }}"
  run_once: true
  when: quorate_turn_blockers | length > 0

# This follows the change, because the coordinator rejects a target that no probe may contact. A failed dry run excuses no monitor.
- name: See which monitors this run will move or remove
  quorate.quorate.apply:
    deferred: "{{ quorate_turn_transactions[item] }}"
  loop: "{{ range(quorate_turn_transactions | length) | list }}"
  delegate_to: "{{ quorate_turn_delegate }}"
  run_once: true
  check_mode: true
  diff: false
  register: quorate_turn_plan
  changed_when: false
  failed_when: false
  when: (quorate_turn | length > 0 or quorate_turn_blockers | length > 0) and not ansible_check_mode

- name: Stop before a monitor moves to a target that the unchanged probes may not check
  ansible.builtin.fail:
    msg: >-
      {{ quorate_turn_blockers + ['The monitors are not applied, because one of them moves to another host or region, '
                                  ~ 'and may need the new settings of the probes. To apply them anyway, use --tags monitors'] }}
  run_once: true
  any_errors_fatal: true
  when: quorate_turn_blockers | length > 0 and quorate_turn_plan | quorate.quorate.planned_monitors('move') | length > 0

- name: See that the monitors have kept their votes
  when: quorate_turn | length > 0 and not quorate_turn_blockers and not ansible_check_mode
  vars:
    quorate_turn_excused: "{{ quorate_turn_before.short | default([]) + quorate_turn_moved + quorate_turn_created }}"
    quorate_turn_leaving: "{{ quorate_turn_plan | quorate.quorate.planned_monitors('move', 'remove') }}"
  block:
    - name: Wait for the votes
      quorate.quorate.quorum:
        excuse: "{{ quorate_turn_excused + quorate_turn_leaving }}"
        wait: "{{ quorate_probe_patience | default(60) }}"
        external: "{{ quorate_external_coordinator | default({}) }}"
      delegate_to: "{{ quorate_turn_delegate }}"
      run_once: true
      register: quorate_turn_after
      failed_when: false

    # Otherwise the next run would excuse these monitors, and go on to the next region.
    - name: Undo the change that has cost them
      ansible.builtin.include_role:
        name: quorate.quorate.probe
        tasks_from: undo
      when: quorate_turn_after.msg is defined and quorate_probe_turn == quorate_turn and not quorate_probe_failure

    - name: Stop when too few probes vote
      ansible.builtin.fail:
        msg: >-
          {{ quorate_turn_after.msg }}. The probes of {{ quorate_turn }} have their previous settings.
          {% for result in quorate_turn_plan.results | default([]) if result.msg is defined -%}
          The changes of monitors did not count, because their dry run failed: {{ result.msg }}.
          {% endfor -%}
          If you mean the change, pause these monitors with 'quorate monitor pause', and resume them after the run
      run_once: true
      any_errors_fatal: true
      when: quorate_turn_after.msg is defined

    - name: See whether those that move or are removed still have their votes
      quorate.quorate.quorum:
        excuse: "{{ quorate_turn_excused }}"
        wait: 0
        fail: false
      delegate_to: "{{ quorate_turn_delegate }}"
      run_once: true
      register: quorate_turn_left
      when: quorate_turn_leaving | length > 0

    # Without votes they would raise alerts while the other regions take their turns.
    - name: Apply the monitors now
      quorate.quorate.apply:
        deferred: "{{ quorate_turn_transactions[item] }}"
      loop: "{{ range(quorate_turn_transactions | length) | list }}"
      delegate_to: "{{ quorate_turn_delegate }}"
      run_once: true
      any_errors_fatal: true
      register: quorate_turn_applied
      when: quorate_turn_left.short | default([]) | length > 0 and quorate_turn_plan.results[item].msg is not defined

    - name: Note the monitors that may need the remaining regions
      ansible.builtin.set_fact:
        quorate_turn_moved: "{{ quorate_turn_moved + quorate_turn_applied | quorate.quorate.planned_monitors('move') }}"
        quorate_turn_created: "{{ quorate_turn_created + quorate_turn_applied | quorate.quorate.planned_monitors('create') }}"
      run_once: true
