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

    - name: Refuse a probe without a coordinator
      ansible.builtin.fail:
        msg: The inventory has no coordinator. Add a host to the group quorate_coordinator, or set quorate_external_coordinator
      when:
        - "'quorate_probes' in group_names and not groups['quorate_coordinator'] | default([])"
        - quorate_probe_coordinator is not defined and not quorate_external_coordinator | default({})

    - name: Test the access to the external coordinator
      quorate.quorate.probe:
        name: "{{ quorate_probe_name | default(inventory_hostname) }}"
        state: query
        external: "{{ quorate_external_coordinator }}"
      delegate_to: "{{ quorate_probe_coordinator | default('localhost') or inventory_hostname }}"
      when: "'quorate_probes' in group_names and quorate_external_coordinator | default({}) | length > 0"
