---
- name: Restart it now if it has joined
  ansible.builtin.meta: flush_handlers

- name: See that it votes
  block:
    - name: Wait until it votes
      quorate.quorate.probe:
        name: "{{ quorate_probe_name }}"
        region: "{{ quorate_probe_region }}"
        wait: "{{ quorate_probe_patience }}"
        anew: "{{ quorate_probe_turn | default('') | length > 0 }}"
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
