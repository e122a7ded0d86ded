# SPDX-License-Identifier: MIT
"""Monitors that status pages and objectives list can be removed, pruned and moved. The selectors keep their ids."""
import json

from kit.api import V1
from kit.importing import GONE, Discovery
from kit.objects import load
from lab import Lab, check, equal, wait_for
from needs import needs

FILE = {"objectives": [{"name": "only", "monitors": ["web"], "target": "99%"},
                       {"name": "both", "monitors": ["default/web", "db"], "services": ["shop"], "match": "all", "target": "99%"}],
        "status_pages": [{"name": "shop", "components": [{"name": "Only", "monitors": ["web"]}, {"name": "Both", "monitors": ["web", "db"]}]}]}
WEB, DB = ({"name": name, "tcp": "127.0.0.1:9", "service": "shop"} for name in ("web", "db"))
PRUNE = ["apply", "-f", "-", "--source", "git", "--prune"]
WAYS = {"remove": (["monitor", "remove", "web"], None), "move": (["monitor", "move", "web", "acme"], None),
        "prune": (PRUNE, {"monitors": [DB]}), "prune beside them": (PRUNE, {"monitors": [DB], **FILE})}


def leave(lab: Lab, way: str) -> None:
    c = lab.coordinator(name=way.replace(" ", "-")).start()
    lab.regions(c, ["tokyo"])

    def run(*argv, file=None, code=0):
        done = lab.cli(c, *argv, input=json.dumps(file))
        equal(done.returncode, code, f"{way}: {argv}: {done.stderr}")
        return done

    def selectors():
        found = c.api.must("GET", f"{V1}/status-pages/shop")["components"] + [c.api.must("GET", f"{V1}/objectives/default%2F{name}") for name in ("only", "both")]
        return [(one["monitors"], one["covers"]) for one in found]

    apply = ["apply", "-f", "-", "--source", "git" if way == "prune beside them" else "pages"]
    check("is removed" not in run(*PRUNE, "--dry-run", file={"monitors": [WEB, DB], **FILE}).stderr, "monitors that the same file creates")
    run(*PRUNE, file={"monitors": [WEB, DB]})
    run(*apply, file=FILE)
    web = c.api.must("GET", f"{V1}/monitors/web")["id"]
    kept = [([web], 0), ([web, "db"], 1)] * 2
    output = run(*WAYS[way][0], file=WAYS[way][1]).stderr
    for title in ("status page 'shop'", "objective 'only'", "objective 'both'"):
        check(f"{title} lists this monitor" in output, f"{way} names {title}: {output}")
    equal(selectors(), kept, f"the selectors after {way}")

    # Without an organization, an objective belongs to that of its first monitor, and would follow a moved one.
    file = {**FILE, "objectives": [{**one, "organization": "default"} for one in FILE["objectives"]]} if way == "move" else FILE
    for _ in ("before", "after a restart"):
        check("0 to create, 0 to update" in run(*apply, "--dry-run", file=file).stdout, f"{way}: the unchanged file")
        done = run(*apply, file=file)
        check("monitor 'web' is removed or moved" in done.stderr, done.stderr)
        equal(selectors(), kept, f"the selectors after {way} and an apply")
        equal(c.stop(), 0, "the exit status")
        c.start()
    wrong = {"status_pages": [{"name": "other", "components": [{"name": "A", "monitors": ["web"]}]}]}
    check("there is no monitor 'web'" in lab.cli(c, "apply", "-f", "-", input=json.dumps(wrong)).stderr, "a page that never listed it")
    equal(c.api.call("POST", f"{V1}/objectives", {"name": "new", "organization": "default", "monitors": [web], "target": "99%"}).status, 422, "a new objective")

    run("status-page", "set", "shop", "--title", "Shop")
    for name in ("only", "both"):
        run("objective", "set", f"default/{name}", "--target", "98%")
    equal(selectors(), kept, f"the selectors after {way} and an edit")

    exported = run("export", "--all")
    equal([one["monitors"] for one in load(exported.stdout)["objectives"]], [[web, "db"], [web]], "the exported selectors")
    for line in ("removed monitors of objectives (2): [default/only, default/both]", "removed monitors of status pages (1): [default/shop]"):
        check(line in exported.stderr, exported.stderr)
    check("0 to create, 0 to update" in lab.cli(c, "apply", "-f", "-", "--dry-run", input=exported.stdout).stdout, "the own export")
    if way == "move":
        c.api.key = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "theirs", "role": "editor", "organization": "acme"})["secret"])
        equal(c.api.must("GET", f"{V1}/monitors/{web}/removal-warnings"), {"warnings": [], "children": {}},
              "what the new organization learns of the former one")
    equal(c.stop(), 0, "the exit status")


@needs("slow", seconds=15)
def test_listings(lab: Lab) -> None:
    """Each way in which a listed monitor leaves names the objects; they neither widen nor lose the id by an edit, an apply, an export or a restart."""
    for way in WAYS:
        leave(lab, way)


@needs()
def test_listings_no_budget(lab: Lab) -> None:
    """An objective without counted time does not look exhausted, and a round target keeps its sign."""
    c = lab.coordinator().start()
    added = lab.cli(c, "objective", "add", "empty", "--service", "shop", "--org", "default", "--target", "90%")
    check("90% of the time" in added.stderr, added.stderr)
    wait_for(lambda: c.api.must("GET", f"{V1}/objectives/empty")["standing"], "the figures", 60)
    row = lab.cli(c, "objective", "list").stdout.splitlines()[1]
    check(" 90% " in row and row.count("no figure") == 2 and "0.0 %" not in row, row)
    check("Too little time counts for an error budget" in lab.cli(c, "objective", "show", "empty").stdout, "the sentence")


@needs()
def test_listings_discover(lab: Lab) -> None:
    """Discovery removes a listed monitor, and a parent together with its child; a parent that has to stay stops nothing."""
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    d = Discovery(lab, c, max_loss="100%", remove_after="0s")
    d.list("router", "switch", "child", "listed", "later", "stays")
    d.look()
    c.api.must("POST", f"{V1}/status-pages", {"name": "shop", "components": [{"name": "Web", "monitors": ["listed"]}]})
    c.api.must("POST", f"{V1}/monitors", {"name": "manual", "tcp": "127.0.0.1:9", "parents": ["router"]})
    d.list("later", "stays")
    d.look()
    c.api.must("PUT", f"{V1}/monitors/child", {**c.api.must("GET", f"{V1}/monitors/child"), "parents": ["switch"]})
    d.list("stays", "new")
    output = wait_for(lambda: "3 removed" in (text := d.begin("--dry-run").communicate(timeout=120)[0]) and text, "a dry run with the removals")
    check("- remove     switch" in output and "- remove     router" not in output, output)
    check("cannot remove monitor 'router': monitor 'manual' names it in 'parents'" in d.look("--dry-run", code=1), "the dry run predicts the rejection")
    output = ""

    def removed() -> bool:  # the coordinator's time has whole seconds in responses, so a pause may seem to begin in the future
        nonlocal output
        output += d.begin().communicate(timeout=120)[0]
        return not {"listed", "switch", "child", "later"} & set(d.monitors())

    wait_for(removed, "the removals")
    check("status page 'shop' lists this monitor" in output, output)
    equal(d.monitors(), {"router": GONE, "stays": "on", "new": "on"}, "the monitors")
    d.list("new", "newer")
    output = d.look(code=1)
    check("cannot remove monitor 'router'" in output and "monitor 'manual' names it in 'parents'" in output, output)
    equal(d.monitors(), {"router": GONE, "stays": GONE, "new": "on", "newer": "on"}, "the monitors after the rejected removal")
