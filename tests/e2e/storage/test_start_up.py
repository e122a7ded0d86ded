# SPDX-License-Identifier: MIT
"""A coordinator that starts or reloads with lost or damaged files deletes nothing by mistake, and reports what is lost."""
import os
import signal

from kit.commands import coordinator_command, refusal
from kit.coordinators import in_one_folder, remove
from lab import Lab, Skip, check, equal, read, wait_for, write
from needs import needs
from peers import Receiver


@needs()
def test_start_up_lost_state(lab: Lab) -> None:
    """Without its state.db the coordinator does not start and makes no backup; both remedies that it names work."""
    c = in_one_folder(lab).start()
    lab.regions(c, ["tokyo"])
    key, backup = c.api.key, lab.file("backup")
    coordinator_command(c, "backup", backup)
    equal(c.stop(), 0, "the coordinator ends")

    remove(c.dir, "state.db-*")
    os.truncate(os.path.join(c.dir, "state.db"), 0)
    error = refusal(c)
    check("state.db is empty" in error and "restore --replace" in error and "move all files" in error, error)
    check("state.db is empty" in coordinator_command(c, "backup", lab.file("useless"), status=1), "an empty state is not backed up")
    for pattern in ("*.db*", "reserve"):
        remove(c.dir, pattern)
    check("state.db is missing, but admin.key" in refusal(c), "the keys alone show that the folder was in use")
    equal(read(os.path.join(c.dir, "admin.key")).strip(), key, "the admin key")

    write(os.path.join(c.dir, "state.db"), "", 0o600)
    coordinator_command(c, "restore", "--replace", backup)
    equal([r["name"] for r in c.start().api.items("/api/v1/regions")], ["tokyo"], "regions after the restore")
    equal(c.stop(), 0, "the coordinator ends")
    os.rename(c.dir, c.dir + ".old")
    equal(c.start().api.items("/api/v1/regions"), [], "regions of a new installation")


@needs("virtual")
def test_start_up_damaged_results(lab: Lab) -> None:
    """A damaged results.db is sent to the channels, and shows in `status` until the operator removes it."""
    receiver = Receiver(lab)
    c = in_one_folder(lab, channels=[receiver.channel]).start()

    def restart_damaged(garbage: bytes) -> None:
        equal(c.stop(), 0, "the coordinator ends")
        remove(c.dir, "results.db-*")
        with open(os.path.join(c.dir, "results.db"), "r+b") as f:
            f.write(garbage * 50)
        c.start()

    restart_damaged(b"first")
    message = wait_for(lambda: receiver.messages(type="coordinator.degraded", store="history"), "the notification")[0].json
    check("results.db was damaged" in message["text"], message["text"])
    restart_damaged(b"again")
    wait_for(lambda: "remove results.damaged*" in lab.cli(c, "status").stdout, "the warning in `status`, also after a restart")
    for name, garbage in (("results.damaged", b"first"), ("results.damaged.2", b"again")):
        with open(os.path.join(c.dir, name), "rb") as f:
            equal(f.read(5), garbage, f"the beginning of {name}")

    remove(c.dir, "results.damaged*")
    wait_for(lambda: receiver.messages(type="coordinator.recovered", store="history"), "the recovery", 30)
    equal(c.status()["store"]["history_problem"], None, "the problem in the end")


@needs("netns")
def test_start_up_configuration_gone(lab: Lab) -> None:
    """A reload while the default configuration file is missing keeps the retention, and does not apply the default."""
    if os.environ.get("QUORATE_LAB_NAMESPACES") != "1":
        raise Skip("needs a mount namespace, for an /etc of its own")
    c = lab.coordinator(retention_days=365)
    etc = lab.file("etc")
    os.makedirs(etc + "/quorate")
    os.rename(c.path, etc + "/quorate/coordinator.yml")
    c.argv = ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc && exec "$1"', etc, c.argv[0]]
    c.start()
    os.unlink(etc + "/quorate/coordinator.yml")
    c.signal(signal.SIGHUP)
    wait_for(lambda: "config.refused" in c.text() or "config.reloaded" in c.text(), "the reload")
    equal(c.status()["store"]["results"]["limit_days"], 365, "the retention")
