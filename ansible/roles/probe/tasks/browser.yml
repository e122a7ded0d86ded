---
- name: Refuse a browser for the static binary
  ansible.builtin.assert:
    that: not quorate_probe_is_static | bool
    fail_msg: "{{ inventory_hostname }} gets the static binary; quorate_probe_browser needs the Debian package"
    quiet: true
  when: quorate_probe_browser | bool

- name: Install or remove the browser
  ansible.builtin.include_role:
    name: quorate.quorate.packages
    tasks_from: "{{ 'main' if quorate_probe_browser | bool else 'remove' }}"
  vars:
    quorate_packages_names: [quorate-browser]
  when: not quorate_probe_is_static | bool
