# SPDX-License-Identifier: MIT
"""Routes that select by one label alone are check boxes in the form of a monitor, and single lines in the list of routes."""
import json
from typing import Any

from kit.api import V1
from kit.browser import Browser
from kit.dashboard import log_in, look
from kit.ui_editor import save, visit
from lab import Coordinator, Lab, check, equal
from needs import needs

NOTIFIED = ".panel:has(#notified)"
BOXES = "return [...document.querySelectorAll('.route-boxes label')].map((x) => [x.innerText.trim(), x.control.checked, x.control.disabled])"


def route(name: str, **more: Any) -> dict[str, Any]:
    """Its label has its name."""
    return {"name": name, "labels": {name: "yes"}, "to": ["chat"], **more}


def apply(lab: Lab, c: Coordinator, organization: str, **lists: list[dict[str, Any]]) -> None:
    c.api.must("PUT", f"{V1}/secrets/{organization}%2Fhook", {"value": "https://127.0.0.1/hook"})
    channels = [{"name": name, "title": title, "slack": {"secret": f"{organization}/hook"}}
                for name, title in (("chat", "Chat <b>"), ("pager", "Pager"), ("rest", "The rest"))]
    done = lab.cli(c, "apply", "--no-wait", "-f", "-", input=json.dumps({"organization": organization, "channels": channels, **lists}))
    equal(done.returncode, 0, f"apply: {done.stderr}")


@needs(seconds=2)
def test_label_routes(lab: Lab) -> None:
    """A route qualifies only if it has no other criterion, and nothing else for its organization selects by the name of its label."""
    c = lab.coordinator().start()
    equal(lab.cli(c, "org", "add", "acme").returncode, 0, "org add")
    window = {"from": "2199-01-01T00:00:00Z", "for": "1h"}
    apply(lab, c, "default", routes=[route("provider", organizations=["acme"]), route("elsewhere")],
          maintenances=[{"organization": "default", "labels": {"plain": "yes"}, **window}, {"organization": "*", "labels": {"operator": "no"}, **window}])
    apply(lab, c, "acme", routes=[
        route("plain"), route("elsewhere"), route("steps", after="5m", then=[{"after": "5m", "to": ["pager"]}]),
        route("two", labels={"a": "1", "b": "2"}), route("service", services=["web"]), route("kind", kinds=["down"]),
        route("severity", severities=["critical"]), route("reason", reasons=["dns.*"]), route("hours", every=["day"], at="18:00", **{"for": "1h"}),
        {"name": "silent", "labels": {"silent": "yes"}, "silent": True}, route("twin"), route("other-twin", labels={"twin": "no"}),
        *(route(name) for name in ("provider", "operator", "maintenance", "exclusion", "mute", "objective", "page"))],
        maintenances=[{"labels": {"maintenance": "no"}, **window}],
        exclusions=[{"labels": {"exclusion": "no"}, "from": "2020-01-01T00:00:00Z", "for": "1h", "reason": "test"}],
        objectives=[{"name": "slo", "labels": {"objective": "no"}, "target": "99%"}],
        status_pages=[{"name": "acme", "components": [{"name": "Web", "labels": {"page": "no"}}]}])
    c.api.must("POST", f"{V1}/mutes", {"organization": "acme", "labels": {"mute": "no"}, "for": "1h"})
    equal({name: c.api.must("GET", f"{V1}/receivers/{name}/status")["label_routes"] for name in ("acme", "default")},
          {"acme": ["plain", "elsewhere", "steps"], "default": ["elsewhere"]}, "the routes")


@needs("browser", "slow", seconds=20)
def test_dashboard_label_routes(lab: Lab) -> None:
    """A box sets its label and nothing else, and the preview follows. In the list, a line opens to the form of its route."""
    c = lab.coordinator().start()
    apply(lab, c, "default", monitors=[{"name": "job", "heartbeat": "1d", "labels": {"chat": "yes", "team": "db"}}],
          routes=[route("chat"), route("pager", to=["pager"]), route("team", to=["chat", "pager"]), {"name": "others", "default": True, "to": ["rest"]}])
    before = c.api.must("GET", f"{V1}/receivers/default")
    browser = Browser(lab)
    log_in(lab, c, browser)
    visit(browser, f"/monitors/{c.api.must('GET', f'{V1}/monitors/job')['id']}/edit")
    browser.wait_text(".route-boxes", "Pager")
    equal(browser.run(BOXES), [["Chat <b>", True, False], ["Pager", False, False], ["Chat <b>, Pager The label team has another value.", False, True]], "the boxes")
    browser.click(".route-boxes label:nth-child(1) input")
    browser.wait_text(f"{NOTIFIED} [aria-live]", "The rest")
    browser.click(".route-boxes label:nth-child(2) input")
    browser.wait_text(f"{NOTIFIED} [aria-live]", "Pager")
    look(browser, "route-boxes")
    save(browser)
    equal(c.api.must("GET", f"{V1}/monitors/job")["labels"], {"team": "db", "pager": "yes"}, "the labels")
    equal(c.api.must("GET", f"{V1}/receivers/default"), before, "the routes")

    visit(browser, "/notifications")
    browser.wait_text(".label-routes", "pager=yes · 1 monitor")
    shown = "return [...document.querySelectorAll('.route')].filter((x) => x.checkVisibility()).map((x) => x.querySelector('h2').textContent)"
    equal(browser.run(shown), ["others"], "the cards")
    browser.click(".label-routes details:nth-child(2) > summary")
    equal(browser.run(shown), ["pager", "others"], "the cards after a line was opened")
    look(browser, "label-routes")
    visit(browser, "/notifications?list=routes&edit=team")
    browser.wait_text(".label-routes details[open]", "Name and options")
    check("team" in browser.run(shown), "a link to a route opens its line")
