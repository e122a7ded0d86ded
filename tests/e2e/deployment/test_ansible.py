# SPDX-License-Identifier: MIT
"""The collection on real hosts, from bare machines to nothing left: `make e2e-ansible`. `make check-fleet` runs the short form."""
import json
import os
import time

from deployment.fleet import HERE, Fleet
from kit.ansible import BACKUPS, configured
from lab import ROOT, check, equal, read, wait_for, write
from needs import needs

PENDING_MAX_S = 5  # after the coordinator's restart, until its probes are back and have said what they saw last


def stage_check_mode_first(fleet):
    """check mode on bare hosts says what would be done and changes nothing"""
    fleet.before = {name: (host.files(), host.accounts()) for name, host in fleet.hosts.items()}
    recap = fleet.play("site", "--check", "--diff", log="first-check")
    equal((recap.code, recap.sum("failed")), (0, 0), recap.text[-3000:])
    for name, host in fleet.hosts.items():
        equal(host.accounts() ^ fleet.before[name][1], set(), f"users and packages of {name} that differ")


def stage_deploy(fleet):
    """one run makes a coordinator and three probes of four bare hosts"""
    recap = fleet.play("site", "-vvv", "-e", "quorate_coordinator_time_zone=Asia/Tokyo", log="deploy")
    equal((recap.code, recap.sum("failed"), recap.sum("unreachable")), (0, 0, 0), recap.text[-3000:])
    check("quorate-join-1" not in recap.text, "a join string is in the output")
    fleet.connect().wait_states("up")
    equal(fleet.api.must("GET", "/api/v1/organizations/default")["time_zone"], "Asia/Tokyo", "the time zone")
    log = fleet.squid_log()
    check("CONNECT 10.77.1.2:443" in log, f"the office's probe did not come by its proxy: {log}")
    wall = fleet.hosts["tokyo-1"].sh("systemctl show -p IPAddressDeny -p IPAddressAllow --value quorate-probe").split()
    equal(set(wall), {"127.0.0.0/8", "::1/128", "10.77.0.0/16", "::/0", "0.0.0.0/0"}, "the wall round tokyo's unit")
    equal(fleet.secrets_here(), [], "join strings that stayed on the controller")
    for name, host in fleet.hosts.items():
        journal = host.sh("journalctl --no-pager --all -o export | tr -cd '[:print:]'")
        equal([secret[:6] for secret in fleet.lab.secrets if secret in journal], [], f"secrets in the journal of {name}")
    check("10.77.4.2" not in fleet.hosts["coordinator"].sh("ss -Htn"), "the office is connected without its proxy")


def stage_again(fleet):
    """a second run changes nothing; check mode says so, too"""
    for log, options in (("again", ()), ("again-check", ("--check", "--diff"))):
        recap = fleet.play("site", *options, log=log)
        equal((recap.code, recap.sum("failed"), recap.sum("changed")), (0, 0, 0), recap.text[-3000:])
        check("ok: [" not in recap.said("Wait for the votes"), "a region had its turn although nothing changes")


def stage_wrong_variable(fleet):
    """a wrong variable changes nothing; one that silences probes stops the play after the first region"""
    before = configured(fleet)
    for wrong, answer in (({"quorate_probe_settings": {"min_intervall": "1s"}}, "did you mean 'min_interval'?"),
                          ({"quorate_probe_seting": {"min_interval": "1s"}}, "did you mean quorate_probe_settings?"),
                          ({"quorate_coordinator_settings": {"retention_days": "week"}}, "accepted: an integer from 1 to 3650")):
        recap = fleet.play("site", "-e", json.dumps(wrong), log="wrong-" + next(iter(wrong)))
        check(recap.code != 0 and answer in recap.text, f"{wrong}: no {answer!r} in {recap.text[-3000:]}")
        equal((recap.sum("changed"), configured(fleet)), (0, before), f"after {wrong}")
    nowhere = {"quorate_probe_proxy": "http://10.77.0.1:9", "quorate_probe_patience": 20}
    recap = fleet.play("probes", "-e", json.dumps(nowhere), log="silenced")
    check(recap.code != 0 and "frankfurt-1: failed with the inventory's settings" in recap.text, f"no clear message: {recap.text[-3000:]}")
    after = configured(fleet)
    equal([name for name in before if before[name] != after[name]], ["frankfurt-1"], "hosts that changed")
    equal(set(fleet.states().values()), {"up"}, "what two of three probes say")
    recap = fleet.play("probes", log="mended")
    equal((recap.code, recap.sum("failed")), (0, 0), recap.text[-3000:])


def stage_tags(fleet):
    """--tags monitors registers monitors, and does nothing else"""
    path = os.path.join(fleet.folder, "monitors.yml")
    write(path, read(path) + "  - name: by tag\n    ping: 10.77.0.1\n")
    recap = fleet.play("site", "--tags", "monitors", log="tags")
    equal((recap.code, recap.sum("changed"), "by tag" in fleet.states()), (0, 1, True), recap.text[-3000:])
    check("[Set up the probes]" not in recap.text and "[Write its configuration]" not in recap.text, f"it did more: {recap.text[-3000:]}")
    fleet.wait_states("up")


def stage_outage(fleet):
    """a stopped site raises exactly one alert, and its return closes it"""
    before = len(fleet.receiver.messages())
    fleet.shop.stop()
    opened = fleet.receiver.wait("the alert", timeout=60, type="alert.opened", kind="down")
    equal(opened.alert["monitor"]["name"], "shop", "whose alert")
    fleet.shop.start()
    fleet.receiver.wait("its end", timeout=60, type="alert.closed", kind="down")
    fleet.wait_states("up")
    equal([(d.type, d.alert["kind"], d.alert["case"]) for d in fleet.receiver.messages()[before:]],
          [(t, "down", opened.alert["case"]) for t in ("alert.opened", "alert.closed")], "all messages")
    equal(fleet.receiver.problems, [], "signatures")


def stage_cut_off(fleet):
    """a host that cannot be reached, or is cut off in the middle of a play, fails in seconds; the others go on"""
    tokyo, frankfurt = fleet.hosts["tokyo-1"].site, fleet.hosts["frankfurt-1"].site
    fleet.hang_up()
    tokyo.firewall("drop")
    began = time.monotonic()
    recap = fleet.play("probes", log="cut-off", patient=False)
    print(f"             cut off before: {time.monotonic() - began:.0f} s in all")
    equal({n: (h["unreachable"], h["failed"]) for n, h in recap.hosts.items() if n != "coordinator"},
          {"tokyo-1": (1, 0), "frankfurt-1": (0, 0), "office-1": (0, 0)}, recap.text[-3000:])
    check("[tokyo-1]: UNREACHABLE!" in recap.text, f"no clear message: {recap.text}")
    equal(recap.hosts["tokyo-1"]["ok"], 1, "what went well with tokyo-1: its variables were checked, which does not need the host")
    tokyo.heal()
    recap, seconds = fleet.play_and("probes", "Compare with what", lambda: frankfurt.firewall("drop"), log="cut-off-within", patient=False)
    frankfurt.heal()
    fleet.hang_up()
    print(f"             cut off within: done {seconds:.0f} s later")
    equal({n: (h["unreachable"], h["failed"]) for n, h in recap.hosts.items() if n != "coordinator"},
          {"tokyo-1": (0, 0), "frankfurt-1": (1, 0), "office-1": (0, 0)}, recap.text[-3000:])
    fleet.lab.bound("seconds to the end of a play that lost a host", seconds, at_most=60)
    fleet.wait_states("up")
    wait_for(lambda: not fleet.api.items("/api/v1/alerts?state=open"), "the end of alerts about the probes that were cut off", 120)


def stage_upgrade(fleet):
    """upgrade.yml during traffic: every monitor stays determined, no check is reported twice, nothing is raised"""
    fleet.raise_version("+1")
    said = len(fleet.receiver.messages())
    watch = fleet.watch()
    recap = fleet.play("upgrade")
    seen = watch.stop()
    equal((recap.code, recap.sum("failed"), recap.sum("unreachable")), (0, 0, 0), recap.text[-3000:])
    fleet.check_versions("+1")
    started = sorted(int(h.sh("systemctl show -p ActiveEnterTimestampMonotonic --value quorate-probe")) / 1e6 for h in fleet.probes)
    check(started[0] + 1 < started[1] and started[1] + 1 < started[2], f"the regions were not upgraded one after the other: {started}")
    # A coordinator that has just started knows nothing until the probes are back, and says so: "pending".
    equal(seen.states - {"up", "pending"}, set(), f"states seen in {seen.looks} looks")
    check(seen.looks > 50, f"{seen.looks} looks")
    fleet.lab.bound("seconds for which monitors were pending", seen.pending_s, at_most=PENDING_MAX_S)
    print(f"             {seen.looks} looks; the coordinator's restart: {seen.silent_s:.1f} s without an answer, {seen.pending_s:.1f} s pending")
    equal([repr(d) for d in fleet.receiver.messages()[said:]], [], "messages during the upgrade")
    check("state.db" in fleet.coordinator.sh(f"ls {BACKUPS}/before-upgrade-from-*"), "no backup before the upgrade")
    fleet.check_no_repeats()
    recap = fleet.play("site", "-e", f"quorate_packages={ROOT}/build/deb", log="downgrade")
    equal((recap.code != 0, "would downgrade" in recap.text, recap.sum("changed")), (True, True, 0), recap.text[-3000:])
    recap = fleet.play("upgrade", log="upgrade-again")
    equal((recap.code, recap.sum("failed"), recap.sum("changed")), (0, 0, 0), recap.text[-3000:])


def stage_backup(fleet):
    """the timer runs, and its unit makes a backup within what it is allowed to do"""
    host = fleet.coordinator
    equal(host.sh("systemctl is-active quorate-coordinator-backup.timer"), "active", "the timer")
    host.sh("systemctl start quorate-coordinator-backup")
    said = host.sh(f"quorate-coordinator check {BACKUPS}/2*Z")
    check("3 probes, " in said and "The link key and the secret key are inside" in said, f"the backup: {said}")
    check(host.sh(f"ls {BACKUPS}/2*Z/files/etc/systemd/system/quorate-coordinator.service.d"), "the drop-in for port 443 is in it")
    equal(host.sh("stat -c '%U %a' /var/lib/quorate-coordinator/last-backup"), "quorate-coordinator 600", "its record")
    equal(host.sh("find /var/lib/quorate-coordinator -user root"), "", "what the backup has left in the coordinator's folder")


def stage_watchdog(fleet):
    """a killed and a hung probe come back by themselves"""
    for signal, name in (("KILL", "tokyo-1"), ("STOP", "office-1")):
        host, began = fleet.hosts[name], time.monotonic()
        before = host.pid("quorate-probe")
        host.sh(f"kill -{signal} {before}")
        wait_for(lambda: host.pid("quorate-probe") not in (0, before), f"{name} to be started again after SIG{signal}", 60)
        wait_for(lambda: fleet.standing(name) == "voting", f"{name} to vote", 30)
        print(f"             SIG{signal}: it votes again after {time.monotonic() - began:.0f} s")
    fleet.wait_states("up")


def stage_remove(fleet):
    """remove.yml leaves only the backups behind, and these go when that is asked for"""
    recap = fleet.play("remove", log="remove-unasked")
    check(recap.code != 0 and "quorate_remove=true" in recap.text, f"it removed without being asked: {recap.text}")
    recap = fleet.play("remove", "-e", "quorate_remove=true")
    equal((recap.code, recap.sum("failed"), recap.sum("unreachable")), (0, 0, 0), recap.text[-3000:])
    kept = set(fleet.coordinator.sh(f"find {BACKUPS}").splitlines())
    check(any("before-upgrade-from-" in path for path in kept), f"backups that are kept: {kept}")
    for name, host in fleet.hosts.items():
        files, accounts = fleet.before[name]
        equal(host.accounts() ^ accounts, set(), f"users and packages of {name} that differ")
        equal(sorted((host.files() ^ files) - kept), [], f"files of {name} that differ")
        equal(host.sh("systemctl list-unit-files --no-legend 'quorate*'; ls -d /run/quorate* 2>/dev/null", ok=False), "", "units")
    recap = fleet.play("remove", "-e", "quorate_remove=true", "-e", "quorate_remove_backups=true", "-e", "quorate_probe_coordinator=", log="remove-again")
    equal((recap.code, recap.sum("failed"), recap.sum("changed")), (0, 0, 1), recap.text[-3000:])
    equal(fleet.coordinator.files() ^ fleet.before["coordinator"][0], set(), "files of the coordinator that differ")


@needs("netns", "root", "peers", "hosts", "by_name", limit=10800)
def test_ansible(lab):
    """Bare Debian hosts become a coordinator and probes in three regions, serve, are upgraded, and are bare again."""
    began = time.monotonic()
    fleet = Fleet(lab)
    print(f"    {time.monotonic() - began:6.1f} s  four bare hosts, a shop, a proxy, a receiver of webhooks")
    wanted = os.environ.get("STAGES", "").split()
    for name, stage in list(globals().items()):
        if name.startswith("stage_") and (not wanted or name[6:] in wanted or name == "stage_check_mode_first"):
            began = time.monotonic()
            stage(fleet)
            print(f"    {time.monotonic() - began:6.1f} s  {stage.__doc__}", flush=True)


@needs("netns", "root", "peers", "hosts", "by_name", limit=1800)
def test_ansible_fleet(lab):
    """One run of `site` makes a coordinator and probes in three regions of bare hosts. All three vote, and an outage reaches the channel."""
    fleet = Fleet(lab)
    # The other tests' timeout of a second would report a busy machine as an outage.
    write(os.path.join(fleet.folder, "monitors.yml"), f"monitors: [{{name: shop, http: 'http://{HERE}/', interval: 10s, timeout: 10s}}]\n")
    stage_deploy(fleet)

    def voters():
        return sorted(vote["region"] for vote in fleet.api.must("GET", "/api/v1/monitors/shop/explain")["votes"] if vote["fate"] == "counted")
    wait_for(lambda: voters() == ["frankfurt", "office", "tokyo"], "the votes of all regions", 60)
    stage_outage(fleet)
