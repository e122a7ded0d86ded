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


def diff_of(items: list[dict[str, Any]]) -> dict[str, str]:
    """Each of ITEMS has a kind, a type and a name, and may have an organization and changes. Unchanged ones are left out."""
    lines = []
    for item in items:
        if item["kind"] != "unchanged":
            lines.append(f"{MARKS.get(item['kind'], '?')} {item['kind']} {title_of(item)}")
            for change in item.get("changes") or []:
                before, after = (json.dumps(change.get(side), ensure_ascii=False) for side in ("from", "to"))
                lines.append(f"      {change['path']}: {before} -> {after}")
    return {"prepared": "\n".join(lines)} if lines else {}
