---
- name: See what is to be done
  ansible.builtin.import_tasks: static_plan.yml

- name: Copy the static binary and install it
  when: not ansible_check_mode and quorate_packages_plan.diff.before != quorate_packages_plan.diff.after
  block:
    - name: Copy the binary to the host
      ansible.builtin.copy:
        src: "{{ quorate_probe_binary.path }}"
        dest: "{{ quorate_probe_upload }}"
        mode: "0600"
      changed_when: false
      diff: false

    - name: Install the binary with its unit, user and directories
      quorate.quorate.static_probe:
        version: "{{ quorate_probe_binary.version }}"
        sha256: "{{ quorate_probe_binary.sha256 }}"
        src: "{{ quorate_probe_upload }}"
        files: "{{ quorate_probe_static_files }}"

  always:
    - name: Remove the copy
      ansible.builtin.file:
        path: "{{ quorate_probe_upload }}"
        state: absent
      changed_when: false
