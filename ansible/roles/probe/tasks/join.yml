---
# The module decides whether this host gets a join string. The string goes from the coordinator to the probe's standard input and is
# kept nowhere.
- name: Test its token
  ansible.builtin.command: quorate-probe doctor
  register: quorate_probe_diagnosis
  changed_when: false
  failed_when: false
  check_mode: false
  when: quorate_probe_here.probe is defined

- name: Stop it, so that further messages can only come from another host
  ansible.builtin.systemd:
    name: quorate-probe
    state: stopped
  register: quorate_probe_stopped
  changed_when: false
  when: quorate_probe_needs_token or quorate_probe_has_other_name

- name: Register and join
  block:
    - name: Register it at the coordinator
      quorate.quorate.probe:
        name: "{{ quorate_probe_name }}"
        region: "{{ quorate_probe_region }}"
        provider: "{{ quorate_probe_provider | default(omit, true) }}"
        organization: "{{ quorate_probe_organization | default(omit, true) }}"
        create_region: true
        addresses: "{{ quorate_probe_addresses }}"
        state: registered
        join: "{{ quorate_probe_needs_token }}"
        former_name: "{{ quorate_probe_former_name | default(omit, true) }}"
        external: "{{ quorate_external_coordinator }}"
      delegate_to: "{{ quorate_probe_coordinator or inventory_hostname }}"
      register: quorate_probe_registered
      failed_when: false
      no_log: true

    - name: Say what the coordinator says of it
      ansible.builtin.assert:
        that: quorate_probe_registered.msg is not defined
        fail_msg: "{{ quorate_probe_registered.msg | default('') }}"
        quiet: true

    - name: Report a rename
      ansible.builtin.debug:
        msg: >-
          {{ quorate_probe_former_name }} is now {{ quorate_probe_name }}. The old probe
          {{ 'is removed' if quorate_probe_registered.former_removed else 'stays registered, because another host may use it' }}
      when: quorate_probe_registered.former_removed is defined and not ansible_check_mode

    - name: Report the monitors that follow it to its new region
      ansible.builtin.debug:
        msg: "{{ ['Its previous region has no probe left. Change that region in your files too.'] + quorate_probe_registered.followed }}"
      when: quorate_probe_registered.followed | default([]) | length > 0

    - name: Join
      ansible.builtin.command:
        cmd: quorate-probe join --force
        stdin: "{{ quorate_probe_registered.join }}"
      when: quorate_probe_registered.join is defined
      register: quorate_probe_join
      changed_when: true
      failed_when: false
      no_log: true

    - name: Say what came of joining
      ansible.builtin.assert:
        that: quorate_probe_join.rc | default(0) == 0
        fail_msg: >-
          {{ quorate_probe_join.stderr | default('') }}.
          The probe uses the addresses in {{ 'door.addresses of coordinator.yml' if quorate_external_coordinator else 'quorate_coordinator_addresses' }},
          or quorate_probe_url if that is set
        quiet: true

  always:
    - name: Restart the probe
      ansible.builtin.systemd:
        name: quorate-probe
        state: restarted
      changed_when: false
      when: quorate_probe_stopped is not skipped or quorate_probe_registered.join is defined
