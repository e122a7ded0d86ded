---
# Leaves in quorate_packages_plan which version the host has, and which one it would get.
- name: Gather facts, if the play has not
  ansible.builtin.setup:
    gather_subset: ["!all"]
  when: ansible_facts.distribution is not defined

- name: Compare the package
  ansible.builtin.include_role:
    name: quorate.quorate.packages
    tasks_from: plan
  vars:
    quorate_packages_names: [quorate-probe]
  when: not quorate_probe_is_static | bool

- name: Compare the static binary
  ansible.builtin.include_tasks: static_plan.yml
  when: quorate_probe_is_static | bool
