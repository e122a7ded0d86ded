---
quorate_probe_name: "{{ inventory_hostname }}"
quorate_probe_url: ""
quorate_probe_provider: ""
quorate_probe_organization: ""
quorate_probe_proxy: ""
quorate_probe_proxy_password: ""
quorate_probe_allow_addresses: []
quorate_probe_egress: []
quorate_probe_browser: false
quorate_probe_settings: {}
quorate_probe_discard: []
quorate_external_coordinator: {}
quorate_probe_coordinator: "{{ 'localhost' if quorate_external_coordinator else groups['quorate_coordinator'] | first }}"
quorate_probe_patience: 60
quorate_probe_install: auto
quorate_probe_static: ../build/static
