---
- name: Undo the change of its settings
  when: quorate_probe_configured.paths | default([]) | length > 0
  block:
    - name: Restore its previous settings
      quorate.quorate.service_undo:
        name: quorate-probe
      register: quorate_probe_undone

    # A new registration has voided its token, and the new settings may have kept it from joining.
    - name: Join with the previous settings
      ansible.builtin.include_tasks: "{{ item }}"
      loop: [locate.yml, join.yml]
      when: quorate_probe_registered.join is defined
