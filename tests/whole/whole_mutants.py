#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Coordinators with one mistake each, which the simulation has to find. The product itself has no switch for this.

whole_mutants.py               prints the names of all mutants
whole_mutants.py law NAME      prints the law that one breaks, and the script that shows it, if there is one
whole_mutants.py source NAME   prints the changed copy of its source file
"""
import sys

OUTAGE, PLANNER = "coordinator/core/outage/outage.c", "coordinator/core/planner/planner.c"
RECIPIENTS, ROUTES = "coordinator/core/planner/planner_recipients.c", "coordinator/core/planner/planner_routes.c"
CLOCK, PAGERS = "coordinator/core/outage/outage_clock.c", "coordinator/core/planner/planner_pagers.c"
LAST_MILE, WAKING = "tests/whole/last_mile/histories/", "tests/whole/waking/histories/"
INCIDENTS = "tests/whole/incidents/histories/"
# The regional alert is taken for a digest, but is added to none.
LONE_REGIONAL_WAITS = ("coordinator/notify/digests.c", "if (!b && !was_called &&",
                       "if (!b && queue->alert[0] && !queue->first->content->facts.down)\n\t\treturn true;\n\tif (!b && !was_called &&")

# For each mutant: the law that it breaks, a file, a text in it, and what stands there instead.
MUTANTS = {
    "flapping_hides_outage": ("notified", OUTAGE, "alert_traits(kind)->stands_for_down && o->phase == OUTAGE_DOWN", "false"),
    "flapping_ends_as_recovery": ("true", "coordinator/alerts/alerts.c", "history);\n\t\talert_withdraw(a, alert, CLOSED_WHILE_DOWN);",
                                  "history);\n\t\talert_withdraw(a, alert, NULL);"),
    "silence_stops_escalation": ("notified", OUTAGE, "o->severity > shown ? o->severity : shown", "false ? o->severity : shown"),
    "first_member_only": ("notified", RECIPIENTS, "i < target->members.n; i++", "i < target->members.n && i < 1; i++"),
    "steps_without_votes": ("undisturbed", OUTAGE, "w->held || awaits_votes(w, started_at_ms, now_ms)", "w->held"),
    "ignores_parent": ("undisturbed", "coordinator/alerts/outages.c", "= outage_is_handled(&parent.condition.outage)", "= false"),
    "pages_while_muted": ("undisturbed", OUTAGE, "return o->in_maintenance || o->muted ||", "return o->in_maintenance ||"),
    "pages_when_acknowledged": ("undisturbed", PLANNER, "active = r.is_open", "active = state != ALERT_CLOSED"),
    "hours_never_end": ("undisturbed", ROUTES, "return span_at(&route->hours, r->now_wall_ms) != NULL;", "return true;"),
    "reason_of_the_opening": ("true", "coordinator/alerts/document.c", "(!has_new_reason(&alert->doc, f) &&", "(true &&"),
    "page_counts_twice": ("agreed", "coordinator/statuspages/view.c", "since_s > unread_s ? since_s : unread_s", "since_s"),
    "rename_forgets": ("ordered", RECIPIENTS, "successor = target;", "successor = NULL;"),
    "slow_escalates_in_outage": ("undisturbed", OUTAGE, "outage_displaces(o, kind) && o->phase != OUTAGE_NONE", "false"),
    "worse_pages_in_window": ("undisturbed", PLANNER, "quiet = outage_suspends(&alert->outage, alert->kind)", "quiet = alert->outage.muted"),
    "unsent_change_lapses": ("undisturbed", PLANNER, "state != ALERT_ACKNOWLEDGED && !history->withheld_lapse", "state != ALERT_ACKNOWLEDGED"),
    "reason_of_the_warning": ("true", "coordinator/verdicts/evidence.c", "if (!alert_traits(kind)->crosses_limit)", "if (true)"),
    "wakes_off_duty": ("undisturbed", PLANNER, "r->worse && recipient->on_duty", "r->worse"),
    "slo_outlasts_outage": ("undisturbed", PLANNER, "r.only_first_steps = waking_outlasts_causes(alert) ||", "r.only_first_steps ="),
    "pause_shrinks_budget": ("agreed", "coordinator/core/availability/objective.c", "return member == MEMBER_PAUSED ||", "return member != MEMBER_PAUSED &&"),
    "starts_when_confirmed": ("agreed", "coordinator/core/outage/outage_times.c", "w->onset_ms != 0 ? w->onset_ms : now_ms", "now_ms"),
    "lasts_until_closed": ("agreed", "coordinator/messages/notification_words.c", "alert->ended_wall_ms != UNSET ?", "false ?"),
    "partial_renewal_closes": ("true", "coordinator/core/thresholds/sightings.c", "c->intermittent && c->misses <", "false && c->misses <"),
    "forecast_misses_certificate": ("true", "coordinator/verdicts/thresholds/forecasts.c", "alerts_case(alerts, ALERT_CERTIFICATE, &wd->id)", "false"),
    "forecast_follows_other_threshold": ("true", "coordinator/verdicts/thresholds/forecasts.c", "if (is_forecast_of(alert, of))\n", "if (of == FORECAST_VALUE)\n"),
    "only_first_rise_wakes": ("notified", "coordinator/messages/effect.c", "message->wakes = must_wake && !wakes(message);", ""),
    # Pagers that are changed during an incident.
    "new_address_forgets_incident": ("kept", RECIPIENTS, "r->may_notify && !recipient.target->is_pager &&", "r->may_notify &&"),
    "new_address_repeats_nothing": ("kept", PAGERS, "recipient->address != ADDRESS_CHANGED ||", "true ||"),
    "new_name_is_another_pager": ("kept", PAGERS, "one->target = find_by_address(r, one);", "one->target = NULL;"),
    "removed_pager_resolves_nothing": ("resolved", "coordinator/notify/configure.c", "\t\tremoved_pager_keep(c);", "\t\t;"),
    "removed_pager_uses_old_secret": ("resolved", "coordinator/notify/pagers.c", "if (!c->kept || !has_replaced_secret(c))", "if (true || has_replaced_secret(c))"),
    "repeated_trigger_takes_resolve_along": ("resolved", "coordinator/notify/due.c", " || head->content->repeats_trigger", ""),
    "failed_resolve_ends_new_incident": ("kept", "coordinator/notify/pagers.c", "return head->type == EVENT_CLOSED &&", "return false &&"),
    # The last mile.
    "lone_regional_waits": ("reached", *LONE_REGIONAL_WAITS),
    "watchdog_finds_lone_regional": ("unalarmed", *LONE_REGIONAL_WAITS),
    "key_2_passes_nothing": ("reached", "coordinator/alerts/review.c", "in.alert.passed_on_by = channel;\n\tplan_and_commit", "plan_and_commit"),
    "key_2_reads_later_shift": ("obeyed", RECIPIENTS, "&& !visit.may_advance", ""),
    "own_email_is_next_person": ("obeyed", "coordinator/alerts/routing.c", "slash && way_of(", "false && way_of("),
    "cause_is_not_covered": ("spared", "coordinator/alerts/alerts.c", "causes_find_cover(a, alert, &ack);", ""),
    "cover_ignores_organization": ("obeyed", "coordinator/alerts/causes.c", "return doc->organization;", 'return doc ? "" : NULL;'),
    "calls_go_on": ("spared", "coordinator/notify/due.c", "!planner->needs ||", "true ||"),
    "retry_repeats_old_text": ("current", "coordinator/notify/due.c", "merges ? delivery_queue_count_ready(queue) : 1", "1"),
    "incident_stays_acknowledged": ("reached", "coordinator/notify/channels/paging.c", "if (needs_new_incident(n))", "if (false)"),
    # The four guarantees.
    "clock_needs_quorum": ("total", CLOCK, " || unjudged_most_fail(w, &s->tally)", ""),
    "recovery_empties_clock": ("majority", CLOCK, ".level_ms = at_ms - effective_start(g, drain)", ".level_ms = 0"),
    "pages_without_recheck": ("brief", "coordinator/core/outage/recheck.c", "w->rule.rounds == 0", "true"),
    "pages_between_retries": ("brief", "coordinator/core/planner/waking.c", "max_i64(after_ms, RECONNECT_WAIT_MS)", "after_ms"),
    "ban_hides_outage": ("unhindered", "coordinator/core/outage/worsening.c", "state->is_ban && !ban", "false"),
    # The five laws, and the table of when it is over.
    "only_same_kind_joins": ("alike", "coordinator/alerts/companions.c", "return alert_carries_outage(a, other);", "return other->kind == alert->kind;"),
    "relapse_wakes_again": ("once", PLANNER, "!(alert->only_resumed && history->episode.is_open)", "true"),
    "flapping_wakes_once": ("again", "coordinator/core/planner/waking.c", "alert->kind != o->view || clock",
                           "(o->flapping && path->episode && path->episode->woken_wall_ms != 0) || alert->kind != o->view || clock"),
    "unbroken_outage_is_known": ("unassuming", "coordinator/core/planner/planner_episode.c", "= worse_outage_since(r, e);", "= 0;"),
    "total_outage_waits_ten_minutes": ("unassuming", "coordinator/core/planner/episode.c", "!e->was_total &&", "false &&"),
    "each_long_relapse_wakes": ("once", "coordinator/core/planner/episode.c", "!e->was_total &&", ""),
    "muted_outage_counts": ("muted", CLOCK, "c->is_muted && !is_muted", "false"),
    "crash_loop_ends_at_once": ("over", "coordinator/core/planner/episode.c", "e.calm_ms = wait_ms;", "e.calm_ms = 0;"),
    # Thresholds.
    "warning_time_counts": ("brief", "coordinator/core/planner/waking.c", " + path->skipped_ms", ""),
    "restart_counts_warning_time": ("brief", "coordinator/alerts/history.c", 'read_integer(object, "skipped_ms")', "0"),
    "damped_spike_pages": ("brief", RECIPIENTS, "!is_beyond_critical(r->alert)", "false"),
    "dip_restarts_wait": ("total", "coordinator/core/planner/critical_phase.c", "age_ms - p->counted_ms", "age_ms"),
    "early_acknowledgement_stays": ("total", PLANNER, "r->phase_ended &&", "false &&"),
}
# A pair, or a file with a history. Random histories have to find the other mutants.
SCRIPTS = {
    "silence_stops_escalation": "tests/whole/histories/silence_after_opening",
    "steps_without_votes": "tests/whole/histories/recovery_while_stopped",
    "ignores_parent": "down/parent",
    "reason_of_the_opening": "down/outage",
    "slow_escalates_in_outage": "slow-then-down/change/ack",
    "worse_pages_in_window": "slow/window/change",
    "reason_of_the_warning": "tests/whole/histories/reason_of_critical_vote",
    "wakes_off_duty": "slow/take/change",
    "slo_outlasts_outage": "objective/change/comment",
    "pause_shrinks_budget": "objective/pause",
    "only_first_rise_wakes": "crawling/change/comment",
    "partial_renewal_closes": "partly-renewed/comment",
    "forecast_misses_certificate": "tests/whole/histories/forecast_after_partial_sighting",
    "forecast_follows_other_threshold": "tests/whole/histories/forecast_of_other_threshold",
    "unsent_change_lapses": "tests/whole/histories/worse_and_back_in_window",
    "starts_when_confirmed": "delayed/comment",
    "lasts_until_closed": "delayed/comment",
    "lone_regional_waits": LAST_MILE + "lone_regional_alert",
    "watchdog_finds_lone_regional": LAST_MILE + "lone_regional_alert_watched",
    "key_2_passes_nothing": LAST_MILE + "key_2_calls_backup",
    "key_2_reads_later_shift": LAST_MILE + "key_2_before_handover",
    "own_email_is_next_person": LAST_MILE + "key_2_without_next_person",
    "cause_is_not_covered": LAST_MILE + "key_1_covers_cause",
    "cover_ignores_organization": LAST_MILE + "customer_on_same_server",
    "calls_go_on": LAST_MILE + "calls_after_mute",
    "retry_repeats_old_text": LAST_MILE + "over_while_unreachable",
    "incident_stays_acknowledged": LAST_MILE + "pagerduty_after_acknowledged_warning",
    "clock_needs_quorum": WAKING + "last_probe_sees_outage",
    "recovery_empties_clock": WAKING + "shared_provider_recovers_briefly",
    "pages_without_recheck": WAKING + "over_before_next_check",
    "pages_between_retries": WAKING + "cut_off_with_short_wait",
    "ban_hides_outage": WAKING + "outage_after_acknowledged_ban",
    "only_same_kind_joins": WAKING + "server_with_flapping_site",
    "relapse_wakes_again": WAKING + "crash_loop_of_server_becomes_outage",
    "flapping_wakes_once": WAKING + "second_outage_while_flapping",
    "unbroken_outage_is_known": WAKING + "crash_loop_of_server_becomes_outage",
    "total_outage_waits_ten_minutes": WAKING + "outage_after_acknowledged_crash_loop",
    "each_long_relapse_wakes": WAKING + "crash_loop_with_long_outages",
    "muted_outage_counts": WAKING + "brief_outage_after_muted_deploy",
    "crash_loop_ends_at_once": WAKING + "crash_loop_of_server_becomes_outage",
    "warning_time_counts": WAKING + "spike_during_warning",
    "restart_counts_warning_time": WAKING + "spike_after_restart",
    "damped_spike_pages": WAKING + "damped_spike_during_warning",
    "dip_restarts_wait": WAKING + "threshold_wavers",
    "early_acknowledgement_stays": WAKING + "threshold_after_early_acknowledgement",
    "new_address_forgets_incident": INCIDENTS + "new_token_of_shared_incident",
    "new_address_repeats_nothing": INCIDENTS + "new_token_of_shared_incident",
    "new_name_is_another_pager": INCIDENTS + "new_token_of_shared_incident",
    "removed_pager_resolves_nothing": INCIDENTS + "pager_is_removed",
    "removed_pager_uses_old_secret": INCIDENTS + "secret_of_removed_pager_is_replaced",
    "repeated_trigger_takes_resolve_along": INCIDENTS + "outage_ends_before_repeated_trigger",
    "failed_resolve_ends_new_incident": INCIDENTS + "resolve_is_retried_after_new_trigger",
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
