#!/usr/bin/python
# SPDX-License-Identifier: MIT
from __future__ import absolute_import, division, print_function

__metaclass__ = type

DOCUMENTATION = r"""
module: monitor
short_description: Registers, changes and removes a monitor
version_added: 0.2.0
description:
  - Makes a monitor at the coordinator be what the task says. The coordinator judges the values and names what is wrong.
  - What the task does not say has the coordinator's default, also when the monitor had another value before.
  - The options are those of C(monitors.yml); C(quorate monitor show NAME --effective) prints all that apply.
author:
  - the quorate authors
options:
  name:
    description:
      - The monitor's name. Unique.
    type: str
    required: true
  external_id:
    description:
      - An identifier of yours. A monitor that has it is renamed instead of made anew.
    type: str
  state:
    description:
      - C(present) registers or changes it, C(absent) removes it.
    type: str
    choices: [present, absent]
    default: present
  organization:
    description:
      - The organization that it belongs to.
    type: str
  type:
    description:
      - How it is checked, for example C(http), C(tcp), C(ping), C(redirect), C(tls) or C(dns).
    type: str
  target:
    description:
      - What is checked, for example C(https://shop.example.com/) or C(db.example.com:5432).
    type: str
  interval:
    description:
      - Time between two checks, for example C(60s).
    type: str
  timeout:
    description:
      - Time that a check may take, for example C(10s).
    type: str
  enabled:
    description:
      - C(false) pauses it.
    type: bool
  service:
    description:
      - The service that it belongs to.
    type: str
  memo:
    description:
      - What people should know; it stands in alerts.
    type: str
  labels:
    description:
      - Names and values of yours.
    type: dict
  regions:
    description:
      - Where it is checked from. Names of regions, C(@NAME) for a set, C(*) for all.
    type: list
    elements: str
  quorum:
    description:
      - 'How many must agree, for example C({seats: 5, down: majority}).'
    type: dict
  alert:
    description:
      - 'When people are told, for example C({after: 2m}).'
    type: dict
  request:
    description:
      - How the check is made. C(man quorate-monitors) says which types have each option. Credentials are never shown.
    type: dict
    suboptions:
      # made from the code: documentation
      method: {type: str, description: "The HTTP method; only GET or HEAD for redirect."}
      headers: {type: dict, description: "Request headers, sent as given."}
      body: {type: raw, description: "Request body."}
      family: {type: str, description: "Address family to use; both: IPv4 and IPv6 are checked in parallel, and both must succeed."}
      addresses: {type: str, description: "Which addresses of the name are checked; any: the first that accepts a connection; all: each one, 16 at most."}
      other_hosts: {type: list, elements: str, description: "Further hosts that get the same check and credentials, in the place of the host of connect_to, of server, or else of the target."}
      verify: {type: bool, description: "Whether certificates must be valid; their details are recorded either way."}
      post_quantum: {type: bool, description: "Whether the TLS ClientHello is as large as that of a browser, which has a post-quantum key. On by default for http, redirect, journey, websocket, and tls on port 443."}
      auth: {type: dict, description: "Authentication, sent only to the target's origin and to credential_hosts."}
      client_certificate: {type: raw, description: "Client certificate and private key (PEM, in one string), presented only to the target's origin and to credential_hosts, on request."}
      credential_hosts: {type: list, elements: str, description: "Hosts that receive the monitor's headers and other credentials, besides the target's origin: exact names, on any port."}
      proxy: {type: str, description: "The HTTP proxy to use, by its name in the probe configuration; only probes that define it run the check."}
      connect_to: {type: str, description: "The host:port to connect to instead of the URL's; the request and TLS verification still use the URL's host."}
      http_version: {type: str, description: "HTTP version; auto: 2 if TLS negotiates it, else 1.1; 2 with http:// uses prior knowledge; 3: only QUIC for the target's origin."}
      compression: {type: bool, description: "Whether to request a compressed body (gzip, deflate); the decompressed body is evaluated. On by default for http, unless expect.headers or a header Accept-Encoding or Range is given."}
      cookies: {type: bool, description: "Whether cookies are kept from one redirect to the next, as a browser would, and discarded after the check; on by default with follow: true, unless there is a Cookie header."}
      packets: {type: int, description: "Packets per check."}
      packet_interval: {type: str, description: "Time between two packets."}
      size: {type: int, description: "Payload size in bytes, excluding headers of 28 (IPv4) or 48 (IPv6) bytes."}
      df: {type: bool, description: "Whether packets must not be fragmented in transit."}
      ttl: {type: int, description: "TTL of the packets, hop limit in IPv6; the system default if omitted."}
      source: {type: str, description: "The source address, which must belong to the probe; chosen by the system if omitted."}
      tls: {type: bool, description: "Whether TLS starts immediately after connecting."}
      starttls: {type: str, description: "The protocol that upgrades to TLS (STARTTLS); none if omitted."}
      server_name: {type: str, description: "The server name (SNI), which the certificate must match; the target's host if omitted."}
      alpn: {type: list, elements: str, description: "Application protocols (ALPN) to offer, for example h2; the server must accept one."}
      dialogue: {type: list, elements: dict, description: "What to expect and to send, step by step; [] for nothing. If omitted, a check of the open port 21, 25 or 587 without TLS expects the greeting ^220."}
      send: {type: raw, description: "What to send. Over UDP, \\xHH is a byte, and \\r \\n \\t \\0 \\\\ are as in C; an empty datagram if omitted."}
      grpc_service: {type: str, description: "The service whose health is checked; the server as a whole if omitted."}
      directory: {type: str, description: "The RDAP bootstrap list that maps domains to registries (RFC 9224); IANA's if omitted."}
      whois: {type: str, description: "The WHOIS server, host or host:port, to query instead of RDAP; with a directory, only for domains that it does not list."}
      host: {type: str, description: "The host that the program checks, a name or an address, if its command takes one."}
      arguments: {type: dict, description: "Values for the program's arguments, by their names in the probe configuration."}
      server: {type: str, description: "The name server: host or host:port (53; 853 for tls), tls://host, or an https:// URL; the probe's own resolver if omitted."}
      record: {type: str, description: "The record type to query."}
      transport: {type: str, description: "Transport of the query; udp falls back to tcp when the response is truncated; https uses /dns-query unless server is a URL."}
      recursion: {type: bool, description: "Whether recursion is desired (flag RD)."}
      hosts: {type: list, elements: str, description: "Hosts that the page may load from, besides the target's with and without www: names, *.example.net for all below a name, or \"*\" for all."}
      # end
  expect:
    description:
      - 'What is judged, for example C({status: [2xx], body_contains: Welcome}).'
    type: dict
  options:
    description:
      - Further options of the coordinator's that this module does not know by name. They are never shown.
    type: dict
  wait:
    description:
      - Wait for the first result of a new or changed check, and warn if it is not up.
    type: bool
    default: true
    version_added: 0.11.0
extends_documentation_fragment:
  - quorate.quorate.coordinator
attributes: {}
notes:
  - Supports check mode and diff.
"""

EXAMPLES = r"""
- name: Watch the shop, asking the coordinator on its own host
  quorate.quorate.monitor:
    name: shop front
    type: http
    target: https://shop.example.com/
    interval: 60s
    request:
      headers:
        Authorization: "Bearer {{ vault_shop_token }}"
    expect:
      body_contains: Add to cart
      certificate_days: {warning: 21, critical: 7}
  delegate_to: coordinator.example.net
  become: true

- name: The database must not answer, asked of the coordinator's door
  quorate.quorate.monitor:
    url: https://coordinator.example.net
    pins: ["sha256//rI8nY1qBhVn2cHgdmaYX3nCiDzHFkEqaqm1wnDyKkzE="]
    api_key: "{{ vault_quorate_api_key }}"
    name: database is not public
    type: tcp
    target: db.example.com:5432
    expect: {port: closed}
  delegate_to: localhost

- name: Find the zone in which cron runs it
  quorate.quorate.time_zone_facts:

- name: Expect the nightly backup
  quorate.quorate.monitor:
    name: backup
    type: heartbeat
    target: 30 3 * * *
    expect: {time_zone: "{{ ansible_facts.quorate_time_zone }}"}
  delegate_to: coordinator.example.net
  become: true
  no_log: true
  register: backup

- name: Install the script that runs it and reports
  ansible.builtin.copy:
    content: "{{ backup.job_script }}"
    dest: /usr/local/bin/report-backup
    mode: "0700"
  become: true
  no_log: true

- name: The old entrance is gone
  quorate.quorate.monitor:
    name: old entrance
    state: absent
  delegate_to: coordinator.example.net
  become: true
"""

RETURN = r"""
id:
  description: The monitor's identifier. None for one that is not registered.
  returned: success
  type: str
kind:
  description: What happened, or would happen.
  returned: success
  type: str
  sample: create
changes:
  description: What changed, by path. Secrets are redacted.
  returned: state is present
  type: list
  elements: dict
job_url:
  description: The URL to which the job reports. It is a credential. In check mode, it is empty for a new monitor.
  returned: for a heartbeat, to a task with C(no_log)
  type: str
  version_added: 0.11.0
job_script:
  description: A shell script that runs the job and reports its outcome, also to a coordinator with a self-signed certificate. It contains the URL.
  returned: like I(job_url)
  type: str
  version_added: 0.11.0
first_results:
  description: The results that the task has waited for, each with the C(id), C(name), C(organization) and C(result) of a monitor.
  returned: state is present
  type: list
  elements: dict
  version_added: 0.11.0
"""

import json

from ansible_collections.quorate.quorate.plugins.module_utils.client import ApiError, Client, argument_spec, path_of
from ansible_collections.quorate.quorate.plugins.module_utils.numeric import with_numbers
from ansible_collections.quorate.quorate.plugins.module_utils.unlogged import UnloggedModule

FIELDS = ("name", "external_id", "organization", "type", "target", "interval", "timeout", "enabled", "service", "memo", "labels", "regions",
          "quorum", "alert", "request", "expect")
REQUEST = dict(
    # made from the code: arguments
    method=dict(type="str"),
    headers=dict(type="dict", no_log=True),
    body=dict(type="raw", no_log=True),
    family=dict(type="str"),
    addresses=dict(type="str"),
    other_hosts=dict(type="list", elements="str"),
    verify=dict(type="bool"),
    post_quantum=dict(type="bool"),
    auth=dict(type="dict", no_log=True),
    client_certificate=dict(type="raw", no_log=True),
    credential_hosts=dict(type="list", elements="str"),
    proxy=dict(type="str"),
    connect_to=dict(type="str"),
    http_version=dict(type="str"),
    compression=dict(type="bool"),
    cookies=dict(type="bool"),
    packets=dict(type="int"),
    packet_interval=dict(type="str"),
    size=dict(type="int"),
    df=dict(type="bool"),
    ttl=dict(type="int"),
    source=dict(type="str"),
    tls=dict(type="bool"),
    starttls=dict(type="str"),
    server_name=dict(type="str"),
    alpn=dict(type="list", elements="str"),
    dialogue=dict(type="list", elements="dict", no_log=True),
    send=dict(type="raw", no_log=True),
    grpc_service=dict(type="str"),
    directory=dict(type="str"),
    whois=dict(type="str"),
    host=dict(type="str"),
    arguments=dict(type="dict"),
    server=dict(type="str"),
    record=dict(type="str"),
    transport=dict(type="str"),
    recursion=dict(type="bool"),
    hosts=dict(type="list", elements="str"),
    # end
)
SECRETS = tuple("request." + name for name, option in REQUEST.items() if option.get("no_log"))


def without_none(value):
    """VALUE without the members that were not given, in objects at any depth."""
    if isinstance(value, dict):
        return dict((k, without_none(v)) for k, v in value.items() if v is not None)
    return value


def credential_of(value):
    """A text, or {secret: NAME}. Ansible turns a template that gives JSON into a mapping or a list."""
    if isinstance(value, dict) and list(value) == ["secret"]:
        return value
    return json.dumps(value, ensure_ascii=False) if isinstance(value, (dict, list)) else str(value)


def names_in(value):
    """The names of secrets in the request VALUE. They are no credentials, and error messages need them."""
    if isinstance(value, list):
        return [name for item in value for name in names_in(item)]
    if not isinstance(value, dict):
        return []
    if list(value) == ["secret"]:
        return [str(value["secret"])]
    return [name for item in value.values() for name in names_in(item)]


def described(params):
    """The monitor as the API takes it."""
    monitor = without_none(dict((f, params[f]) for f in FIELDS))
    for name in monitor.get("request", ()):
        if REQUEST[name]["type"] == "raw":
            monitor["request"][name] = credential_of(params["request"][name])
    return dict(monitor, **(params["options"] or {}))


def shown(value, hidden, path=""):
    """VALUE, which is at PATH of a monitor, with everything at or below the paths HIDDEN redacted."""
    if value is not None and any(path == h or path.startswith((h + ".", h + "[")) for h in hidden):
        return "[redacted]"
    if isinstance(value, dict):
        return dict((k, shown(v, hidden, "%s.%s" % (path, k) if path else k)) for k, v in value.items())
    return value


def diff_of(item, monitor):
    if item["kind"] == "create":
        return dict(before={}, after=monitor)
    return dict(before=dict((c["path"], c["from"]) for c in item["changes"]),
                after=dict((c["path"], c["to"]) for c in item["changes"]))


def warn(module, response):
    for warning in response.get("warnings") or []:
        module.warn("monitor '%s': %s: %s" % (module.params["name"], warning["path"], warning["message"]))


def job_of(client, module, item):
    """The credentials of a heartbeat's job. Without no_log, Ansible would print them with -v, and pass them to its callbacks."""
    if not module.no_log:
        return dict(msg="job_url and job_script are returned only to a task with 'no_log: true'")
    if module.check_mode and (item["kind"] == "create" or any(change["path"] == "type" for change in item["changes"])):
        return dict(job_url="", job_script="")
    job = client.call("GET", path_of("monitors", item["id"]) + "/heartbeat?script=true")
    return dict(job_url=job["address"], job_script=job["script"])


def present(client, module):
    monitor, hidden = with_numbers(described(module.params), "monitors"), SECRETS + tuple(module.params["options"] or ())
    response = client.call("POST", "/apply?altered=true" if module.params["wait"] else "/apply", dict(monitors=[monitor], dry_run=module.check_mode))
    item = response["items"][0]
    if item["kind"] != "unchanged":
        warn(module, item)
    results = client.await_first_results(module, response.get("altered"))
    for change in item["changes"]:
        change.update((side, shown(change[side], hidden, change["path"])) for side in ("from", "to"))
    created_in_check = module.check_mode and item["kind"] == "create"
    job = job_of(client, module, item) if monitor["type"] == "heartbeat" else {}
    return dict(job, changed=item["kind"] != "unchanged", kind=item["kind"], changes=item["changes"], first_results=results,
                id=None if created_in_check else item["id"], diff=diff_of(item, shown(monitor, hidden)))


def absent(client, module):
    found = client.find(path_of("monitors", module.params["external_id"] or module.params["name"]))
    if not found:
        return dict(changed=False, kind="unchanged", id=None)
    consequences = client.call("GET", path_of("monitors", found["id"]) + "/removal-warnings")
    if not module.check_mode:
        client.call("DELETE", path_of("monitors", found["id"]))
    warn(module, consequences)
    return dict(changed=True, kind="remove", id=found["id"],
                diff=dict(before=dict(name=found["name"], type=found["type"], target=found["target"]), after={}))


def main():
    spec = argument_spec(
        name=dict(type="str", required=True),
        external_id=dict(type="str"),
        state=dict(type="str", choices=["present", "absent"], default="present"),
        organization=dict(type="str"),
        type=dict(type="str"),
        target=dict(type="str"),
        interval=dict(type="str"),
        timeout=dict(type="str"),
        enabled=dict(type="bool"),
        service=dict(type="str"),
        memo=dict(type="str"),
        labels=dict(type="dict"),
        regions=dict(type="list", elements="str"),
        quorum=dict(type="dict"),
        alert=dict(type="dict"),
        request=dict(type="dict", options=REQUEST),
        expect=dict(type="dict"),
        options=dict(type="dict", no_log=True),
        wait=dict(type="bool", default=True),
    )
    module = UnloggedModule(argument_spec=spec, supports_check_mode=True,
                            required_if=[("state", "present", ("type", "target"))])
    request = module.params["request"] or {}
    module.no_log_values.difference_update(names_in(request), [str((request.get("auth") or {}).get(key)) for key in ("user", "scheme")])
    try:
        client = Client(module.params)
        module.exit_redacted(**(present if module.params["state"] == "present" else absent)(client, module))
    except ApiError as e:
        message = "monitor '%s': %s" % (module.params["name"], str(e).replace("monitors[0].", ""))
        # The action plugin shows job_error despite no_log. A heartbeat has no credentials that an error could quote.
        module.fail_json(msg=message, **(dict(job_error=message) if module.params["type"] == "heartbeat" else {}))


if __name__ == "__main__":
    main()
