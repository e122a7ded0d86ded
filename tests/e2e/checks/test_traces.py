# SPDX-License-Identifier: MIT
"""The paths to a target, as evidence for a fault on the way: routers and faults are the test's own."""
import socket
import struct
import threading
from typing import Any

from kit.coordinators import ipc
from kit.paths import CORE6, TARGET, TARGET6, Behind, forward
from kit.tls_servers import LOGINS, Targets
from lab import Coordinator, Lab, check, equal, read, wait_for
from needs import needs
from peers import Network, NetworkSite, Receiver, in_namespace, run

UNPRIVILEGED = ["setpriv", "--bounding-set=-all", "--inh-caps=-all"]


def traced_alert(c: Coordinator, monitor: str, kind: str = "down") -> Any:
    return wait_for(lambda: next((a for a in c.alerts(state="open", kind=kind) if a["monitor"]["name"] == monitor and a.get("paths")), None),
                    f"the paths of {monitor}", 90)


@needs("netns", seconds=40)
def test_traces(lab: Lab) -> None:
    """A router drops a host, a port, or what some regions send. The alerts say where it stops, and so does the delayed page."""
    network = Network(lab)
    behind = Behind(lab, network)
    sites = {city: network.site(city) for city in ("tokyo", "frankfurt", "virginia")}
    behind.add_ipv6(list(sites.values()))
    behind.far.run("ip", "address", "add", "10.78.0.3/24", "dev", "eth0")
    # The kernel completes connections even if nobody accepts them.
    for port in (80, 81, 82):
        lab.closers.append(in_namespace(behind.far.holder.pid, lambda: socket.create_server(("::", port), family=socket.AF_INET6, backlog=4096, dualstack_ipv6=True)).close)
    pager = Receiver(lab, "pager")
    c = lab.coordinator(channels=[{"name": "pager", "ntfy": pager.url, "digest": "0s"}], wake_after="10s", **ipc(lab, "traces")).start()
    lab.regions(c, list(sites))
    lab.wait_connected(c, *[lab.probe(c, f"{city}-1", city, prefix=site.prefix + (UNPRIVILEGED if city == "virginia" else []),
                                      allow=["10.78.0.0/24", "fd00:78::/64"]).start() for city, site in sites.items()])
    lab.wait_settled(c)
    pinging = {"regions": ["tokyo", "frankfurt"], "quorum": {"seats": 2, "rounds": 2, "gap": "500ms"}}
    monitors: dict[str, Any] = {"host": ("tcp", "10.78.0.3:80", pinging), "ipv6": ("tcp", f"[{TARGET6}]:80", pinging), "port": ("tcp", f"{TARGET}:80", pinging),
                                "most": ("tcp", f"{TARGET}:81", {"interval": "5s", "quorum": {"seats": 3, "rounds": 2, "gap": "500ms", "dispute": "0s"}}),
                                "one": ("tcp", f"{TARGET}:82", {}), "ping": ("ping", TARGET, pinging)}
    for name, (kind, target, more) in monitors.items():
        lab.monitor(c, name, kind, target, **more)
    for name in monitors:
        lab.wait_state(c, name, "up", 40)
        lab.wait_all_votes(c, name)
    behind.filter("ip daddr 10.78.0.3 drop", "tcp dport 80 drop", f"ip saddr {sites['virginia'].address} tcp dport 82 drop")

    core = f"the last router that responds is {behind.core.address} (hop 2); the host"
    for name, words in (("host", f"{core} responds neither to ping nor on port 80"), ("port", f"{core} responds to ping, but not on port 80"),
                        ("ipv6", f"the last router that responds is {CORE6} (hop 2); the host responds to ping, but not on port 80")):
        stop = traced_alert(c, name)["paths"]["stop"]
        check(stop == f"from frankfurt and tokyo, {words}", f"{name}: {stop}")

    alert = traced_alert(c, "one", "regional")
    paths = alert["paths"]
    failing, passing = paths["failing"], paths["passing"]
    equal(paths["stop"], f"from virginia, {core} does not respond on port 82", "a probe that may not ping")
    equal([hop["address"] for hop in failing["hops"]], [sites["virginia"].address[:-1] + "1", behind.core.address], "the path that fails")
    equal((failing["reached"], passing["reached"], passing["hops"][-1]["address"], passing.get("port")), (False, True, TARGET, None), "both ends")
    equal((paths["finding"], paths["last_common"]), ("common", behind.core.address), "where they part")
    for command in (("explain", "one"), ("alert", "show", alert["case"]), ("explain", alert["case"])):
        words = " ".join(lab.cli(c, *command).stdout.split())
        check(f"{paths['stop']}; the last router on both paths is {behind.core.address}" in words and "virginia-1: DOWN (TCP 82)" in words
              and ": UP (ICMP)" in words, f"the paths side by side: {words}")
    equal(c.api.get("/api/v1/alerts/" + alert["case"] + "?audience=customer").json.get("paths"), None, "what a customer sees of the network")
    check("ポート 82" in c.api.get(f"/api/v1/alerts/{alert['case']}?lang=ja").json["paths"]["stop"], "the words in Japanese")

    page = wait_for(lambda: next((d.body.decode() for d in pager.deliveries if d.json["priority"] == 5), None), "the page", 60)
    check("Where it stops: from " in page, f"the page: {page}")

    behind.filter(f"ip saddr != {sites['frankfurt'].address} tcp dport 81 reject with icmp type admin-prohibited")
    stop = traced_alert(c, "most")["paths"]["stop"]
    rejects = f'{behind.core.address} (hop 2) rejects connections to port 81 as "administratively prohibited"'
    check(f"tokyo, {rejects}; the host responds to ping" in stop and f"virginia, {rejects}" in stop and stop.count("ping") == 1, f"two regions: {stop}")

    behind.cut(sites["tokyo"])
    paths = traced_alert(c, "ping", "regional")["paths"]
    equal((paths["finding"], paths["last_common"], paths["failing"].get("port"), paths.get("stop")), ("common", behind.core.address, None, None), "two traces by ICMP")


def host_behind_routers(network: Any, n: int) -> NetworkSite:
    """The host TARGET, behind this namespace and N more routers in a row."""
    forward()
    near: NetworkSite = network.site("router1")
    run("ip", "route", "add", "10.78.0.0/16", "via", near.address)
    for left in reversed(range(n)):
        far = network.site(f"before{left}")
        forward(*near.prefix)
        run("ip", "link", "delete", far.wire)
        near.run("sh", "-ec", f"ip link add far type veth peer name eth0 netns {far.holder.pid}; ip address add 10.78.{left}.1/24 dev far; ip link set far up")
        far.run("sh", "-ec", f"ip address add 10.78.{left}.2/24 dev eth0; ip link set eth0 up; ip route add default via 10.78.{left}.1")
        near.run("ip", "route", "add", "10.78.0.0/16", "via", f"10.78.{left}.2")
        near = far
    return near


@needs("netns", seconds=40)
def test_traces_misleading(lab: Lab) -> None:
    """The last hop of a trace is not where connections stop: in a loop, behind a router that sends no errors to traces, and without any ICMP."""
    network = Network(lab)
    behind, site = Behind(lab, network), network.site("tokyo")
    c = lab.coordinator(**ipc(lab, "traces")).start()
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo", prefix=site.prefix, allow=["10.78.0.0/24"]).start())
    lab.wait_settled(c)

    def stop_of(address: str) -> str:
        lab.monitor(c, address, "tcp", f"{address}:80", interval="10s")
        return str(traced_alert(c, address)["paths"]["stop"])

    # A router that has spent its errors on the checks has none left for a trace, whose TTLs are small.
    behind.core.run("nft", "add table inet spent; add chain inet spent in { type filter hook prerouting priority 0; };"
                           "add rule inet spent in ip daddr 10.78.0.4 ip ttl <= 30 drop")
    behind.filter("ip daddr 10.78.0.4 reject with icmp type host-unreachable")
    equal(stop_of("10.78.0.4"), f"the trace is inconclusive: it lacks the error that {behind.core.address} reported", "a router without errors")

    behind.core.run("ip", "route", "add", "10.78.0.5", "via", behind.core.address[:-1] + "1")
    stop = stop_of("10.78.0.5")
    check(stop.startswith("from tokyo, the packets go in a loop through ") and behind.core.address in stop and "host" not in stop, f"a loop: {stop}")

    behind.filter(f"ip daddr {TARGET} tcp dport 80 drop")
    run("nft", "add table inet cloud; add chain inet cloud way { type filter hook forward priority 0; }; add rule inet cloud way ip protocol icmp drop")
    equal(stop_of(TARGET), "from tokyo, the place is unknown, because the trace sees nothing beyond the probe's own network; the host does not respond on port 80",
          "a network without ICMP")
    equal(traced_alert(c, TARGET)["paths"]["failing"].get("responds_to_ping"), None, "the ping that could not leave")


class Syns:
    """The SYNs of traces that SITE sends to TARGET, as (the kernel's time in seconds, port, TTL). Those of checks have a TTL of 64."""

    def __init__(self, lab: Lab, site: NetworkSite) -> None:
        so_timestampns, eth_p_ip = 35, 0x0800
        self.seen: list[tuple[float, int, int]] = []
        self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
        self.socket.setsockopt(socket.SOL_SOCKET, so_timestampns, 1)
        self.socket.bind((site.wire, eth_p_ip))
        lab.closers.append(self.socket.close)
        threading.Thread(target=self.read, daemon=True).start()

    def read(self) -> None:
        while True:
            try:
                packet, notes, _, _ = self.socket.recvmsg(40, 64)
            except OSError:  # the test is over
                return
            if packet[9] == socket.IPPROTO_TCP and socket.inet_ntoa(packet[16:20]) == TARGET and packet[33] == 2 and packet[8] <= 30:
                seconds, nanoseconds = struct.unpack("ll", notes[0][2])
                self.seen.append((seconds + nanoseconds / 1e9, int.from_bytes(packet[22:24], "big"), packet[8]))


@needs("netns", "slow", seconds=70)
def test_traces_paced(lab: Lab) -> None:
    """Three ports of a host 12 hops away fall silent. The traces send few SYNs, slowly, and each alert has its trace before the page."""
    network = Network(lab)
    far, site, ports = host_behind_routers(network, 10), network.site("tokyo"), (80, 81, 82)
    for port in ports:
        lab.closers.append(in_namespace(far.holder.pid, lambda: socket.create_server(("", port), backlog=4096)).close)
    syns, pager = Syns(lab, site), Receiver(lab, "pager")
    c = lab.coordinator(channels=[{"name": "pager", "ntfy": pager.url, "digest": "0s"}], wake_after="45s", **ipc(lab, "traces")).start()
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo", prefix=site.prefix, allow=["10.78.0.0/24"]).start())
    lab.wait_settled(c)
    for port in ports:
        lab.monitor(c, f"port{port}", "tcp", f"{TARGET}:{port}")
    for port in ports:
        lab.wait_state(c, f"port{port}", "up", 40)
    far.run("nft", "add table inet lab; add chain inet lab in { type filter hook input priority 0; }; add rule inet lab in tcp dport 80-82 drop")

    wait_for(lambda: any(d.json["priority"] == 5 for d in pager.deliveries), "the page", 120)
    equal(sorted((a.get("paths") or {}).get("stop", "") for a in c.alerts(state="open")),
          [f"from tokyo, the last router that responds is 10.78.1.2 (hop 11); the host responds to ping, but not on port {port}" for port in ports], "the traces")
    times = [at for at, _, _ in syns.seen]
    most = max(sum(begin <= at <= begin + 1 for at in times) for begin in times)
    print(f"{len(times)} SYNs in {times[-1] - times[0]:.1f} s, at most {most} in a second")
    check(most <= 4, f"{most} SYNs in a second")
    equal([sum(to == port and ttl > 11 for _, to, ttl in syns.seen) for port in ports], [16] * 3, "the SYNs that reach the host")


@needs("netns", "root", "servers", "logins", seconds=10)
def test_traces_sshd(lab: Lab) -> None:
    """A trace that reaches the open port of sshd leaves no line in its log. The firewall admits only the small TTLs of a trace."""
    site = Network(lab).site("tokyo")
    log = Targets(lab, LOGINS).sshd()
    wait_for(lambda: "127.0.0.1" in read(log), "the line about the test's own connection")
    c = lab.coordinator(**ipc(lab, "traces")).start()
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo", prefix=site.prefix).start())
    lab.wait_settled(c)
    run("nft", "add table inet lab; add chain inet lab in { type filter hook input priority 0; }; add rule inet lab in tcp dport 2222 ip ttl > 30 drop")
    lab.monitor(c, "ssh", "tcp", "10.77.0.1:2222")
    equal(traced_alert(c, "ssh")["paths"]["stop"], "from tokyo, port 2222 responded at the time of the trace", "the trace")
    # sshd accepts connections in order, so the line about this one follows any about the trace.
    with socket.create_connection(("127.0.0.1", 22), 30, ("127.0.0.9", 0)) as client:
        client.recv(1)
    wait_for(lambda: "127.0.0.9" in read(log), "the line about a complete connection")
    check(site.address not in read(log) and read(log).count("kex_exchange_identification") <= 2, f"sshd's log: {read(log)}")
