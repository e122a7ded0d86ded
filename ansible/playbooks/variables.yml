# Stops before anything is done when a variable has a typing error in its name: it would have no effect.
- name: Variables
  hosts: quorate_coordinator:quorate_probes:quorate_cli
  strategy: linear
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Refuse variables with a typing error in their name
      ansible.builtin.assert:
        that: quorate_unknown | length == 0
        fail_msg: "{{ quorate_unknown }}"
        quiet: true
      vars:
        quorate_unknown: "{{ hostvars[inventory_hostname] | quorate.quorate.unknown_variables }}"
