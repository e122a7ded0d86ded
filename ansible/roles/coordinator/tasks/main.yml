---
- name: Refuse several coordinators without a common store
  ansible.builtin.assert:
    that: quorate_coordinator_hosts | length == 1 or quorate_coordinator_store | length > 0
    fail_msg: >-
      {{ quorate_coordinator_hosts | join(' and ') }} need a common store on PostgreSQL:
      set quorate_coordinator_store to its address, postgresql://…
    quiet: true

- name: Compare the host's files with the inventory
  ansible.builtin.import_tasks: review.yml

- name: Install the packages
  ansible.builtin.import_tasks: install.yml

- name: Note whether only a real run would install it
  ansible.builtin.set_fact:
    quorate_coordinator_is_pending: "{{ ansible_check_mode and 'none' in quorate_packages_plan.diff.before.values() }}"

- name: The rest, when the package is there (in check mode it may not be)
  when: not quorate_coordinator_is_pending
  block:
    - name: Prepare the common store
      ansible.builtin.include_tasks: store.yml
      when: quorate_coordinator_store | length > 0

    - name: Configure it
      ansible.builtin.include_tasks: configure.yml
