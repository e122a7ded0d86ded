---
- name: Find the static binary on the controller
  ansible.builtin.set_fact:
    quorate_probe_binary: "{{ quorate_probe_static_folder | quorate.quorate.static_binary(quorate_probe_architecture, quorate_probe_static_name) }}"

- name: Refuse a host that the static binary is not made for
  ansible.builtin.fail:
    msg: >-
      {{ inventory_hostname }} has {{ ansible_facts.service_mgr }} on {{ ansible_facts.architecture }};
      accepted: systemd on {{ quorate_probe_architectures | join(', ') }}
  when: ansible_facts.service_mgr != "systemd" or ansible_facts.architecture not in quorate_probe_architectures

- name: Report a missing binary
  ansible.builtin.fail:
    msg: >-
      {{ quorate_probe_static_folder }} has no {{ quorate_probe_static_name }}-VERSION-linux-{{ quorate_probe_architecture }}. Download it from a release,
      or run 'make static {{ "HTTP3=1 " if quorate_probe_install == "http3" else "" }}ARCH={{ quorate_probe_architecture }}';
      quorate_probe_static names the folder
  when: quorate_probe_binary | length == 0

- name: Compare with what the host has
  quorate.quorate.static_probe:
    version: "{{ quorate_probe_binary.version }}"
    sha256: "{{ quorate_probe_binary.sha256 }}"
    src: "{{ quorate_probe_upload }}"
    files: "{{ quorate_probe_static_files }}"
  check_mode: true
  register: quorate_packages_plan
  changed_when: ansible_check_mode and quorate_packages_plan.diff.before != quorate_packages_plan.diff.after

- name: Check the direction of the change
  ansible.builtin.include_role:
    name: quorate.quorate.packages
    tasks_from: downgrade
