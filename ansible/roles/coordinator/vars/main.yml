---
quorate_coordinator_port: "{{ quorate_coordinator_listen | split(':') | last }}"
quorate_coordinator_installed_config: "{{ quorate_coordinator_installed.content | default('') | b64decode | from_yaml | default({}, true) }}"
# The ports of the installed configuration, which probes and enrolment keys may still use. One without addresses is the package's example.
quorate_coordinator_installed_door: "{{ quorate_coordinator_installed_config.door | default({}, true) }}"
quorate_coordinator_open_ports: >-
  {{ [quorate_coordinator_installed_door.former_ports | default([], true), quorate_coordinator_installed_door.listen | default('') | split(':') | last]
     | flatten | map('int') | select | unique | list if quorate_coordinator_installed_door.addresses is defined else [] }}
quorate_coordinator_lowest_port: "{{ (quorate_coordinator_former_ports | quorate.quorate.as_list + [quorate_coordinator_port]) | map('int') | min }}"
# All coordinators. The first one has the keys that the others get.
quorate_coordinator_hosts: >-
  {{ groups['quorate_coordinator'] if inventory_hostname in groups['quorate_coordinator'] | default([]) else [inventory_hostname] }}
# HOST:PORT of each. A name without a dot is taken for an alias that only Ansible knows, if the host has ansible_host.
quorate_coordinator_doors: >-
  {%- set doors = [] -%}
  {%- for name in quorate_coordinator_hosts -%}
  {%- set host = name if '.' in name else hostvars[name].ansible_host | default(name) -%}
  {%- set _ = doors.append(('[' ~ host ~ ']' if ':' in host else host) ~ ':' ~ quorate_coordinator_port) -%}
  {%- endfor -%}
  {{ doors }}
# The installed value stays until it is discarded, because a run must not change when people are woken.
quorate_coordinator_kept_wake_after: >-
  {{ '' if 'wake_after' in [quorate_coordinator_discard] | flatten | join(',') | split(',') | map('trim') | list
     else quorate_coordinator_installed_config.wake_after | default('') }}
quorate_coordinator_config: >-
  {{ {'door': {'listen': quorate_coordinator_listen, 'addresses': quorate_coordinator_addresses | quorate.quorate.as_list}, 'url': quorate_coordinator_url}
     | combine({'door': {'former_ports': quorate_coordinator_former_ports | quorate.quorate.as_list}}
               if quorate_coordinator_former_ports else {}, recursive=true)
     | combine({'door': {'acme': quorate_coordinator_acme}} if quorate_coordinator_acme else {}, recursive=true)
     | combine({'door': {'certificate': '/etc/quorate/ansible-door.crt'}} if quorate_coordinator_certificate else {}, recursive=true)
     | combine({'door': {'key': '/etc/quorate/ansible-door.key'}} if quorate_coordinator_certificate_key else {}, recursive=true)
     | combine({'store': quorate_coordinator_store} if quorate_coordinator_store else {})
     | combine({'store_password_file': '/etc/quorate/store.password'} if quorate_coordinator_store_password else {})
     | combine({'cluster_address': quorate_coordinator_cluster_address} if quorate_coordinator_cluster_address else {})
     | combine({'channels': quorate_coordinator_channels} if quorate_coordinator_channels else {})
     | combine({'wake_after': quorate_coordinator_kept_wake_after} if quorate_coordinator_kept_wake_after else {})
     | combine(quorate_coordinator_settings, recursive=true) }}
quorate_coordinator_drop_ins: /etc/systemd/system/quorate-coordinator.service.d
quorate_coordinator_password_line: "{{ quorate_coordinator_store_password }}\n"
# They are replaced together, and restored together if the coordinator does not start. One without content is removed.
quorate_coordinator_files:
  - path: /etc/quorate/coordinator.yml
    secret: "{{ lookup('ansible.builtin.template', 'coordinator.yml.j2') }}"
    group: quorate-coordinator
    mode: "0640"
  - path: /etc/quorate/ansible-door.crt
    content: "{{ quorate_coordinator_certificate }}"
  - path: /etc/quorate/ansible-door.key
    secret: "{{ quorate_coordinator_certificate_key }}"
    group: quorate-coordinator
    mode: "0640"
  - path: /etc/quorate/store.password
    secret: "{{ quorate_coordinator_password_line if quorate_coordinator_store_password else '' }}"
    mode: "0600"
  - path: "{{ quorate_coordinator_drop_ins }}/store.conf"
    content: "{{ lookup('ansible.builtin.template', 'store.conf.j2') if quorate_coordinator_store_password else '' }}"
  - path: "{{ quorate_coordinator_drop_ins }}/port.conf"
    content: "{{ lookup('ansible.builtin.template', 'port.conf.j2') if quorate_coordinator_lowest_port | int < 1024 else '' }}"
quorate_coordinator_review: >-
  {{ quorate_coordinator_files
     | quorate.quorate.review(quorate_coordinator_found, quorate_coordinator_discard, 'quorate_coordinator_discard', inventory_hostname) }}
quorate_coordinator_libraries: "{{ ['libpq5'] if quorate_coordinator_store else [] }}"
# The files of each transaction. Files alone are applied one after the other, so that two of them may have the same monitor.
quorate_coordinator_transactions: >-
  {{ [quorate_coordinator_monitors | quorate.quorate.as_list]
     if (quorate_coordinator_source and quorate_coordinator_monitors) or quorate_coordinator_objects or quorate_coordinator_prune | bool
     else quorate_coordinator_monitors | quorate.quorate.as_list | batch(1) | list }}
quorate_coordinator_applied_monitors: >-
  {{ quorate_coordinator_applied.results | default([]) | selectattr('objects', 'defined') | map(attribute='objects') | flatten
     | selectattr('type', 'equalto', 'monitor') | map(attribute='id', default='') | list }}
