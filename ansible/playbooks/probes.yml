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
  tasks:
    - name: See which running probes would change
      ansible.builtin.include_role:
        name: quorate.quorate.probe
        tasks_from: turn

    # The first turn always takes place, because its end is where a failure stops the others.
    - name: Put the regions in order
      ansible.builtin.set_fact:
        quorate_turns: "{{ ([''] + ansible_play_hosts | map('extract', hostvars, 'quorate_probe_turn') | list) | unique | sort }}"
      run_once: true

    - name: See which monitors lack votes already
      quorate.quorate.quorum:
        wait: 0
        fail: false
      delegate_to: "{{ quorate_probe_coordinator | default(groups['quorate_coordinator'][0]) }}"
      run_once: true
      register: quorate_turn_before
      when: quorate_turns != [''] and not ansible_check_mode

    - name: Set up the probes
      ansible.builtin.include_tasks: tasks/probe_turn.yml
      loop: "{{ quorate_turns }}"
      loop_control:
        loop_var: quorate_turn
