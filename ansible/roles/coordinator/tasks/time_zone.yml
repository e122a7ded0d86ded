---
# A file would replace the other settings of the organization.
- name: Read the organizations
  ansible.builtin.command: quorate org list -o json
  register: quorate_coordinator_organizations
  changed_when: false
  check_mode: false

- name: Change the time zone of the organization default
  ansible.builtin.command:
    argv: "{{ ['true'] if ansible_check_mode else ['quorate', 'org', 'set', 'default', '--zone', quorate_coordinator_time_zone] }}"
  changed_when: true
  check_mode: false
  when: >-
    quorate_coordinator_time_zone not in (quorate_coordinator_organizations.stdout | from_json)['items']
      | selectattr('name', 'equalto', 'default') | map(attribute='time_zone', default='') | list
