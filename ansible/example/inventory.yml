---
# A fleet: one coordinator, and probes in three regions. Regions are groups; what holds for a region stands there once.
# Anchors are hosts near the region that always answer. A probe votes only while two thirds of its anchors do.
# Those below are placeholders that never respond: replace them with your own before you uncomment them.
all:
  vars:
    ansible_user: admin
    quorate_packages: ../build/deb        # what `make deb` built, relative to this file; if absent, the packages of a released collection
  children:
    quorate_coordinator:
      hosts:
        coordinator.example.net:
          quorate_coordinator_monitors: [monitors.yml]
          # quorate_coordinator_channels:
          #   - name: automation
          #     webhook: https://hooks.example.com/quorate
          #     secret: "{{ vault_quorate_webhook_secret }}"
    quorate_probes:
      children:
        tokyo:
          hosts:
            tokyo-1.example.net:
          vars:
            quorate_probe_region: tokyo
            quorate_probe_provider: example-cloud
            # quorate_probe_settings:
            #   anchors: [ping: 192.0.2.1, tcp: "192.0.2.53:53", http: "https://status.example.com/"]
        frankfurt:
          hosts:
            frankfurt-1.example.net:
          vars:
            quorate_probe_region: frankfurt
            quorate_probe_provider: another-cloud
            # quorate_probe_settings:
            #   anchors: [ping: 198.51.100.1, tcp: "198.51.100.53:53", http: "https://status.example.org/"]
        office:
          hosts:
            office-1.example.net:
          vars:
            quorate_probe_region: office
            quorate_probe_proxy: http://proxy.example.net:3128      # delete this line if the host needs no proxy
            quorate_probe_allow_addresses: [10.20.0.0/16]           # beyond public addresses
            # quorate_probe_settings:
            #   anchors: [ping: 10.20.0.1, tcp: "10.20.0.53:53", {http: "https://status.example.com/", proxy: office}]
            #   proxies: {office: "http://proxy.example.net:3128"}
    quorate_cli:
      hosts: {}
