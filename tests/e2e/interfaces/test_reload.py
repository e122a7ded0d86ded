# SPDX-License-Identifier: MIT
"""Every key of coordinator.yml and probe.yml is added, changed and removed under a reload.

The man pages say which keys need a restart. The effect of the others is judged where the API shows it; all must leave the programs working."""
import copy
import json
import re
import signal
import subprocess
from collections.abc import Callable, Iterator
from typing import Any

from interfaces.reload_rows import Json, Row, coordinator_rows, probe_rows
from kit.browser import Browser
from kit.dashboard import log_in, look
from kit.probes import name_server
from kit.ui_editor import visit
from lab import ROOT, Api, Coordinator, Lab, Probe, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Receiver, port_open

VIEWS = ("status", "probes", "door", "channels", "coordinators", "session/methods")

# Whether the coordinator uses a value.
EFFECTS: dict[str, Callable[[Coordinator, Any], bool]] = {
    "url": lambda c, url: str(c.api.must("POST", "/api/v1/invitations", {"name": f"user{free_port()}", "role": "viewer"})["url"]).startswith(url),
    "retention_days": lambda c, days: bool(c.status()["store"]["results"]["limit_days"] == days),
    "results_gib": lambda c, gib: bool(c.status()["store"]["results"]["limit_bytes"] == gib << 30),
    "door.certificate": lambda c, _: c.api.must("GET", "/api/v1/door")["public_pin"] is not None,
    "door.acme.names": lambda c, names: names[0] in str(c.status()),
    "door.former_ports": lambda c, ports: bool(port_open("127.0.0.1", ports[0])),
    "single_sign_on.issuer": lambda c, _: c.status()["single_sign_on"] is not None,
    "channels": lambda c, channels: channels[0]["name"] in [one["name"] for one in c.api.items("/api/v1/channels")],
    "heartbeats": lambda c, beats: re.split("[/:]+", beats[0]["url"])[1] in str(c.status()["heartbeats"]),
}
# What the probe announces for a value.
ANNOUNCED: dict[str, Callable[[Any], Json]] = {
    "allow": lambda value: {"allow": value},
    "types": lambda value: {"types": value},
    "ports": lambda value: {"ports": [str(value[0])]},
    "methods": lambda value: {"methods": value},
    "organizations": lambda value: {"organizations": value},
    "proxies": lambda value: {"proxies": list(value)},
    "programs": lambda value: {"programs": [value[0]["name"]]},
    "min_interval": lambda value: {"min_interval_ms": int(value[:-1]) * 60000},
    "per_second": lambda value: {"per_second": value},
    "per_destination": lambda value: {"per_destination": value},
    "body_max": lambda value: {"body_max_bytes": value},
}


def needs_restart(program: str, key: str) -> bool:
    text = read(f"{ROOT}/docs/man/quorate-{program}.8").partition("Reload the configuration.")[2].partition("keep their running values")[0]
    listed = " ".join(re.findall(r"(?m)^\.\w+ (.*)", text)).split()
    return key in listed or key.partition(".")[0] in listed


def changed(conf: Json, changes: Json) -> Json:
    """CONF with CHANGES, whose keys have dots. None removes a key."""
    conf = copy.deepcopy(conf)
    for path, value in changes.items():
        *parents, last = path.split(".")
        section = conf
        for name in parents:
            section = section.setdefault(name, {})
        section[last] = value
        if value is None:
            del section[last]
    return conf


def steps(rows: dict[str, Row | None]) -> Iterator[tuple[str, Row, Any, Json]]:
    """Each key with its first value, with its second one, and removed."""
    for key, row in rows.items():
        check(row, f"{key} has no row in reload_rows.py")
        assert row
        for value in (row.first, row.second, None):
            yield key, row, value, {**(row.needs if value is not None else {}), key: value}


def reload(program: Coordinator | Probe, changes: Json) -> str:
    """What PROGRAM logs when it reloads its first configuration with CHANGES."""
    seen = len(program.text())
    write(program.path, json.dumps(changed(program.conf, changes)), 0o600)
    program.signal(signal.SIGHUP)
    wait_for(lambda: re.search("config.reloaded|config.refused|read again|not changed", program.text()[seen:]) or not program.alive(), f"the reload of {changes}")
    check(program.alive(), f"{program.name} survives {changes}")
    return str(program.text()[seen:])


def pending(c: Coordinator, program: str) -> Json:
    """What `status` says that PROGRAM has not taken over."""
    return next((one for one in c.status().get("reloads", []) if one["program"] == program), {"refused": False, "needs_restart": []})


def is_reported(c: Coordinator, program: str, key: str) -> bool:
    return bool({key, key.partition(".")[0]} & set(pending(c, program)["needs_restart"]))


def installation(lab: Lab, **conf: Any) -> tuple[Coordinator, Probe]:
    """A coordinator, a probe behind its door, and a monitor that is up."""
    door = f"127.0.0.1:{free_port()}"
    c = lab.coordinator(door={"listen": door}, **conf).start()
    lab.regions(c, ["tokyo"])
    probe = lab.probe(c, "tokyo-1", "tokyo", coordinator={"addresses": [door], "pin": [c.status()["door"]["pin"]]}).start()
    monitor = lab.monitor(c, "api", "tcp", f"127.0.0.1:{c.port}")
    lab.wait_state(c, monitor, "up")
    return c, probe


def assert_checks_go_on(c: Coordinator) -> None:
    votes = c.status()["verdicts"]["votes"]
    wait_for(lambda: c.status()["verdicts"]["votes"] > votes + 1, "further votes")


@needs("netns", "virtual", seconds=11)
def test_reload_coordinator(lab: Lab) -> None:
    """Each key of coordinator.yml takes effect, or keeps its running value and is reported to need a restart."""
    c, probe = installation(lab)
    pin = c.status()["door"]["pin"]
    for key, row, value, changes in steps(coordinator_rows(lab)):
        log, is_fixed = reload(c, changes), needs_restart("coordinator", key)
        check("config.reloaded" in log, f"{changes} is valid: {log}")
        if value is not None:
            equal(f"needs_restart key={key} " in log, is_fixed or key == "url", f"whether {changes} needs a restart")
            equal(is_reported(c, "coordinator", key), is_fixed or key == "url", f"whether status reports {changes}")
        for view in VIEWS:
            c.api.must("GET", "/api/v1/" + view)
        equal(c.status()["door"]["pin"], pin, f"the door's key after {changes}")
        if key in EFFECTS:
            equal(EFFECTS[key](c, value or row.second), value is not None, f"the effect of {changes}")
        if is_fixed:
            equal(re.findall(r"needs_restart key=(?!url)\S+", reload(c, {})), [], f"keys that {changes} has changed")
            equal(c.status().get("reloads"), None, f"what is pending after {changes} was taken back")
    probe.stop()
    probe.start()
    assert_checks_go_on(c)


@needs("netns", "virtual")
def test_reload_probe(lab: Lab) -> None:
    """The same for probe.yml."""
    c, probe = installation(lab)
    for key, row, value, changes in steps(probe_rows(lab)):
        log, is_fixed = reload(probe, changes), needs_restart("probe", key)
        equal("read again" in log, changes not in ({"name": None}, {"coordinator.addresses": None}), f"whether {changes} is valid: {log}")
        if value is not None:
            equal("at the next start" in log, is_fixed, f"whether {changes} needs a restart")
            wait_for(lambda: is_reported(c, "probe", key) == is_fixed, f"status to report {changes} only if it needs a restart")
        if key in ANNOUNCED:
            announced = ANNOUNCED[key](value or row.second).items()
            wait_for(lambda: (announced <= (c.api.items("/api/v1/probes")[0]["capabilities"] or {}).items()) == (value is not None), f"the effect of {changes}")
        if is_fixed:
            check("at the next start" not in reload(probe, {}), f"{changes} has kept the running value")
            wait_for(lambda: "reloads" not in c.status(), f"the end of the report about {changes}")
    assert_checks_go_on(c)


def doctor_of(probe: Probe) -> tuple[int, str]:
    """The exit status, and the findings about reloads."""
    done = subprocess.run([*probe.argv, "doctor", "-o", "json"], env=probe.lab.env, capture_output=True, text=True, timeout=100)
    return done.returncode, " ".join(one["text"] for one in json.loads(done.stdout)["findings"] if one["step"] == "reload")


@needs("netns", seconds=10)
def test_reload_pending(lab: Lab) -> None:
    """A refused reload and a needed restart are shown to the operator until they are resolved, without an event or another exit status."""
    name_server(lab)
    hook = Receiver(lab)
    c, probe = installation(lab, channels=[hook.channel])
    c.api.must("POST", "/api/v1/organizations", {"name": "acme"})
    customer = lab.secret(c.api.must("POST", "/api/v1/keys", {"name": "acme", "role": "viewer", "organization": "acme"})["secret"])
    healthy = doctor_of(probe)[0]
    for _ in range(2):  # the second reload changes nothing, and must not end the report
        reload(c, {"url": "https://q.example.test"})
        reload(probe, {"spool_max": 0})
    reload(c, {"retention_days": "week"})
    reload(probe, {"ports": "many"})
    wait_for(lambda: pending(c, "probe")["refused"], "the probe's refusal")
    equal(c.status()["reloads"], [{"program": "coordinator", "name": None, "refused": True, "needs_restart": ["url"]},
                                  {"program": "probe", "name": probe.name, "refused": True, "needs_restart": ["spool_max"]}], "what is pending")
    for command, words in ((["status", "--exit-code"], ("the coordinator refused", "apply url", "probe tokyo-1 refused", "apply spool_max")),
                           (["probe", "show", probe.name], ("the probe refused", "apply spool_max"))):
        done = lab.cli(c, *command)
        check(done.returncode == 0 and all(part in " ".join(done.stdout.split()) for part in words), f"{command}: {done}")
    for path in ("status", "probes"):
        check(b"reload" not in c.api.get(f"/api/v1/{path}", key=customer).body, f"a customer's {path}")
    write(probe.path, json.dumps(changed(probe.conf, {"spool_max": 0})))
    status, found = doctor_of(probe)
    check(status == healthy and "refused" in found and "apply spool_max" in found, f"doctor: {status} {found}")

    reload(c, {})
    reload(probe, {"spool_max": 0})
    wait_for(lambda: not pending(c, "probe")["refused"], "the end of the refusal")
    probe.kill()
    probe.start()
    wait_for(lambda: "reloads" not in c.status(), "the end of the reports")
    equal(doctor_of(probe)[1], "", "doctor after the restart")
    equal(hook.messages(type="coordinator.degraded"), [], "messages")


@needs("netns", "browser", "slow", seconds=20)
def test_dashboard_reloads(lab: Lab) -> None:
    """The overview and the probe's page show what is pending."""
    c, probe = installation(lab)
    browser = Browser(lab)
    log_in(lab, c, browser)
    reload(c, {"api.socket": lab.file("other.sock")})
    reload(probe, {"spool_max": 0})
    reload(probe, {"ports": "many"})
    browser.wait_text("main", "The coordinator needs a restart to apply api.socket", 60)
    for path, picture in (("/", "reloads"), (f"/probes/{probe.name}", "reloads-probe")):
        visit(browser, path)
        browser.wait_text("main", "The probe tokyo-1 refused its probe.yml", 60)
        look(browser, picture)


@needs("netns")
def test_reload_removed_listeners(lab: Lab) -> None:
    """A door and a proxy's socket that stay open until the restart keep their settings."""
    proxy, former = lab.file("proxy.sock"), free_port()
    c, _ = installation(lab, single_sign_on={"socket": proxy, "header": "X-User"})
    c.api.must("POST", "/api/v1/keys", {"name": "anna", "role": "viewer", "user": "anna"})
    reload(c, {"door.former_ports": [former]})
    reload(c, {"door": None, "single_sign_on": None})
    check(port_open("127.0.0.1", former), "the former port is open")
    for header, status in (("X-User", 200), ("Remote-User", 401)):
        equal(Api(socket_path=proxy).get("/api/v1/monitors", headers={header: "anna"}).status, status, f"a request with {header}")
