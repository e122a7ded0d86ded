---
- name: Gather facts, if the play has not
  ansible.builtin.setup:
    gather_subset: ["!all"]
  when: ansible_facts.distribution is not defined

- name: Refuse what the packages are not made for
  ansible.builtin.assert:
    that:
      - ansible_facts.pkg_mgr == "apt"
      - ansible_facts.service_mgr == "systemd"
    fail_msg: >-
      {{ inventory_hostname }} has {{ ansible_facts.distribution }} with {{ ansible_facts.pkg_mgr }} and {{ ansible_facts.service_mgr }};
      the packages are for Debian 12 and Ubuntu-like systems with apt and systemd
    quiet: true

- name: Ask for the architecture
  ansible.builtin.command: dpkg --print-architecture
  register: quorate_packages_architecture
  changed_when: false
  check_mode: false

- name: Fetch the packages from their repository to the controller
  quorate.quorate.package_fetch:
    repository: "{{ quorate_packages_repository }}"
    key: "{{ quorate_packages_key if quorate_packages_key is abs else inventory_dir | default('.', true) ~ '/' ~ quorate_packages_key }}"
    names: "{{ quorate_packages_names }}"
    architecture: "{{ quorate_packages_architecture.stdout }}"
    folder: "{{ quorate_packages_folder }}"
  delegate_to: localhost
  vars: &unprivileged
    ansible_become: false # the keyword become would lose against this variable in the inventory
  when: quorate_packages_repository | length > 0
  changed_when: false
  check_mode: false

- name: Find the packages on the controller
  quorate.quorate.package_offer:
    folder: "{{ quorate_packages_folder }}"
    names: "{{ quorate_packages_names }}"
    architecture: "{{ quorate_packages_architecture.stdout }}"
  delegate_to: localhost
  vars: *unprivileged
  register: quorate_packages_offer

- name: Print the version and the source of the packages
  ansible.builtin.debug:
    msg: >-
      {{ quorate_packages_offer.packages | join(', ') }} from
      {{ 'the package repository' if quorate_packages_repository
         else 'the collection' if quorate_packages_uses_bundled | bool else quorate_packages_path }}

- name: Compare with what the host has
  quorate.quorate.package:
    packages: "{{ quorate_packages_offer.packages }}"
    also: "{{ quorate_packages_also }}"
  check_mode: true
  register: quorate_packages_plan
  changed_when: ansible_check_mode and quorate_packages_plan.diff.before != quorate_packages_plan.diff.after

- name: Check the direction of the change
  ansible.builtin.import_tasks: downgrade.yml
