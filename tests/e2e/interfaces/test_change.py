# SPDX-License-Identifier: MIT
"""`quorate KIND set`, `quorate KIND edit` and `quorate monitor show` against a real coordinator. Shell scripts stand in for the editor."""
import json
import os
import pty
import re

from kit.commands import QUORATE, must
from lab import Lab, check, equal, read, write
from needs import needs


def show(lab, c, *argv):
    return json.loads(must(lab, c, *argv, "-o", "json"))


def edit(lab, c, script, *argv, **options):
    """Runs `quorate ARGV` with SCRIPT as the editor; the file is its $1."""
    os.makedirs(lab.file("tmp"), exist_ok=True)
    write(lab.file("editor"), "#!/bin/sh\nset -e\n" + script + "\n", 0o755)
    lab.env.update(VISUAL=lab.file("editor"), EDITOR="false", TMPDIR=lab.file("tmp"))
    return lab.cli(c, *argv, **options)


def with_shop(lab):
    c = lab.coordinator().start()
    lab.regions(c)
    must(lab, c, "monitor", "add", "shop", "--http", "http://127.0.0.1:9/", "--paused", "--label", "a=1", "--memo", "old",
         "--header", "Authorization: Bearer hunter2", "--contains", "x")
    return c


def keeps_credential(lab, c):
    """Setting the same credential again does not change the revision."""
    revision = show(lab, c, "monitor", "show", "shop")["revision"]
    return show(lab, c, "monitor", "set", "shop", "--header", "Authorization: Bearer hunter2")["revision"] == revision


@needs(check=True, seconds=4)
def test_monitor_set(lab: Lab) -> None:
    """Only the given settings change, credentials stay, and a rejected change names its option."""
    c = with_shop(lab)
    before = show(lab, c, "monitor", "show", "shop")
    must(lab, c, "monitor", "set", "shop", "--interval", "5m", "--label", "b.c=2", "--contains", "y", "--unset", "memo", "--org", "default")
    after = show(lab, c, "monitor", "show", "shop")
    equal({k: after.get(k) for k in {*before, *after} - {"revision", "since", "rule"} if before.get(k) != after.get(k)},
          {"interval": "5m", "labels": {"a": "1", "b.c": "2"}, "expect": {**before["expect"], "body_contains": ["y"]}, "memo": None}, "the changes")
    check(keeps_credential(lab, c), "the credential was changed")
    for argv, status, text in ((("--interval", "soon"), 1, "--interval: "), (("--unset", "labels.z"), 1, "'labels.z' is not set"), ((), 2, "no change"),
                               (("--memo", "a", "--memo", "b"), 2, "more than once"), (("--memo", "a", "--org", "other"), 1, "monitor")):
        done = lab.cli(c, "monitor", "set", "shop", *argv)
        check(done.returncode == status and text in done.stderr, f"{argv}: {done.returncode}: {done.stderr}")
    equal(show(lab, c, "monitor", "show", "shop")["revision"], after["revision"], "the revision after the errors")
    moved = show(lab, c, "monitor", "set", "shop", "--name", "db", "--tcp", "127.0.0.1:9", "--unset=request", "--unset=expect", "--unset=labels.b.c")
    equal([moved[k] for k in ("id", "name", "type", "labels")], [before["id"], "db", "tcp", {"a": "1"}], "the monitor with another name and type")


@needs(seconds=2)
def test_monitor_show(lab: Lab) -> None:
    """The summary has the defaults and the recipients. Below it are only the monitor's other settings."""
    def shown(*options: str) -> tuple[list[str], list[str]]:
        summary, settings = must(lab, c, "monitor", "show", "shop", *options).split("\n\n")
        return [" ".join(line.split()) for line in summary.splitlines()], settings.splitlines()

    c = with_shop(lab)
    summary, settings = shown()
    equal([line for line in summary if not line.startswith("since")][:8],
          ["name shop", "state paused", "resumes when it is enabled in its definition", "type http", "target http://127.0.0.1:9/",
           "interval 1m", "timeout 10s", "notifies nobody"], "the summary")
    equal({line.split(":")[0] for line in settings},
          {"enabled", "memo", "labels.a", "request.headers.Authorization", "expect.body_contains", "expect.follow", "expect.allow_downgrade",
           "request.compression"}, "the settings")
    check("quorum.seats: 5" in shown("--effective")[1], "--effective has the defaults")

    for name in ("chat", "pager"):
        equal(lab.cli(c, "secret", "set", name, input="https://hooks.example.com/" + name).returncode, 0, "secret set")
        must(lab, c, "channel", "add", name, f"slack={{secret: {name}}}")
    must(lab, c, "rota", "add", "duty", "members=[pager]", "from=2026-01-05")
    must(lab, c, "route", "add", "all", "to=chat", "then=[{after: 5m, to: duty}]")
    check("notifies default/chat\ndefault/pager, on call in duty, after 5m\n" in "\n".join(shown()[0]), f"the recipients: {shown()[0]}")


@needs(seconds=6)
def test_monitor_edit(lab: Lab) -> None:
    """An edit is merged with a concurrent change. One that is invalid or conflicts is kept in a private file."""
    c = with_shop(lab)
    done = edit(lab, c, f'stat -c %a "$1" "${{1%/*}}"; cat "$1"; sed -i s/old/new/ "$1"; {QUORATE} monitor set shop --label b=2', "monitor", "edit", "shop")
    check(done.returncode == 0 and done.stdout.startswith("600\n700\n") and "hunter2" not in done.stdout, done.stdout + done.stderr)
    shop = show(lab, c, "monitor", "show", "shop")
    equal((shop["memo"], shop["labels"]), ("new", {"a": "1", "b": "2"}), "both changes")
    check(keeps_credential(lab, c), "the credential was changed")
    for script, status in (("true", 0), (': >"$1"', 0), ("false", 1)):
        equal(edit(lab, c, script, "monitor", "edit", "shop").returncode, status, f"the status of a cancelled edit ({script})")
    equal(os.listdir(lab.file("tmp")), [], "temporary files")

    for line, more, message in (("interval: soon", "", r"monitor.yml:\d+:\d+: interval: "), ("a: [", "", r"monitor.yml:\d+:\d+: "), ("state: up", "", "read-only"),
                                ("service: mine", f"{QUORATE} monitor set shop --service theirs", "service: another user")):
        done = edit(lab, c, f'echo "{line}" >>"$1"; {more}', "monitor", "edit", "shop", input="")
        check(done.returncode != 0 and re.search(message, done.stderr), f"{line}: {done.stderr}")
        check(line in read(done.stderr.partition("it is saved in ")[2].strip()), f"{line}: the edit is lost")
    equal(show(lab, c, "monitor", "show", "shop")["service"], "theirs", "the concurrent change")

    keyboard, terminal = pty.openpty()
    os.write(keyboard, b"\n")
    done = edit(lab, c, 'if grep -q soon "$1"; then sed -i s/soon/7m/ "$1"; else echo "interval: soon" >>"$1"; fi', "monitor", "edit", "shop", stdin=terminal)
    os.close(keyboard)
    os.close(terminal)
    check(done.returncode == 0 and "Edit again?" in done.stderr, done.stderr)
    equal(show(lab, c, "monitor", "show", "shop")["interval"], "7m", "the repaired edit")


@needs(seconds=6)
def test_change_other_kinds(lab: Lab) -> None:
    """`set` and `edit` of the other kinds change one field and keep the others."""
    c = with_shop(lab)
    must(lab, c, "org", "add", "default", "--title", "before", "--zone", "Asia/Tokyo")
    must(lab, c, "status-page", "add", "page", "--title", "before", "--component", "Shop=monitor:shop", "--private")
    must(lab, c, "status-page", "notice", "page", "Title", "Text")
    must(lab, c, "objective", "add", "slo", "shop", "--target", "99.5%", "--period", "28d")
    for kind, name, old, new in (("org", "default", "before", "after"), ("status-page", "page", "before", "after"), ("objective", "slo", "99.5", "99.7")):
        before = show(lab, c, kind, "show", name)
        done = edit(lab, c, f'sed -i s/{old}/{new}/ "$1"', kind, "edit", name)
        check(done.returncode == 0, f"{kind} edit: {done.stderr}")
        equal({**show(lab, c, kind, "show", name), "standing": None}, {**json.loads(json.dumps(before).replace(old, new)), "standing": None}, f"the edited {kind}")
    slo = show(lab, c, "objective", "set", "slo", "--period", "30d")
    equal((slo["period"], slo["target"], slo["monitors"]), ("30d", "99.7%", ["shop"]), "the changed objective")

    check(lab.cli(c, "secret", "set", "hook", input="https://hooks.example.com/a").returncode == 0, "the secret")
    must(lab, c, "channel", "add", "chat", "slack={secret: hook}", "digest=5m")
    must(lab, c, "rota", "add", "oncall", "members=[chat]", "from=2026-01-05", "turn=1w")
    must(lab, c, "route", "add", "night", "every=day", "at=18:00", "for=15h", "to=oncall")
    before = show(lab, c, "route", "list")["items"][0]
    must(lab, c, "channel", "set", "chat", "digest=10m")
    must(lab, c, "rota", "set", "oncall", "turn=2w")
    done = edit(lab, c, f'sed -i s/18:00/19:00/ "$1"; {QUORATE} channel set chat digest=7m', "receivers", "edit")
    check(done.returncode == 0, done.stderr)
    must(lab, c, "route", "set", "night", "for=14h")
    after = show(lab, c, "route", "list")["items"][0]
    for kind, changed in (("channels", {"digest": "7m"}), ("routes", {"at": "19:00", "for": "14h"})):
        equal(after[kind], [{**before[kind][0], **changed}], kind)
    equal([name for name, value in after["rotas"][0].items() if value != before["rotas"][0].get(name)], ["turn"], "the changed fields of the rota")


@needs()
def test_change_maintenance(lab: Lab) -> None:
    """A maintenance is extended and edited in place, and a concurrent change is kept."""
    c = with_shop(lab)
    made = show(lab, c, "maintenance", "add", "shop", "--from", "2099-01-05T00:00:00Z", "--for", "1h", "--reason", "before", "--announce", "Text")
    longer = show(lab, c, "maintenance", "set", made["id"], "--for", "3h")
    equal(longer, json.loads(json.dumps(made).replace("2099-01-05T01", "2099-01-05T03")), "the extended maintenance")
    done = edit(lab, c, f'sed -i s/before/after/ "$1"; {QUORATE} maintenance set {made["id"]} --unset announce', "maintenance", "edit", made["id"])
    check(done.returncode == 0, done.stderr)
    del longer["announce"], longer["announced_to"]
    equal(show(lab, c, "maintenance", "list")["items"], [{**longer, "reason": "after"}], "the maintenances")
    refused = lab.cli(c, "maintenance", "set", made["id"], "--to", "2098-01-01T00:00:00Z")
    check(refused.returncode == 1 and "must be later than 'from'" in refused.stderr, refused.stderr)


@needs()
def test_change_if_match(lab: Lab) -> None:
    """For each kind, PUT and DELETE with an outdated ETag store nothing."""
    api = with_shop(lab).api
    api.must("PUT", "/api/v1/secrets/hook", {"value": "https://hooks.example.com/a"})
    maintenance = api.must("POST", "/api/v1/maintenances", {"monitors": ["shop"], "for": "1h"})["id"]
    for path, document in (
            (f"maintenances/{maintenance}", lambda n: {"monitors": ["shop"], "for": f"{n}h"}),
            ("objectives/slo", lambda n: {"monitors": ["shop"], "target": f"99.{n}%"}),
            ("status-pages/page", lambda n: {"title": f"v{n}", "components": [{"name": "Shop", "monitors": ["shop"]}]}),
            ("secrets/token", lambda n: {"value": f"rare-value-{n}"}),
            ("receivers/default", lambda n: {"channels": [{"name": f"chat-{n}", "slack": {"secret": "hook"}}]}),
            ("organizations/acme", lambda n: {"title": f"v{n}"})):
        def call(method, body=None, etag=None):
            return api.call(method, f"/api/v1/{path}", body, headers={"If-Match": etag} if etag else {})

        if not path.startswith("maintenances"):
            equal(call("PUT", document(1), "*").status, 412, f"{path}: If-Match without an object")
        first = call("PUT", document(1)).headers["etag"]
        equal(call("GET").headers["etag"], first, f"{path}: the ETag")
        second = call("PUT", document(2), first).headers["etag"]
        check(second != first, f"{path}: the ETag follows a change")
        equal(call("PUT", document(3), first).status, 412, f"{path}: an outdated PUT")
        equal(call("GET").headers["etag"], second, f"{path}: the ETag after it")
        if not path.startswith("receivers"):
            equal((call("DELETE", etag=first).status, call("DELETE", etag=second).status), (412, 204), f"{path}: DELETE")
