#!/usr/bin/python
# SPDX-License-Identifier: MIT
from __future__ import absolute_import, division, print_function

__metaclass__ = type

DOCUMENTATION = r"""
module: probe
short_description: Registers, drains and removes a probe at the coordinator
version_added: 0.2.0
description:
  - Makes the coordinator know a probe, and gives its join string when there is need of one.
  - The probe's own machine is the business of the role C(quorate.quorate.probe), which uses this module.
author:
  - the quorate authors
options:
  name:
    description:
      - The probe's name. Unique.
    type: str
    required: true
  state:
    description:
      - C(present) registers it and puts it into service.
      - C(drained) gives its seats to others, for maintenance; its absence is no alert.
      - C(absent) removes it; its token is worth nothing then, and its votes count no more.
      - C(registered) is like C(present), but a drained or revoked probe stays so, and one whose token is used twice gets a join string.
        With I(join), it fails if the probe is connected, so stop it on the host that is to join. That test takes up to 15 s.
        If the last probe of a region moves to another, the monitors that select the old region follow it.
        The old region is then removed if it was the only one of a monitor and is in no set.
      - C(query) changes nothing. It does not I(wait) for a drained, revoked or quarantined probe, but warns.
    type: str
    choices: [present, drained, absent, registered, query]
    default: present
  region:
    description:
      - The region that it stands in. A registered probe that is in another one is removed and registered again.
    type: str
  provider:
    description:
      - Whose network it is in; by default that of its region.
    type: str
  organization:
    description:
      - The only organization that it serves. By default it serves all. A region that I(create_region) makes is that organization's, too.
    type: str
  create_region:
    description:
      - Registers the region, too, when it is missing. Without it, a name that is mistyped is an error.
    type: bool
    default: false
  join:
    description:
      - Asks for a join string also for a probe that is registered already. Its old token is void then.
    type: bool
    default: false
  former_name:
    description:
      - With C(registered), the name under which the host has joined so far. If that probe is drained or revoked, this stays in effect.
      - The former probe is removed, unless it is still connected, or I(join) says that the host has no valid token for it.
    type: str
    version_added: 0.5.0
  valid:
    description:
      - How long the join string is good, for example C(10m).
    type: str
    default: 10m
  addresses:
    description:
      - Where this probe reaches the coordinator, as C(HOST:PORT), when that is not what the coordinator tells everybody. They go
        into the join string.
    type: list
    elements: str
    default: []
  wait:
    description:
      - How many seconds to wait until the probe votes. C(0) does not wait.
      - A probe that has just connected must still vote after its first self-test. That takes about 10 s, even if this time is shorter.
    type: int
    default: 0
  anew:
    description:
      - Whether only a message counts that comes after this task has begun. For a probe that was just restarted, since the coordinator
        takes it for lost only after half a minute.
    type: bool
    default: false
  external:
    description:
      - For the roles, the value of C(quorate_external_coordinator). It sets the connection options, and disables C(become).
    type: dict
    version_added: 0.7.0
extends_documentation_fragment:
  - quorate.quorate.coordinator
attributes: {}
notes:
  - Supports check mode and diff.
  - The answer may have a secret in it, I(join). Tasks that register it want C(no_log=true).
"""

EXAMPLES = r"""
- name: Register a probe and get its join string
  quorate.quorate.probe:
    name: tokyo-1
    region: ap-northeast-1
  delegate_to: coordinator.example.net
  become: true
  register: registered
  no_log: true

- name: Drain a probe before maintenance
  quorate.quorate.probe:
    name: tokyo-1
    state: drained
  delegate_to: coordinator.example.net
  become: true

- name: Wait until it votes again
  quorate.quorate.probe:
    name: tokyo-1
    region: ap-northeast-1
    wait: 60
  delegate_to: coordinator.example.net
  become: true
"""

RETURN = r"""
join:
  description: The line for C(quorate-probe join), good once and for a time. A secret.
  returned: when the probe is new, or join was asked for
  type: str
created:
  description: Whether it was registered by this task, or would be.
  returned: success
  type: bool
former_removed:
  description: Whether the probe I(former_name) was removed.
  returned: when it was registered
  type: bool
standing:
  description: How the probe is doing, or None for one that is not registered.
  returned: success
  type: str
  sample: voting
silent:
  description: Whether it should vote, and is known not to.
  returned: success
  type: bool
  version_added: 0.6.0
followed:
  description: A line for each monitor that has followed the probe to another region, or could not.
  returned: with C(registered), when the region has changed
  type: list
  elements: str
  version_added: 0.6.0
software:
  description: The version that it runs, if it was seen.
  returned: success
  type: str
"""

import base64
import json
import time

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorate.quorate.plugins.module_utils.client import ApiError, Client, argument_spec, path_of
from ansible_collections.quorate.quorate.plugins.module_utils.standing import is_silent

FIELDS = ("name", "region", "provider", "organization")
REASONS = {
    "never-seen": "it never came; its log says why (journalctl -u quorate-probe)",
    "lost": "it came, but is not connected now; its log says why (journalctl -u quorate-probe)",
    "silent": "nothing has come from it since it was changed; its log says why (journalctl -u quorate-probe)",
    "drained": "it is drained",
    "twins": "two programs use its token",
    "excluded": "it is connected, but its results are not votes",
}
KEPT = {
    "drained": "probe '{0}' stays drained; 'quorate probe undrain {0}' puts it into service",
    "revoked": "probe '{0}' stays revoked; after 'quorate probe token {0}', the next run lets it join again",
    "quarantined": "probe '{0}' stays in quarantine until it agrees with the other probes",
}
SILENCE_S = 15  # a connected probe reports within this time
SELF_TEST_MS = 9000  # a report this long after connecting has the result of the first self-test
SELF_TEST_PATIENCE_S = 25  # a probe reports at least every 10 s


def differs(found, wanted):
    """What is said otherwise than it is registered."""
    return any(wanted[f] is not None and found.get(f) != wanted[f] for f in FIELDS)


def facts(probe):
    return dict((f, probe.get(f)) for f in FIELDS + ("drained",) if probe.get(f) is not None)


def ensure_region(client, module):
    """True when it is missing (and, outside of check mode, made)."""
    region = module.params["region"]
    if not module.params["create_region"] or client.find(path_of("regions", region)):
        return False
    if not module.check_mode:
        more = dict((f, module.params[f]) for f in ("provider", "organization") if module.params[f])
        body = dict(name=region, **more)
        try:
            client.call("POST", "/regions", body)
        except ApiError:  # another host of the play may have been faster
            if not client.find(path_of("regions", region)):
                raise
    return True


def join_string(client, module, path, body=None):
    """Asks for one at PATH; in check mode none."""
    if module.check_mode:
        return {}
    line = client.call("POST", path + "?valid=" + module.params["valid"], body).get("join")
    if not line:
        raise ApiError("this coordinator has no door, and so gives no join string: set door in its configuration")
    return dict(join=redirected(line, module.params["addresses"]))


def redirected(line, addresses):
    """The join string with other addresses in it; proto/joinstring.h says what it is made of."""
    if not addresses:
        return line
    prefix, text = line.strip().split(":", 1)
    place = json.loads(base64.urlsafe_b64decode(text + "=" * (-len(text) % 4)))
    place["addresses"] = addresses
    text = base64.urlsafe_b64encode(json.dumps(place, separators=(",", ":")).encode()).decode()
    return prefix + ":" + text.rstrip("=")


def set_drained(client, module, found, drained):
    if not found or bool(found.get("drained")) == drained:
        return False
    if not module.check_mode:
        client.call("POST", path_of("probes", found["name"]) + ("/drain" if drained else "/undrain"))
    return True


def wait_voting(client, module):
    """The probe once it votes; an error that says how it is doing after `wait` seconds."""
    deadline, path = time.monotonic() + module.params["wait"], path_of("probes", module.params["name"])
    heard = (client.find(path) or {}).get("heard_at") if module.params["anew"] else None
    while True:
        found = client.find(path)
        standing = found["standing"] if found else "not registered"
        if standing in KEPT and module.params["state"] == "query":
            return found
        if standing == "voting" and heard and found["heard_at"] == heard:
            standing = "silent"  # the coordinator takes it for lost only after a while
        if standing == "voting" and found.get("session_age_ms", SELF_TEST_MS) >= SELF_TEST_MS:
            return found
        if time.monotonic() >= deadline + (SELF_TEST_PATIENCE_S if standing == "voting" else 0):
            why = REASONS.get("silent" if standing == "voting" else standing, standing)
            if standing == "excluded":
                why += " (%s)" % found["excluded_because"]
            raise ApiError("does not vote after %d s: %s" % (module.params["wait"], why))
        time.sleep(0.2)


def is_connected(client, probe):
    """Waits for its next message. The standing does not show this: it lags by half a minute, and "drained" hides it."""
    if not probe.get("joined_at") or (probe["standing"] == "lost" and probe.get("heard_at")):
        return False
    deadline = time.monotonic() + SILENCE_S
    while time.monotonic() < deadline:
        time.sleep(0.5)
        if (client.find(path_of("probes", probe["name"])) or probe).get("heard_at") != probe.get("heard_at"):
            return True
    return False


def register(client, module, found, join, drain):
    wanted = dict((f, module.params[f]) for f in FIELDS)
    result = dict(changed=False, created=False)
    replaced = found and differs(found, wanted)
    if found and not replaced:
        result["changed"] = set_drained(client, module, found, drain) or join
        if join:
            result.update(join_string(client, module, path_of("probes", found["name"]) + "/token"))
    else:
        result.update(changed=True, created=True, region_created=ensure_region(client, module))
        if replaced and not module.check_mode:
            client.call("DELETE", path_of("probes", found["name"]))
        result.update(join_string(client, module, "/probes", dict((k, v) for k, v in wanted.items() if v is not None)))
        set_drained(client, module, wanted, drain)
    after = dict((k, v) for k, v in wanted.items() if v is not None)
    result["diff"] = dict(before=facts(found) if found else {}, after=dict(facts(found) if found else {}, drained=drain, **after))
    return result


def regions_after_move(selected, old, new):
    """The regions of a monitor that has SELECTED, after all probes of the region OLD have moved to NEW."""
    def selects(region):
        return not {"*", region["name"], *("@" + name for name in region.get("sets") or [])}.isdisjoint(selected)
    return [name for name in selected if name != old["name"]] + ([new["name"]] if selects(old) and not selects(new) else [])


def follow(client, old_name, new_name):
    """A monitor that kept a region without probes would page before its file is applied, and the file cannot be applied before all
    its regions exist. Errors are only reported, because the probe needs its join string in any case."""
    lines, was_only_region, all_followed = [], False, True
    try:
        if any(probe["region"] == old_name for probe in client.items("/probes")):
            return lines
        old, new = (client.call("GET", path_of("regions", name)) for name in (old_name, new_name))
        for monitor in client.items("/monitors?limit=500&effective=true"):
            selected, path = monitor.get("regions") or [], path_of("monitors", monitor["id"])
            regions = regions_after_move(selected, old, new)
            was_only_region = was_only_region or selected == [old_name]
            if regions != selected:
                try:
                    client.call("PUT", path, dict(client.call("GET", path), regions=regions))
                    lines.append("%s: regions is now [%s]" % (monitor["name"], ", ".join(regions)))
                except ApiError as e:
                    lines.append("%s keeps the region %s: %s" % (monitor["name"], old_name, e))
                    all_followed = False
        # A file that still names only this region would stop the checks again. Without the region, the coordinator rejects that file.
        if was_only_region and all_followed and not old.get("sets"):
            client.call("DELETE", path_of("regions", old_name))
            lines.append("the empty region %s is removed" % old_name)
    except ApiError as e:
        lines.append("the region %s stays in use: %s" % (old_name, e))
    return lines


def present(client, module, found):
    return register(client, module, found, module.params["join"], False)


def query(client, module, found):
    return dict(changed=False, created=False)


def registered(client, module, found):
    former_name = module.params["former_name"]
    former = client.find(path_of("probes", former_name)) if former_name else None
    known, join = found or former or {}, module.params["join"] or bool(former_name)
    if known.get("standing") == "revoked":
        if not found:
            raise ApiError("its host has joined as '{0}', which is revoked. To admit the host again, run 'quorate probe remove {0}'".format(former_name))
        return query(client, module, found)
    twins = known.get("standing") == "twins"
    if found and join and (twins or is_connected(client, found)):
        raise ApiError("is connected from another host. Stop it there, or run 'quorate probe token %s' to disconnect it, or choose another name"
                       % found["name"])
    retire = former and not module.params["join"] and former["standing"] != "twins" and not is_connected(client, former)
    result = register(client, module, found, join or twins, bool(known.get("drained")))
    if retire:
        absent(client, module, former)
    if former:
        result["former_removed"] = bool(retire)
    if known and known["region"] != module.params["region"] and not module.check_mode:
        result["followed"] = follow(client, known["region"], module.params["region"])
    return result


def drained(client, module, found):
    if not found:
        raise ApiError("is not registered, and so cannot be drained")
    changed = set_drained(client, module, found, True)
    return dict(changed=changed, created=False, diff=dict(before=facts(found), after=dict(facts(found), drained=True)))


def absent(client, module, found):
    if found and not module.check_mode:
        client.call("DELETE", path_of("probes", found["name"]))
    return dict(changed=bool(found), created=False, diff=dict(before=facts(found) if found else {}, after={}))


def run(client, module):
    state = module.params["state"]
    found = client.find(path_of("probes", module.params["name"]))
    result = {"present": present, "drained": drained, "absent": absent, "registered": registered, "query": query}[state](client, module, found)
    if state not in ("drained", "absent") and module.params["wait"] and not module.check_mode:
        found = wait_voting(client, module)
    else:
        found = client.find(path_of("probes", module.params["name"]))
    if state == "query" and found and found["standing"] in KEPT:
        module.warn(KEPT[found["standing"]].format(found["name"]))
    result["silent"] = bool(found) and is_silent(found, found["standing"] == "lost" and bool(client.call("GET", "/status")["hold"]))
    result.update(standing=found["standing"] if found else None, software=found.get("software") if found else None)
    return result


def main():
    spec = argument_spec(
        name=dict(type="str", required=True),
        state=dict(type="str", choices=["present", "drained", "absent", "registered", "query"], default="present"),
        former_name=dict(type="str"),
        region=dict(type="str"),
        provider=dict(type="str"),
        organization=dict(type="str"),
        create_region=dict(type="bool", default=False),
        join=dict(type="bool", default=False),
        valid=dict(type="str", default="10m"),
        addresses=dict(type="list", elements="str", default=[]),
        wait=dict(type="int", default=0),
        anew=dict(type="bool", default=False),
    )
    module = AnsibleModule(argument_spec=spec, supports_check_mode=True, required_if=[("state", s, ("region",)) for s in ("present", "registered")])
    try:
        module.exit_json(**run(Client(module.params), module))
    except ApiError as e:
        module.fail_json(msg="probe '%s': %s" % (module.params["name"], e))


if __name__ == "__main__":
    main()
