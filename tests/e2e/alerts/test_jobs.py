# SPDX-License-Identifier: MIT
"""Heartbeats: jobs that report by themselves."""
import os
import pty
import subprocess
import time

from kit.api import V1
from kit.cluster import Pair
from kit.jobs import add, curl, start
from lab import BUILD, WAIT_S, Lab, check, equal, free_port, stays, wait_for, write
from needs import needs


@needs(check=True, seconds=45)
def test_job_reports(lab: Lab) -> None:
    """A job reports through the door: its failure raises an alert with the exit status and the last output, and its next success ends it."""
    c = start(lab)
    job = add(lab, c, "backup", "30 3 * * *", time_zone="Asia/Tokyo")
    equal(c.state("backup"), "pending", "the state before any report")
    equal(curl(job, "/start"), "OK\n", "a start")
    equal(curl(job, "/3", "--data-binary", "copying\ndisk full\n"), "OK\n", "a failure")
    alert = wait_for(lambda: c.alerts(kind="down", state="open"), "the alert")[0]
    equal(alert["reason"]["code"], "heartbeat.failed", "the reason")
    check(alert["reason"]["text"].startswith("exit status 3 after "), alert["reason"]["text"])
    equal(alert["observed"]["body_excerpt"], "copying\ndisk full", "the output in the alert")
    equal([v["region"] for v in alert["votes"]], ["coordinator"], "the witnesses")
    check("exit status 3" in lab.cli(c, "explain", "backup").stdout, "explain says why")
    for way in (("",), ("", "--head"), ("", "-X", "POST"), ("/0",), ("?status=up&msg=OK&ping=",)):
        curl(job, "/fail")
        wait_for(lambda: c.alerts(kind="down", state="open"), "the next alert")
        check("OK" in (answer := curl(job, *way)), f"{way}: {answer}")
        wait_for(lambda: not c.alerts(kind="down", state="open"), f"the end of the alert by {way}")
    results = wait_for(lambda: c.api.items(f"{V1}/monitors/backup/results"), "the results")
    equal({(r["probe"], r["region"]) for r in results}, {("coordinator", "coordinator")}, "who has seen it")
    newest = lambda: [span["state"] for span in c.api.items(f"{V1}/monitors/backup/ledger")][-1:]
    wait_for(lambda: newest() == ["up"], "the ledger to say up")
    curl(job, "/fail")
    wait_for(lambda: newest() == ["down"], "the ledger to say down")
    check("heartbeat.failed" in str(c.api.must("GET", f"{V1}/monitors/backup/history?step=1m")), "the history")


@needs(seconds=10)
def test_job_report_forms(lab: Lab) -> None:
    """Reports as scripts for Healthchecks and Uptime Kuma send them mean the same here, and a link preview is no report."""
    c = start(lab)
    upload = write(lab.file("output"), "uploaded")
    rows: list[tuple[tuple[str, ...], str, str | None]] = [
        (("?status=error&msg=no+space",), "failed", "no space"), (("?status=DOWN",), "failed", "DOWN"),
        (("/0?status=down&msg=",), "failed", "down"), (("?status=down&msg=why", "-d", ""), "failed", "why"),
        (("?status=",), "up", None), (("?status=UP",), "up", None), (("/",), "up", None), (("/?status=down&msg=x",), "failed", "x"),
        (("/3/",), "failed", None), (("/0", "-T", upload), "up", "uploaded"), (("", "-T", upload), "up", "uploaded"),
        (("", "-A", "certbot-hook"), "up", None), (("", "-A", "Slackbot", "-X", "POST"), "up", None)]
    for i, (way, state, output) in enumerate(rows):
        equal(curl(add(lab, c, f"job-{i}", "1d"), *way), "OK\n", f"the response to {way}")
        seen = c.api.must("GET", f"{V1}/monitors/job-{i}/heartbeat")
        equal((seen["state"], seen["output"]), (state, output), f"the job after {way}")

    job = add(lab, c, "backup", "1d")
    # One curl sends many requests, so that a slow machine exceeds the rate too.
    wait_for(lambda: "429" in curl(job, "/log?msg=disk+full#[1-100]"), "so much output that it is refused")
    equal(curl(job, "/1"), "OK\n", "the end after it")
    for way in (("-A", "Slackbot-LinkExpanding 1.0 (+https://api.slack.com/robots)"), ("-A", "TelegramBot (like TwitterBot)", "--head"),
                ("-A", "Mozilla/5.0 (compatible; Discordbot/2.0)"), ("-H", "Sec-Purpose: prefetch;prerender")):
        check("403" in curl(job, "", *way), f"{way} is refused")
    seen = c.api.must("GET", f"{V1}/monitors/backup/heartbeat")
    equal((seen["state"], seen["output"]), ("failed", "disk full"), "the job, with the output that it had logged")
    curl(job)
    equal(c.api.must("GET", f"{V1}/monitors/backup/heartbeat")["output"], None, "the output of the next run")


@needs(check=True, seconds=10)
def test_job_time_zones(lab: Lab) -> None:
    """An unknown time zone is refused, and a job follows the zone of its organization."""
    c = start(lab)

    def due(name: str) -> str:
        return str(c.api.must("GET", f"{V1}/monitors/{name}/heartbeat")["due_at"][11:16])

    for zone in ("Asia/Tokio", "asia/tokyo", "JST", "+09:00", "Asia"):
        refused = lab.cli(c, "monitor", "add", "job", "--heartbeat", "0 3 * * *", "--time-zone", zone)
        check(refused.returncode != 0 and f"'{zone}' is not a time zone" in refused.stderr, refused.stderr)
    for path, body, error in (("monitors", {"heartbeat": "03:00 Asia/Tokio"}, "not a time zone"),
                              ("monitors", {"heartbeat": "2020-*-* 03:00"}, "no time in the future"),
                              ("organizations", {"defaults": {"expect": {"time_zone": "JST"}}}, "not a time zone")):
        response = c.api.call("POST", f"{V1}/{path}", {"name": "wrong", **body})
        check(response.status >= 400 and error in str(response.json), f"{body}: {response.json}")
    refused = lab.cli(c, "import", "mackerel", write(lab.file("monitors.json"), '{"monitors": []}'), "--zone", "Asia/Tokio")
    check(refused.returncode != 0 and "not a time zone" in refused.stderr, refused.stderr)

    add(lab, c, "timer", "Mon..Fri *-*-* 03:00 Asia/Tokyo")
    add(lab, c, "cron", "0 3 * * *", time_zone="Asia/Seoul")
    c.api.must("POST", f"{V1}/organizations", {"name": "acme"})
    c.api.must("POST", f"{V1}/monitors", {"name": "theirs", "organization": "acme", "heartbeat": "0 3 * * *"})
    equal((due("timer"), due("cron"), due("theirs")), ("18:00", "18:00", "03:00"), "when reports are due")
    equal(lab.cli(c, "org", "set", "acme", "--zone", "Asia/Kolkata").returncode, 0, "a new zone of the organization")
    equal(due("theirs"), "21:30", "when its job is due now")


@needs("netns", "root", seconds=10)
def test_stored_time_zone(lab: Lab) -> None:
    """Stored objects whose time zone this machine does not have still load, and have a warning."""
    c = start(lab)
    add(lab, c, "old", "0 3 * * *", time_zone="Asia/Seoul")
    c.api.must("POST", f"{V1}/organizations", {"name": "acme", "time_zone": "Asia/Seoul"})
    equal(c.status()["unknown_time_zones"], [], "the unknown zones at first")
    c.stop()
    subprocess.run(["mount", "-t", "tmpfs", "none", "/usr/share/zoneinfo/Asia"], check=True)  # in the test's own namespace
    c.start()
    equal(c.api.must("GET", f"{V1}/monitors/old/heartbeat")["due_at"][11:16], "03:00", "when the job is due, in UTC")
    check("'Asia/Seoul' is not a time zone" in lab.cli(c, "monitor", "show", "old").stdout, "it has a warning")
    status = " ".join(lab.cli(c, "status").stdout.split())
    for text in ("monitor 'old' has the unknown time zone 'Asia/Seoul'", "organization 'acme' has the unknown time zone 'Asia/Seoul'"):
        check(text in status, status)
    changed = c.api.must("PUT", f"{V1}/monitors/old", {**c.api.must("GET", f"{V1}/monitors/old"), "memo": "nightly"})
    equal([w["path"] for w in changed["warnings"]], ["expect.time_zone"], "it can still be changed")


@needs()
def test_job_with_sign_on(lab: Lab) -> None:
    """With single sign-on a job reports to the door, since `url` is a proxy that wants a login and has another certificate."""
    place = f"127.0.0.1:{free_port()}"
    os.mkdir(lab.file("sign-on"), 0o750)
    c = lab.coordinator(door={"listen": place, "addresses": [place]}, url=f"https://127.0.0.1:{free_port()}",
                        single_sign_on={"socket": lab.file("sign-on", "socket")}).start()
    equal(curl(add(lab, c, "backup", "1d")), "OK\n", "the answer to a report")
    lab.wait_state(c, "backup", "up")


@needs("virtual")
def test_job_is_missing(lab: Lab) -> None:
    """A job that does not report, or does not end, raises an alert; not during maintenance or a pause. A report that was due while the coordinator was away is excused."""
    c = start(lab)
    queue, backup = add(lab, c, "queue", "2s", grace="2s"), add(lab, c, "copy", "1d", run_time="3s")
    curl(queue)
    curl(backup, "/start")
    wait_for(lambda: {a["reason"]["code"] for a in c.alerts(kind="down", state="open")} == {"heartbeat.missing", "heartbeat.too_long"}, "both", 15)
    c.api.must("POST", f"{V1}/monitors/queue/pause", {"for": "1h"})
    curl(backup)
    wait_for(lambda: not c.alerts(kind="down", state="open"), "the end of both alerts")
    # the coordinator is away when a report is due
    nightly = add(lab, c, "nightly", "15s", grace="2s")
    curl(nightly)
    began = time.monotonic()
    wait_for(lambda: c.state("nightly") == "up", "a good state")
    c.stop()
    wait_for(lambda: time.monotonic() - began > 18, "the report to be overdue", 25)
    c.start()
    [excused] = wait_for(lambda: c.alerts(kind="down", state="open"), "the alert of the report that could not arrive", 15)
    check(excused["reason"].get("unconfirmed"), f"it only informs: {excused['reason']}")
    wait_for(lambda: not c.alerts(kind="down", state="open")[0]["reason"].get("unconfirmed"), "the next report to be missed", 30)


@needs(seconds=40)
def test_job_address(lab: Lab) -> None:
    """The address is a secret that can be replaced; wrong reports are refused in words, and many at once are, too."""
    c = start(lab)
    job = add(lab, c, "backup", "1d")
    check("404" in curl({**job, "address": job["address"][:-1] + "x"}), "another address")
    check("400" in curl(job, "/done"), "an unknown event")
    check("400" in curl(job, "/256"), "an exit status that there is not")
    done = lab.cli(c, "monitor", "heartbeat", "backup", "--new-address")
    check(done.returncode == 0 and job["address"] not in done.stdout, done.stdout + done.stderr)
    check("404" in curl(job), "the old address")
    new = c.api.must("GET", f"{V1}/monitors/backup/heartbeat")
    lab.secret(new["address"].rsplit("/", 1)[1])
    equal(curl(new), "OK\n", "the new address")
    check(any("429" in curl(new) for _ in range(60)), "too many reports at once")
    equal(c.api.call("GET", f"{V1}/monitors/backup/heartbeat", key=None).status, 401, "the address without a key")
    c.api.must("DELETE", f"{V1}/monitors/backup")
    check("404" in curl(new), "the address of a heartbeat that was removed")


@needs(seconds=40)
def test_job_script(lab: Lab) -> None:
    """The script that the command line prints runs a job, and reports its start, exit status and output."""
    c = start(lab)
    added = lab.cli(c, "monitor", "add", "backup", "--heartbeat", "30 3 * * *", "--grace", "2h")
    equal(added.returncode, 0, added.stderr)
    lab.secret(added.stdout.strip().rsplit("/", 1)[1])
    script = write(lab.file("report-backup"), lab.cli(c, "monitor", "heartbeat", "backup", "--script").stdout, 0o700)

    def run(*command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([script, *command], capture_output=True, text=True, timeout=30, env={**os.environ, "TMPDIR": lab.dir})

    failed = run("sh", "-c", "echo 'no \"space\" left' >&2; exit 4")
    equal((failed.returncode, failed.stdout, failed.stderr), (4, "", 'no "space" left\n'), "a job that fails")
    job = c.api.must("GET", f"{V1}/monitors/backup/heartbeat")
    equal((job["state"], job["exit_status"], job["output"]), ("failed", 4, 'no "space" left'), "what was reported")
    check(job["ran_ms"] is not None, "the start was reported, too")
    equal(run("true").returncode, 0, "a job that succeeds")
    equal(c.api.must("GET", f"{V1}/monitors/backup/heartbeat")["state"], "up", "the state after it")
    equal(run("--report", "fail").returncode, 0, "a single event")
    equal(run().returncode, 2, "without a command, which is no success of the job")
    equal(c.api.must("GET", f"{V1}/monitors/backup/heartbeat")["state"], "failed", "the state after it")


@needs(seconds=5)
def test_job_printed_command(lab: Lab) -> None:
    """The printed curl command reports through a self-signed certificate, and only to the pinned key. Logs do not get the address."""
    c = start(lab)

    def run(printed: str, **env: str) -> int:
        command, = [line for line in printed.splitlines() if line.startswith("  curl ")]
        return subprocess.run(["sh", "-c", command], env={**lab.env, **env}, capture_output=True, timeout=WAIT_S).returncode

    added = lab.cli(c, "monitor", "add", "backup", "--heartbeat", "1d")
    url, = added.stdout.split()
    check(lab.secret(url.rsplit("/", 1)[1]) not in added.stderr, "the address is in standard error")
    equal(run(added.stderr.replace("sha256//", "sha256//A"), URL=url), 90, "curl with another key")
    equal(run(added.stderr, URL=url), 0, "the command of monitor add")
    equal(c.api.must("GET", f"{V1}/monitors/backup/heartbeat")["state"], "up", "the state after it")

    screen, terminal = pty.openpty()
    env = {**lab.env, "QUORATE_URL": f"http://127.0.0.1:{c.port}", "QUORATE_API_KEY": c.api.key}
    subprocess.run([os.path.join(BUILD, "quorate"), "monitor", "heartbeat", "backup", "--new-address"], env=env, stdout=terminal, stderr=terminal,
                   check=True, timeout=WAIT_S)
    os.write(terminal, b"END")
    shown = b""
    while not shown.endswith(b"END"):
        shown += os.read(screen, 4096)
    os.close(terminal)
    os.close(screen)
    equal(run(shown.decode()), 0, "the command of monitor heartbeat on a terminal")


@needs("virtual")
def test_job_is_owed(lab: Lab) -> None:
    """A report that was due while the coordinator ran is not forgiven by restarts within its grace time."""
    c = start(lab)
    curl(add(lab, c, "queue", "2s", grace="15s"))
    began, due = time.monotonic(), c.api.must("GET", f"{V1}/monitors/queue/heartbeat")["due_at"]
    wait_for(lambda: time.monotonic() - began > 4, "the report to be due", 10)
    for _ in range(2):
        c.stop()
        c.start()
    alert = wait_for(lambda: c.alerts(kind="down", state="open"), "the alert", 40)[0]
    equal(alert["reason"]["code"], "heartbeat.missing", "its reason")
    equal(c.api.must("GET", f"{V1}/monitors/queue/heartbeat")["due_at"], due, "the report that is missing")


@needs("netns", "root", "servers", "slow", seconds=40)
def test_job_script_fails_over(lab: Lab) -> None:
    """The script reports to the coordinator that takes over, also when it is run before anybody has."""
    pair = Pair(lab)
    pair.first.api.must("POST", f"{V1}/monitors", {"name": "backup", "heartbeat": "1d"})
    script = write(lab.file("report-backup"), lab.cli(pair.first, "monitor", "heartbeat", "backup", "--script").stdout, 0o700)
    pair.first.kill()
    ran = subprocess.run([script, "sh", "-c", "exit 3"], capture_output=True, text=True, timeout=120, env={**os.environ, "TMPDIR": lab.dir})
    equal((ran.returncode, ran.stderr), (3, ""), "the script")
    job = pair.second.api.must("GET", f"{V1}/monitors/backup/heartbeat")
    equal((job["exit_status"], job["ran_ms"] is not None), (3, True), "its start and its end have arrived")


@needs("virtual")
def test_job_closed_by_hand(lab: Lab) -> None:
    """Closing an alert covers one failure. The next failed, missed or unfinished run opens a new alert, also after a restart."""
    c = start(lab)
    cases: set[str] = set()

    def close_next(reason: str) -> None:
        alert = wait_for(lambda: c.alerts(kind="down", state="open"), f"alert {len(cases) + 1}, for {reason}", 20)[0]
        equal((alert["reason"]["code"], alert["case"] in cases), (reason, False), "the reason, and whether the alert is an old one")
        cases.add(alert["case"])
        c.api.must("POST", f"{V1}/alerts/{alert['case']}/close")

    backup = add(lab, c, "backup", "1d", run_time="1s")
    for _ in range(2):
        curl(backup, "/1")
        close_next("heartbeat.failed")
    check(c.api.must("GET", f"{V1}/monitors/backup/heartbeat")["alert_at"], "the time of the next alert is shown")
    c.kill()
    c.start()
    wait_for(lambda: c.state("backup") == "down", "the state after the restart")
    curl(backup, "/log?msg=looking")
    stays(lambda: not c.alerts(kind="down", state="open"), "the failure stays closed", 6)
    curl(backup, "/1")
    close_next("heartbeat.failed")
    curl(backup, "/start")
    close_next("heartbeat.too_long")
    curl(add(lab, c, "queue", "4s", grace="1s"), "/fail")
    for reason in ("failed", "missing", "missing"):
        close_next(f"heartbeat.{reason}")
