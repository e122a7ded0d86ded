#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Coordinators with one mistake each, which the simulation has to find. The product itself has no switch for this.

whole_mutants.py               prints the names of all mutants
whole_mutants.py law NAME      prints the law that one breaks, and the script that shows it, if there is one
whole_mutants.py source NAME   prints the changed copy of its source file
"""
import sys

OUTAGE, PLANNER = "coordinator/core/outage.c", "coordinator/core/planner.c"

# For each mutant: the law that it breaks, a file, a text in it, and what stands there instead.
MUTANTS = {
    "flapping_hides_outage": ("notified", OUTAGE, "alert_traits(kind)->stands_for_down && o->phase == OUTAGE_DOWN", "false"),
    "flapping_ends_as_recovery": ("true", "coordinator/alerts/alerts.c", "history);\n\t\talert_withdraw(a, alert, CLOSED_WHILE_DOWN);",
                                  "history);\n\t\talert_withdraw(a, alert, NULL);"),
    "silence_stops_escalation": ("notified", OUTAGE, "o->severity > shown ? o->severity : shown", "false ? o->severity : shown"),
    "first_member_only": ("notified", PLANNER, "i < target->members.n; i++", "i < target->members.n && i < 1; i++"),
    "steps_without_votes": ("undisturbed", OUTAGE, "w->held || awaits_votes(w, started_at_ms, now_ms)", "w->held"),
    "ignores_parent": ("undisturbed", "coordinator/alerts/outages.c", "outage_is_handled(&parent.condition.outage)", "false"),
    "pages_while_muted": ("undisturbed", OUTAGE, "return o->in_maintenance || o->muted ||", "return o->in_maintenance ||"),
    "pages_when_acknowledged": ("undisturbed", PLANNER, "state == ALERT_OPEN && !outage_suspends", "state != ALERT_CLOSED && !outage_suspends"),
    "hours_never_end": ("undisturbed", PLANNER, "return span_at(&route->hours, r->now_wall_ms) != NULL;", "return true;"),
    "reason_of_the_opening": ("true", "coordinator/alerts/plan.c", "if (a->restate && (", "if (false && ("),
    "page_counts_twice": ("agreed", "coordinator/statuspages/view.c", "since_s > unread_s ? since_s : unread_s", "since_s"),
    "rename_forgets": ("ordered", PLANNER, "successor = target;", "successor = NULL;"),
    "slow_escalates_in_outage": ("undisturbed", OUTAGE, "alert_traits(kind)->yields && o->phase != OUTAGE_NONE", "false"),
    "worse_pages_in_window": ("undisturbed", PLANNER, "quiet = outage_suspends(&alert->outage, alert->kind)", "quiet = alert->outage.muted"),
    "reason_of_the_warning": ("true", "coordinator/verdicts/evidence.c", "if (!alert_traits(kind)->crosses_limit)", "if (true)"),
    "wakes_off_duty": ("undisturbed", "coordinator/alerts/plan.c", "one->due == MESSAGE_UPDATE && !one->on_duty", "false"),
    "slo_outlasts_outage": ("undisturbed", PLANNER, "r.outlasts_causes = outlasts_causes(alert) ||", "r.outlasts_causes ="),
    "pause_shrinks_budget": ("agreed", "coordinator/core/objective.c", "return member == MEMBER_PAUSED ||", "return member != MEMBER_PAUSED &&"),
    "starts_when_confirmed": ("agreed", "coordinator/core/outage_times.c", "w->onset_ms != 0 ? w->onset_ms : now_ms", "now_ms"),
    "lasts_until_closed": ("agreed", "coordinator/explain/bulletin_words.c", "alert->ended_wall_ms != UNSET ?", "false ?"),
    "partial_renewal_closes": ("true", "coordinator/core/sightings.c", "c->intermittent && c->misses <", "false && c->misses <"),
    "forecast_misses_certificate": ("true", "coordinator/verdicts/forecasts.c", "alerts_case(alerts, ALERT_CERTIFICATE, &wd->id)", "false"),
    "only_first_rise_wakes": ("notified", "coordinator/explain/effect.c", "message->wakes = must_wake && !wakes(message);", ""),
}
# A pair, or a file with a history. Random histories have to find the other mutants.
SCRIPTS = {
    "silence_stops_escalation": "tests/whole/histories/silence_after_opening",
    "steps_without_votes": "tests/whole/histories/recovery_while_stopped",
    "ignores_parent": "down/parent",
    "reason_of_the_opening": "down/outage",
    "slow_escalates_in_outage": "slow-then-down/change/ack",
    "worse_pages_in_window": "slow/window/change",
    "reason_of_the_warning": "slow/change/comment",
    "wakes_off_duty": "slow/take/change",
    "slo_outlasts_outage": "objective/change/comment",
    "pause_shrinks_budget": "objective/pause",
    "only_first_rise_wakes": "crawling/change/comment",
    "partial_renewal_closes": "partly-renewed/comment",
    "forecast_misses_certificate": "tests/whole/histories/forecast_partly_renewed",
    "starts_when_confirmed": "delayed/comment",
    "lasts_until_closed": "delayed/comment",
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
    elif sys.argv[1] == "law":
        print(MUTANTS[sys.argv[2]][0], SCRIPTS.get(sys.argv[2], ""))
    else:
        print(mutate(sys.argv[2]))
