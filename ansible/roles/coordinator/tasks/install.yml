---
# The only place that changes the coordinator's version.
- name: See what is to be done
  ansible.builtin.include_role:
    name: quorate.quorate.packages
    tasks_from: plan
  vars: &packages
    quorate_packages_names: [quorate-coordinator, quorate]
    quorate_packages_also: "{{ quorate_coordinator_libraries }}"

- name: Prepare for another version
  ansible.builtin.include_tasks: change_version.yml
  when: quorate_packages_plan.diff.before['quorate-coordinator'] not in ['none', quorate_packages_plan.diff.after['quorate-coordinator']]

- name: Install the packages
  ansible.builtin.include_role:
    name: quorate.quorate.packages
    tasks_from: bring
  vars: *packages
  when: not ansible_check_mode and quorate_packages_plan.diff.before != quorate_packages_plan.diff.after
