# SPDX-License-Identifier: MIT
# A coordinator with its dashboard, and three probes as three regions, on one machine: docs/containers.md says how to use it.
# In production each probe is on a machine of its own, in another place.
name: quorate

x-program: &program
  pull_policy: never # the images are built or loaded here: no registry has them
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  tmpfs: [/tmp]

x-coordinator: &coordinator
  <<: *program
  image: quorate-coordinator
  build: {context: ../.., dockerfile: packaging/containers/Containerfile, target: quorate-coordinator}

x-probe: &probe
  <<: *program
  image: quorate-probe
  build: {context: ../.., dockerfile: packaging/containers/Containerfile, target: quorate-probe}
  depends_on:
    setup: {condition: service_completed_successfully}
  mem_limit: 64m
  sysctls:
    net.ipv4.ping_group_range: 7443 7443 # the probe's group may send pings

services:
  # Gives a new installation, whose volume is empty, its wake_after. In coordinator.yml, an upgrade of the clone would delay existing pages.
  init:
    <<: *coordinator
    restart: "no"
    volumes:
      - coordinator:/var/lib/quorate-coordinator
    entrypoint: [/bin/sh, -euc]
    command:
      - |
        set -- /var/lib/quorate-coordinator/*
        [ -e "$$1" ] || echo 2m >/var/lib/quorate-coordinator/wake_after

  coordinator:
    <<: *coordinator
    depends_on:
      init: {condition: service_completed_successfully}
    ports: ["127.0.0.1:7443:7443"] # the dashboard and the API, for this machine
    volumes:
      - ./coordinator.yml:/etc/quorate/coordinator.yml:ro
      - coordinator:/var/lib/quorate-coordinator
    healthcheck: {test: [CMD, /usr/bin/quorate, status], interval: 5s, timeout: 10s}

  # Registers three regions with a probe each, once. A line to join with is valid once, and for one hour.
  setup:
    <<: *coordinator
    restart: "no"
    depends_on:
      coordinator: {condition: service_healthy}
    volumes:
      - coordinator:/var/lib/quorate-coordinator
      - join:/join
    entrypoint: [/bin/sh, -euc]
    command:
      - |
        for region in tokyo frankfurt virginia; do
            [ ! -e /join/$$region ] || continue
            quorate region add $$region
            quorate probe add $$region-1 --region $$region --save /join/$$region
        done

  tokyo:
    <<: *probe
    command: [--wait, --file, /join/tokyo]
    volumes: ["./probe.yml:/etc/quorate/probe.yml:ro", "join:/join:ro", "tokyo:/var/lib/quorate-probe"]
  frankfurt:
    <<: *probe
    command: [--wait, --file, /join/frankfurt]
    volumes: ["./probe.yml:/etc/quorate/probe.yml:ro", "join:/join:ro", "frankfurt:/var/lib/quorate-probe"]
  virginia:
    <<: *probe
    command: [--wait, --file, /join/virginia]
    volumes: ["./probe.yml:/etc/quorate/probe.yml:ro", "join:/join:ro", "virginia:/var/lib/quorate-probe"]

volumes:
  coordinator:
  join:
  tokyo:
  frankfurt:
  virginia:
