---
- name: Fail for the probes that do not vote, or were not changed
  ansible.builtin.fail:
    msg: >-
      {{ (quorate_probe_failure or ['This probe was not changed.']) + quorate_turn_blockers
         + groups['quorate_coordinator'] | default([]) | map('extract', hostvars) | map(attribute='quorate_turn_unregistered', default='')
           | select | unique | list }}
  when: quorate_probe_failure | length > 0 or (quorate_turn_blockers | length > 0 and quorate_probe_turn > quorate_turn_reached)

- name: Fail if a monitor lacks votes after its move
  ansible.builtin.fail:
    msg: "{{ quorate_turn_last.msg }}"
  run_once: true
  when: quorate_turn_last.msg is defined
