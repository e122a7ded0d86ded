#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Planners with one mistake each, which the simulation has to find. `planner_mutants.py HEADER SOURCE…` prints one C file with
a changed copy of the planner for each of them, and the table of mutants.h. The product itself has no switch for this."""
import pathlib
import re
import sys

# For each mutant: the law that it breaks (12: the time of the next run), a text of the planner, and what stands there instead.
MUTANTS = {
    "first_member_only": (1, "i < target->members.n; i++", "i < target->members.n && i < 1; i++"),
    "shift_of_the_step": (1, "visit.at_wall_ms > r->now_wall_ms && !visit.may_advance", "true"),
    "late_step": (1, "r->may_notify && visit.at_wall_ms <= r->now_wall_ms", "r->may_notify && visit.at_wall_ms < r->now_wall_ms"),
    "never_default": (1, "!(r->skips_programs && r->skips_people)", "false"),
    "rename_forgets": (2, "successor = target;", "successor = NULL;"),
    "removed_not_closed": (2, "if (h->recipients[i].recoveries)", "if (h->recipients[i].recoveries && h->recipients[i].target)"),
    "closes_again": (2, "if (before != ALERT_CLOSED)", "if (before != ALERT_CLOSED || alert->has_news)"),
    "always_closes": (2, "if (!route || route->recoveries)", "if (true)"),
    "update_comes_first": (2, "if (!recipient->notified || !recipient->target)", "if (!recipient->target)"),
    "reopens_with_update": (2, "history->n_recipients = 0;", "(void)0;"),
    "covers_any_kind": (3, "cover->kind == alert->kind && ", ""),
    "covers_any_severity": (3, "cover->severity >= alert->severity", "cover->severity != SEVERITY_NONE"),
    "lapses_when_better": (3, "cover->severity >= alert->severity", "cover->severity == alert->severity"),
    "inherits_clock": (3, "{.zero_wall_ms = clocks_now_wall_ms(r),",
                       "{.zero_wall_ms = h->n_clocks ? h->clocks[0].zero_wall_ms : clocks_now_wall_ms(r),"),
    "clocks_never_stop": (4, "move_clocks(h, now_wall_ms - h->stopped_wall_ms);", ""),
    "pages_while_suspended": (4, "active = r.is_open && !outage_suspends(&alert->outage, alert->kind) &&", "active = r.is_open &&"),
    "wakes_off_duty": (4, "if (effective->due)", "if (true)"),
    "ignores_clock_step": (4, "move_clocks(h, -back_ms);", "(void)0;"),
    "hours_never_end": (4, "return span_at(&route->hours, r->now_wall_ms) != NULL;", "return true;"),
    "reminds_everybody": (4, "recipient.due = MESSAGE_NONE;",
                          "recipient.due = recipient.target && r->result.active && r->alert->remind_ms && "
                          "r->now_wall_ms - h->reminded_wall_ms >= r->alert->remind_ms ? MESSAGE_REMINDER : MESSAGE_NONE;"),
    "never_the_same_again": (4, "if (visit->repeats || (", "if (("),
    "ignores_causes": (5, "!r.result.follows_causes;", "true;"),
    "pages_after_causes": (5, "if (unhandled ||", "if (unhandled || alert->causes.handled == 0 ||"),
    "escalates_after_causes": (4, "r->only_first_steps && step->delay_ms > route->steps[0].delay_ms", "false"),
    "never_rests": (5, "r.may_notify && r.only_first_steps && !r.awaits_first_step", "false"),
    "rests_too_soon": (1, " && !r.awaits_first_step", ""),
    "ignores_new_cause": (5, "if (unhandled || ", "if ("),
    "always_reaches": (6, "history->n_recipients == 0 && !r.has_substitute", "false"),
    "a_match_is_enough": (6, "history->n_recipients == 0 && !r.has_substitute", "history->n_recipients == 0 && history->n_clocks == 0"),
    "step_after_hours": (6, "visit.at_wall_ms >= hours->to_wall_ms", "visit.at_wall_ms > hours->to_wall_ms"),
    "updates_in_maintenance": (7, "quiet = outage_suspends(&alert->outage, alert->kind)", "quiet = alert->outage.muted"),
    "forgets_lapse": (7, "(lapses && !alert->by_person)", "false"),
    "updates_while_muted": (7, "return alert->has_news && alert->by_person;", "return alert->has_news;"),
    "never_catches_up": (7, "alert->has_news || withheld || lapses;", "alert->has_news;"),
    "never_quiet": (8, "first_run ? delay_ms > 0 :", "first_run ? false :"),
    "quiet_runs_on": (8, "h->quiet_wall_ms += by_ms;", "(void)0;"),
    "all_steps_at_once": (8, "late_ms + step->delay_ms;", "late_ms > step->delay_ms ? late_ms : step->delay_ms;"),
    "outage_stays_quiet": (1, "r->history->quiet_wall_ms > latest_wall_ms", "false"),
    "named_route_waits": (1, " && !(route->kinds & 1U << ALERT_REGIONAL)", ""),
    "matches_own_kind": (1, "outage_kinds(&alert->outage, alert->kind)", "1U << alert->kind"),
    "matches_own_severity": (1, "waking_severities(alert)", "1U << alert->severity"),
    "pages_without_votes": (9, "r.result.active && is_supported(alert)", "r.result.active"),
    "sleeps_through_delay": (12, "next_at(r, r->history->quiet_wall_ms);", "(void)0;"),
    "sleeps_through_step": (12, "next_at(r, visit.at_wall_ms);\n\t\tr->visit++;", "next_at(r, visit.at_wall_ms + 1);\n\t\tr->visit++;"),
    "sleeps_into_hours": (12, "rerun_at_boundary(r, &route->hours);", ""),
    "sleeps_in_maintenance": (12, "visit.due || !r->may_notify", "visit.due"),
    "sleeps_through_hand_over": (12, "rerun_at_boundary(r, &rota->shifts);", "(void)0;"),
}


def mutate(source: str, name: str) -> str:
    """SOURCE with the mistake NAME. Its functions and types begin with NAME, so that all copies fit into one file."""
    _, old, new = MUTANTS[name]
    if source.count(old) != 1:
        sys.exit(f"{sys.argv[0]}: the planner has {old!r} {source.count(old)} times, not once: change the mutant {name}")
    functions = "|".join(re.findall(r"^\w[^(\n]*\b(\w+)\(", source, re.M))
    types = "|".join(re.findall(r"^struct (\w+) \{", source, re.M))
    text = re.sub(rf"\b({functions})\(", rf"{name}_\1(", source.replace(old, new))
    for tag, values in re.findall(r"^enum (\w+) \{([^}]*)\}", source, re.M):
        text = re.sub(rf"\b({'|'.join([tag, *values.replace(',', ' ').split()])})\b", rf"{name}_\1", text)
    return f"planner_fn {name}_planner_run;\n" + re.sub(rf"\bstruct ({types})\b", rf"struct {name}_\1", text)


def main(paths: list[str]) -> None:
    source = "".join(pathlib.Path(path).read_text() for path in paths)
    source = re.sub(r"^#(ifndef|define QUORATE_|endif|include .*planner_pass).*", "", source, flags=re.M)
    print('#include "tests/planner/mutants.h"')
    for name in MUTANTS:
        print(mutate(source, name))
    print("const struct mutant mutants[] = {")
    for name, (law, _, _) in MUTANTS.items():
        print(f'\t{{"{name}", {law}, {name}_planner_run}},')
    print("\t{NULL, 0, NULL}};")


if __name__ == "__main__":
    main(sys.argv[1:])
