---
quorate_coordinator_port: "{{ quorate_coordinator_listen | split(':') | last }}"
# All coordinators. The first one has the keys that the others get.
quorate_coordinator_hosts: >-
  {{ groups['quorate_coordinator'] if inventory_hostname in groups['quorate_coordinator'] | default([]) else [inventory_hostname] }}
quorate_coordinator_config: >-
  {{ {'door': {'listen': quorate_coordinator_listen, 'addresses': quorate_coordinator_addresses}, 'url': quorate_coordinator_url}
     | combine({'store': quorate_coordinator_store} if quorate_coordinator_store else {})
     | combine({'store_password_file': '/etc/quorate/store.password'} if quorate_coordinator_store_password else {})
     | combine({'cluster_address': quorate_coordinator_cluster_address} if quorate_coordinator_cluster_address else {})
     | combine({'channels': quorate_coordinator_channels} if quorate_coordinator_channels else {})
     | combine(quorate_coordinator_settings, recursive=true) }}
quorate_coordinator_drop_ins: /etc/systemd/system/quorate-coordinator.service.d
quorate_coordinator_additions: >-
  {{ (['port.conf'] if quorate_coordinator_port | int < 1024 else []) + (['store.conf'] if quorate_coordinator_store_password else []) }}
quorate_coordinator_libraries: "{{ ['libpq5'] if quorate_coordinator_store else [] }}"
# The files of each transaction. Files alone are applied one after the other, so that two of them may have the same monitor.
quorate_coordinator_transactions: >-
  {{ [quorate_coordinator_monitors]
     if (quorate_coordinator_source and quorate_coordinator_monitors) or quorate_coordinator_objects or quorate_coordinator_prune | bool
     else quorate_coordinator_monitors | batch(1) | list }}
