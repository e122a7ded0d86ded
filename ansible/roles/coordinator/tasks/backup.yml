---
# quorate_coordinator_occasion begins the name of the backup.
- name: Check where its state is
  ansible.builtin.shell: >-
    if [ -e /var/lib/quorate-coordinator/state.db ] && ! grep -Eqs '^store: *.?postgresql' /etc/quorate/coordinator.yml; then echo here;
    elif [ -e /var/lib/quorate-coordinator/state.key ]; then echo elsewhere; fi
  register: quorate_coordinator_state_place
  changed_when: false
  check_mode: false

- name: Make a place for the backups
  ansible.builtin.file:
    path: /var/backups/quorate-coordinator
    state: directory
    owner: root
    group: root
    mode: "0700"
  when: quorate_coordinator_state_place.stdout | default('') | length > 0 and not ansible_check_mode

- name: Back up the SQLite state
  when: quorate_coordinator_state_place.stdout | default('') == "here" and not ansible_check_mode
  block:
    - name: Back up
      ansible.builtin.command: >-
        quorate-coordinator backup --without-results
        /var/backups/quorate-coordinator/{{ quorate_coordinator_occasion }}-{{ now(utc=true, fmt='%Y-%m-%dT%H-%M-%SZ') }}
      register: quorate_coordinator_backed_up
      changed_when: true

    - name: Print where the backup is
      ansible.builtin.debug:
        msg: The backup is {{ quorate_coordinator_backed_up.cmd | last }} on {{ inventory_hostname }}

- name: Keep the keys, without which the database and its dumps are useless
  when: quorate_coordinator_state_place.stdout | default('') == "elsewhere" and not ansible_check_mode
  block:
    - name: Copy the keys and the configuration
      ansible.builtin.shell:
        chdir: /var/lib/quorate-coordinator
        cmd: |
          set -e
          to=/var/backups/quorate-coordinator/keys-{{ quorate_coordinator_occasion }}-{{ now(utc=true, fmt='%Y-%m-%dT%H-%M-%SZ') }}
          mkdir -m 700 "$to"
          for file in *.key *.key.*~ door.crt acme.json /etc/quorate/coordinator.yml; do
              [ ! -e "$file" ] || install -m 600 "$file" "$to"
          done
          sync "$to"/* "$to" "$to/.."
          echo "$to"
      register: quorate_coordinator_copied_keys
      changed_when: true

    - name: Print where the keys are
      ansible.builtin.debug:
        msg: >-
          No dump of the database was made; use pg_dump for that.
          The keys that it needs are in {{ quorate_coordinator_copied_keys.stdout }} on {{ inventory_hostname }}
