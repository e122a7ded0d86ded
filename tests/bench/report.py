# SPDX-License-Identifier: MIT
"""Rounds, ratios, tables and goals of the measurements, and the figures that go into docs/benchmarks.md."""
import json
import os
import statistics

COUNTED = os.environ.get("BENCH") == "counted"  # CPU time is instructions, and the same in each round: counted.py
QUICK = COUNTED or os.environ.get("BENCH") == "quick"
ROUNDS = 1 if COUNTED else 3 if QUICK else 9
goals = []
figures = {}  # table of the page -> row -> column -> text


def figure(row, text, column="figure", table="many"):
    figures.setdefault(table, {}).setdefault(row, {})[column] = text


def tell_figures():
    """To page.py, when that asked for them."""
    if os.environ.get("FIGURES"):
        for name, rows in figures.items():
            print("figures: " + json.dumps({"table": name, "rows": rows}))


def cpu_time(rounds: list[dict[str, float]]) -> str:
    us = middle(rounds, "cpu_us")
    return f"{us:,.0f} µs" if us >= 100 else f"{us:.1f} µs"


def cost(found, what):
    """The probe's CPU time as the figure of WHAT."""
    if not COUNTED:
        figure(f"CPU time of {what}", cpu_time(found["quorate"]))


def cost_beside_others(found: dict[str, list[dict[str, float]]], row: str, bare: str) -> None:
    """A row of the table of the main checks. BARE names the bare loop in FOUND."""
    if not COUNTED:
        for name, column in ("quorate", "quorate"), ("blackbox", "blackbox_exporter"), (bare, "bare loop"):
            figure(row, cpu_time(found[name]), column, "checks")


def goal(what, value, limit, unit="", least=False):
    """Judges one figure; LEAST: it has to be at least LIMIT."""
    held = value is not None and (value >= limit if least else value <= limit)
    sign = "≥" if least else "≤"
    text = "not measured" if value is None else f"{value:,.2f}{unit}"
    goals.append(held)
    print(f"  {'held    ' if held else 'NOT HELD'}  {what}: {text}, goal {sign} {limit:g}{unit}")


def measure(contestants):
    """{name: function} in interleaved rounds -> {name: [what each round found]}."""
    found = {name: [] for name in contestants}
    for turn in range(ROUNDS):
        for name, run in contestants.items():
            if getattr(run, "__name__", "") == "seldom" and turn % 3:
                continue
            one = run()
            if one.get("failed"):
                print(f"  {name}: {one['failed']} checks failed")
            if COUNTED:
                one["instructions"] = one.pop("cpu_us") * 1000
            found[name].append(one)
    return found


def seldom(run):
    def seldom():
        return run()
    return seldom


def middle(rounds, key):
    values = [r[key] for r in rounds if r.get(key) is not None]
    return statistics.median(values) if values else None


def ratio(found, a, b):
    """Of A to B, the median over the rounds; by instructions where the machine counts them, else by CPU time."""
    key = "instructions" if all("instructions" in r for r in found[a] + found[b]) else "cpu_us"
    if len(found[a]) == len(found[b]):
        return statistics.median(x[key] / y[key] for x, y in zip(found[a], found[b]))
    return middle(found[a], key) / middle(found[b], key)


def table(title, found):
    """A row for each; columns that nobody fills are left out."""
    def row(name):
        us, instructions, peak = (middle(found[name], key) for key in ("cpu_us", "instructions", "peak_kb"))
        return {"CPU µs": us and f"{us:.1f}", "k instr.": instructions and f"{instructions / 1000:,.1f}", "per s/core": us and f"{1e6 / us:,.0f}",
                "× ours": f"{ratio(found, name, 'quorate'):.2f}", "peak MB": peak and f"{peak / 1024:.1f}"}
    rows = {name: row(name) for name in found}
    heads = [head for head in rows["quorate"] if any(row[head] for row in rows.values())]
    print(f"\n{title}\n  {'':28}" + "".join(f"{head:>12}" for head in heads))
    for name, cells in rows.items():
        print(f"  {name:28}" + "".join(f"{cells[head] or '–':>12}" for head in heads))
