---
- name: Compare the host's files with the inventory
  ansible.builtin.import_tasks: review.yml

- name: Install the probe
  ansible.builtin.import_tasks: install.yml

- name: The rest, when the package is there (in check mode it may not be)
  when: not (ansible_check_mode and "none" in quorate_packages_plan.diff.before.values())
  block:
    - name: Configure it
      ansible.builtin.include_tasks: configure.yml

    - name: Give it a browser, or none
      ansible.builtin.include_tasks: browser.yml

    - name: Start it
      ansible.builtin.include_tasks: start.yml
      when: not quorate_probe_lacks_api
