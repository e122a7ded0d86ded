---
- name: Fail if the host's probe is registered under another name than the inventory's
  vars:
    quorate_probe_adopted_name: "{{ (quorate_probe_adopted.stdout | default('{}', true) | from_json).probe | default(quorate_probe_name) }}"
  block:
    - name: Read the name under which it has joined
      ansible.builtin.command: cat {{ quorate_probe_join_file }}
      register: quorate_probe_adopted
      changed_when: false
      failed_when: false
      check_mode: false

    - name: Check whether that name is registered
      quorate.quorate.probe:
        name: "{{ quorate_probe_adopted_name }}"
        state: query
        external: "{{ quorate_external_coordinator }}"
      delegate_to: "{{ quorate_probe_coordinator or inventory_hostname }}"
      register: quorate_probe_adopted_registration
      failed_when: false
      when: quorate_probe_adopted_name != quorate_probe_name

    - name: Report a name that the inventory lacks
      ansible.builtin.fail:
        msg: >-
          This host is the probe {{ quorate_probe_adopted_name }}, but the inventory calls it {{ quorate_probe_name }}. This role has changed nothing.
          If you mean that probe, set quorate_probe_name to {{ quorate_probe_adopted_name }}.
          Otherwise first run 'quorate probe remove {{ quorate_probe_adopted_name }}' on the coordinator's host
      when: quorate_probe_adopted_registration.standing | default(none) is not none
