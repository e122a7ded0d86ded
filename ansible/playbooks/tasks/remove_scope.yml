---
# --limit selects hosts, not roles. A host that it selects for its probe or its command line must not lose its coordinator too.
- name: Note whether the coordinator and the command line are removed
  ansible.builtin.set_fact:
    quorate_removes_coordinator: "{{ quorate_limit_whole or not ('quorate_probes' in group_names or 'quorate_cli' in quorate_limit_groups) }}"
    quorate_removes_cli: "{{ quorate_limit_whole or 'quorate_probes' not in group_names or 'quorate_cli' in quorate_limit_groups }}"
  vars:
    quorate_limit_groups: "{{ ansible_limit | default('', true) | regex_findall('[^][,:& ]+') | intersect(group_names) }}"
    quorate_limit_whole: "{{ not ansible_limit | default('') or 'quorate_coordinator' in quorate_limit_groups }}"
