# SPDX-License-Identifier: MIT
"""Formats changes for --diff, with the marks that `quorate apply` uses."""
from __future__ import annotations

import json
from typing import Any

MARKS = {"create": "+", "update": "~", "remove": "-"}


def title_of(item: dict[str, Any]) -> str:
    organization = item.get("organization")
    prefix = f"{organization}/" if organization not in (None, "default") and item["type"] != "organization" else ""
    return f"{item['type'].replace('_', ' ')} {prefix}{item['name']}"


def effect_of(item: dict[str, Any]) -> list[str]:
    """When a maintenance recurs, and which monitors a maintenance or an exclusion selects."""
    lines = []
    when, covered = item.get("schedule"), item.get("covered")
    if when:
        lines.append(f"      every {', '.join(when['every'])} at {when['at']} {when['zone']} for {when['for']}")
    if covered:
        more = f" and {item['covers'] - len(covered)} more" if item["covers"] > len(covered) else ""
        owners = item.get("organizations") or [item["organization"]]
        lines.append(f"      monitors: {', '.join(covered)}{more}; organization{'s' if len(owners) > 1 else ''}: {', '.join(owners)}")
    return lines


def diff_of(items: list[dict[str, Any]]) -> dict[str, str]:
    """Each of ITEMS has a kind, a type and a name, and may have an organization and changes. Unchanged ones are left out."""
    lines = []
    for item in items:
        if item["kind"] != "unchanged":
            lines.append(f"{MARKS.get(item['kind'], '?')} {item['kind']} {title_of(item)}")
            for change in item.get("changes") or []:
                before, after = (json.dumps(change.get(side), ensure_ascii=False) for side in ("from", "to"))
                lines.append(f"      {change['path']}: {before} -> {after}")
            lines += effect_of(item)
    return {"prepared": "\n".join(lines)} if lines else {}
