---
- name: Contact the host
  ansible.builtin.setup:
    gather_subset: ["!all"]
  ignore_unreachable: true
  register: quorate_probe_contact

- name: Refuse to leave its registration behind
  ansible.builtin.include_tasks: same_name.yml
  when: quorate_probe_contact is reachable and quorate_probe_coordinator | length > 0

# Also if the host does not exist any more. Since 2.19, ansible-core rejects an empty delegate_to even in a task that it would skip.
- name: Remove it at the coordinator
  quorate.quorate.probe:
    name: "{{ quorate_probe_name }}"
    state: absent
    external: "{{ quorate_external_coordinator }}"
  delegate_to: "{{ quorate_probe_coordinator or inventory_hostname }}"
  when: quorate_probe_coordinator | length > 0

- name: Report a host that is unreachable
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }} is unreachable, so nothing was removed from it. If it comes back, run this playbook again"
  when: quorate_probe_contact is unreachable

- name: Remove it from the host
  ansible.builtin.include_tasks: uninstall.yml
  when: quorate_probe_contact is reachable
