# SPDX-License-Identifier: MIT
"""Forecasts with real programs, in the middle of a month: the traffic of this month will be more than was agreed."""
import datetime
import os
import subprocess

from kit.api import V1
from kit.clocks import noon_of
from lab import BUILD, Lab, check, equal, free_port, wait_for, write
from needs import needs
from peers import Nginx, server

POLICY = """
alert: {forecast: {within: 14d, value: month, unit: B}}
"""


@needs("virtual")
def test_forecasts(lab: Lab) -> None:
    """Traffic counted over a month: rehearsed first, then an alert says on which day it reaches the limit; the URL has today's date."""
    today = datetime.date(2027, 1, 15)
    clock = noon_of(lab, today)
    c = lab.coordinator(prefix=clock.prefix).start()
    lab.trio(c, prefix=clock.prefix)
    port = free_port()
    page = f'location = /traffic {{ if ($args != "from={today.replace(day=1)}&to={today}") {{ return 400; }} return 200 \'{{"bytes": 12e12}}\'; }}'
    Nginx(lab, "billing", [server(f"127.0.0.1:{port}", page)]).start(("127.0.0.1", port))
    url = f"http://127.0.0.1:{port}/traffic?from={{{{month_start}}}}&to={{{{today}}}}"
    traffic = {"json": "/bytes", "above": {"critical": 20e12}}
    monitor = lab.monitor(c, "traffic", "http", url, expect={"value": traffic})
    lab.wait_state(c, monitor, "up")
    typo = c.api.must("POST", f"{V1}/monitors", {"name": "typo", "type": "http", "target": url.replace("today", "todai"), "enabled": False})
    check("yesterday" in typo["warnings"][0]["message"], f"a date that is not known: {typo['warnings']}")

    policy = write(lab.file("policy.yml"), POLICY)
    wait_for(lambda: c.api.items(f"{V1}/monitors/{monitor}/results"), "stored results")
    env = {**lab.env, **dict(word.split("=", 1) for word in clock.prefix[1:])}
    done = subprocess.run([os.path.join(BUILD, "quorate"), "rehearse", "--url", f"http://127.0.0.1:{c.port}", "--policy", policy, "--from", "1h", "traffic"],
                          env={**env, "QUORATE_API_KEY": c.api.key}, capture_output=True, text=True, timeout=30)
    equal(done.returncode, 0, done.stderr)
    check("forecast" in done.stdout and "forecast.value" in done.stdout, f"what it would have raised: {done.stdout}")
    ahead = {**c.api.must("GET", f"{V1}/monitors/{monitor}"), "alert": {"forecast": {"within": "14d", "value": "month", "unit": "B"}}}
    played = c.api.must("POST", f"{V1}/monitors/{monitor}/rehearsal", ahead)["alerts"]
    equal([(a["kind"], a["reason"], a["closed_at"]) for a in played], [("forecast", "forecast.value", None)], "the API's backtest")
    equal(c.alerts(kind="forecast"), [], "forecasts are off")

    c.api.must("PUT", f"{V1}/monitors/{monitor}", {"name": "traffic", "type": "http", "target": url, "expect": {"value": traffic},
                                                    "alert": {"forecast": {"within": "14d", "value": "month", "unit": "B"}}})
    alert = wait_for(lambda: c.alerts(kind="forecast"), "the forecast", 90)[0]
    words = alert["reason"]["text"]
    check(f"the value of this month is 12 TB, and will reach 20 TB on {today.replace(day=25)}" in words, words)
    explained = lab.cli(c, "explain", alert["case"]).stdout
    check("will reach 20 TB" in explained, explained)
