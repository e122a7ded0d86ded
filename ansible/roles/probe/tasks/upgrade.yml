---
- name: Bring the probe up to date
  ansible.builtin.import_tasks: install.yml

- name: Wait until it votes
  quorate.quorate.probe:
    name: "{{ quorate_probe_name }}"
    state: query
    wait: "{{ quorate_probe_patience }}"
    anew: "{{ quorate_packages_plan.diff.before != quorate_packages_plan.diff.after and not ansible_check_mode }}"
    external: "{{ quorate_external_coordinator }}"
  delegate_to: "{{ quorate_probe_coordinator or inventory_hostname }}"

- name: Bring its browser up to date
  ansible.builtin.include_tasks: browser.yml
  when: quorate_probe_browser | bool
