---
- name: Upgrade the probe
  ansible.builtin.include_role:
    name: quorate.quorate.probe
    tasks_from: upgrade

- name: Wait until every monitor has its votes
  quorate.quorate.quorum:
    excuse: >-
      {{ quorate_upgrade_external.short if quorate_upgrade_external.short is defined
         else hostvars[groups['quorate_coordinator'][0]].quorate_upgrade_before.short | default([]) }}
    wait: "{{ quorate_upgrade_patience | default(180) }}"
    external: "{{ quorate_external_coordinator | default({}) }}"
  delegate_to: >-
    {{ (quorate_probe_coordinator | default('localhost') or inventory_hostname) if quorate_external_coordinator | default({})
       else groups['quorate_coordinator'][0] }}
  run_once: true
