---
- name: See that it votes
  block:
    - name: Let it join the coordinator
      ansible.builtin.import_tasks: join.yml

    # The standing lags. If doctor finds a fault, other regions are changed only after a new message from this probe.
    - name: Wait until it votes
      quorate.quorate.probe:
        name: "{{ quorate_probe_name }}"
        state: query
        wait: "{{ quorate_probe_patience }}"
        anew: >-
          {{ quorate_probe_turn | default('') | length > 0 or quorate_probe_registered.join is defined
             or (quorate_turns | default(['']) != [''] and quorate_probe_diagnosis.rc | default(0) != 0) }}
        external: "{{ quorate_external_coordinator }}"
      delegate_to: "{{ quorate_probe_coordinator or inventory_hostname }}"

  rescue:
    - name: Ask on its machine what does not work
      ansible.builtin.command: quorate-probe doctor
      register: quorate_probe_doctor
      changed_when: false
      failed_when: false

    - name: Note the failure
      ansible.builtin.set_fact:
        quorate_probe_failure: "{{ [ansible_failed_result.msg, 'quorate-probe doctor says:'] + quorate_probe_doctor.stdout_lines | default([]) }}"

    - name: Keep the settings for diagnosis only if the other regions suffice
      when: quorate_probe_turn | default('') | length > 0 and not ansible_check_mode
      block:
        - name: See how the fleet does without its region
          quorate.quorate.quorum:
            without: "{{ quorate_probe_turn }}"
            wait: 0
            fail: false
            external: "{{ quorate_external_coordinator }}"
          delegate_to: "{{ quorate_probe_coordinator or inventory_hostname }}"
          register: quorate_probe_others
          failed_when: false

        - name: Undo the change
          ansible.builtin.include_tasks: undo.yml
          when: quorate_probe_others.short is not defined or (quorate_probe_others.short + quorate_probe_others.silent) | length > 0

    - name: Note that the change was undone
      ansible.builtin.set_fact:
        quorate_probe_failure: >-
          {{ quorate_probe_failure + (['Its previous settings were restored.'] if quorate_probe_undone.changed | default(false) else []) }}

    # For a probe that had joined, the playbooks fail at their end. Ansible would skip the monitors if this host is the coordinator's, or the only probe.
    - name: Say what the probe's doctor says
      ansible.builtin.debug:
        msg: "{{ quorate_probe_failure }}"
      failed_when: quorate_turn is not defined or quorate_probe_registration.standing is not defined
