---
# Leaves in quorate_probe_turn whose turn it is: that of its region when a probe that may be voting would change, "" otherwise.
- name: Compare the host's files with the inventory
  ansible.builtin.import_tasks: review.yml

- name: Read its name and addresses
  ansible.builtin.import_tasks: locate.yml

- name: Compare its registration with the inventory
  quorate.quorate.probe:
    name: "{{ quorate_probe_name }}"
    region: "{{ quorate_probe_region }}"
    provider: "{{ quorate_probe_provider | default(omit, true) }}"
    organization: "{{ quorate_probe_organization | default(omit, true) }}"
    create_region: true
    external: "{{ quorate_external_coordinator }}"
  delegate_to: "{{ quorate_probe_coordinator or inventory_hostname }}"
  check_mode: true
  changed_when: false
  register: quorate_probe_registration
  when: quorate_probe_here.probe is defined and not quorate_probe_lacks_api

# This comes before the slow steps, because the monitors page when no probe has voted for a few minutes.
- name: Give the coordinator's new address to a probe that has lost it
  quorate.quorate.service:
    name: quorate-probe
    files: ["{{ quorate_probe_readdressed }}"]
    validate: ["true"]
  failed_when: false # configure.yml tries again, with the package and the other files
  when: quorate_probe_registration.standing | default("") == "lost" and quorate_probe_moves | bool

- name: See which version it has, and which one it would get
  ansible.builtin.import_tasks: plan.yml

- name: Check the configuration that it would get
  ansible.builtin.include_tasks: configure.yml
  vars:
    quorate_probe_planning: true
  when: quorate_packages_plan.diff.before == quorate_packages_plan.diff.after

- name: Note whose turn it is
  ansible.builtin.set_fact:
    quorate_probe_failure: []
    quorate_probe_turn: "{{ quorate_probe_region if quorate_probe_runs and quorate_probe_differs else '' }}"
    quorate_probe_pending_region: "{{ quorate_probe_region if quorate_probe_differs or quorate_probe_registration.created | default(true) else '' }}"
  vars:
    # Silent probes have no votes to protect. They come first, so that a repair does not wait for other regions.
    quorate_probe_runs: "{{ 'none' not in quorate_packages_plan.diff.before.values() and not quorate_probe_registration.silent | default(false) }}"
    quorate_probe_differs: >-
      {{ quorate_packages_plan.diff.before != quorate_packages_plan.diff.after or quorate_probe_configured.paths | length > 0
         or quorate_probe_has_other_name
         or (quorate_probe_registration.created | default(false) and quorate_probe_registration.standing is not none) }}
