---
- name: Back up, and bring the packages up to date
  ansible.builtin.include_role:
    name: quorate.quorate.coordinator
    tasks_from: upgrade

- name: Wait until every monitor has its votes
  quorate.quorate.quorum:
    excuse: "{{ quorate_upgrade_before.short | default([]) }}"
    wait: "{{ quorate_upgrade_patience | default(180) }}"
