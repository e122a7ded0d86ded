# SPDX-License-Identifier: MIT
"""The warnings of changes that succeed, but leave a route, a page or an objective without monitors, or a monitor without its recipients."""
import json

from kit.api import V1
from kit.coordinators import start
from lab import Lab, check, equal, wait_for
from needs import needs

WEB = {"name": "web", "heartbeat": "1d", "service": "shop", "labels": {"team": "a"}}
OTHER = {"name": "other", "heartbeat": "1d"}
OBJECTS = {"routes": [{"name": "by-service", "services": ["shop"], "to": ["chat"]}, {"name": "by-label", "labels": {"team": "a"}, "to": ["chat"]},
                      {"name": "rest", "default": True, "to": ["chat"]}],
           "objectives": [{"name": "slo", "organization": "default", "services": ["shop"], "target": "99%"}],
           "status_pages": [{"name": "page", "components": [{"name": "Team", "labels": {"team": "a"}}, {"name": "Named", "monitors": ["web"]}]}]}
OF_SERVICE, OF_LABEL = ["objective 'slo'", "route 'by-service'"], ["component 'Team' of status page 'page'", "route 'by-label'"]
ALL = [*OF_SERVICE, *OF_LABEL, "component 'Named' of status page 'page'"]


def warnings(response):
    return [w["message"] for one in (response, *response.get("items", []), *response.get("objects", [])) for w in one.get("warnings", [])]


def emptied(response):
    return sorted(w.partition(" loses its last monitor")[0] for w in warnings(response) if "loses its last monitor" in w)


@needs(seconds=2)
def test_last_monitor(lab: Lab) -> None:
    """Each way in which the last monitor leaves gives the same warnings, and only about objects that the caller owns."""
    c = start(lab)
    must = c.api.must
    must("POST", f"{V1}/apply", {"monitors": [WEB, OTHER], "source": "git"})
    must("POST", f"{V1}/apply", OBJECTS)
    edits = [({"service": "store"}, OF_SERVICE), ({"labels": {"team": "b"}}, OF_LABEL), ({"labels": {"team": "a", "x": "y"}, "memo": "m"}, [])]
    for change, wanted in [*edits, ({"organization": "acme"}, ALL)]:
        equal(emptied(must("POST", f"{V1}/monitors/web/dry-run", {**WEB, **change})), sorted(wanted), f"the dry run of {change}")
    for change, wanted in edits:
        equal(emptied(must("POST", f"{V1}/apply", {"monitors": [{**WEB, **change}], "dry_run": True})), sorted(wanted), f"the apply of {change}")
        equal(emptied(must("PUT", f"{V1}/monitors/web", {**WEB, **change})), sorted(wanted), f"saving {change}")
        equal(emptied(must("POST", f"{V1}/apply", {"monitors": [WEB], "source": "git"})), [], "the way back")
    check("route 'by-service' loses" in lab.cli(c, "monitor", "set", "web", "--service", "store").stderr, "the warning of `monitor set`")
    must("POST", f"{V1}/apply", {"monitors": [WEB], "source": "git"})
    equal(emptied(must("GET", f"{V1}/monitors/web/removal-warnings")), sorted(ALL), "a removal")
    renamed = {**WEB, "service": "store"}
    for file, wanted in (({"monitors": [OTHER], "prune": True}, ALL),
                         ({"monitors": [renamed, {**OTHER, "service": "shop"}]}, []),
                         ({"monitors": [renamed, {**OTHER, "name": "new", "service": "shop"}]}, []),
                         ({"monitors": [renamed, {**OTHER, "name": "new", "service": "shop", "organization": "acme"}]}, OF_SERVICE),
                         ({"monitors": [renamed], "routes": [{"name": "by-service", "services": ["store"], "to": ["chat"]}]}, ["objective 'slo'"])):
        equal(emptied(must("POST", f"{V1}/apply", {**file, "source": "git", "dry_run": True})), sorted(wanted), f"the apply of {file}")
    must("PUT", f"{V1}/monitors/other", {**OTHER, "service": "shop"})
    equal(emptied(must("POST", f"{V1}/monitors/web/dry-run", renamed)), [], "while another monitor stays")
    both = {"monitors": [renamed, OTHER], "dry_run": True}
    equal(emptied(must("POST", f"{V1}/apply", both)), OF_SERVICE, "once for two monitors")

    theirs = {"name": "theirs", "organization": "acme", "heartbeat": "1d", "service": "gold"}
    route = {"name": "provider", "organizations": ["acme"], "services": ["gold"], "to": ["chat"]}
    equal(warnings(must("POST", f"{V1}/apply", {"monitors": [theirs], "routes": [route]})), [], "a provider's route for a customer's service")
    equal(emptied(must("GET", f"{V1}/monitors/theirs/removal-warnings")), ["route 'provider'"], "what the provider learns")
    c.api.key = lab.secret(must("POST", f"{V1}/keys", {"name": "theirs", "role": "editor", "organization": "acme"})["secret"])
    equal(emptied(must("GET", f"{V1}/monitors/theirs/removal-warnings")), [], "what the customer learns")
    equal(c.api.call("POST", f"{V1}/receivers/default/preview", {}).status, 404, "the provider's recipients, for the customer")


@needs(seconds=2)
def test_first_route(lab: Lab) -> None:
    """The first route names the monitors that lose recipients, and `route add` warns like `apply`."""
    c = start(lab)
    c.api.must("POST", f"{V1}/apply", {"monitors": [WEB, OTHER]})
    shop, both = {"name": "shop", "services": ["shop"], "to": ["chat", "phone"]}, {"name": "all", "to": ["chat", "phone"]}
    for file, wanted in (({"routes": [shop]}, "(1): 'other'. Channels that need a route: 'chat', 'phone'"),
                         ({"routes": [{**both, "to": ["chat"]}]}, "Channels that need a route: 'phone'"),
                         ({"routes": [{**both, "every": "day", "at": "00:00", "for": "23h"}]}, None),  # that warns of the other hour
                         ({"routes": [{**both, "to": ["turns"]}], "rotas": [{"name": "turns", "members": ["chat", "phone"], "from": "2020-01-06"}]}, None),
                         ({"routes": [shop, both]}, None),
                         ({"routes": [shop], "monitors": [{**OTHER, "service": "shop"}, {**OTHER, "name": "new"}]}, None),
                         ({"routes": [{"name": "quiet", "services": ["shop"], "silent": True}]}, None)):
        found = [w for w in warnings(c.api.must("POST", f"{V1}/apply", {**file, "dry_run": True})) if "first route" in w]
        check(len(found) == 1 and wanted in found[0] if wanted else not found, f"{file}: {found}")
    done = lab.cli(c, "route", "add", "typo", "services=[shpo]", "to=chat")
    check(done.returncode == 0 and "has the service 'shpo'" in done.stderr and "first route" in done.stderr, done.stderr)
    check("warning" not in lab.cli(c, "route", "add", "second", "services=[shop]", "to=chat").stderr, "a second route")


@needs(seconds=3)
def test_silent_label(lab: Lab) -> None:
    """The label of "Notify nobody" warns until its route exists. Then the overview and the explanation say that the monitor is silent."""
    c = start(lab)
    must = c.api.must
    quiet, route = {**OTHER, "labels": {"notify": "nobody"}}, {"name": "quiet", "labels": {"notify": "nobody"}, "silent": True}
    for method, path, body in (("POST", "apply", {"monitors": [quiet], "dry_run": True}), ("POST", "monitors", quiet), ("PUT", "monitors/other", quiet)):
        check("without a silent route" in "".join(warnings(must(method, f"{V1}/{path}", body))), f"{method} {path}")
    preview = f"{V1}/receivers/default/preview"
    equal(len(must("POST", preview, {"labels": quiet["labels"]})["receivers"]), 2, "the recipients with the label alone")
    equal(warnings(must("POST", f"{V1}/apply", {"monitors": [quiet], "routes": [route]})), [], "with the route")
    equal(emptied(must("GET", f"{V1}/monitors/other/removal-warnings")), [], "this route may be empty")
    equal(must("POST", preview, {"labels": quiet["labels"]})["silent_route"], "quiet", "the preview")
    must("POST", f"{V1}/apply", {"organizations": [{"name": "default", "defaults": {"labels": quiet["labels"]}}]})
    equal(must("POST", preview, {"service": "shop"})["silent_route"], "quiet", "the preview with a default of the organization")
    for wrong in ({"servce": "shop"}, {"labels": ["a"]}, {"wake_after": "soon"}, []):
        check(c.api.call("POST", preview, wrong).status in (400, 422), f"the status for {wrong}")

    c.api.get("/" + must("GET", f"{V1}/monitors/other/heartbeat")["address"].split("/", 3)[3] + "/fail", key=None)
    wait_for(lambda: c.api.items(f"{V1}/alerts"), "the alert")
    check("silent route “quiet”" in must("GET", f"{V1}/monitors/other/explain")["waking"], json.dumps(must("GET", f"{V1}/monitors/other/explain")))
    equal([m.get("silent") for m in must("GET", f"{V1}/overview")["monitors"]], [True], "the overview")
