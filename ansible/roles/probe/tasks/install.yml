---
- name: Gather facts, if the play has not
  ansible.builtin.setup:
    gather_subset: ["!all"]
  when: ansible_facts.distribution is not defined

- name: Install the package
  ansible.builtin.include_role:
    name: quorate.quorate.packages
  vars:
    quorate_packages_names: [quorate-probe]
  when: not quorate_probe_is_static | bool

- name: Install the static binary
  ansible.builtin.include_tasks: static.yml
  when: quorate_probe_is_static | bool
