---
# quorate_turn: a region whose running probes change now; "" for all probes that are new or silent, or do not change.
- name: Set up the probes of this turn
  ansible.builtin.include_role:
    name: quorate.quorate.probe
  when: quorate_probe_turn == quorate_turn and not quorate_turn_blockers

- name: Decide whether the next region may follow
  ansible.builtin.include_tasks: probe_guard.yml
  when: quorate_turns != [''] and not quorate_turn_blockers
