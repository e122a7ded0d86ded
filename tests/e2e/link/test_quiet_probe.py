"""A probe sleeps between its checks and holds repeated results back, and neither costs a vote or a result."""
import socket
import time

from lab import check, equal, read, wait_for
from needs import needs
from peers import Taker


def anchored(lab):
    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["one"])
    probe = lab.probe(coordinator, "one-1", "one", anchors=[{"tcp": Taker(lab, "127.0.0.1").where} for _ in range(3)]).start()
    lab.wait_connected(coordinator, probe)
    return coordinator, probe


def results(coordinator, monitor):
    return coordinator.api.items(f"/api/v1/monitors/{monitor}/results?limit=500")


@needs("virtual")
def test_quiet_with_anchors(lab):
    """In ten seconds, the loop of an idle probe sleeps for whole seconds, although it checks its anchors."""
    _, probe = anchored(lab)
    sleeps = set()
    for _ in range(10):
        time.sleep(1)
        sleeps.add(next(line for line in read(f"/proc/{probe.pid}/status").splitlines() if line.startswith("voluntary_ctxt_switches")))
    check(len(sleeps) <= 7, f"it woke up in {len(sleeps)} of 10 seconds")


@needs("virtual")
def test_frozen_during_a_check(lab):
    """A freeze that begins in a check, after an idle time, costs that vote. It is not taken for a timeout of the target."""
    coordinator, probe = anchored(lab)
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(20)
        monitor = lab.monitor(coordinator, "mute", "http", f"http://127.0.0.1:{server.getsockname()[1]}/", interval="60s", timeout="2s")
        with server.accept()[0]:
            probe.freeze()
            time.sleep(3)
            probe.thaw()
            first = wait_for(lambda: results(coordinator, monitor), "the result")[-1]
    equal((first["verdict"], first["reason"], first["detail"]), ("none", "internal.overload", "the probe was frozen during the check"), "the result")


@needs("virtual")
def test_stop_loses_no_held_result(lab):
    """The target counts the checks. The probe is stopped just after one whose result it holds back for a second."""
    coordinator, probe = anchored(lab)
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(30)
        monitor = lab.monitor(coordinator, "port", "tcp", f"127.0.0.1:{server.getsockname()[1]}", interval="10s")
        for _ in range(3):
            with server.accept()[0] as connection:
                connection.settimeout(10)
                try:
                    connection.recv(1)  # until the probe has closed it
                except ConnectionResetError:
                    pass
        time.sleep(0.3)
        probe.stop()
    wait_for(lambda: [r["verdict"] for r in results(coordinator, monitor)] == ["up"] * 3, "all three results")
