#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Coordinators with one mistake each, which the simulation has to find. The product itself has no switch for this.

whole_mutants.py               prints the names of all mutants
whole_mutants.py law NAME      prints the law that one breaks
whole_mutants.py source NAME   prints the changed copy of its source file
"""
import sys

OUTAGE, PLANNER = "coordinator/core/outage.c", "coordinator/core/planner.c"

# For each mutant: the law that it breaks, a file, a text in it, and what stands there instead.
MUTANTS = {
    "flapping_hides_outage": ("notified", OUTAGE, "kind == ALERT_FLAPPING && o->phase == OUTAGE_DOWN", "false"),
    "flapping_ends_as_recovery": ("true", "coordinator/alerts/alerts.c", "history);\n\t\talert_withdraw(a, alert, CLOSED_WHILE_DOWN);",
                                  "history);\n\t\talert_withdraw(a, alert, NULL);"),
    "silence_stops_escalation": ("notified", OUTAGE, "o->severity > shown ? o->severity : shown", "false ? o->severity : shown"),
    "first_member_only": ("notified", PLANNER, "i < target->members.n; i++", "i < target->members.n && i < 1; i++"),
    "steps_without_votes": ("undisturbed", OUTAGE, "w->held || awaits_votes(w, started_at_ms, now_ms)", "w->held"),
    "ignores_parent": ("undisturbed", "coordinator/alerts/outages.c", "outage_is_handled(&parent.condition.outage)", "false"),
    "pages_while_muted": ("undisturbed", PLANNER, "outage->in_maintenance || outage->muted ||", "outage->in_maintenance ||"),
    "pages_when_acknowledged": ("undisturbed", PLANNER, "state == ALERT_OPEN && !is_suspended", "state != ALERT_CLOSED && !is_suspended"),
    "hours_never_end": ("undisturbed", PLANNER, "return span_at(&route->hours, r->now_wall_ms) != NULL;", "return true;"),
    "reason_of_the_opening": ("true", "coordinator/alerts/plan.c", "if (a->restate && (", "if (false && ("),
    "page_counts_twice": ("agreed", "coordinator/statuspages/view.c", "since_s > unread_s ? since_s : unread_s", "since_s"),
    "rename_forgets": ("ordered", PLANNER, "successor = target;", "successor = NULL;"),
}


def mutate(name: str) -> str:
    _, path, old, new = MUTANTS[name]
    with open(path) as f:
        source = f.read()
    if source.count(old) != 1:
        sys.exit(f"{sys.argv[0]}: {path} has {old!r} {source.count(old)} times, not once: change the mutant {name}")
    return source.replace(old, new)


if __name__ == "__main__":
    if len(sys.argv) == 1:
        print(*MUTANTS)
    else:
        print(MUTANTS[sys.argv[2]][0] if sys.argv[1] == "law" else mutate(sys.argv[2]))
