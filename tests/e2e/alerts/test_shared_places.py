# SPDX-License-Identifier: MIT
"""Real probes report their host, and the command line and the dashboard warn about one that holds a quorum."""
import uuid

from kit.browser import Browser
from kit.dashboard import log_in, look, speak
from lab import REGIONS, Coordinator, Lab, check, equal, wait_for
from needs import needs
from peers import Site


def two_on_this_host(lab: Lab) -> tuple[Coordinator, str]:
    """Returns the coordinator and a monitor. The probe in Virginia has the boot id of another host."""
    c = lab.coordinator().start()
    lab.regions(c)
    elsewhere = {"QUORATE_BOOT_ID": uuid.uuid4().hex}
    probes = [lab.probe(c, f"{city}-1", region, env=elsewhere if city == "virginia" else None).start() for city, region in REGIONS.items()]
    lab.wait_connected(c, *probes)
    shop: str = lab.monitor(c, "shop", "http", Site(lab).url)
    lab.wait_all_votes(c, shop)
    lab.wait_settled(c)
    wait_for(lambda: c.status()["shared_places"] or None, "the warning")
    return c, shop


@needs("virtual")
def test_shared_host(lab: Lab) -> None:
    """`status` and `explain` name the probes of the host, and exit with 0."""
    c, _ = two_on_this_host(lab)
    status, explain = lab.cli(c, "status"), lab.cli(c, "explain", "shop")
    equal((status.returncode, explain.returncode), (0, 0), "the exit statuses")
    check("one host (frankfurt-1, tokyo-1) alone decides the state of 1 monitor" in status.stdout, status.stdout)
    for words in ("holds 2 seats, a quorum", "really tolerates 0 wrong votes, or 0 broken paths and 0 silent seats"):
        check(words in explain.stdout, explain.stdout)


@needs("netns", "root")
def test_shared_lxc_host(lab: Lab) -> None:
    """Containers of LXC, each with a random boot id, are one host: with systemd, which names the manager, and without it."""
    c = lab.coordinator().start()
    lab.regions(c)
    boot_id = "/proc/sys/kernel/random/boot_id"
    probes = []
    for city, region in REGIONS.items():
        own = uuid.uuid4().hex
        probe = lab.probe(c, f"{city}-1", region, env={"QUORATE_BOOT_ID": own} if city == "tokyo" else None)
        container = ("mount -t tmpfs none /run && " + ("mkdir /run/systemd && echo lxc >/run/systemd/container" if city == "tokyo"
                                                       else f"echo {own} >/run/boot-id && mount --bind /run/boot-id {boot_id}"))
        probe.argv = ["unshare", "--mount", "sh", "-c", container + ' && exec "$@"', "sh", *probe.argv]
        probes.append(probe.start())
    lab.wait_connected(c, *probes)
    lab.wait_all_votes(c, lab.monitor(c, "shop", "http", Site(lab).url))
    lab.wait_settled(c)
    wait_for(lambda: "one host (frankfurt-1, tokyo-1, virginia-1)" in lab.cli(c, "status").stdout, "the warning about all three")


@needs("browser", "slow")
def test_dashboard_shared_host(lab: Lab) -> None:
    """The overview and the page of the monitor have the warning, in both languages."""
    c, shop = two_on_this_host(lab)
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.wait_text("main", "One host (frankfurt-1, tokyo-1) alone decides the state of 1 monitor.")
    look(browser, "shared-host-overview")
    browser.open(f"http://127.0.0.1:{c.port}/monitors/{shop}")
    browser.wait_text("main", "alone can decide the state.")
    look(browser, "shared-host")
    speak(browser, "ja")
    browser.wait_text("main", "同じホスト")
