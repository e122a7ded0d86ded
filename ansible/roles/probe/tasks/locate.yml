---
- name: See what it joined as
  ansible.builtin.command: cat {{ quorate_probe_join_file }}
  register: quorate_probe_joined
  changed_when: false
  failed_when: false
  check_mode: false

- name: Read the addresses that the coordinator announces
  ansible.builtin.slurp:
    src: /etc/quorate/coordinator.yml
  delegate_to: "{{ quorate_probe_coordinator or inventory_hostname }}"
  register: quorate_probe_coordinator_file
  failed_when: false # a coordinator needs no file
  no_log: true # it may contain secrets of channels
  when: quorate_probe_joined.rc == 0 and quorate_probe_url | length == 0 and not quorate_external_coordinator
