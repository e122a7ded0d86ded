---
argument_specs:
  main:
    short_description: A coordinator
    description:
      - Installs the coordinator and the command line, configures its door, and starts it.
      - Its first admin key stays on its host, in C(/var/lib/quorate-coordinator/admin.key).
    options: &options
      quorate_coordinator_listen:
        description: Address and port of its one door. C([::]) means IPv4 and IPv6. Below 1024 the unit gets the capability for it.
        type: str
        default: "[::]:443"
      quorate_coordinator_former_ports:
        description:
          - Ports that stay open after the port has changed, so that probes learn the new one. C([]) closes them.
          - By default the other ports of the installed configuration.
        type: list
        elements: int
      quorate_coordinator_addresses:
        description:
          - The doors of all coordinators as probes reach them, each as C(HOST:PORT).
          - By default the hosts' names in the inventory, or C(ansible_host) for a name without a dot.
        type: list
        elements: str
      quorate_coordinator_url:
        description: What the links in alerts begin with.
        type: str
      quorate_coordinator_time_zone:
        description: >-
          The IANA time zone of the organization C(default), such as C(Asia/Tokyo), for cron jobs, maintenance, rotas and reports.
          New organizations get it too. If empty, the zone stays as it is.
        type: str
        default: ""
      quorate_coordinator_acme:
        description: Certificates by ACME, as C(door.acme) in quorate-coordinator(8). It needs C(directory) and C(agree_to_terms).
        type: dict
        default: {}
      quorate_coordinator_certificate:
        description: A certificate for browsers and API clients, followed by its chain, as PEM text. An alternative to ACME.
        type: str
        default: ""
      quorate_coordinator_certificate_key:
        description: The private key of that certificate, as PEM text. Keep it in a vault.
        type: str
        default: ""
      quorate_coordinator_store:
        description:
          - Address of a database of PostgreSQL, C(postgresql://USER@HOST/DATABASE). Several coordinators need one.
          - A coordinator that has worked with SQLite takes everything along.
        type: str
        default: ""
      quorate_coordinator_store_password:
        description: Password of that database. Keep it in a vault.
        type: str
        default: ""
      quorate_coordinator_cluster_address:
        description: Where the other coordinators reach the door of this one, as C(HOST:PORT). The default is chosen like that of the addresses.
        type: str
      quorate_coordinator_channels:
        description: Where alerts are sent, as C(channels) in quorate-coordinator(8). Keep their secrets in a vault.
        type: list
        elements: dict
        default: []
      quorate_coordinator_settings:
        description: 'Further keys of C(coordinator.yml), for example C({retention_days: 30}).'
        type: dict
        default: {}
      quorate_coordinator_discard:
        description:
          - Keys on the host that may be removed although Ansible did not write them. Without this, the role stops and names them.
          - The name of a file, such as C(coordinator.yml), stands for all its keys.
        type: list
        elements: str
        default: []
      quorate_coordinator_monitors:
        description:
          - Files on the controller with monitors and other objects, as C(quorate apply) takes them. Relative to the inventory's folder.
          - A name that ends in C(.j2) is a template.
        type: list
        elements: path
        default: []
      quorate_coordinator_objects:
        description: Monitors and other objects, with the same keys as a file.
        type: dict
        default: {}
      quorate_coordinator_source:
        description: A name for the origin of the files and objects, for example that of the repository.
        type: str
        default: ""
      quorate_coordinator_prune:
        description: Remove the objects of that source that are not declared any more.
        type: bool
        default: false
      quorate_coordinator_prune_max:
        description: Fail if more objects than this would be removed. The default is that of C(quorate apply).
        type: int
      quorate_coordinator_wait:
        description: Wait for the first results of new and changed checks, and warn of those that are not up.
        type: bool
        default: true
      quorate_coordinator_secrets:
        description: Secrets that monitors and channels refer to. A secret that is not listed stays.
        type: list
        elements: dict
        default: []
        options:
          name: {description: C(NAME) or C(ORGANIZATION/NAME)., type: str, required: true}
          value: {description: Its value. Keep it in a vault., type: str}
          state: {description: C(absent) removes it., type: str, choices: [present, absent], default: present}
      quorate_coordinator_api_keys:
        description: API keys, with the options of M(quorate.quorate.api_key). A key that is not listed stays.
        type: list
        elements: dict
        default: []
        options:
          name: {description: The name of the key., type: str, required: true}
          state: {description: C(absent) removes it., type: str, choices: [present, absent], default: present}
          dest: {description: The file for a new key on the first coordinator's host. Required without I(user)., type: path}
          role: {description: What it may do., type: str, choices: [viewer, responder, editor, admin, operator]}
          organizations: {description: The organizations that it may access., type: list, elements: str}
          owner: {description: Who is responsible for it., type: str}
          purpose: {description: What it is for., type: str}
          user: {description: The user of single sign-on who gets its rights., type: str}
          networks: {description: Networks from which it may be used., type: list, elements: str}
          expires_at: {description: When it expires., type: raw}
          replace: {description: Replace a key that differs or whose file is missing., type: bool, default: false}
  register:
    short_description: Register secrets, monitors, other objects and API keys
    description: With a source or inline objects, all files and objects are one transaction. Otherwise each file is one.
    options: *options
  upgrade:
    short_description: Bring the packages up to date, with a backup before
    description: The backup, without raw results, is in C(/var/backups/quorate-coordinator), named by the old version and the time.
    options: *options
  remove:
    short_description: Remove the coordinator, with its state
    description: Its backups in C(/var/backups/quorate-coordinator) stay, unless C(quorate_remove_backups) is true.
    options: *options
