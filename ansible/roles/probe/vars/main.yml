---
quorate_probe_door: "{{ quorate_probe_url | regex_replace('^https://', '') | regex_replace('/+$', '') }}"
quorate_probe_addresses: "{{ [quorate_probe_door ~ ('' if quorate_probe_door is search(':[0-9]+$') else ':443')] if quorate_probe_url else [] }}"
# In check mode, the coordinator may not be installed yet.
quorate_probe_lacks_api: "{{ ansible_check_mode and hostvars[quorate_probe_coordinator].quorate_coordinator_is_pending | default(false) }}"
quorate_probe_way: >-
  {{ ({'proxy': quorate_probe_proxy} if quorate_probe_proxy else {})
     | combine({'proxy_password_file': '/etc/quorate/proxy.password'} if quorate_probe_proxy_password else {}) }}
quorate_probe_config: >-
  {{ ({'coordinator': quorate_probe_way} if quorate_probe_way else {})
     | combine({'allow': quorate_probe_allow_addresses | quorate.quorate.as_list} if quorate_probe_allow_addresses else {})
     | combine(quorate_probe_settings, recursive=true) }}
quorate_probe_drop_ins: /etc/systemd/system/quorate-probe.service.d
quorate_probe_password_line: "{{ quorate_probe_proxy_password }}\n"
quorate_probe_files:
  - path: /etc/quorate/probe.yml
    content: "{{ lookup('ansible.builtin.template', 'probe.yml.j2') }}"
  - path: /etc/quorate/proxy.password
    secret: "{{ quorate_probe_password_line if quorate_probe_proxy_password else '' }}"
    mode: "0600"
  - path: "{{ quorate_probe_drop_ins }}/proxy-password.conf"
    content: "{{ lookup('ansible.builtin.template', 'proxy-password.conf.j2') if quorate_probe_proxy_password else '' }}"
  - path: "{{ quorate_probe_drop_ins }}/egress.conf"
    content: "{{ lookup('ansible.builtin.template', 'egress.conf.j2') if quorate_probe_egress else '' }}"
quorate_probe_review: >-
  {{ quorate_probe_files
     | quorate.quorate.review(quorate_probe_found, quorate_probe_discard, 'quorate_probe_discard', inventory_hostname) }}

# A probe learns new addresses from the coordinator. If it has not, because the old address is gone or its version is too old, they are
# written into its state. Joining again would revoke its token before the new address is known to work.
quorate_probe_join_file: /var/lib/quorate-probe/coordinator.json
quorate_probe_here: "{{ quorate_probe_joined.stdout | default('{}', true) | from_json }}"
quorate_probe_coordinator_config: "{{ quorate_probe_coordinator_file.content | default('') | b64decode | from_yaml | default({}, true) }}"
quorate_probe_listen: "{{ quorate_probe_coordinator_config.door.listen | default('', true) }}"
# The probe of 'quorate setup' stays on loopback wherever setup would put it there: behind NAT, a host may not reach its own public address.
quorate_probe_stays_local: >-
  {{ inventory_hostname == quorate_probe_coordinator
     and quorate_probe_here.addresses | default([]) | select('match', '127[.]0[.]0[.]1:') | list | length > 0
     and quorate_probe_listen.startswith(('[::]:', '0.0.0.0:'))
     and not quorate_probe_coordinator_config.cluster_address | default('')
     and not quorate_probe_coordinator_config.door.proxy_protocol_from | default([]) }}
quorate_probe_announced: >-
  {{ ['127.0.0.1:' ~ quorate_probe_listen | split(':') | last] if quorate_probe_stays_local | bool
     else quorate_probe_coordinator_config.door.addresses | default([], true) }}
quorate_probe_moves: >-
  {{ quorate_probe_here.addresses is defined
     and (quorate_probe_addresses | difference(quorate_probe_here.addresses) | length > 0
          or (quorate_probe_announced | length > 0 and quorate_probe_announced | sort != quorate_probe_here.addresses | sort)) }}
quorate_probe_readdressed:
  path: "{{ quorate_probe_join_file }}"
  content: "{{ quorate_probe_here | combine({'addresses': quorate_probe_addresses or quorate_probe_announced}) | to_json }}"
  owner: quorate-probe
  group: quorate-probe
  mode: "0600"

# The host has joined under another name. That is a rename, unless the name is another host's, as after cloning.
quorate_probe_has_other_name: "{{ quorate_probe_here.probe | default(quorate_probe_name) != quorate_probe_name }}"
quorate_probe_former_name: >-
  {%- set names = [quorate_probe_name] -%}
  {%- for host in groups['quorate_probes'] | default([]) if quorate_probe_has_other_name -%}
  {%- set _ = names.append(hostvars[host].quorate_probe_name | default(host)) -%}
  {%- endfor -%}
  {{ '' if quorate_probe_here.probe | default(quorate_probe_name) in names else quorate_probe_here.probe }}
quorate_probe_needs_token: >-
  {{ quorate_probe_here.probe is not defined or quorate_probe_diagnosis.stdout | quorate.quorate.needs_token
     or (quorate_probe_has_other_name and not quorate_probe_former_name) }}

# The static binary. A 64-bit ARM kernel may run a 32-bit system, as on many Raspberry Pis.
quorate_probe_architectures: {x86_64: amd64, aarch64: arm64, armv7l: armhf, armv8l: armhf}
quorate_probe_architecture: >-
  {{ 'armhf' if ansible_facts.architecture == 'aarch64' and ansible_facts.userspace_bits == '32'
     else quorate_probe_architectures.get(ansible_facts.architecture, ansible_facts.architecture) }}
quorate_probe_oldest_releases: {Debian: 12, Ubuntu: 24}
quorate_probe_has_package: >-
  {{ ansible_facts.pkg_mgr == 'apt' and quorate_probe_architecture != 'armhf'
     and ansible_facts.distribution_major_version | int(99) >= quorate_probe_oldest_releases.get(ansible_facts.distribution, 0) }}
quorate_probe_is_static: "{{ quorate_probe_install in ['static', 'http3'] or (quorate_probe_install == 'auto' and not quorate_probe_has_package | bool) }}"
quorate_probe_static_name: "quorate-probe{{ '-http3' if quorate_probe_install == 'http3' else '' }}"
quorate_probe_static_folder: >-
  {{ quorate_probe_static if quorate_probe_static is abs or quorate_probe_static.startswith('~')
     else inventory_dir | default('.', true) ~ '/' ~ quorate_probe_static }}
quorate_probe_upload: /var/lib/quorate-probe.upload
quorate_probe_static_files:
  service: "{{ lookup('ansible.builtin.file', 'quorate-probe.service', rstrip=false) }}"
  sysusers: "{{ lookup('ansible.builtin.file', 'quorate-probe.sysusers', rstrip=false) }}"
  tmpfiles: "{{ lookup('ansible.builtin.file', 'quorate-probe.tmpfiles', rstrip=false) }}"
  sysctl: "{{ lookup('ansible.builtin.file', 'quorate-probe.sysctl', rstrip=false) }}"
  example: "# Empty until Ansible writes the configuration.\n{}\n"
