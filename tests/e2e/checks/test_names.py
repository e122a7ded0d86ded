# SPDX-License-Identifier: MIT
"""Targets with host names, resolved by unbound; and whose fault a failed look-up is."""
import json
import os
import signal
import subprocess

from kit.names import Unbound, serve_names, silent_server
from lab import BUILD, Coordinator, Lab, check, equal, wait_for, write
from needs import needs
from peers import Receiver, Site


def down_alerts(coordinator: Coordinator) -> list[str]:
    return sorted(alert["monitor"]["name"] for alert in coordinator.alerts(kind="down"))


def wait_reasons(coordinator: Coordinator, monitor: str, *reasons: str) -> None:
    votes = lambda: coordinator.explain(monitor)["votes"]
    wait_for(lambda: [vote["reason"] in reasons for vote in votes()] == [True] * 3, f"three results with {' or '.join(reasons)}", 60)


@needs(check=True)
def test_path_by_name(lab: Lab) -> None:
    """A site that is watched by its name goes up, down and up again, with one alert."""
    names, site, receiver = serve_names(lab, ["shop.test"]), Site(lab), Receiver(lab)
    coordinator = lab.coordinator(channels=[receiver.channel]).start()
    lab.trio(coordinator, name_servers=[names.address])
    shop = lab.monitor(coordinator, "shop", "http", f"http://shop.test:{site.port}/")
    lab.wait_state(coordinator, shop, "up", 60)
    site.down()
    receiver.wait("the alert", 60, type="alert.opened", kind="down")
    equal(coordinator.alerts(kind="down")[0]["reason"]["code"], "tcp.refused", "the reason")
    site.up()
    receiver.wait("the recovery", 60, type="alert.closed", kind="down")
    equal(down_alerts(coordinator), ["shop"], "down alerts")


@needs("virtual")
def test_own_resolver_fails(lab: Lab) -> None:
    """Silent name servers of a site are its outage. A resolver that has lost its upstream, or has exited, makes no vote."""
    site = Site(lab)
    upstream = Unbound(lab, "upstream", records={"shop.test": "127.0.0.1"}).run()
    resolver = Unbound(lab, "resolver", forward={".": [upstream.upstream], "blog.test.": [silent_server(lab)]}).run()
    coordinator = lab.coordinator().start()
    probes = lab.trio(coordinator, name_servers=[resolver.address])
    shop, _, by_address = (lab.monitor(coordinator, name, "http", f"http://{host}:{site.port}/")
                           for name, host in (("shop", "shop.test"), ("blog", "blog.test"), ("by address", "127.0.0.1")))
    lab.wait_state(coordinator, shop, "up", 60)
    wait_for(lambda: down_alerts(coordinator) == ["blog"], "the outage of the blog's name servers", 60)

    def control() -> list[str]:
        done = subprocess.run([os.path.join(BUILD, "quorate-probe"), "doctor", "-c", probes[0].path, "-o", "json"], env=lab.env,
                              capture_output=True, text=True, timeout=60)
        return [finding["mark"] for finding in json.loads(done.stdout)["findings"] if finding["step"] == "control"]

    equal(control(), ["ok"], "the doctor's control query")
    upstream.freeze()  # the resolver still denies `invalid` by itself
    wait_reasons(coordinator, shop, "internal.self_test")
    lab.wait_state(coordinator, shop, "undetermined", 60)
    equal(control(), ["warn"], "the doctor's control query without an upstream")
    resolver.stop()
    wait_for(lambda: "does not respond" in json.dumps(coordinator.explain(shop)), "results from after the resolver's exit", 60)
    equal((coordinator.state(shop), coordinator.state(by_address)), ("undetermined", "up"), "the states")
    upstream.thaw()
    resolver.run()
    lab.wait_state(coordinator, shop, "up", 60)
    equal(down_alerts(coordinator), ["blog"], "all down alerts")


@needs()
def test_name_servers_setting(lab: Lab) -> None:
    """`name_servers` applies to `check`, is reloaded on SIGHUP, and a host name in it is an error."""
    site, empty = Site(lab), Unbound(lab, "empty").run()
    names = serve_names(lab, ["shop.test"])
    coordinator = lab.coordinator().start()
    probes = lab.trio(coordinator, name_servers=[empty.address])
    shop = lab.monitor(coordinator, "shop", "http", f"http://shop.test:{site.port}/")
    wait_reasons(coordinator, shop, "dns.nxdomain")
    for probe in probes:
        write(probe.path, json.dumps({**probe.conf, "name_servers": [names.address]}))
        probe.signal(signal.SIGHUP)
    wait_reasons(coordinator, shop, "ok")

    def run(*argv: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([os.path.join(BUILD, "quorate-probe"), *argv], env=lab.env, capture_output=True, text=True, timeout=60)

    equal(run("check", "-c", probes[0].path, "tcp", f"shop.test:{site.port}").returncode, 0, "a single check")
    refused = run("-c", write(lab.file("bad.yml"), "name_servers: [127.0.0.1, ns.example.com]\n"), "--check-config")
    check(refused.returncode != 0 and "name_servers[1]: 'ns.example.com' is not the address" in refused.stderr, refused.stderr)
