---
# A coordinator that has worked with SQLite takes everything along. The others get the keys of the first one.
- name: See which store it has now
  ansible.builtin.command: grep -c '^store:' /etc/quorate/coordinator.yml
  register: quorate_coordinator_stored
  changed_when: false
  failed_when: false
  check_mode: false

- name: See whether there is anything in it
  ansible.builtin.command: quorate region list -o json
  register: quorate_coordinator_regions
  changed_when: false
  check_mode: false
  when: quorate_coordinator_stored.rc != 0

- name: Move from SQLite to the common store
  ansible.builtin.include_tasks: move.yml
  when: not ansible_check_mode and quorate_coordinator_stored.rc != 0 and (quorate_coordinator_regions.stdout | from_json)['items'] | length > 0

- name: Have the keys of the first coordinator
  ansible.builtin.include_tasks: keys.yml
  when: inventory_hostname != quorate_coordinator_hosts | first
