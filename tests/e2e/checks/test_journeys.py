# SPDX-License-Identifier: MIT
"""Journeys of several requests through a small shop: logging in, filling the cart, reading the total."""
import json
import os
import subprocess
from typing import Any

from kit.checks import Checks
from kit.commands import on_disk, set_secret
from kit.shop import Shop, journey
from lab import Lab, check, equal, wait_for, write
from needs import needs
from peers import Receiver, certificates

SECRET = 'pass word+"&=é%7B'  # nothing of this may reach the shop unescaped


def run(c: Checks, lab: Lab, monitor: dict[str, Any], status: int, *words: str) -> dict[str, Any]:
    path = write(lab.file("monitors.yml"), json.dumps({"monitors": [monitor]}))
    result, = c.result("-f", path, "--secret", "shop=" + write(lab.file("password"), SECRET, 0o600), *words, status=status)
    return result


@needs(seconds=4)
def test_journey_check(lab: Lab) -> None:
    """All steps share a session and a connection; each failure names its step; no result shows what the shop told in confidence."""
    shop = Shop(lab, lab.secret(SECRET))
    c = Checks(lab, allow=["127.0.0.0/8"])
    monitor = journey(shop.url, {"secret": "shop"})
    results = [run(c, lab, monitor, 0)]
    equal([(s["name"], s["status"], s.get("redirects")) for s in results[0]["journey"]],
          [("log-in page", 200, None), ("log in", 200, 1), ("fill the cart", 201, None), ("read the total", 200, None)], "the steps")
    equal(results[0]["journey"][3]["url"], shop.url + "/api/cart/{{id}}?for={{owner}}", "the URL that is shown")
    equal(results[0]["value"], 39.8, "the number in the last answer")
    equal([r.split()[:2] for r in shop.seen], [["GET", "/login"], ["POST", "/login"], ["GET", "/account"], ["POST", "/api/cart"],
                                               ["GET", "/api/cart/4711?for=Zo%C3%AB%20%26%20Co"]], "what the shop was asked")
    equal(len({r.split()[2] for r in shop.seen}), 1, "connections of one run")
    check(sum(s["total_us"] for s in results[0]["journey"]) <= results[0]["phases"]["total_us"], "the steps take no longer than the check")
    first = len(shop.sessions)
    results.append(run(c, lab, monitor, 0))
    equal(len(shop.sessions), 2 * first, "sessions after another run: it begins without the cookies of the first")

    for broken, step, reason, words in [("login", "log in", "content.missing", 'lacks "Welcome"'), ("cart", "fill the cart", "http.status", "status 500"),
                                        ("total", "read the total", "http.status", "status 500 from " + shop.url + "/api/cart/{{id}}?for={{owner}}")]:
        shop.broken = {broken}
        results.append(run(c, lab, monitor, 2))
        equal(results[-1]["reason"], reason, f"the reason when {broken} is broken")
        check(results[-1]["detail"].startswith(f"step '{step}': ") and words in results[-1]["detail"], results[-1]["detail"])
        equal(results[-1]["journey"][-1]["name"], step, "the last step that was made")
    text = json.dumps(results, ensure_ascii=False)
    equal([told for told in shop.told | {SECRET} if told in text], [], "what results show of the shop's sessions")


@needs("slow", seconds=25)
def test_journey_alert(lab: Lab) -> None:
    """Three probes walk through the shop; when its cart breaks, the alert names that step first, and all of them say the same."""
    shop, ops = Shop(lab, lab.secret(SECRET)), Receiver(lab)
    c = lab.coordinator(channels=[ops.channel]).start()
    lab.env["SSL_CERT_FILE"] = certificates(lab)[0]
    probes = lab.trio(c)
    set_secret(lab, c, "shop", SECRET)
    monitor = lab.monitor(c, "checkout", "journey", shop.url + "/login", steps=journey(shop.url, {"secret": "shop"})["steps"],
                          interval="2s", timeout="2s")
    lab.wait_state(c, monitor, "up", 30)
    lab.wait_settled(c)
    shop.broken = {"cart"}
    alert = wait_for(lambda: next(iter(c.alerts(kind="down", state="open")), None), "the alert", 30)
    check(alert["reason"]["text"].startswith("step 'fill the cart': status 500"), alert["reason"]["text"])
    equal([s["name"] for s in alert["observed"]["journey"]], ["log-in page", "log in", "fill the cart"], "the steps in the alert")
    votes = c.explain(monitor)["votes"]
    equal({(v["reason"], v["detail"]) for v in votes}, {(votes[0]["reason"], votes[0]["detail"])}, "what the probes say")
    shown = lab.cli(c, "alert", "show", alert["case"]).stdout
    check("fill the cart: 500" in shown, shown)
    wait_for(lambda: any(d.type == "alert.opened" for d in ops.deliveries), "the webhook")
    shop.broken = set()
    lab.wait_state(c, monitor, "up", 30)
    for place in (c, *probes):
        for told in shop.told | {SECRET}:
            equal(on_disk(place.dir, told), [], f"files of {place.name} with a secret of the shop")
            check(told not in place.text(), f"a secret of the shop is in the log of {place.name}")
    equal(subprocess.run(["grep", "-rlF", SECRET, os.path.join(lab.dir, "log")], capture_output=True, text=True).stdout, "", "logs with the password")
