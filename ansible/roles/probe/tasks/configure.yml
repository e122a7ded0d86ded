---
# With quorate_probe_planning it only validates and compares the configuration.
- name: Read its name and addresses
  ansible.builtin.include_tasks: locate.yml
  when: not quorate_probe_planning | default(false) # turn.yml has read them

- name: Remove a token with which it cannot start, so that it joins again
  ansible.builtin.shell: >-
    case $(quorate-probe --wait --check-config 2>&1) in *"token file /var/lib/quorate-probe/token"*)
    systemctl -q is-active quorate-probe || rm -fv /var/lib/quorate-probe/token ;; esac
  register: quorate_probe_damaged
  changed_when: quorate_probe_damaged.stdout | default('') | length > 0
  when: quorate_probe_joined.rc == 0

- name: Write its configuration
  quorate.quorate.service:
    name: quorate-probe
    files: "{{ quorate_probe_files + ([quorate_probe_readdressed] if quorate_probe_moves | bool else []) }}"
    review: "{{ quorate_probe_review.files }}"
    validate: [quorate-probe, --wait, --check-config, -c]
    undoable: "{{ quorate_probe_turn | default('') | length > 0 }}"
  check_mode: "{{ ansible_check_mode or quorate_probe_planning | default(false) }}"
  register: quorate_probe_configured
  changed_when: quorate_probe_configured.changed and not quorate_probe_planning | default(false)
