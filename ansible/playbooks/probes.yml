# Probes only. A new region: put it into the inventory, and --limit the run to it. New probes are set up together. Those that run
# already and would change wait for the turn of their region, and the play stops when votes are missing after a region.
- name: Look for variables that have no effect
  ansible.builtin.import_playbook: variables.yml

- name: Probes
  hosts: quorate_probes
  strategy: linear
  become: true
  gather_subset: ["!all"]
  tags: [probes]
  vars:
    quorate_turn_delegate: >-
      {{ quorate_probe_coordinator | default('localhost' if quorate_external_coordinator | default({}) else groups['quorate_coordinator'][0])
         or inventory_hostname }}
    # Empty unless this run applies monitors.
    quorate_turn_transactions: >-
      {{ hostvars[groups['quorate_coordinator'][0]].quorate_coordinator_deferred.results | default([]) | selectattr('deferred', 'defined')
         | map(attribute='deferred') | list if quorate_within_site | default(false) and groups['quorate_coordinator'] | default([]) else [] }}
  tasks:
    - name: See which running probes would change
      ansible.builtin.include_role:
        name: quorate.quorate.probe
        tasks_from: turn

    # The first turn always takes place, because its end is where a failure stops the others.
    - name: Put the regions in order
      ansible.builtin.set_fact:
        quorate_turns: "{{ ([''] + ansible_play_hosts | map('extract', hostvars, 'quorate_probe_turn') | list) | unique | sort }}"
        quorate_turn_blockers: []
        quorate_turn_moved: []
        quorate_turn_created: []
      run_once: true

    - name: See which monitors lack votes already
      quorate.quorate.quorum:
        wait: 0
        fail: false
        external: "{{ quorate_external_coordinator | default({}) }}"
      delegate_to: "{{ quorate_turn_delegate }}"
      run_once: true
      register: quorate_turn_before
      when: quorate_turns != [''] and not ansible_check_mode

    - name: Set up the probes
      ansible.builtin.include_tasks: tasks/probe_turn.yml
      loop: "{{ quorate_turns }}"
      loop_control:
        loop_var: quorate_turn

    - name: Wait for the votes of the monitors that have moved
      quorate.quorate.quorum:
        excuse: "{{ quorate_turn_before.short + quorate_turn_created }}"
        wait: "{{ quorate_probe_patience | default(60) }}"
      delegate_to: "{{ quorate_turn_delegate }}"
      run_once: true
      register: quorate_turn_last
      failed_when: false
      when: quorate_turn_moved | length > 0

    - name: Report the failures
      ansible.builtin.import_tasks: tasks/probe_failures.yml
      when: not quorate_within_site | default(false)
