# SPDX-License-Identifier: MIT
"""A mute stops notifications and nothing else."""
import json
import os
import subprocess
from datetime import datetime, timedelta
from typing import Any

from kit.api import V1
from kit.status_pages import headline, page
from lab import BUILD, Coordinator, Lab, check, equal, wait_for, write
from needs import needs
from peers import Receiver, Site


@needs("virtual")
def test_mute(lab: Lab) -> None:
    """A muted outage has its alert, is on the page and in the ledger, and is sent when the mute ends; over kill -9."""
    receiver = Receiver(lab)
    c = lab.coordinator(channels=[receiver.channel]).start()
    lab.trio(c)
    lab.wait_settled(c)
    site, other = Site(lab), Site(lab, "other")
    ids = {name: lab.monitor(c, name, "http", site.url) for name in ("shop", "loud")} | {"brief": lab.monitor(c, "brief", "http", other.url)}
    for monitor in ids.values():
        lab.wait_state(c, monitor, "up")

    def run(*argv: str, status: int = 0) -> str:
        done = lab.cli(c, *argv)
        equal(done.returncode, status, f"quorate {' '.join(argv)}: {done.stdout}{done.stderr}")
        return str(done.stdout if status == 0 else done.stderr)

    def sent(name: str, *types: str) -> list[str]:
        return [kind for kind in types or ("alert.opened", "alert.changed", "alert.closed") for m in receiver.messages(type=kind)
                if m.alert["kind"] == "down" and m.alert["monitor"]["name"] == name]

    def alerts() -> dict:
        return {a["monitor"]["name"]: a for a in c.alerts(kind="down") if a["state"] != "closed"}

    check("--for" in run("mute", "add", "shop", status=2), "a mute needs an end")
    check("a future time" in run("mute", "add", "shop", "--to", "2020-01-01T00:00:00Z", status=1), "an end in the past")
    check("'shop'" in run("mute", "add", "shopp", "--for", "1h", status=1), "a wrong name")
    mute = json.loads(run("-o", "json", "mute", "add", "shop", "brief", "--for", "1h", "--reason", "known"))
    check("known" in run("mute", "list") and "muted" in run("explain", "shop"), "list and explain show the mute")
    check("muted" in run("explain", "shop", "--audience", "customer"), "an organization sees that it is not notified")
    run("status-page", "add", "acme", "--component", "Shop=monitor:shop")
    site.down()
    other.down()
    wait_for(lambda: len(alerts()) == 3 and sent("loud"), "the alerts", 60)
    equal({name: a.get("muted_until") for name, a in alerts().items()}, {"shop": mute["to"], "brief": mute["to"], "loud": None}, "the alerts")
    check("muted" in run("alert", "show", alerts()["shop"]["case"]), "the alert says why nobody has it")
    equal(c.state(ids["shop"]), "down", "the state")
    wait_for(lambda: headline(page(c, "acme")) == "Outage: Shop", "the outage on the page", 30)
    wait_for(lambda: c.api.items(f"{V1}/monitors/shop/ledger")[-1]["state"] == "down", "the outage in the ledger", 30)

    c.kill()
    c.start()
    other.up()
    wait_for(lambda: "brief" not in alerts(), "the end of the brief outage", 60)
    equal([sent("shop"), sent("brief")], [[], []], "messages about muted monitors")
    run("mute", "add", "shop", "--for", "3s")
    run("mute", "remove", mute["id"])
    wait_for(lambda: sent("shop"), "the opening after both mutes", 60)
    wait_for(lambda: c.api.items(f"{V1}/mutes") == [], "the expired mute to go", 30)
    check("muted_until" not in alerts()["shop"], "the alert is no longer muted")

    run("mute", "add", "shop", "--for", "1h")
    site.up()
    wait_for(lambda: sent("shop", "alert.closed"), "the closing for the channel that has the opening", 60)
    equal([sent("shop"), sent("brief")], [["alert.opened", "alert.closed"], []], "all messages")


@needs(seconds=10)
def test_mute_follows_move(lab: Lab) -> None:
    """A move closes the monitor's alert with its true cause, and the monitor stays muted in its new organization; over kill -9."""
    c = lab.coordinator().start()
    lab.wait_settled(c)

    def run(*argv: str) -> dict:
        done = lab.cli(c, "-o", "json", *argv)
        equal(done.returncode, 0, f"quorate {' '.join(argv)}: {done.stdout}{done.stderr}")
        return dict(json.loads(done.stdout))

    def fail(monitor: str) -> dict:
        address = c.api.must("GET", f"{V1}/monitors/{monitor}/heartbeat")["address"]
        equal(c.api.get("/" + address.split("/", 3)[3] + "/fail", key=None).status, 200, "the job's report")
        return dict(wait_for(lambda: next((a for a in c.alerts(kind="down") if a["monitor"]["id"] == monitor), None), "the alert", 60))

    for organization in ("acme", "globex"):
        run("org", "add", organization)
    job = c.api.must("POST", f"{V1}/monitors", {"name": "job", "organization": "acme", "heartbeat": "1d"})["id"]
    before = fail(job)
    mute = c.api.must("POST", f"{V1}/mutes", {"organization": "acme", "monitors": [job], "for": "1h", "reason": "internal"})
    moved = run("monitor", "move", "acme/job", "globex")["id"]
    closed = wait_for(lambda: c.api.must("GET", f"{V1}/alerts/{before['case']}").get("closed_because"), "the first alert to close")
    equal(closed, "the monitor was moved to another organization", "why the alert closed")
    equal(fail(moved).get("muted_until"), mute["to"], "the mute of the new alert")
    c.kill()
    c.start()
    equal([(m["organization"], m["to"], m["reason"]) for m in c.api.items(f"{V1}/mutes") if m["id"] != mute["id"]],
          [("globex", mute["to"], "muted before it was moved")], "the new mute")


def apply_muted(lab: Lab, c: Coordinator, monitors: list[dict[str, Any]], *argv: str, status: int = 0) -> str:
    """Runs apply --mute-new with each half of MONITORS in a file of its own, and returns its standard error."""
    half = len(monitors) // 2
    files = [write(lab.file(f"part-{i}.json"), json.dumps({"monitors": part})) for i, part in enumerate((monitors[:half], monitors[half:]))]
    done = lab.cli(c, "apply", "--no-wait", "--mute-new", *files, *argv, timeout=60)
    equal(done.returncode, status, f"apply: {done.stderr}")
    return str(done.stderr)


def end_mute(lab: Lab, printed: str, **env: str) -> None:
    """Pastes the only command of PRINTED into a shell."""
    [command] = [line for line in printed.splitlines() if line.startswith("  quorate ")]
    done = subprocess.run(["sh", "-c", command], env={**lab.env, "PATH": f"{BUILD}:{os.environ['PATH']}", **env}, capture_output=True, text=True, timeout=60)
    equal(done.returncode, 0, f"{command}: {done.stderr}")


def job(name: str, **more: Any) -> dict[str, Any]:
    return {"name": name, "heartbeat": "1d", **more}


@needs(seconds=10)
def test_apply_mutes_new(lab: Lab) -> None:
    """apply --mute-new mutes only what it creates, for an hour; over kill -9. Its command ends the mute, and the outage is sent then."""
    receiver = Receiver(lab)
    c = lab.coordinator(channels=[receiver.channel]).start()
    lab.wait_settled(c)
    c.api.must("POST", f"{V1}/monitors", job("old"))
    c.api.must("POST", f"{V1}/monitors", job("same"))
    monitors = [job("old", memo="changed"), job("same"), job("new")]

    check("1 new monitor would be muted" in apply_muted(lab, c, monitors, "--dry-run"), "a dry run announces the mute")
    apply_muted(lab, c, [*monitors, job("orphan", parents=["nobody"])], status=1)
    equal(c.api.items(f"{V1}/mutes"), [], "the mutes after a dry run and after an error")
    printed = apply_muted(lab, c, monitors)
    check("1 new monitor is muted until" in printed, printed)
    check("nothing is muted" in apply_muted(lab, c, monitors), "the same files again")
    c.api.must("POST", f"{V1}/monitors", job("later"))
    c.kill()
    c.start()
    [mute] = c.api.items(f"{V1}/mutes")
    equal((mute["monitors"], datetime.fromisoformat(mute["to"]) - datetime.fromisoformat(mute["created_at"])), (["new"], timedelta(hours=1)), "the mute")

    def opened() -> list[str]:
        return sorted(m.alert["monitor"]["name"] for m in receiver.messages(type="alert.opened") if m.alert["kind"] == "down")

    for name in ("new", "old", "same", "later"):
        address = c.api.must("GET", f"{V1}/monitors/{name}/heartbeat")["address"]
        equal(c.api.get("/" + address.split("/", 3)[3] + "/fail", key=None).status, 200, "the job's report")
    wait_for(lambda: len(c.alerts(kind="down")) == 4 and len(opened()) >= 3, "the alerts", 60)
    equal(opened(), ["later", "old", "same"], "the notifications during the mute")
    end_mute(lab, printed, QUORATE_URL=f"http://127.0.0.1:{c.port}", QUORATE_API_KEY=c.api.key)
    wait_for(lambda: "new" in opened(), "the notification after the mute", 60)


@needs(seconds=10)
def test_apply_mutes_many(lab: Lab) -> None:
    """One command ends the mutes of more monitors than a mute can list, in several organizations. It repeats the options of the connection."""
    c = lab.coordinator().start()
    equal(lab.cli(c, "org", "add", "acme").returncode, 0, "org add")
    c.api.must("POST", f"{V1}/monitors", job("old", organization="acme"))
    key = write(lab.file("the admin's key"), c.api.key)
    os.chmod(key, 0o600)
    monitors = [job(f"job-{i}", organization="acme" if i % 2 else "default") for i in range(2003)]
    printed = apply_muted(lab, c, monitors, "--url", f"http://127.0.0.1:{c.port}", "--key-file", key)
    check("2003 new monitors are muted until" in printed, printed[-500:])
    equal(sorted((m["organization"], m["covers"]) for m in c.api.items(f"{V1}/mutes")),
          [("acme", 1), ("acme", 1000), ("default", 2), ("default", 1000)], "the mutes")
    check(len(lab.cli(c, "mute", "list").stdout) < 2000, "the list of mutes stays readable")
    end_mute(lab, printed)
    equal(c.api.items(f"{V1}/mutes"), [], "the mutes after the command")
    both = subprocess.run([f"{BUILD}/quorate", "apply", "--mute-new", "-", "--url", f"http://127.0.0.1:{c.port}", "--key-file", key], env=lab.env, text=True,
                          input=json.dumps({"monitors": [job("last")]}), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=60).stdout
    check(both.splitlines()[-1].startswith("  quorate mute remove "), f"the command comes last in a pipe: {both}")
