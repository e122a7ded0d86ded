---
# Everything: coordinators, one after the other, then the probes and the monitors. A second run changes nothing.
- name: Look for variables that have no effect
  ansible.builtin.import_playbook: variables.yml

- name: Coordinator
  hosts: quorate_coordinator
  strategy: linear
  serial: 1
  become: true
  gather_subset: ["!all"]
  tags: [coordinator]
  roles:
    - quorate.quorate.coordinator

# A change of probes is judged by the monitors that this run will leave.
- name: Planned monitors
  hosts: quorate_coordinator[0]
  strategy: linear
  gather_facts: false
  tags: [monitors]
  tasks:
    - name: Read the monitors
      ansible.builtin.include_role:
        name: quorate.quorate.coordinator
        tasks_from: defer

- name: Probes
  ansible.builtin.import_playbook: probes.yml
  vars:
    quorate_within_site: true

- name: Command line
  hosts: quorate_cli
  strategy: linear
  become: true
  gather_subset: ["!all"]
  tags: [cli]
  roles:
    - quorate.quorate.cli

- name: Monitors
  hosts: quorate_coordinator
  strategy: linear
  serial: 1
  become: true
  gather_facts: false
  tags: [monitors]
  vars:
    quorate_turn_stopped: >-
      {{ groups['quorate_probes'] | default([]) | map('extract', hostvars) | map(attribute='quorate_turn_blockers', default=[])
         | select | list | length > 0 }}
  tasks:
    - name: Register secrets, objects and API keys
      ansible.builtin.include_role:
        name: quorate.quorate.coordinator
        tasks_from: register
      when: not quorate_turn_stopped

    # A monitor may need settings that a failed probe has held back. Its rejection must not end the run before the last play names that probe.
    - name: Register them although a probe has failed
      when: quorate_turn_stopped
      block:
        - name: Register what the unchanged probes permit
          ansible.builtin.include_role:
            name: quorate.quorate.coordinator
            tasks_from: register
      rescue:
        - name: Note the error for the end of the run
          ansible.builtin.set_fact:
            quorate_turn_unregistered: The play Monitors failed too (see above), possibly because a monitor needs the new settings of the probes.

- name: Probes outside the inventory
  hosts: quorate_coordinator[0]
  strategy: linear
  become: true
  gather_facts: false
  tags: [probes]
  tasks:
    - name: List the registered probes
      ansible.builtin.command: quorate probe list -o json
      register: quorate_registered
      changed_when: false
      failed_when: false # in check mode the coordinator may not be installed yet
      check_mode: false

    - name: Name the probes that the inventory lacks
      ansible.builtin.debug:
        msg: >-
          Registered, but not in the inventory: {{ quorate_strangers | sort | join(', ') }}.
          'sudo quorate probe remove NAME' on {{ inventory_hostname }} removes one
      when: # two conditions, because Ansible expands all variables of one before it evaluates it
        - quorate_registered.rc == 0
        - quorate_strangers | length > 0
      vars:
        quorate_declared: >-
          {{ groups['quorate_probes'] | default([]) | map('extract', hostvars) | selectattr('quorate_probe_name', 'defined')
             | map(attribute='quorate_probe_name') | list
             + groups['quorate_probes'] | default([]) | map('extract', hostvars) | rejectattr('quorate_probe_name', 'defined')
             | map(attribute='inventory_hostname') | list }}
        quorate_strangers: >-
          {{ (quorate_registered.stdout | from_json)['items'] | rejectattr('enrolment_key', 'defined') | map(attribute='name')
             | reject('in', quorate_declared) | list }}

# A run without errors can still leave monitors that notify nobody.
- name: Warnings
  hosts: quorate_coordinator[0]
  strategy: linear
  become: true
  gather_facts: false
  tags: [coordinator, probes, monitors]
  tasks:
    - name: Read the status
      ansible.builtin.command: quorate status
      register: quorate_status
      changed_when: false
      failed_when: false
      check_mode: false

    - name: Show the warnings of quorate status
      ansible.builtin.debug:
        msg: >-
          {{ quorate_status.stdout | quorate.quorate.status_warnings | default('There are none.', true) if quorate_status.rc == 0
             else 'The status is unknown: ' ~ quorate_status.stderr | default(quorate_status.msg, true) }}
      when: quorate_status.rc == 0 or not ansible_check_mode # in check mode the coordinator may not be installed yet

    - name: Report the monitors that are not up
      when: quorate_status.stdout | default('') is search('(?m)^monitors .* (down|degraded|undetermined)') or quorate_first_results | length > 0
      vars:
        quorate_first_results: >-
          {{ (quorate_coordinator_secret_changes.results | default([]) + quorate_coordinator_applied.results | default([]))
             | selectattr('first_results', 'defined') | map(attribute='first_results') | flatten }}
      block:
        - name: List the monitors
          ansible.builtin.command: quorate monitor list -o json
          register: quorate_monitors
          changed_when: false
          check_mode: false

        - name: Name the monitors that are not up
          ansible.builtin.debug:
            msg: "{{ quorate_failing }}"
          when: quorate_failing | length > 0
          vars:
            quorate_failing: "{{ (quorate_monitors.stdout | from_json)['items'] | quorate.quorate.failing_monitors(quorate_first_results) }}"

- name: Failed probes
  hosts: quorate_probes
  strategy: linear
  gather_facts: false
  tags: [probes]
  tasks:
    - name: Report the failures
      ansible.builtin.import_tasks: tasks/probe_failures.yml
