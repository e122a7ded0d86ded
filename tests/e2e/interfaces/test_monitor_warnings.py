# SPDX-License-Identifier: MIT
"""`monitor add` warns of valid settings that cannot work. There is no probe, so no target is contacted."""
import json

from lab import Lab, check, equal
from needs import needs
from peers import Receiver

CASES = [("--registration example.co.jp", None), ("--registration example.de", "publishes no expiry date"),
         ("--registration www.example.com", "registration of example.com"), ("--registration co.jp", "expect no expiry date"),
         ("--registration 192.0.2.1", "expect no expiry date"), ("--registration shop.internal", "no public registry"),
         ("--ping 127.0.0.1 --family ipv4 --loss-warning 80%", None), ("--ping 127.0.0.1 --loss-warning 81%", "raise request.packets"),
         ("--ping 127.0.0.1 --packets 1 --loss-critical 20%", "raise request.packets"),
         ("tcp tls://127.0.0.1:1", None), ("grpcs://127.0.0.1:1/health", "the path in the target 127.0.0.1 has no effect"),
         (r"""--tcp 127.0.0.1:1 --dialogue {"send":'QUIT\r\n'}""", "request.dialogue[0].send: has a backslash"),
         (r"""--tcp 127.0.0.1:1 --dialogue {"expect":'OK\n'}""", "request.dialogue[0].expect: has a backslash"),
         (r"""--tcp 127.0.0.1:1 --dialogue {"send":"DIR\\new\r\n"}""", None),
         ("--ping 127.0.0.1 --family ipv6", "every check fails"), ("--ntp [::1] --family ipv4", "every check fails")]


@needs(seconds=8)
def test_monitor_warnings(lab: Lab) -> None:
    """Domains without an expiry date, a loss threshold out of reach, an address of another family, and parts of a target."""
    c = lab.coordinator(channels=[Receiver(lab).channel], url="https://monitor.example.net").start()
    lab.regions(c, ["tokyo"])
    for i, (options, words) in enumerate(CASES):
        done = lab.cli(c, "monitor", "add", f"m{i}", *options.split())
        equal(done.returncode, 0, done.stderr)
        check(words in done.stderr if words else done.stderr.count("warning:") == done.stderr.count("not yet checked"),
              f"{options}: {done.stderr}")
        if "tls://" in options or "grpcs://" in options:
            equal(json.loads(lab.cli(c, "monitor", "show", f"m{i}", "--output", "json").stdout)["request"]["tls"], True, options)
    for i, (schedule, warned) in enumerate([("1d", True), ("30 3 * * *", False)]):
        added = c.api.must("POST", "/api/v1/monitors", {"name": f"job{i}", "heartbeat": schedule, "expect": {"early": "10m"}})
        equal("expect.early" in str(added.get("warnings")), warned, f"{schedule}: {added}")


@needs(seconds=3)
def test_monitor_warnings_body(lab: Lab) -> None:
    """http_version is suggested only for a body that may exceed one packet, and only when its monitor is added."""
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    c.api.must("PUT", "/api/v1/secrets/body", {"value": "unknown size"})
    url = "https://127.0.0.1:1/"
    cases: list[tuple[dict[str, object], int]] = [({"http": url, "request": {"method": "POST", "body": {"secret": "body"}}}, 1)]
    for text, warnings in ("x" * 900, 0), ("x" * 1500, 1):
        cases.append(({"http": url, "request": {"method": "POST", "body": text}}, warnings))
        cases += [({"journey": url, "steps": [{"name": "send", **step}]}, warnings)
                  for step in ({"body": text}, {"form": {"a": text}}, {"json": {"a": text}})]
    for i, (monitor, warnings) in enumerate(cases):
        for expected in warnings, 0:
            done = lab.cli(c, "apply", "-f", "-", input=json.dumps({"monitors": [{"name": f"m{i}", **monitor}]}))
            equal(done.returncode, 0, done.stderr)
            equal((done.stdout + done.stderr).count("request.http_version"), expected, f"warnings for m{i} in {done.stderr}")
