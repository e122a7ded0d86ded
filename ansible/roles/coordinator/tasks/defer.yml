---
# Templates need the variables of this host, which the play of the probes lacks. Errors are left to register.yml.
- name: Read the files and objects
  quorate.quorate.apply:
    files: >-
      {{ item | map('regex_replace', '^(?!/)', inventory_dir | default('.', true) ~ '/') | list }}
    objects: "{{ quorate_coordinator_objects }}"
    source: "{{ quorate_coordinator_source | default(omit, true) }}"
    prune: "{{ quorate_coordinator_prune }}"
    prune_max: "{{ quorate_coordinator_prune_max | default(omit) }}"
    defer: true
  loop: "{{ quorate_coordinator_transactions }}"
  register: quorate_coordinator_deferred
  ignore_errors: true
  no_log: true
