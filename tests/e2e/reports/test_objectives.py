# SPDX-License-Identifier: MIT
"""Service level objectives with real programs: an outage spends the error budget, people are told, and the figures are those of the report."""
import calendar
import time
from typing import Any

from kit.api import V1
from kit.clocks import WallClock
from lab import Coordinator, Lab, check, equal, wait_for, write
from needs import needs
from peers import Receiver, Site

# The budget is a share of the rest of the month, so the programs run on a fixed date. On this one it is about 4 s.
MONTH, START = "2027-01", calendar.timegm((2027, 1, 27, 12, 0, 0))
OBJECTIVES = """
organization: default
objectives:
  - {name: checkout, services: [checkout], target: 99.999%}
  - {name: everything, target: 99%, period: 30d}
"""


def standing(c: Coordinator, name: str) -> dict[str, Any]:
    """How the objective stands, once it was counted."""
    found: dict[str, Any] = wait_for(lambda: c.api.must("GET", f"{V1}/objectives/{name}")["standing"], f"{name} to be counted", 30)
    return found


def report(c: Coordinator, service: str) -> dict[str, Any]:
    """What the report of this month says of the service."""
    items = c.api.items(f"{V1}/reports/availability?month={MONTH}&by=service")
    return next(i for i in items if i["name"] == service)


@needs("virtual", seconds=6)
def test_objectives(lab: Lab) -> None:
    """An outage burns the budget: the alert is routed, acknowledged and explained, survives a kill -9, and closes with an exclusion."""
    receiver, clock = Receiver(lab), WallClock(lab, "fixed", START - round(time.time()))
    c = lab.coordinator(channels=[receiver.channel], prefix=clock.prefix).start()
    lab.trio(c, prefix=clock.prefix)
    shop, calm = Site(lab, "shop"), Site(lab, "calm")
    ids = {"shop": lab.monitor(c, "shop", "http", shop.url, service="checkout"), "calm": lab.monitor(c, "calm", "http", calm.url)}
    for monitor in ids.values():
        lab.wait_state(c, monitor, "up")
    lab.wait_settled(c)

    def run(*argv: str) -> str:
        done = lab.cli(c, *argv)
        equal(done.returncode, 0, f"{argv}: {done.stderr}")
        return str(done.stdout + done.stderr)

    path = write(lab.file("objectives.yml"), OBJECTIVES)
    check("+ create     objective default/checkout" in run("apply", "-f", path, "--dry-run"), "a dry run says what would be")
    equal(c.api.items(f"{V1}/objectives"), [], "a dry run changes nothing")
    check("+ create     objective default/everything" in run("apply", "-f", path), "they are defined")
    check("= unchanged  objective default/checkout" in run("apply", "-f", path), "the same file again")
    write(path, OBJECTIVES.replace("target: 99%", "target: 101%"))
    refused = lab.cli(c, "apply", "-f", path)
    check(refused.returncode != 0 and "objectives.yml:5" in refused.stderr and "target" in refused.stderr, f"the place of a mistake: {refused.stderr}")
    equal((standing(c, "checkout")["monitors"], standing(c, "everything")["monitors"]), (1, 2), "what they cover")
    equal(standing(c, "checkout")["alert"], None, "nothing burns")
    check("checkout: 99.999% of the time in a month, for service checkout; of default" in run("objective", "show", "checkout"), "in words")

    shop.down()
    alert = wait_for(lambda: c.alerts(kind="objective"), "the alert of the objective", 60)[0]
    equal((alert["severity"], alert["objective"]["name"], alert["monitor"]), ("critical", "checkout", None), "what it is about")
    told = wait_for(lambda: receiver.messages(type="alert.opened", kind="objective"), "the message")[0].json
    words = "has used up its error budget" if told["data"]["objective"]["exhausted"] else "has spent its error budget too fast since"
    check(f"checkout {words}" in told["text"], f"in words: {told['text']}")
    wait_for(lambda: "error budget of the month is spent" in run("objective", "show", "checkout"), "the budget to be spent", 60)
    shop.up()
    lab.wait_state(c, ids["shop"], "up")

    case = alert["case"]
    words = run("explain", case)
    check("of downtime in the last hour" in " ".join(words.split()), f"why: {words}")
    run("alert", "ack", case)
    check(case in run("alert", "list") and case in run("objective", "list"), "lists name it")
    check("error budget of the month is spent" in run("objective", "show", "checkout"), "what is left, in words")

    def agree() -> bool:
        """Both are asked within the same second or so; the time that is up goes on."""
        now, month = standing(c, "checkout"), report(c, "checkout")
        return bool(now["budget"]["spent_seconds"] == month["seconds"]["down"] > 0 and abs(now["available"] - month["available"]) < 2)

    wait_for(agree, "the objective to say what the report says", 30)

    c.kill()
    c.start()
    spent = wait_for(lambda: standing(c, "checkout")["budget"]["spent_seconds"], "the budget after a kill -9", 60)
    equal(spent, report(c, "checkout")["seconds"]["down"], "what was spent before is read from the ledger")
    equal([a["case"] for a in c.alerts(kind="objective", state="acknowledged")], [case], "the alert goes on")

    run_at = ["report", "exclude", "shop", "--from", f"{MONTH}-01T00:00:00Z", "--for", "31d", "--reason", "power cut"]
    equal(lab.cli(c, *run_at).returncode, 0, "the exclusion")
    wait_for(lambda: c.alerts(kind="objective", state="closed"), "the alert to close, since the outage does not count", 60)
    equal(lab.cli(c, "objective", "remove", "checkout").returncode, 0, "the removal")
    equal([o["name"] for o in c.api.items(f"{V1}/objectives")], ["everything"], "what is left")


@needs("virtual")
def test_objective_exhausted(lab: Lab) -> None:
    """The alert shows the current budget without a message for each count. One message says that it is used up, also across a restart."""
    receiver, clock = Receiver(lab), WallClock(lab, "fixed", START - round(time.time()))
    c = lab.coordinator(channels=[receiver.channel], prefix=clock.prefix).start()
    lab.trio(c, prefix=clock.prefix)
    shop = Site(lab, "shop")
    lab.wait_state(c, lab.monitor(c, "shop", "http", shop.url), "up")
    c.api.must("POST", f"{V1}/objectives", {"name": "shop", "monitors": ["shop"], "target": "99.95%"})  # about 194 s, of which 2 % are 4 s
    shop.down()

    def reason() -> str:
        return str(c.alerts(kind="objective")[0]["reason"]["text"])

    def changes() -> list[Any]:
        return [m.json for m in receiver.messages(type="alert.changed", kind="objective")]

    told = wait_for(lambda: receiver.messages(type="alert.opened", kind="objective"), "the alert of the objective", 60)[0].json
    check("shop has spent its error budget too fast since" in told["text"], f"in words: {told['text']}")
    first = told["data"]["reason"]["text"].split("; ")[1]
    check(first.endswith("of the budget is left"), first)
    wait_for(lambda: first not in reason(), "the alert to show a smaller budget", 60)
    check(first not in " ".join(lab.cli(c, "explain", told["data"]["case"]).stdout.split()), "explain shows no earlier budget")
    equal(changes(), [], "a new figure is no message")

    c.api.must("PUT", f"{V1}/objectives/shop", {"monitors": ["shop"], "target": "99.999%"})
    told = wait_for(changes, "the message that the budget is used up", 60)[0]
    check("shop has used up its error budget" in told["text"] and "exceeded by" in told["data"]["reason"]["text"], f"in words: {told}")
    c.stop()
    c.start()
    before = reason()
    wait_for(lambda: reason() != before, "a count after the restart", 60)

    c.api.must("POST", f"{V1}/exclusions", {"monitors": ["shop"], "from": f"{MONTH}-01T00:00:00Z", "for": "31d", "reason": "power cut"})
    told = wait_for(lambda: receiver.messages(type="alert.closed", kind="objective"), "the closing", 60)[0].json
    check(told["data"]["reason"]["text"].startswith("0 s of downtime") and "used up" not in told["text"], f"the budget at the closing: {told}")
    equal(told["data"]["closed_because"], "the downtime was excluded", "why it closed")
    equal(len(changes()), 1, "messages about the budget that was used up")
