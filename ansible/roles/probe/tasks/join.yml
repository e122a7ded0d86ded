---
# A join string is asked for when the probe is new at the coordinator, or when this machine is not joined as what the
# inventory says. The string goes from the coordinator to the probe's standard input and is kept nowhere.
- name: See whether it has a token
  ansible.builtin.stat:
    path: /var/lib/quorate-probe/token
    get_checksum: false
  register: quorate_probe_token

- name: Register it at the coordinator
  quorate.quorate.probe:
    name: "{{ quorate_probe_name }}"
    region: "{{ quorate_probe_region }}"
    provider: "{{ quorate_probe_provider | default(omit, true) }}"
    organization: "{{ quorate_probe_organization | default(omit, true) }}"
    create_region: true
    addresses: "{{ quorate_probe_addresses }}"
    join: "{{ not (quorate_probe_token.stat.exists and quorate_probe_here.probe | default('') == quorate_probe_name) }}"
  delegate_to: "{{ quorate_probe_coordinator }}"
  register: quorate_probe_registered
  failed_when: false
  no_log: true

- name: Say what the coordinator says of it
  ansible.builtin.assert:
    that: quorate_probe_registered.msg is not defined
    fail_msg: "{{ quorate_probe_registered.msg | default('') }}"
    quiet: true

- name: Join
  ansible.builtin.command:
    cmd: quorate-probe join --force
    stdin: "{{ quorate_probe_registered.join }}"
  when: quorate_probe_registered.join is defined
  register: quorate_probe_join
  changed_when: true
  failed_when: false
  no_log: true
  notify: Restart the probe

- name: Say what came of joining
  ansible.builtin.assert:
    that: quorate_probe_join.rc | default(0) == 0
    fail_msg: >-
      {{ quorate_probe_join.stderr | default('') }}.
      The probe uses the addresses in quorate_coordinator_addresses, or quorate_probe_url if that is set
    quiet: true
