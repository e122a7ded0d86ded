---
# With quorate_coordinator_planning it only validates and compares.
- name: Write its configuration
  quorate.quorate.service:
    name: quorate-coordinator
    files: "{{ quorate_coordinator_files }}"
    review: "{{ quorate_coordinator_review.files }}"
    validate: [quorate-coordinator, --check-config, -c]
    restart: "{{ quorate_coordinator_new_keys.changed | default(false) }}"
  check_mode: "{{ ansible_check_mode or quorate_coordinator_planning | default(false) }}"
  register: quorate_coordinator_configured
  changed_when: quorate_coordinator_configured.changed and not quorate_coordinator_planning | default(false)
