---
# Comes before any change to the host, so that a refusal leaves it as it was.
- name: Read the installed configuration
  ansible.builtin.slurp:
    src: /etc/quorate/coordinator.yml
  register: quorate_coordinator_installed
  failed_when: false # a coordinator needs no file
  no_log: true # it may contain secrets of channels

- name: Read the files that the role would replace
  quorate.quorate.service_files:
    name: quorate-coordinator
    paths: "{{ quorate_coordinator_files | map(attribute='path') | list }}"
  register: quorate_coordinator_found
  failed_when: false # no_log would hide the error; the next task reports it
  no_log: true

- name: Refuse to remove settings that the inventory lacks
  ansible.builtin.fail:
    msg: "{{ quorate_coordinator_review.errors }}"
  when: quorate_coordinator_review.errors | length > 0
