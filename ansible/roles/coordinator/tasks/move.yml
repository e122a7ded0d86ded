---
# The old configuration stays until everything is in the new store, so that a failure leaves what was there.
- name: Move what it has to the new store
  block:
    - name: Write the password of the store, for root alone
      ansible.builtin.copy:
        content: "{{ quorate_coordinator_password_line }}"
        dest: /etc/quorate/store.password
        owner: root
        group: root
        mode: "0600"
      no_log: true
      when: quorate_coordinator_store_password | length > 0

    - name: Write the new configuration beside the old one
      ansible.builtin.template:
        src: coordinator.yml.j2
        dest: /etc/quorate/coordinator.yml.new
        owner: root
        group: quorate-coordinator
        mode: "0640"
      diff: false

    - name: Stop the coordinator
      ansible.builtin.systemd:
        name: quorate-coordinator
        state: stopped

    - name: Copy everything
      ansible.builtin.command: quorate-coordinator import -c /etc/quorate/coordinator.yml.new sqlite:/var/lib/quorate-coordinator
      changed_when: true

  rescue:
    - name: Let it go on with its old store
      ansible.builtin.systemd:
        name: quorate-coordinator
        state: started

    - name: Say why it cannot move
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.stderr | default(ansible_failed_result.msg, true) }}"

  always:
    - name: Remove the copy
      ansible.builtin.file:
        path: /etc/quorate/coordinator.yml.new
        state: absent
