# SPDX-License-Identifier: MIT
"""The help of the commands that add receivers and jobs offers what the coordinator accepts."""
import re

from kit.commands import must
from lab import Lab, check, equal
from needs import needs


def keys_in(text: str) -> list[str]:
    return re.findall(r"(?m)^  (\w+)=", text)


@needs(check=True, seconds=3)
def test_help_lists_keys(lab: Lab) -> None:
    """The help has each type of channel, and exactly the keys that an organization may use. So it has for routes and rotas."""
    c = lab.coordinator().start()
    schemas = c.api.must("GET", "/api/v1/openapi.json")["components"]["schemas"]
    settings = schemas["channel_settings"]
    general = must(lab, c, "channel", "add", "--help")
    equal(general.partition("\nTypes")[2].partition("\n")[2].partition("\n\n")[0].split(), list(settings["x-forms"]), "the types")
    equal(keys_in(general), [key for key in settings["properties"] if key != "name"], "the keys of all types")
    for kind, form in settings["x-forms"].items():
        offered = keys_in(must(lab, c, "channel", "add", kind, "--help"))
        refused = lab.cli(c, "channel", "add", "x", *(f"{key}=x" for key in form["properties"])).stderr
        equal(offered, [key for key in form["properties"] if not re.search(rf"\.{key}: .*coordinator\.yml", refused)], f"{kind}: {refused}")
    typed = must(lab, c, "channel", "add", "email", "webhook={secret: x}", "--help")
    check("  webhook={secret: NAME}" in typed and "headers" not in typed and "_file" not in typed, typed)
    for noun in ("route", "rota"):
        keys = schemas["receivers"]["properties"][noun + "s"]["items"]["properties"]
        equal(keys_in(must(lab, c, noun, "add", "--help")), [k for k in keys if k != "name" and not keys[k].get("readOnly")], f"the keys of a {noun}")
    for noun in ("rota", "group"):
        check("people" in must(lab, c, noun, "add", "--help").partition("\nOptions")[0], f"the members of a {noun}")


@needs(check=True, seconds=2)
def test_help_schedules(lab: Lab) -> None:
    """The schedules in the help of --heartbeat are accepted."""
    c = lab.coordinator().start()
    offered = re.search(r"on this schedule: (.*?) -", " ".join(must(lab, c, "monitor", "add", "--help").split()))
    assert offered
    for i, schedule in enumerate(offered[1].split(", or ")):
        must(lab, c, "monitor", "add", f"job-{i}", "--heartbeat", schedule.removeprefix("an interval such as ").strip("'"))
