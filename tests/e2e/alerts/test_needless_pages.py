# SPDX-License-Identifier: MIT
"""Critical values for which nobody is woken yet."""
from kit.certificates import Bank, Front, wait_checks
from kit.coordinators import channels
from kit.targets import Registry
from lab import Coordinator, Lab, equal, free_port, wait_for
from needs import needs
from peers import Nginx, Receiver, Site, server


def watch_front(lab: Lab, c: Coordinator, bank: Bank, certificate: str, **more: object) -> Front:
    """Starts a probe, and adds the monitor "shop", whose certificate the test can replace."""
    bank.issue("new", "ca", days=90)
    front = Front(bank)
    front.serve(certificate)
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo", env={**lab.env, "SSL_CERT_FILE": bank.path("ca")},
                                    proxies={"way": f"http://127.0.0.1:{front.server_address[1]}"}).start())
    lab.monitor(c, "shop", "http", f"https://localhost:{free_port()}/", request={"proxy": "way"}, **more)
    return front


@needs("virtual", seconds=8)
def test_distant_expiry(lab: Lab) -> None:
    """With default thresholds, a certificate or a domain pages only in its last two days, or the same share of a short lifetime."""
    bank, registry, pager = Bank(lab), Registry(lab), Receiver(lab, "pager")
    c = lab.coordinator(channels=channels(Receiver(lab, "chat"), pager), wake_after="1s").start()
    certificates = {"far": (90, 50), "near": (90, 46), "short-far": (6, 5), "short-near": (6, 2), "stated": (90, 50)}  # days in all, hours left
    ports = {bank.issue(name, "ca", days=days, at=f"-{24 * days - left}h"): free_port() for name, (days, left) in certificates.items()}
    servers = [server(f"127.0.0.1:{port}", "", (bank.path(name), bank.path(name, "key"))) for name, port in ports.items()]
    Nginx(lab, "nginx", servers).start(*(("127.0.0.1", port) for port in ports.values()))
    front = watch_front(lab, c, bank, "far")
    for name, port in ports.items():
        lab.monitor(c, name, "tls", f"localhost:{port}", expect={"certificate_days": {"warning": 21, "critical": 7}} if name == "stated" else {})
    for name, days, expect in ("far.com", 2, {}), ("near.com", 1, {}), ("stated.com", 2, {"registration_days": {"critical": 7}}):
        registry.register(name, days)
        lab.monitor(c, name, "registration", name, interval="1d", timeout="10s", request={"directory": registry.url + "/dns.json"}, expect=expect)

    def paged() -> set[str]:
        return {d.json["payload"]["source"] for d in pager.deliveries if d.json["event_action"] == "trigger"}

    wait_for(lambda: len(c.alerts(severity="critical")) >= 9 and len(paged()) >= 5, "the alerts and the pages", 90)
    wait_checks([front], 4)
    equal(paged(), {"near", "short-near", "stated", "near.com", "stated.com"}, "the pages")
    front.serve("near")
    wait_for(lambda: "shop" in paged(), "the page when the expiry is near", 60)


@needs("virtual")
def test_closed_warning_waits_for_parent(lab: Lab) -> None:
    """A warning that was closed by hand, and becomes critical while a parent is down, returns only after that outage."""
    bank, site, c = Bank(lab), Site(lab), lab.coordinator().start()
    parent = lab.monitor(c, "parent", "http", site.url)
    front = watch_front(lab, c, bank, bank.issue("warning", "ca", days=90, at="-75d"), parents=["parent"])
    lab.cli(c, "alert", "close", wait_for(lambda: c.alerts(kind="certificate"), "the warning", 60)[0]["case"])
    site.down()
    lab.wait_state(c, parent, "down", 60)
    front.serve(bank.issue("critical", "ca", days=90, at="-85d"))
    wait_checks([front], 4)
    equal(c.alerts(kind="certificate", state="open"), [], "alerts while the parent is down")
    site.up()
    wait_for(lambda: c.alerts(kind="certificate", state="open", severity="critical"), "the alert after the outage", 60)
