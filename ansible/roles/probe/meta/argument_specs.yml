---
argument_specs:
  main:
    short_description: A probe
    description:
      - Installs the probe, configures what it may do, lets it join the coordinator, and waits until it votes.
    options: &options
      quorate_probe_region:
        description: The region that it stands in. It is registered when the coordinator does not know it.
        type: str
        required: true
      quorate_probe_name:
        description:
          - Its name at the coordinator, of lower-case letters, digits, C(.), C(_) and C(-).
          - By default its name in the inventory.
        type: str
      quorate_probe_url:
        description:
          - The coordinator's door as this probe reaches it, for example C(https://10.1.2.3:7443).
          - By default what the coordinator tells everybody.
        type: str
        default: ""
      quorate_probe_provider:
        description: Whose network it is in; by default that of its region.
        type: str
        default: ""
      quorate_probe_organization:
        description: The only organization that it serves, for a private probe.
        type: str
        default: ""
      quorate_probe_proxy:
        description: HTTP proxy on the way to the coordinator, C(http://HOST:PORT) or C(http://USER@HOST:PORT). Checks never use it.
        type: str
        default: ""
      quorate_probe_proxy_password:
        description: The password for the proxy. Keep it in a vault.
        type: str
        default: ""
      quorate_probe_allow_addresses:
        description: Networks that its checks may contact beyond public addresses. Only this machine's file can allow them.
        type: list
        elements: str
        default: []
      quorate_probe_egress:
        description:
          - The only networks that the unit can talk to at all, held by the kernel (C(IPAddressAllow)). Without it, there is no such wall.
          - The coordinator, or the proxy, and the name servers have to be among them; C(localhost) is.
          - The probe casts no vote on a target outside of them.
        type: list
        elements: str
        default: []
      quorate_probe_browser:
        description: Whether it runs browser checks. Installs or removes the package C(quorate-browser), with Chromium. Not for the static binary.
        type: bool
        default: false
      quorate_probe_settings:
        description: 'Further keys of C(probe.yml), for example C({min_interval: 30s}).'
        type: dict
        default: {}
      quorate_probe_discard:
        description:
          - Keys on the host that may be removed although Ansible did not write them. Without this, the role stops and names them.
          - The name of a file, such as C(probe.yml), stands for all its keys.
        type: list
        elements: str
        default: []
      quorate_probe_coordinator:
        description: The host of the inventory that the coordinator runs on, and that is asked to register the probe.
        type: str
      quorate_external_coordinator:
        description:
          - A coordinator that is not in the inventory. The controller calls its API.
          - Its keys are C(url), C(api_key) with the role C(operator), and C(pins) or C(ca_file), which is relative to the inventory's folder.
        type: raw
        default: {}
      quorate_probe_patience:
        description: How many seconds to wait for its first vote. 0 does not wait.
        type: int
        default: 60
      quorate_probe_install:
        description:
          - Whether the host gets the Debian package, the static binary, or its build with HTTP/3. A change keeps the token and configuration.
          - C(auto) chooses the binary for hosts without apt, for Debian before 12, for Ubuntu before 24.04, and for 32-bit ARM.
        type: str
        choices: [auto, package, static, http3]
        default: auto
      quorate_probe_static:
        description: Folder on the controller with the static binaries, as C(make static) leaves them. Relative to the inventory's folder.
        type: path
        default: ../build/static
  turn:
    short_description: See whether the probe runs and would change
    description: Leaves its region in the variable C(quorate_probe_turn) then, and an empty text otherwise. Checks the new configuration.
    options: *options
  upgrade:
    short_description: Bring the package or the static binary up to date, restarting the probe
    options: *options
  remove:
    short_description: Remove the probe, here and at the coordinator
    description: If the host is unreachable, the probe is removed at the coordinator only.
    options: *options
