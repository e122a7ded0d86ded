// SPDX-License-Identifier: MIT
/*
 * Explains why an alert of a monitor does not open or close yet. Each row of the table at the end
 * is one reason, with a function that writes a complete sentence. A new kind of delay needs a new
 * row. No state is changed here.
 */
#include "coordinator/verdicts/views/wait_reasons.h"

#include "coordinator/core/confirm_pace.h"
#include "coordinator/core/outage/dispute.h"
#include "coordinator/core/outage/shared_fault.h"
#include "coordinator/explain/json.h"
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/outage/second_opinions.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"
#include "quorate/monitor.h"

#include <stdio.h>
#include <stdlib.h>

#define WAIT_TEXT_SIZE 32 /* holds any int and a unit */

/* The result of one explain_*() function. */
struct wait_reason {
	int64_t until_ms; /* 0: no end time is known */
	char *words;      /* NULL: the reason does not apply */
};

/* Formats MS as "42 s", "12 min" or "3 h", rounded up. */
static const char *wait_text(int64_t ms, char text[WAIT_TEXT_SIZE])
{
	int64_t s = ms > 0 ? (ms + 999) / 1000 : 0;

	if (s < 120)
		snprintf(text, WAIT_TEXT_SIZE, "%d s", (int)s);
	else if (s < 7200)
		snprintf(text, WAIT_TEXT_SIZE, "%d min", (int)((s + 59) / 60));
	else
		snprintf(text, WAIT_TEXT_SIZE, "%d h", (int)((s + 3599) / 3600));
	return text;
}

/* ---- reasons for all alerts */

static void explain_startup_hold(
	struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason)
{
	char left[WAIT_TEXT_SIZE];

	if (!wd->w->held)
		return;
	reason->until_ms = wd->hold_until_ms;
	reason->words = mem_printf(
		"no alert opens or closes for another %s: the coordinator has just started, or was frozen, and is collecting votes",
		wait_text(wd->hold_until_ms - now_ms, left));
}

/* The reason and author of a maintenance are left out, because customers read this text. */
static void explain_maintenance_wait(
	struct watched_monitor *wd, int64_t now_ms UNUSED, struct wait_reason *reason)
{
	char until[TIME_TEXT_SIZE];

	if (wd->maintained) {
		reason->until_ms = clock_from_wall_ms(wd->maintained_until_wall_ms);
		reason->words = mem_printf(
			"no alert opens before %s, when its maintenance ends; then it is checked again, and remaining failures raise alerts",
			time_format(wd->maintained_until_wall_ms, until));
	} else if (watch_is_released(wd->w) && wd->w->check_after_maintenance) {
		reason->words = mem_strdup(
			"its maintenance has ended: an alert opens if newer checks still fail");
	}
}

/* For a parent that is down, or has just recovered. */
static void explain_parent_wait(
	struct watched_monitor *wd, int64_t now_ms UNUSED, struct wait_reason *reason)
{
	json_t *parent = parents_explain(wd);
	const char *words = json_string_value(json_object_get(parent, "words"));

	if (words)
		reason->words = mem_strdup(words);
	json_decref(parent);
}

/* ---- reasons for one kind of alert */

static void explain_mass_flip(
	struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason)
{
	char left[WAIT_TEXT_SIZE];

	if (wd->w->doubt_since_ms == 0)
		return;
	reason->until_ms = wd->w->doubt_since_ms + DOUBT_MAX_MS;
	reason->words = mem_printf(
		"many monitors changed at once, so this one is checked again before its down alert %s; that takes %s at most",
		wd->w->slot[ALERT_DOWN].open ? "closes" : "opens",
		wait_text(reason->until_ms - now_ms, left));
}

static void explain_flapping_wait(
	struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason)
{
	char words[128], stable[DURATION_TEXT_SIZE];

	if (!wd->w->flapping)
		return;
	evidence_flapping(wd, now_ms, words, sizeof(words));
	reason->until_ms = wd->w->flap_from_ms + watch_hold_down_ms(&wd->w->rule);
	reason->words = mem_printf(
		"%s: one flapping alert covers them, until the state has been stable for %s; it reports each outage that lasts for wake_after",
		words, duration_format(watch_hold_down_ms(&wd->w->rule), stable));
}

static void explain_damping(struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason)
{
	struct damping rule = watch_damping(&wd->w->rule);
	char stable[DURATION_TEXT_SIZE], left[WAIT_TEXT_SIZE];

	for (int kind = 0; kind < ALERT_VOTED_COUNT && !reason->words; kind++) {
		int64_t until_ms = damper_ends_at(&wd->w->damper[kind], &rule);
		if (until_ms == INT64_MAX || until_ms <= now_ms)
			continue;
		reason->until_ms = until_ms;
		reason->words =
			mem_printf("the cause of its %s alert keeps returning, so the alert is "
				   "unchanged until an improvement has lasted for %s: in %s",
				alert_kind_names[kind], duration_format(rule.calm_ms, stable),
				wait_text(until_ms - now_ms, left));
	}
}

static void explain_certificate_wait(
	struct watched_monitor *wd, int64_t now_ms UNUSED, struct wait_reason *reason)
{
	const struct sighting *c = watch_leading_certificate(wd->w);

	if (c && wd->w->slot[ALERT_CERTIFICATE].open && c->intermittent &&
		watch_certificate(wd->w)->is_missed)
		reason->words =
			mem_printf("only some checks get the expiring certificate, so its alert "
				   "closes when %d more checks in a row have got another one",
				sighting_miss_limit(c, &wd->w->rule.quorum) - c->misses);
}

static void explain_alert_after(
	struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason)
{
	const struct alert_slot *slot = &wd->w->slot[ALERT_DOWN];
	char after[DURATION_TEXT_SIZE], left[WAIT_TEXT_SIZE];

	if (slot->open || slot->since_ms == 0 || now_ms >= slot->since_ms + wd->w->rule.after_ms)
		return;
	reason->until_ms = slot->since_ms + wd->w->rule.after_ms;
	reason->words = mem_printf(
		"its down alert opens when it has been down for %s, as configured (alert.after): in %s",
		duration_format(wd->w->rule.after_ms, after),
		wait_text(reason->until_ms - now_ms, left));
}

static void explain_recovered_after(
	struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason)
{
	const struct alert_slot *slot = &wd->w->slot[ALERT_DOWN];
	int64_t after_ms = wd->w->rule.recovered_after_ms;
	char after[DURATION_TEXT_SIZE], left[WAIT_TEXT_SIZE];

	if (!slot->open || slot->clear_since_ms == 0 || now_ms >= slot->clear_since_ms + after_ms)
		return;
	reason->until_ms = slot->clear_since_ms + after_ms;
	reason->words = mem_printf(
		"its down alert closes when it has been up for %s, as configured (alert.recovered_after): in %s",
		duration_format(after_ms, after), wait_text(reason->until_ms - now_ms, left));
}

static void explain_missing_votes(
	struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason)
{
	char regions[SILENT_REGIONS_SIZE];
	struct tally tally;

	if (!wd->w->down || !wd->w->slot[ALERT_DOWN].open ||
		watch_explain(wd->w, now_ms, NULL, &tally) != DECISION_UNDETERMINED ||
		silent_votes_format_regions(wd, now_ms, regions, sizeof(regions)) == 0)
		return;
	const char *case_id = alerts_case(wd->v->c->alerts, ALERT_DOWN, &wd->id);
	reason->words = mem_printf(
		"its down alert stays open: no votes arrive from %s, and silence does not end an outage; you can%s%s",
		regions, case_id ? ": quorate alert close " : "", case_id ? case_id : "");
}

/* ---- confirmation */

/* For a burst that the budgets did not allow. The scheduled votes decide instead. */
static void explain_exhausted_budget(
	struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason)
{
	char left[WAIT_TEXT_SIZE];

	if (!wd->w->unanswered || wd->denied_at_ms == 0)
		return;
	if (wd->w->denied_until_ms > now_ms)
		reason->until_ms = wd->w->denied_until_ms;
	reason->words = mem_printf(
		"the last confirmation was skipped %s ago: too many were running for its probes or its target; "
		"scheduled checks confirm instead",
		wait_text(now_ms - wd->denied_at_ms, left));
}

static void explain_burst_timeout(
	struct watched_monitor *wd, int64_t now_ms UNUSED, struct wait_reason *reason)
{
	if (wd->w->unanswered && wd->denied_at_ms == 0)
		reason->words = mem_strdup(
			"no probe responded to its last request for a confirmation: until one does, scheduled checks confirm instead");
}

static void explain_pending_opinions(
	struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason)
{
	const struct watch *w = wd->w;
	char left[WAIT_TEXT_SIZE];

	if (!w->opinions || w->burst.goal != BURST_DOWN ||
		w->opinions->first_round != w->burst.first_round)
		return;
	for (int i = 0; i < w->opinions->n; i++)
		if (second_opinion_state(w, i, now_ms) == OPINION_PENDING)
			reason->until_ms = second_opinion_deadline(w, i);
	if (reason->until_ms != 0)
		reason->words = mem_printf(
			"the outage is disputed, so other probes are checking: for another %s at most",
			wait_text(reason->until_ms - now_ms, left));
}

static bool waits_for_shared_fault(const struct watch *w, int64_t now_ms)
{
	return w->shared.has_held && now_ms < dispute_since(w) + SHARED_FAULT_WAIT_MS &&
	       shared_fault_now(w, now_ms).place != SHARED_NOTHING;
}

static void explain_shared_fault(
	struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason)
{
	char left[WAIT_TEXT_SIZE];

	if (!waits_for_shared_fault(wd->w, now_ms))
		return;
	reason->until_ms = dispute_since(wd->w) + SHARED_FAULT_WAIT_MS;
	reason->words = mem_printf(
		"the failing probes share one %s, and a probe outside it reaches the target: the down alert "
		"opens if they still fail in %s",
		shared_fault_now(wd->w, now_ms).place == SHARED_HOST ? "host" : "provider",
		wait_text(reason->until_ms - now_ms, left));
}

static bool is_overruled(const struct watch *w)
{
	return w->opinions && w->opinions->overruled;
}

static void explain_overruled_outage(
	struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason)
{
	char left[WAIT_TEXT_SIZE];

	if (!is_overruled(wd->w) || waits_for_shared_fault(wd->w, now_ms))
		return;
	if (wd->w->rule.opinions == OPINIONS_DECIDE) {
		reason->words =
			mem_strdup("no down alert opens: other probes in failing regions reached "
				   "the target (quorum.second_opinion)");
		return;
	}
	reason->until_ms = dispute_since(wd->w) + DISPUTE_MAX_MS;
	reason->words =
		mem_printf("other probes reached the target, so the down alert opens only if the "
			   "failures continue for %s",
			wait_text(reason->until_ms - now_ms, left));
}

static void explain_dispute(struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason)
{
	char left[WAIT_TEXT_SIZE];

	if (!wd->w->is_disputed || wd->w->rule.dispute_ms == 0 || is_overruled(wd->w) ||
		waits_for_shared_fault(wd->w, now_ms))
		return;
	reason->until_ms = dispute_since(wd->w) + wd->w->rule.dispute_ms;
	reason->words = mem_printf(
		"a probe still reaches the target, and a network path or a ban could cause the failures: the down "
		"alert opens if new checks still fail in %s (quorum.dispute)",
		wait_text(reason->until_ms - now_ms, left));
}

static void explain_slowed_bursts(
	struct watched_monitor *wd, int64_t now_ms UNUSED, struct wait_reason *reason)
{
	const struct watch *w = wd->w;

	if (w->pace == PACE_TOGETHER || w->rule.rounds == 0)
		return;
	reason->until_ms = w->paced_at_ms + PACE_LASTS_MS;
	reason->words = mem_printf("the target rejected simultaneous checks, so %s",
		confirm_pace_allows_bursts(w) ? "the probes confirm a change one after the other"
					      : "only scheduled checks confirm a change");
}

static void explain_backoff(struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason)
{
	const struct watch *w = wd->w;
	char left[WAIT_TEXT_SIZE];

	if (w->burst.goal != BURST_NONE || w->unanswered || w->is_disputed)
		return;
	bool is_backing_off =
		w->backoff_ms != 0 && w->calm_since_ms == 0 && w->no_burst_before_ms > now_ms;
	if (!is_backing_off || !confirm_pace_allows_bursts(w))
		return;
	reason->until_ms = w->no_burst_before_ms;
	reason->words = mem_printf(
		"some probes report that it is %s, but repeated checks did not agree: they are repeated again in %s at the latest",
		w->down ? "up" : "down", wait_text(reason->until_ms - now_ms, left));
}

/* ---- alerts that open when their condition lasts */

static void explain_undetermined_wait(
	struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason)
{
	const struct watch *w = wd->w;
	char left[WAIT_TEXT_SIZE];

	if (w->undetermined_since_ms == 0 || w->rule.undetermined_after_ms == WATCH_NEVER_MS)
		return;
	if (w->slot[ALERT_DOWN].open || w->slot[ALERT_UNDETERMINED].open || wd->maintained)
		return;
	reason->until_ms = w->undetermined_since_ms + w->rule.undetermined_after_ms;
	if (reason->until_ms > now_ms)
		reason->words = mem_printf(
			"it has %s for %s: an alert opens if that persists, in %s at the latest",
			w->state == STATE_UP || w->state == STATE_DEGRADED
				? "had too few votes to confirm an outage"
				: "been undetermined",
			wait_text(now_ms - w->undetermined_since_ms, (char[WAIT_TEXT_SIZE]){0}),
			wait_text(reason->until_ms - now_ms, left));
}

static void explain_covered_by_probe_alerts(
	struct watched_monitor *wd, int64_t now_ms UNUSED, struct wait_reason *reason)
{
	if (wd->w->explained)
		reason->words = mem_strdup(
			"no separate regional alert opens: the alerts about the probes that see it down cover it");
}

static void explain_intermittent(
	struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason)
{
	const struct watch *w = wd->w;

	if (!w->down && !w->slot[ALERT_REGIONAL].open && failure_share_explains(w, now_ms))
		reason->words = mem_printf(
			"no regional alert opens until a probe fails %d checks in a row: the failures come and go, "
			"and count towards a failures alert",
			SHARE_STEADY_CHECKS);
}

/* The output lists the reasons in this order. */
static const struct {
	const char *why;
	void (*explain)(struct watched_monitor *wd, int64_t now_ms, struct wait_reason *reason);
} rows[] = {
	{"start", explain_startup_hold},
	{"maintenance", explain_maintenance_wait},
	{"parent", explain_parent_wait},
	{"mass_flip", explain_mass_flip},
	{"flapping", explain_flapping_wait},
	{"flapping", explain_damping},
	{"certificate", explain_certificate_wait},
	{"after", explain_alert_after},
	{"recovered_after", explain_recovered_after},
	{"silence", explain_missing_votes},
	{"budget", explain_exhausted_budget},
	{"unanswered", explain_burst_timeout},
	{"second_opinion", explain_pending_opinions},
	{"shared_fault", explain_shared_fault},
	{"overruled", explain_overruled_outage},
	{"dispute", explain_dispute},
	{"pace", explain_slowed_bursts},
	{"backoff", explain_backoff},
	{"undetermined_after", explain_undetermined_wait},
	{"told_by_probes", explain_covered_by_probe_alerts},
	{"intermittent", explain_intermittent},
};

int64_t wait_reasons_down_at(struct watched_monitor *wd, int64_t now_ms)
{
	static void (*const delays[])(struct watched_monitor *, int64_t, struct wait_reason *) = {
		explain_startup_hold, explain_alert_after, explain_shared_fault,
		explain_overruled_outage, explain_dispute};
	int64_t at_ms = now_ms;

	for (size_t i = 0; i < ARRAY_LEN(delays); i++) {
		struct wait_reason reason = {0};
		delays[i](wd, now_ms, &reason);
		if (reason.until_ms > at_ms)
			at_ms = reason.until_ms;
		free(reason.words);
	}
	return wd->w->down ? at_ms : at_ms + wd->w->rule.after_ms;
}

json_t *wait_reasons_explain(struct watched_monitor *wd, int64_t now_ms)
{
	json_t *out = json_array();

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct wait_reason reason = {0};
		rows[i].explain(wd, now_ms, &reason);
		if (!reason.words)
			continue;
		json_array_append_new(
			out, json_pack("{s:s, s:o, s:s}", "why", rows[i].why, "until",
				     reason.until_ms ? json_time(clock_to_wall_ms(reason.until_ms))
						     : json_null(),
				     "words", reason.words));
		free(reason.words);
	}
	return out;
}
