---
# Leaves in quorate_probe_turn whose turn it is: that of its region when a running probe would change, "" otherwise.
- name: See which version it has, and which one it would get
  ansible.builtin.import_tasks: plan.yml

- name: Compare the host's files with the inventory
  ansible.builtin.import_tasks: review.yml

- name: Check the configuration that it would get
  ansible.builtin.include_tasks: configure.yml
  vars:
    quorate_probe_planning: true
  when: quorate_packages_plan.diff.before == quorate_packages_plan.diff.after

# Probes that have lost the coordinator have no votes to protect, and each turn would prolong the outage.
- name: See whether it still votes at the coordinator's previous address
  quorate.quorate.probe:
    name: "{{ quorate_probe_name }}"
    region: "{{ quorate_probe_region }}"
    create_region: true
  delegate_to: "{{ quorate_probe_coordinator }}"
  check_mode: true
  changed_when: false
  register: quorate_probe_before_move
  when: quorate_probe_join_file in quorate_probe_configured.paths | default([])

- name: Note whose turn it is
  ansible.builtin.set_fact:
    quorate_probe_silenced: false
    quorate_probe_turn: "{{ quorate_probe_region if quorate_probe_runs and quorate_probe_differs else '' }}"
  vars:
    quorate_probe_runs: >-
      {{ 'none' not in quorate_packages_plan.diff.before.values() and quorate_probe_before_move.standing | default('voting') == 'voting' }}
    quorate_probe_differs: "{{ quorate_packages_plan.diff.before != quorate_packages_plan.diff.after or quorate_probe_configured.paths | length > 0 }}"
