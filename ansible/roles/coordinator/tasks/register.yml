---
# Secrets come before the objects that refer to them, and are removed after those. For keys it is the reverse: they name organizations.
- name: Register, when the package is there (in check mode it may not be)
  when: not quorate_coordinator_is_pending | default(false)
  block:
    - name: Remove the API keys that are declared absent
      quorate.quorate.api_key:
        name: "{{ item.name }}"
        organizations: "{{ item.organizations | default(omit) }}"
        dest: "{{ item.dest | default(omit) }}"
        state: absent
      loop: "{{ quorate_coordinator_api_keys | selectattr('state', 'defined') | selectattr('state', 'equalto', 'absent') | list }}"
      loop_control:
        label: "{{ item.name }}"
      register: quorate_coordinator_key_changes

    - name: Set the time zone
      ansible.builtin.include_tasks: time_zone.yml
      when: quorate_coordinator_time_zone | length > 0

    # The loop is over positions, because Ansible prints the items of a loop.
    - name: Store the secrets
      quorate.quorate.secret:
        name: "{{ quorate_coordinator_secrets[item].name }}"
        value: "{{ quorate_coordinator_secrets[item].value | default(omit) }}"
        wait: "{{ quorate_coordinator_wait }}"
      loop: "{{ range(quorate_coordinator_secrets | length) | list }}"
      loop_control:
        label: "{{ quorate_coordinator_secrets[item].name }}"
      when: quorate_coordinator_secrets[item].state | default('present') == 'present'
      register: quorate_coordinator_secret_changes

    - name: Apply the files and objects
      quorate.quorate.apply:
        files: >-
          {{ item | map('regex_replace', '^(?!/)', inventory_dir | default('.', true) ~ '/') | list }}
        objects: "{{ quorate_coordinator_objects }}"
        source: "{{ quorate_coordinator_source | default(omit, true) }}"
        prune: "{{ quorate_coordinator_prune }}"
        prune_max: "{{ quorate_coordinator_prune_max | default(omit) }}"
        wait: "{{ quorate_coordinator_wait }}"
        pending_secrets: >-
          {{ quorate_coordinator_secret_changes.results | default([]) | selectattr('kind', 'defined') | selectattr('kind', 'equalto', 'create')
             | map(attribute='name') | list }}
        pending_key_removals: "{{ quorate_coordinator_key_changes.results | default([]) | select('changed') | map(attribute='item.name') | list }}"
        pending_objects: "{{ quorate_coordinator_applied.pending_objects | default([]) }}" # within the loop, the previous file's result
        pending_regions: >-
          {{ groups['quorate_probes'] | default([]) | map('extract', hostvars) | map(attribute='quorate_probe_pending_region', default='')
             | select | unique | list if ansible_check_mode else [] }}
      loop: "{{ quorate_coordinator_transactions }}"
      register: quorate_coordinator_applied

    - name: Report the monitors that the inventory lacks
      ansible.builtin.include_tasks: undeclared.yml
      when: quorate_coordinator_applied_monitors | length > 0 and not quorate_coordinator_prune | bool

    - name: Create the API keys
      quorate.quorate.api_key:
        name: "{{ item.name }}"
        role: "{{ item.role | default(omit) }}"
        organizations: "{{ item.organizations | default(omit) }}"
        owner: "{{ item.owner | default(omit) }}"
        purpose: "{{ item.purpose | default(omit) }}"
        user: "{{ item.user | default(omit) }}"
        networks: "{{ item.networks | default(omit) }}"
        expires_at: "{{ item.expires_at | default(omit) }}"
        dest: "{{ item.dest | default(omit) }}"
        replace: "{{ item.replace | default(omit) }}"
      loop: "{{ quorate_coordinator_api_keys }}"
      loop_control:
        label: "{{ item.name }}"
      when:
        - item.state | default('present') == 'present'
        - inventory_hostname == quorate_coordinator_hosts | first # the files of the keys are on one host

    - name: Remove the secrets that are declared absent
      quorate.quorate.secret:
        name: "{{ item }}"
        state: absent
      loop: >-
        {{ quorate_coordinator_secrets | selectattr('state', 'defined') | selectattr('state', 'equalto', 'absent') | map(attribute='name') | list }}
