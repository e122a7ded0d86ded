---
# A monitor that is renamed in a file is a new one, and the old one still alerts. Monitors of other sources have their own files.
- name: List the registered monitors
  ansible.builtin.command: quorate monitor list -o json
  register: quorate_coordinator_listed
  changed_when: false
  check_mode: false

- name: Name the monitors that the inventory lacks
  ansible.builtin.debug:
    msg: >-
      Monitors that are registered, but not in the inventory: {{ quorate_coordinator_undeclared[:20] | join(', ') }}{{
      ' and %d more' % (quorate_coordinator_undeclared | length - 20) if quorate_coordinator_undeclared | length > 20 else '' }}.
      'sudo quorate monitor remove NAME' on {{ inventory_hostname }} removes one; see also quorate_coordinator_prune
  when: quorate_coordinator_undeclared | length > 0
  vars:
    quorate_coordinator_undeclared: >-
      {%- set names = [] -%}
      {%- for monitor in (quorate_coordinator_listed.stdout | from_json)['items'] | rejectattr('id', 'in', quorate_coordinator_applied_monitors)
          if monitor.source | default('', true) == quorate_coordinator_source -%}
      {%- set _ = names.append((monitor.organization | default('default') ~ '/' ~ monitor.name) | regex_replace('^default/', '')) -%}
      {%- endfor -%}
      {{ names | sort }}
