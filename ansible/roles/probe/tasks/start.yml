---
- name: See that it votes
  block:
    - name: Let it join the coordinator
      ansible.builtin.import_tasks: join.yml

    - name: Wait until it votes
      quorate.quorate.probe:
        name: "{{ quorate_probe_name }}"
        state: query
        wait: "{{ quorate_probe_patience }}"
        anew: "{{ quorate_probe_turn | default('') | length > 0 or quorate_probe_registered.join is defined }}"
      delegate_to: "{{ quorate_probe_coordinator }}"

  rescue:
    - name: Note that a change has silenced it
      ansible.builtin.set_fact:
        quorate_probe_silenced: "{{ quorate_probe_before.standing | default('') == 'voting' }}"

    - name: Ask on its machine what does not work
      ansible.builtin.command: quorate-probe doctor
      register: quorate_probe_doctor
      changed_when: false
      failed_when: false

    - name: Say what the probe's doctor says
      ansible.builtin.fail:
        msg: "{{ [ansible_failed_result.msg, 'quorate-probe doctor says:'] + quorate_probe_doctor.stdout_lines }}"
