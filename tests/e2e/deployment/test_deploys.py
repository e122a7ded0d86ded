# SPDX-License-Identifier: MIT
"""What teams script around a deploy: a maintenance window, and the report of a cron job."""
import json
import os
import subprocess
from typing import Any

import yaml

from deployment.fleet import HERE, Fleet
from deployment.published import debian_packages
from kit.ansible import MONITOR, coordinator_and_ways, outcome
from kit.manual_hosts import block
from kit.playbook import Recap, as_user, environment, local
from lab import Lab, check, equal, free_port, wait_for, write
from needs import needs
from peers import Nginx, server

MAINTENANCE = "quorate.quorate.maintenance"
MONITORS = [{"name": name, "tcp": "127.0.0.1:9", "service": "shop", "labels": {"env": name}} for name in ("staging", "live")]


@needs(seconds=3)
def test_maintenance_end_selectors(lab: Lab) -> None:
    """`maintenance end` ends only the window that was started with the same selectors, and none of several."""
    c = lab.coordinator().start()
    c.api.must("POST", "/api/v1/apply", {"monitors": MONITORS})
    c.api.must("POST", "/api/v1/maintenances", {"services": ["shop"], "every": ["day"], "at": "00:00", "for": "1439m", "zone": "UTC"})
    # The selectors of start, those of end, and the positions of the windows that are left.
    rows = [(["--service shop", "--service shop --label env=live"], "--service shop", [1]),
            (["--service shop", "--service shop --label env=live"], "--label env=live --service shop --org default", [0]),
            (["--service shop --label env=live --match any"], "--service shop --label env=live", [0]),
            (["--service shop --label env=live"], "--service shop --label env=staging", [0]),
            (["staging live", "live"], "live staging", [1]), (["staging live", "live"], "live", [0]),
            (["--org default", "live"], "--org default", [1]),
            (["--service shop", "--service shop"], "--service shop", [0, 1]), (["live", "live"], "live", [0, 1]),
            (["live --reason a", "live --reason b"], "live --reason b", [0]), ([], "--service shop", [])]
    for starts, end, left in rows:
        ids = [lab.cli(c, "maintenance", "start", *start.split(), "--for", "1h").stdout.strip() for start in starts]
        done = lab.cli(c, "maintenance", "end", *end.split())
        running = [i for i, window in enumerate(ids) if c.api.must("GET", f"/api/v1/maintenances/{window}")["on"]]
        equal((running, done.returncode), (left, int(len(left) == len(starts))), f"{starts}, end {end}: {done.stderr}")
        for window in ids:
            c.api.must("DELETE", f"/api/v1/maintenances/{window}")


@needs("slow", seconds=15)
def test_ansible_maintenance(lab: Lab) -> None:
    """A run ends only its own window, unless a reason names another one. Check mode changes nothing."""
    c, socket, _, _ = coordinator_and_ways(lab)
    c.api.must("POST", "/api/v1/apply", {"monitors": MONITORS})

    def tasks(**reason: str) -> list[tuple[str, dict[str, Any]]]:
        return [(MAINTENANCE, {"services": ["shop"], **reason, **more, **socket}) for more in ({"duration": "30m"}, {"state": "ended"})]

    (start, end), (start_named, end_named) = tasks(), tasks(reason="release 7")
    for run, options, outcomes, windows, warns in (
            ([start, end], ["--check"], ["changed", "ok"], 0, False), ([start, start, end, end], [], ["changed"] * 3 + ["ok"], 0, False),
            ([start_named], [], ["changed"], 1, False), ([end_named], ["--check"], ["changed"], 1, False), ([end_named], [], ["changed"], 0, False),
            ([start], [], ["changed"], 1, False), ([start, end], [], ["changed"] * 2, 1, True)):
        results = local(lab, run, *options)
        equal((outcome(results), sum(window["on"] for window in c.api.items("/api/v1/maintenances")), "another run" in str(results)),
              (outcomes, windows, warns), f"{options}: {results}")


@needs("slow", seconds=20)
def test_ansible_deploy_recipe(lab: Lab) -> None:
    """With the manual's play, handlers run inside the window, and none is left after a deploy that works, fails or loses its host."""
    c, socket, _, _ = coordinator_and_ways(lab)
    c.api.must("POST", "/api/v1/apply", {"monitors": MONITORS})
    play = yaml.safe_load(block("docs/ansible.md", "yaml", "end_with_run"))[0]
    for task in play["pre_tasks"] + play["post_tasks"]:
        task[MAINTENANCE].update(socket)
    write(lab.file("deploy.yml"), json.dumps([{**play, "serial": 1, "become": False, "gather_facts": False}]), 0o600)
    write(lab.file("hosts"), "[shop]\nweb1\nweb2\n[quorate_coordinator]\ncoordinator\n[all:vars]\nansible_connection=local\n")
    lose = {"ansible_connection": "ssh", "ansible_host": "127.0.0.1", "ansible_port": free_port(), "ansible_ssh_common_args": "-F /dev/null"}
    windows = {"ansible.builtin.uri": {"url": f"http://127.0.0.1:{c.port}/api/v1/maintenances", "headers": {"Authorization": f"Bearer {c.api.key}"}}}
    for part, tasks in {"tasks": [{"ansible.builtin.set_fact": lose, "when": "case == 'lost'"},
                                  {"ansible.builtin.command": "test {{ case }} != fails", "notify": "restart"}],
                        "handlers": [{"name": "restart", **windows, "register": "list", "failed_when": "not list.json['items'] | selectattr('on') | list"}]}.items():
        os.makedirs(lab.file(f"roles/shop/{part}"))
        write(lab.file(f"roles/shop/{part}/main.yml"), json.dumps(tasks), 0o600)
    for case, restarts in ("works", 2), ("fails", 0), ("lost", 0):
        done = subprocess.run(["ansible-playbook", "-i", "hosts", "deploy.yml", "-e", f"case={case}"], env=environment(lab, ANSIBLE_PIPELINING="1"),
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, cwd=lab.dir, timeout=400)
        left = sum(window["on"] for window in c.api.items("/api/v1/maintenances"))
        equal((done.returncode == 0, done.stdout.count("RUNNING HANDLER"), left), (case == "works", restarts, 0), f"{case}: {done.stdout[-2000:]}{done.stderr}")


@needs("slow", seconds=15)
def test_ansible_job_script(lab: Lab) -> None:
    """The script from the module reports to a door with a self-signed certificate. Only a task with no_log gets it."""
    door = f"127.0.0.1:{free_port()}"
    c = lab.coordinator(url=f"https://{door}", door={"listen": door, "addresses": [door]}).start()
    socket = {"url": "unix:" + c.conf["api"]["socket"], "api_key": c.api.key}
    job, path = {MONITOR: {"name": "backup", "type": "heartbeat", "target": "1h", **socket}}, lab.file("report-backup")
    tasks = [{**job, "no_log": True, "register": "backup"},
             {"ansible.builtin.copy": {"content": "{{ backup.job_script }}", "dest": path, "mode": "0700"}, "no_log": True}, job]
    equal(outcome(local(lab, tasks, "--check")), ["changed"] * 3, "check mode")
    first = local(lab, tasks)
    equal((outcome(first), outcome(local(lab, tasks))), (["changed", "changed", "ok"], ["ok"] * 3), "two runs")
    address = c.api.must("GET", "/api/v1/monitors/backup/heartbeat")["address"]
    check(address.startswith("https://") and address not in str(first) and "no_log" in first[2]["msg"], f"the results: {first}")
    equal(subprocess.run([path, "true"], env=lab.env, timeout=60).returncode, 0, "the script's status")
    wait_for(lambda: c.api.must("GET", "/api/v1/monitors/backup")["state"] == "up", "the job's report")


@needs("slow", seconds=10)
def test_ansible_job_schedule(lab: Lab) -> None:
    """The manual's job is expected in the zone of its host, and a wrong schedule is explained despite no_log."""
    c, socket, _, _ = coordinator_and_ways(lab)
    zone, job, *_ = yaml.safe_load(block("docs/ansible.md", "yaml", "job_script"))[0]["tasks"]
    tasks = [{**zone, "environment": {"TZ": "Asia/Tokyo"}},
             *({MONITOR: {**job[MONITOR], **socket, **more}, "no_log": True} for more in ({}, {"target": "30 25 * * *"}))]
    book = write(lab.file("job.yml"), json.dumps([{"hosts": "localhost", "connection": "local", "gather_facts": False, "tasks": tasks}]), 0o600)
    done = subprocess.run(["ansible-playbook", book], env=environment(lab), stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=400)
    check(done.returncode == 2 and "30 25 * * *" in " ".join(done.stderr.split()), f"the error: {done.stdout}{done.stderr}")
    shown = lab.cli(c, "monitor", "heartbeat", "backup of localhost").stdout
    check("30 3 * * * (Asia/Tokyo)" in shown, shown)


@needs("netns", "root", "peers", "hosts", "by_name", limit=1800)
def test_hosts_daily_work(lab: Lab) -> None:
    """The manual's tasks in one play: a deploy under maintenance, and a cron job. Only a failed deploy raises an alert."""
    fleet, closed = Fleet(lab), lab.file("closed")
    os.chmod(lab.dir, 0o711)
    Nginx(lab, "release", [server(f"{HERE}:8080", f"if (-f {closed}) {{ return 503; }} return 200 welcome;")]).start((HERE, 8080))
    write(fleet.folder + "/monitors.yml", f"monitors: [{{name: shop, service: shop, http: 'http://{HERE}:8080/', interval: 5s, timeout: 5s}}]\n")
    recap = fleet.play("site")
    equal(recap.code, 0, recap.text[-3000:])
    fleet.connect().wait_states("up")
    host = fleet.hosts["frankfurt-1"]
    subprocess.run(["cp", "-r", debian_packages(lab), host.root + "/srv/debian"], check=True)
    host.put("/etc/apt/sources.list", "deb [trusted=yes] file:/srv/debian ./\n")
    host.sh("apt-get update && apt-get install -y --no-install-recommends cron curl && systemctl start cron")
    host.put("/usr/local/bin/backup", "#!/bin/sh\n", 0o755)
    os.makedirs(fleet.folder + "/roles/shop/tasks")
    write(fleet.folder + "/roles/shop/tasks/main.yml", json.dumps([{
        "ansible.builtin.shell": f"touch {closed}; sleep 20; {{{{ last | default('rm {closed}') }}}}", "delegate_to": "localhost", "become": False, "changed_when": False}]))
    deploy, cron = (yaml.safe_load(block("docs/ansible.md", "yaml", words).replace("minute: 30, hour: 3, ", ""))[0] for words in ("any_errors_fatal", "job_script"))
    write(fleet.folder + "/deploy.yml", json.dumps([{**deploy, "hosts": host.name, "tasks": cron["tasks"]}]))

    def play(*options: str) -> Recap:
        done = subprocess.run(["ansible-playbook", "deploy.yml", "-vvv", "--diff", "--vault-password-file", fleet.vault_password, *options], env=as_user(lab),
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=600, cwd=fleet.folder)
        return Recap(done.returncode, done.stdout + done.stderr)

    def job() -> Any:
        return fleet.api.must("GET", "/api/v1/monitors/backup%20of%20frankfurt-1/heartbeat")

    first = play()
    equal((first.code, first.sum("changed")), (0, 5), first.text[-3000:])
    wait_for(lambda: job()["ended_at"], "the report of the cron job", 120)
    second = play()
    equal((second.code, second.sum("changed")), (0, 2), second.text[-3000:])
    token = job()["address"].rpartition("/")[2]
    check(token not in first.text + second.text + host.sh("journalctl --no-pager --all"), "the job's URL is in a log")
    equal(host.sh("stat -c '%U %a' /usr/local/bin/report-backup"), "root 700", "the script's owner and mode")
    fleet.wait_states("up")
    equal([repr(message) for message in fleet.receiver.messages()], [], "the messages")
    check(play("-e", "last=false").code != 0, "the failed deploy")
    fleet.receiver.wait("the alert about the failed deploy", timeout=60, type="alert.opened", kind="down")
