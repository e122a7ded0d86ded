# SPDX-License-Identifier: MIT
"""The coordinator gets another address and port, while its probes run on three other hosts."""
import contextlib
import itertools
import json
import signal
import socket
import threading
import time

from kit.probes import Joined, add, create, enrolled, start, stored
from lab import REGIONS, Coordinator, Lab, check, equal, free_port, read, stays, wait_for, write
from needs import needs
from peers import Network, run


def announce(c: Coordinator, **door: object) -> None:
    reloads = c.text().count("config.reloaded")
    c.configure(door={**c.conf["door"], **door})
    c.signal(signal.SIGHUP)
    wait_for(lambda: c.text().count("config.reloaded") > reloads, "the reload")


@needs("netns", "virtual", seconds=6)
def test_move(lab: Lab) -> None:
    """Probes follow the door to another host name and port, keep the address that works until then, and lose no result."""
    network = Network(lab)
    hosts = "127.0.0.1 localhost\n10.77.0.1 old.example.net\n10.77.0.2 new.example.net\n"
    run("mount", "--bind", write(lab.file("hosts"), hosts), "/etc/hosts")
    lab.closers.append(lambda: run("umount", "/etc/hosts"))
    old_port, new_port = free_port(), free_port()
    old, new = f"old.example.net:{old_port}", f"new.example.net:{new_port}"
    c = lab.coordinator(door={"listen": f"0.0.0.0:{old_port}", "addresses": [old]}).start()
    lab.regions(c, [*REGIONS.values(), "cloud"])
    probes, sites = [], []
    for city, region in REGIONS.items():
        sites.append(network.site(city))
        probes.append(Joined(lab, f"{city}-1", prefix=sites[-1].prefix))
        equal(probes[-1].join(add(lab, c, f"{city}-1", region)).returncode, 0, "the join")
        probes[-1].start()
    lab.wait_connected(c, *probes, timeout=30)
    private = Joined(lab, "private-1", prefix=sites[0].prefix)
    equal(private.join(add(lab, c, "private-1", "cloud")).returncode, 0, "the join")
    state = json.loads(read(f"{private.dir}/coordinator.json")) | {"addresses": [f"10.77.1.1:{old_port}"]}
    write(f"{private.dir}/coordinator.json", json.dumps(state), 0o600)
    private.start()
    wait_for(lambda: c.status()["door"]["not_moved"] == ["private-1"], "the probe with an address of its own", 30)
    own = lab.monitor(c, "own", "tcp", "127.0.0.2:1", regions=["cloud"], quorum={})
    lab.wait_all_votes(c, own, 60)
    equal(json.loads(read(f"{private.dir}/coordinator.json")), state, "its file after it has received orders")
    private.stop()
    c.api.must("DELETE", f"/api/v1/monitors/{own}")
    c.api.must("DELETE", "/api/v1/probes/private-1")
    key = create(lab, c, "group", "cloud")
    monitor = lab.monitor(c, "closed", "tcp", "127.0.0.2:1", regions=list(REGIONS.values()))
    lab.wait_all_votes(c, monitor, 60)

    def addresses() -> list[list[str]]:
        return [json.loads(read(f"{p.dir}/coordinator.json"))["addresses"] for p in probes]

    def not_moved() -> list[str]:
        return sorted(c.status()["door"]["not_moved"])

    # The new address does not exist yet.
    equal(not_moved(), [], "probes that have not moved, before the change")
    c.stop()
    c.configure(door={"listen": f"0.0.0.0:{new_port}", "addresses": [new], "former_ports": [old_port]})
    c.start()
    wait_for(lambda: addresses() == [[new, old]] * 3, "both addresses in the probes' files", 60)
    lab.wait_all_votes(c, monitor, 60)
    equal(not_moved(), sorted(p.name for p in probes), "probes that have not moved")
    shown = lab.cli(c, "status").stdout
    check(all(words in shown for words in ("not moved", "correct coordinator.addresses", f"{old_port} is open", *(p.name for p in probes))), shown)

    # A probe that is away during the move finds the former port open.
    probes[0].stop()
    run("ip", "address", "add", "10.77.0.2/32", "dev", "lo")
    wait_for(lambda: not_moved() == [probes[0].name], "two probes to move", 90)
    probes[0].start()
    wait_for(lambda: addresses() == [[new]] * 3 and not not_moved(), "all probes to move", 60)

    # So does an enrolment key that was created before.
    guest = start(lab, "guest", key, tuple(sites[0].prefix))
    wait_for(lambda: enrolled(c, "voting") and f'new=spliced address={new}' in guest.text().replace('"', ""), "the enrolled probe to move", 60)
    wait_for(lambda: not not_moved(), "its report", 30)

    announce(c, former_ports=[])
    equal(c.status()["door"]["former_ports"], [], "open former ports")
    run("ip", "address", "delete", "10.77.0.1/32", "dev", "lo")
    c.stop()
    c.start()
    lab.wait_all_votes(c, monitor, 60)

    # A reload is enough for another address, and a wrong one cuts nobody off.
    wrong = f"10.77.0.3:{new_port}"
    announce(c, addresses=[wrong])
    wait_for(lambda: addresses() == [[wrong, new]] * 3, "the wrong address in the probes' files", 60)
    announce(c, addresses=[new])
    wait_for(lambda: addresses() == [[new]] * 3, "the wrong address to be forgotten", 60)

    newest = {source: max(numbers) for source, numbers in stored(c).items()}
    check(len(newest) >= 4, "four runs of the three probes have results")
    wait_for(lambda: all(set(range(1, newest[source])) <= set(numbers) for source, numbers in stored(c).items()), "every result", 60)


@needs("virtual")
def test_move_local_probe(lab: Lab) -> None:
    """A probe on loopback follows the door's own port, and not the public address, whose port is that of a proxy."""
    old_port, new_port = free_port(), free_port()
    old, new = f"127.0.0.1:{old_port}", f"127.0.0.1:{new_port}"
    c = lab.coordinator(door={"listen": old, "addresses": [old]}).start()
    lab.regions(c, ["local"])
    probe = Joined(lab, "local-1")
    equal(probe.join(add(lab, c, "local-1", "local")).returncode, 0, "the join")
    probe.start()
    lab.wait_connected(c, probe, timeout=30)
    c.stop()
    c.configure(door={"listen": new, "addresses": [f"127.0.0.2:{free_port()}"], "former_ports": [old_port]})
    c.start()
    numbers = itertools.count()

    def moved() -> bool:
        monitor = lab.monitor(c, f"m{next(numbers)}", "tcp", "127.0.0.2:1", regions=["local"], quorum={})  # an idle probe gets few orders
        lab.wait_all_votes(c, monitor, 60)
        return bool(json.loads(read(f"{probe.dir}/coordinator.json"))["addresses"] == [new])

    wait_for(moved, "only the new port in the probe's file", 60)
    equal(c.status()["door"]["not_moved"], [], "probes that have not moved")
    announce(c, former_ports=[])
    c.stop()
    c.start()
    check(moved(), "the probe votes without the former port")


@needs("netns", seconds=8)
def test_move_by_dns(lab: Lab) -> None:
    """When the coordinator's name gets another address, a probe stops trying the old one, which libcurl would keep for a minute.
    While the name does not resolve, it uses the last address that worked."""
    def point_to(address: str) -> str:
        with open(lab.file("hosts"), "w") as hosts:
            hosts.write(f"127.0.0.1 localhost\n{address} door.example.net\n")
        return str(hosts.name)

    def turn_away(server: socket.socket) -> None:
        with contextlib.suppress(OSError):  # the test is over
            while True:
                server.accept()[0].close()
                attempts.append(time.monotonic())

    run("mount", "--bind", point_to("127.0.0.1"), "/etc/hosts")
    lab.closers.append(lambda: run("umount", "/etc/hosts"))
    port = free_port()
    attempts: list[float] = []
    c = lab.coordinator(door={"listen": f"127.0.0.1:{port}", "addresses": [f"door.example.net:{port}"]}).start()
    lab.regions(c, ["tokyo"])
    probe = Joined(lab, "tokyo-1")
    equal(probe.join(add(lab, c, "tokyo-1", "tokyo")).returncode, 0, "the join")
    former = socket.create_server(("127.0.0.2", port))
    lab.closers.append(former.close)
    threading.Thread(target=turn_away, args=(former,), daemon=True).start()
    point_to("127.0.0.2")
    probe.start()
    wait_for(lambda: attempts, "an attempt at the old address")
    point_to("127.0.0.1")
    moved = time.monotonic()
    lab.wait_connected(c, probe, timeout=120)
    equal([round(at - moved) for at in attempts if at > moved + 30], [], "attempts at the old address, in seconds after the change")

    write(lab.file("hosts"), "127.0.0.1 localhost\n")
    stays(lambda: probe.alive(), "the probe, until its cache has expired", 3)
    c.stop()
    c.start()
    wait_for(lambda: c.api.items("/api/v1/probes")[0].get("heard_at"), "the probe, although the name no longer resolves", 30)
