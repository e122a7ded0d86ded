---
quorate_coordinator_listen: "[::]:443"
quorate_coordinator_former_ports: "{{ quorate_coordinator_open_ports | reject('equalto', quorate_coordinator_port | int) | list }}"
quorate_coordinator_addresses: "{{ quorate_coordinator_doors }}"
quorate_coordinator_url: "https://{{ quorate_coordinator_addresses | quorate.quorate.as_list | first | regex_replace(':443$', '') }}"
quorate_coordinator_acme: {}
quorate_coordinator_certificate: ""
quorate_coordinator_certificate_key: ""
quorate_coordinator_store: ""
quorate_coordinator_store_password: ""
quorate_coordinator_cluster_address: >-
  {{ quorate_coordinator_doors[quorate_coordinator_hosts.index(inventory_hostname)] if quorate_coordinator_hosts | length > 1 else '' }}
quorate_coordinator_time_zone: ""
quorate_coordinator_channels: []
quorate_coordinator_settings: {}
quorate_coordinator_discard: []
quorate_coordinator_monitors: []
quorate_coordinator_wait: true
quorate_coordinator_objects: {}
quorate_coordinator_source: ""
quorate_coordinator_prune: false
quorate_coordinator_secrets: []
quorate_coordinator_api_keys: []
