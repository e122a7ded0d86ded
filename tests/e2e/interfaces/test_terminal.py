# SPDX-License-Identifier: MIT
"""The commands on a terminal: their lines fit its width, and whatever people copy stays whole."""
import json
import os
import re
import subprocess

from kit.commands import check_fit, must, on_terminal
from kit.probes import name_server
from lab import BUILD, Lab, check, equal, free_port, patient, wait_for, write
from needs import needs
from peers import Receiver, Site

JAPANESE = "東京本店のオンラインショップ"
MEMO = "障害のときは担当者に連絡して、データベースとロードバランサーの状態を確認してから再起動してください。" * 2
REASON = "the database of the shop moves to the new data center, and the load balancers follow it"


def piped(argv, env):
    return subprocess.run(argv, env=env, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=patient(30)).stdout


def quorate(*argv):
    return [os.path.join(BUILD, "quorate"), *argv]


def quorate_probe(*argv):
    return [os.path.join(BUILD, "quorate-probe"), *argv]


@needs("netns", seconds=8)
def test_terminal_commands(lab: Lab) -> None:
    """During an outage of monitors that are named by their URLs, the commands fit 80 and 120 columns, and print no URL twice in a line."""
    name_server(lab)
    site, receiver = Site(lab, rules="location /shop { return 503; }"), Receiver(lab)
    c = lab.coordinator(channels=[receiver.channel]).start()
    probe = lab.trio(c)[0]
    env = {**lab.env, "QUORATE_URL": f"http://127.0.0.1:{c.port}", "QUORATE_API_KEY": c.api.key}
    down, long, new = site.url + "shop/checkout", site.url + "catalog/" + "winter-sale/" * 7, site.url + "shop/new/"
    lab.monitor(c, down, "http", down, memo=MEMO)
    for name, target in ((long, long), (JAPANESE, site.url), ("shop front", site.url + "front")):
        lab.monitor(c, name, "http", target)
    must(lab, c, "maintenance", "start", "shop front", "--for", "1h", "--reason", REASON)
    equal(lab.cli(c, "secret", "set", "hook", input=receiver.url).returncode, 0, "the status of secret set")
    must(lab, c, "channel", "add", "web-team", "slack={secret: hook}")
    must(lab, c, "route", "add", "web-team-during-office-hours", "every=day", "at=09:00", "for=9h", "zone=Asia/Tokyo", "to=web-team")
    window = json.loads(must(lab, c, "maintenance", "list", "-o", "json"))["items"][0]["id"]
    case = wait_for(lambda: c.alerts(kind="down"), "the alert", 40)[0]["case"]
    lost = write(lab.file("lost.yml"), json.dumps({**probe.conf, "link": {side: f"tcp://127.0.0.1:{free_port()}" for side in ("report", "orders")}}))

    for columns in (80, 120):
        # Each command, what it must print in one piece, and what it may wrap but not lose.
        for argv, whole, wrapped in (
            (quorate("status"), [case, down], "503"),
            (quorate("monitor", "list"), [down, long, JAPANESE, "shop front", site.url + "front"], ""),
            (quorate("monitor", "show", down), [down], MEMO),
            (quorate("monitor", "show", long), [long], ""),
            (quorate("monitor", "add", f"{new}{columns}", "--interval", "3s"), [f"{new}{columns}"], "503"),
            (quorate("alert", "list"), [case, down], "503"),
            (quorate("alert", "show", case), [case, down], MEMO),
            (quorate("alert", "follow", "--after", "0", "--count", "1"), [case, down], "regions report down"),
            (quorate("explain", down), [down, probe.name], "503"),
            (quorate("explain", case), [case, down], "503"),
            (quorate("history", down), [case], "http.status"),
            (quorate("probe", "list"), [probe.name], ""),
            (quorate("probe", "show", probe.name), [probe.name], ""),
            (quorate("channel", "list"), [receiver.name], ""),
            (quorate("route", "list"), ["web-team-during-office-hours"], "Asia/Tokyo"),
            (quorate("route", "explain", down), [down], ""),
            (quorate("maintenance", "list"), [window, "shop front"], REASON),
            (quorate("report", "availability"), [down, long, JAPANESE], ""),
            (quorate("audit"), [down], ""),
            (quorate("monitor", "show", long + "x"), [long + "x"], ""),
            (quorate("monitor", "add", "a", "--http", down, "--interval", "soon"), ["soon"], ""),
            (quorate("list"), ["'monitor list'"], ""),
            (quorate_probe("check", "-c", probe.path, down), [down], "503"),
            (quorate_probe("check", "-c", probe.path, down, long), [down, long], "503"),
            (quorate_probe("doctor", "-c", lost), ["quorate-probe join"], "Connection refused"),
        ):
            screen = on_terminal(argv, env, columns)
            check_fit(argv, screen, columns)
            check(all(text in screen for text in whole), f"{argv} lacks one of {whole}:\n{screen}")
            check("".join(wrapped.split()) in "".join(screen.split()), f"{argv} lacks {wrapped}:\n{screen}")
            check(all(line.count(down) <= 1 for line in screen.splitlines()), f"{argv} repeats the URL:\n{screen}")
            if {"status", "list", "follow"} & set(argv):
                check(screen.count(down) <= 1, f"{argv} repeats the URL in a row:\n{screen}")

    check(any(line.count(long) == 2 for line in piped(quorate("monitor", "list"), env).splitlines()), "a pipe gets whole rows")
    for argv in (quorate("export"), quorate("export", "-o", "json"), quorate("maintenance", "list", "-o", "yaml"), quorate("completion", "bash"),
                 quorate("alert", "follow", "--after", "0", "--count", "1", "-o", "json")):
        check(set(on_terminal(argv, env, 40).splitlines()) >= {x for x in piped(argv, env).splitlines() if not x.startswith("quorate: ")}, f"{argv} wraps its data")


@needs("slow", seconds=4)
def test_terminal_help(lab: Lab) -> None:
    """The help of every command fits 80 columns with all its words, and the commands in it stay whole."""
    def completions(*words):
        return [line.split()[0] for line in piped(quorate("completion", "words", "--", *words, ""), lab.env).splitlines()]

    nouns = completions()
    commands = [quorate(noun, verb) for noun in nouns if noun != "help" for verb in completions(noun) if verb[0].isalpha()]
    check(len(commands) > 100, f"the commands: {commands}")
    for argv in (quorate(), *map(quorate, nouns), *commands, quorate_probe(), quorate_probe("check"), quorate_probe("check", "http")):
        screen = on_terminal([*argv, "--help"], lab.env, 80)
        check_fit(argv, screen, 80)
        check(not re.search(r"'(sudo|quorate)( [^'\n]*)?$", screen, re.MULTILINE), f"{argv} breaks a command:\n{screen}")
    argv = quorate("monitor", "add", "--help")
    screen, text = on_terminal(argv, lab.env, 80), piped(argv, lab.env)
    equal(screen.split(), text.split(), "the words of the help")
    check({line for line in text.splitlines() if line.startswith("  quorate ")} < set(screen.splitlines()), f"an example is broken:\n{screen}")


@needs("virtual")
def test_terminal_seen_by_customer(lab: Lab) -> None:
    """A terminal shows the provider that only the customer has acknowledged. A pipe gets the state."""
    c = lab.coordinator().start()
    lab.trio(c)
    c.api.must("POST", "/api/v1/organizations", {"name": "acme"})
    key = lab.secret(c.api.must("POST", "/api/v1/keys", {"name": "acme", "role": "admin", "organization": "acme"})["secret"])
    lab.monitor(c, "shop", "tcp", f"localhost:{free_port()}", organization="acme")
    case = wait_for(lambda: c.alerts(kind="down"), "the alert", 40)[0]["case"]
    env = {**lab.env, "QUORATE_URL": f"http://127.0.0.1:{c.port}", "QUORATE_API_KEY": c.api.key}
    for who, state in ((key, "seen by customer"), (c.api.key, "acknowledged")):
        piped(quorate("alert", "ack", case), {**env, "QUORATE_API_KEY": who})
        for argv in (quorate("alert", "list"), quorate("status")):
            check(state in on_terminal(argv, env, 120), f"{argv} shows {state}")
            check("acknowledged" in piped(argv, env), f"{argv} in a pipe")
