---
- name: Remove what was added beside the package
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop:
    - /etc/quorate/proxy.password
    - /etc/systemd/system/quorate-probe.service.d
    - /var/lib/quorate-probe.ansible

- name: Remove the package, with configuration and state
  ansible.builtin.include_role:
    name: quorate.quorate.packages
    tasks_from: remove
  vars:
    quorate_packages_names: [quorate-browser, quorate-probe]
  when: ansible_facts.pkg_mgr == "apt"

- name: Remove the static binary, with its unit and configuration
  quorate.quorate.static_probe:
    state: absent

- name: Remove its state, if the package was gone before
  ansible.builtin.file:
    path: /var/lib/quorate-probe
    state: absent

- name: Remove its user
  ansible.builtin.user:
    name: quorate-probe
    state: absent

- name: Let systemd forget it
  ansible.builtin.systemd:
    daemon_reload: true
