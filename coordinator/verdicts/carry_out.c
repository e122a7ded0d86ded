// SPDX-License-Identifier: MIT
/*
 * Executes the actions of a watch (core/watch.h): sends bursts and samples to the fleet, logs new
 * states, and opens, changes and closes alerts with their evidence (alerts/alerts.h).
 *
 * Opening an alert does not itself page, and closing it does not always end the incident.
 * alerts/plan.h and alerts/episodes.h decide that, from the outage that
 * carry_out_get_subject_state() reports to them. samples.h traces the path of a partial outage.
 */
#include "coordinator/alerts/cause_end.h"
#include "coordinator/core/outage/shared_fault.h"
#include "coordinator/explain/json.h"
#include "coordinator/messages/outage_facts.h"
#include "coordinator/registry/shown.h"
#include "coordinator/verdicts/thresholds/agreements.h"
#include "coordinator/verdicts/thresholds/baselines.h"
#include "coordinator/verdicts/thresholds/certificates.h"
#include "coordinator/verdicts/views/evidence_addresses.h"
#include "coordinator/verdicts/probes/drain.h"
#include "coordinator/verdicts/thresholds/expiry.h"
#include "coordinator/verdicts/thresholds/forecasts.h"
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/outage/second_opinions.h"
#include "coordinator/verdicts/partial/samples.h"

#include "proto/alert_closing.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/monitor/host_list.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DETAIL_BYTES (RESULT_DETAIL_MAX_BYTES + 1)

static void send_order_to_voter(
	struct watched_monitor *wd, const struct watch_action *action, int voter)
{
	struct burst_order order = {
		.monitor = wd->id,
		.monitor_revision = wd->w->rule.revision,
		.first_round = action->first_round,
		.rounds = action->rounds,
		.gap_ms = action->gap_ms,
	};

	if (voter < wd->n_seated)
		wd->v->hooks.burst(wd->v->hooks.arg, wd->w->voter[voter].key, &order);
}

static void order_burst(struct watched_monitor *wd, const struct watch_action *action)
{
	/*
	 * Rechecks use a separate budget, so that a large outage cannot exhaust the budget for
	 * confirming other monitors.
	 */
	enum budget_purpose purpose =
		wd->w->burst.rechecks ? BUDGET_MASS_FLIP : BUDGET_CONFIRMATION;

	if (!bursts_try_charge(
		    wd, &(struct burst_cost){purpose, action->rounds, BURST_ALL_VOTERS})) {
		wd->v->counts.bursts_denied++;
		wd->denied_at_ms = clock_now_ms();
		watch_deny_burst(wd->w, wd->denied_at_ms);
		verdicts_evaluate(wd);
		return;
	}
	wd->denied_at_ms = 0;
	wd->v->counts.bursts++;
	second_opinions_prepare(wd);
	for (int i = 0; !action->staggered && i < wd->n_seated; i++)
		send_order_to_voter(wd, action, i);
}

/* An outage starts and ends with the first check that shows it, not with the confirmation. */
static int64_t state_began_wall_ms(const struct watch *w, const struct watch_action *action)
{
	if (action->to == STATE_DOWN)
		return clock_to_wall_ms(w->down_since_ms);
	if (action->from == STATE_DOWN && !w->down)
		return clock_to_wall_ms(w->up_since_ms);
	return clock_wall_ms();
}

static void change_state(
	struct watched_monitor *wd, const struct monitor *m, const struct watch_action *action)
{
	wd->v->counts.transitions++;
	wd->state_since_wall_ms = state_began_wall_ms(wd->w, action);
	state_since_restore(wd, action->to);
	log_info("monitor.state name=%s from=%s to=%s", log_quote(shown_monitor(m)->name),
		monitor_state_names[action->from], monitor_state_names[action->to]);
}

json_t *carry_out_labels_json(const struct monitor *m)
{
	json_t *labels = json_object();

	m = shown_monitor(m);
	for (size_t i = 0; i < m->labels.n; i++)
		json_object_set_new(
			labels, m->labels.item[i].name, json_string(m->labels.item[i].value));
	return labels;
}

/* Writes "down only as seen from REGION …" to TEXT. */
static void write_failing_regions(json_t *votes, char *text, size_t text_size)
{
	size_t i, used;
	json_t *vote;

	used = (size_t)snprintf(text, text_size, SAY_DOWN_FROM);
	json_array_foreach (votes, i, vote) {
		const char *verdict = json_string_value(json_object_get(vote, "verdict"));
		if (verdict && strcmp(verdict, "down") == 0 && used < text_size &&
			!text_same(json_string_value(json_object_get(vote, "fate")),
				fate_names[FATE_EXCLUDED]))
			used += (size_t)snprintf(text + used, text_size - used, " %s",
				json_string_value(json_object_get(vote, "region")));
	}
}

/*
 * Appends to TEXT the provider or host that the failing seats share. The host is not named, because
 * only its fingerprint is known.
 */
static void append_shared_fault(const struct watched_monitor *wd, char *text, size_t text_size)
{
	struct shared_fault fault = shared_fault_now(wd->w, clock_now_ms());
	const struct probe *probe = fault.place == SHARED_PROVIDER
					    ? verdicts_voter(wd->v, wd->w->voter[fault.voter].key)
					    : NULL;
	const char *provider = probe ? registry_provider_of(wd->v->c->registry, probe) : NULL;
	size_t used = strlen(text);

	if (fault.place == SHARED_HOST)
		snprintf(text + used, text_size - used, SAY_ONE_HOST);
	else if (provider)
		snprintf(text + used, text_size - used, SAY_ONE_PROVIDER, provider);
}

static const char *remaining_votes_text(const struct watch *w)
{
	struct tally tally;

	(void)watch_explain(w, clock_now_ms(), NULL, &tally);
	if (tally.down + tally.split > 0)
		return "";
	return tally.up + tally.warning > 0 ? SAY_REST_REACH : SAY_NO_VOTES;
}

/*
 * A pager gets only one of several `undetermined` alerts (core/planner/stand_in.h), so each states
 * how many there are.
 */
static void write_too_few_votes(const struct watched_monitor *wd, char *text, size_t text_size)
{
	int others = wd->counted ? wd->counted->unjudged - wd->is_unjudged : 0;
	bool works = wd->w->state == STATE_UP || wd->w->state == STATE_DEGRADED;
	size_t used = (size_t)snprintf(text, text_size, SAY_FEW_VOTES "%s",
		works ? "confirm an outage" : "determine whether it is up or down",
		remaining_votes_text(wd->w));

	if (others > 0 && used < text_size)
		snprintf(text + used, text_size - used, SAY_UNJUDGED, others + 1);
}

/*
 * TEXT contains the detail that a voter reported. This replaces or extends it for the kinds of
 * alert that summarize several checks.
 */
static void write_alert_reason(const struct watched_monitor *wd, const struct watch_action *action,
	json_t *votes, char *text, size_t text_size)
{
	switch (action->kind) {
	case ALERT_UNDETERMINED:
		if (action->severity != SEVERITY_CRITICAL)
			write_too_few_votes(wd, text, text_size);
		break;
	case ALERT_REGIONAL:
		write_failing_regions(votes, text, text_size);
		append_shared_fault(wd, text, text_size);
		break;
	case ALERT_SLOW:
		if (action->reason == REASON_SLOW_UNUSUAL)
			baselines_format_reason(wd, text, text_size);
		break;
	case ALERT_CERTIFICATE:
		certificates_append_sole_region(wd, text, text_size);
		break;
	case ALERT_ADDRESSES:
		evidence_addresses_append_seat_count(
			votes, wd->w->rule.quorum.seats, text, text_size);
		break;
	case ALERT_FAILURES:
		evidence_failures(wd, clock_now_ms(), text, text_size);
		break;
	case ALERT_FLAPPING:
		evidence_flapping(wd, clock_now_ms(), text, text_size);
		break;
	default:
		break;
	}
}

/*
 * Whether no failure counts are available for the text of the `failures` alert, as after a restart.
 */
static bool lacks_failure_counts(const struct watched_monitor *wd)
{
	int64_t period_ms;

	return failure_share_applies(wd->w) && !partial_has_measured_share(wd->w) &&
	       (partial_has_critical_alert(wd->w) ||
		       failure_share_sum(wd->w, clock_now_ms(), &period_ms).failed == 0);
}

static const char *reason_code_of(
	const struct watched_monitor *wd, const struct watch_action *action)
{
	switch (action->kind) {
	case ALERT_UNDETERMINED:
		return action->severity == SEVERITY_CRITICAL
			       ? reason_code((enum reason)action->reason)
			       : "quorum.undetermined";
	case ALERT_FAILURES:
		return lacks_failure_counts(wd) && action->type == WATCH_CHANGE
			       ? reason_code(REASON_OK)
			       : "quorum.failures";
	case ALERT_FLAPPING:
		return "quorum.flapping";
	default:
		return reason_code((enum reason)action->reason);
	}
}

/* Whether a mass flip may have delayed this action. */
static bool mass_flip_applies(const struct watch_action *action)
{
	return action->kind == ALERT_DOWN && action->type != WATCH_CHANGE;
}

/* The result of evidence_monitor(), plus the memo for the alert's recipients. */
json_t *carry_out_monitor_json(const struct monitor *m)
{
	m = shown_monitor(m);
	json_t *out = evidence_monitor(m);

	if (m->memo)
		json_object_set_new(out, "memo", json_string(m->memo));
	return out;
}

static bool has_valid_down_vote(const struct watch *w, const struct watch_voter *voter)
{
	const struct vote *vote = &voter->scheduled;

	return vote->present && vote->verdict == VERDICT_DOWN &&
	       vote->revision == w->rule.revision && voter->excluded == EXCLUDED_NOT;
}

/*
 * If ACTION changes a down alert and has no reason, uses that of the newest down vote. The reason
 * of an outage can change without an event, and the votes may have expired since.
 */
static struct watch_action with_last_reason(const struct watch *w, struct watch_action action)
{
	const struct vote *last = NULL;

	if (action.type != WATCH_CHANGE || action.kind != ALERT_DOWN || action.reason != REASON_OK)
		return action;
	for (int i = 0; i < w->n_voters; i++) {
		const struct vote *vote = &w->voter[i].scheduled;
		if (has_valid_down_vote(w, &w->voter[i]) &&
			(!last || vote->ended_at_ms > last->ended_at_ms))
			last = vote;
	}
	if (last)
		action.reason = last->reason;
	return action;
}

/*
 * Adds the start of the failures to QUORUM. The start time of an `undetermined` alert cannot serve,
 * because the quorum may have been lost long before checks began to fail.
 */
static void add_failing_since(const struct watch *w, json_t *quorum)
{
	int64_t at_ms = watch_timing(w)->clock.failing.from_ms;

	if (at_ms == 0)
		at_ms = w->down ? w->down_since_ms : w->split_since_ms;
	if (at_ms != 0)
		json_object_set_new(quorum, FAILING_SINCE, json_time(clock_to_wall_ms(at_ms)));
}

static void add_facts_of_kind(
	struct watched_monitor *wd, const struct watch_action *action, struct alert_facts *facts)
{
	facts->unconfirmed = action->kind == ALERT_REGIONAL && wd->w->shared.informs_only;
	if (action->kind == ALERT_CERTIFICATE && action->type != WATCH_CLOSE) {
		facts->certificate = certificates_describe(wd);
		facts->unconfirmed = watch_certificate(wd->w)->is_unconfirmed;
	}
	if (action->kind == ALERT_FAILURES) {
		facts->unconfirmed =
			failure_share_of(wd->w)->has_alert && !partial_has_critical_alert(wd->w);
		facts->pattern = partial_has_measured_share(wd->w) ? PATTERN_PARTIAL_OUTAGE
								   : PATTERN_INTERMITTENT;
		facts->packet_loss = evidence_is_packet_loss(wd, clock_now_ms());
	}
	if (action->kind == ALERT_DOWN)
		facts->unconfirmed = wd->w->rule.witnessed && wd->is_excused;
	if (action->kind == ALERT_UNDETERMINED && action->severity == SEVERITY_CRITICAL)
		add_failing_since(wd->w, facts->quorum);
	if (action->type == WATCH_OPEN && action->reason == REASON_SLOW_UNUSUAL)
		facts->started_wall_ms =
			clock_to_wall_ms(baselines_slow_since_ms(wd, action->started_at_ms));
}

/* Collects the evidence for an action, and calls FN with it. */
static void call_with_facts(struct watched_monitor *wd, const struct monitor *m,
	const struct watch_action *decided,
	void (*fn)(struct alerts *a, const struct alert_facts *facts))
{
	const struct watch_action completed = with_last_reason(wd->w, *decided),
				  *action = &completed;
	int64_t now_ms = clock_now_ms(),
		last_round = action->rounds > 0 ? action->first_round + action->rounds - 1 : 0;
	char text[DETAIL_BYTES] = "";
	json_t *votes = evidence_votes_verbatim(wd, last_round, now_ms);
	struct alert_facts facts = {
		.kind = action->kind,
		.severity = action->severity,
		.subject = wd->id,
		.organization = m->organization,
		.monitor = carry_out_monitor_json(m),
		.started_wall_ms =
			action->started_at_ms ? clock_to_wall_ms(action->started_at_ms) : UNSET,
		.ended_wall_ms = action->ended_at_ms ? clock_to_wall_ms(action->ended_at_ms) : 0,
		.held_ms = action->held_ms,
		.worse_wall_ms =
			action->worse_since_ms ? clock_to_wall_ms(action->worse_since_ms) : 0,
		.is_relapse = action->is_relapse,
		.has_several_hosts =
			monitor_has_other_hosts(m) || m->request->addresses == ADDRESSES_ALL,
		.blocked = action->kind == ALERT_DOWN && evidence_blocked(wd, last_round, now_ms),
		/* A closing alert keeps what was observed during the failure. */
		.observed = action->type == WATCH_CLOSE
				    ? NULL
				    : evidence_observed(
					      wd, action->kind, action->reason, text, sizeof(text)),
		.quorum = evidence_quorum(wd, last_round, action->rounds, now_ms),
		.labels = carry_out_labels_json(m),
		.votes = votes,
		.mass_flip = mass_flip_applies(action) ? mass_flips_json(wd) : NULL,
	};

	write_alert_reason(wd, action, votes, text, sizeof(text));
	if (action->type != WATCH_CLOSE) {
		facts.regions = diagnosis_regions(wd, action->kind);
		facts.changes = diagnosis_changes(wd, action->kind);
	}
	if (action->type != WATCH_CLOSE && recheck_has_timed_out(wd->w))
		json_object_set_new(facts.quorum, RECHECK_TIMED_OUT, json_true());
	add_facts_of_kind(wd, action, &facts);
	facts.reason_code = reason_code_of(wd, action);
	facts.reason_text = text;
	if (action->type == WATCH_CHANGE &&
		strcmp(facts.reason_code, reason_code(REASON_OK)) == 0) {
		/* No vote gives a reason, so the alert keeps what was last seen. */
		json_decref(facts.observed);
		facts.observed = NULL;
		facts.reason_code = NULL;
	}
	fn(wd->v->c->alerts, &facts);
	if (action->type == WATCH_OPEN && alert_traits(action->kind)->outage) {
		traces_ask(wd, votes);
		if (check_traits(m->type)->needs_browser)
			pictures_ask(wd, &facts);
	}
	json_decref(facts.monitor);
	json_decref(facts.observed);
	json_decref(facts.certificate);
	json_decref(facts.quorum);
	json_decref(facts.labels);
	json_decref(facts.mass_flip);
	json_decref(facts.regions);
	json_decref(facts.changes);
	json_decref(votes);
}

static void raise_alert(struct alerts *a, const struct alert_facts *facts)
{
	(void)alerts_raise(a, facts);
}

static void promote_regional(struct alerts *a, const struct alert_facts *facts)
{
	alerts_promote(a, ALERT_REGIONAL, facts);
}

static void promote_undetermined(struct alerts *a, const struct alert_facts *facts)
{
	alerts_promote(a, ALERT_UNDETERMINED, facts);
}

/* The kind of the alert that ACTIONS convert into the down alert; ALERT_KIND_COUNT: none. */
static enum alert_kind promoted_kind(const struct watch_actions *actions)
{
	for (int i = 0; i < actions->n; i++) {
		if (actions->item[i].type == WATCH_CLOSE && actions->item[i].promoted)
			return actions->item[i].kind;
	}
	return ALERT_KIND_COUNT;
}

static void execute_action(struct watched_monitor *wd, const struct monitor *m,
	const struct watch_action *action, enum alert_kind promoted)
{
	if (action->explained) /* an alert about the probes already reports this */
		return;
	switch (action->type) {
	case WATCH_ORDER_BURST:
		order_burst(wd, action);
		break;
	case WATCH_ORDER_VOTER:
		send_order_to_voter(wd, action, action->voter);
		break;
	case WATCH_ORDER_SAMPLE:
		if (samples_try_charge(wd, action->voter, clock_now_ms()))
			send_order_to_voter(wd, action, action->voter);
		break;
	case WATCH_ASK_OPINIONS:
		second_opinions_ask(wd, action->first_opinion);
		break;
	case WATCH_STATE:
		change_state(wd, m, action);
		break;
	case WATCH_OPEN:
		if (action->kind != ALERT_DOWN || promoted == ALERT_KIND_COUNT)
			call_with_facts(wd, m, action, raise_alert);
		else
			call_with_facts(wd, m, action,
				promoted == ALERT_REGIONAL ? promote_regional
							   : promote_undetermined);
		break;
	case WATCH_CHANGE:
		call_with_facts(wd, m, action, alerts_change);
		break;
	case WATCH_CLOSE:
		if (action->kind == ALERT_SLOW && baselines_limit_has_risen(wd))
			alerts_withdraw(wd->v->c->alerts, ALERT_SLOW, &wd->id, CLOSED_LIMIT_RISEN);
		else if (action->kind == ALERT_REGIONAL && wd->w->explained)
			alerts_withdraw(
				wd->v->c->alerts, ALERT_REGIONAL, &wd->id, CLOSED_BY_PROBE_ALERT);
		else if (!action->promoted)
			call_with_facts(wd, m, action, alerts_resolve);
		break;
	}
	if ((action->type == WATCH_OPEN || action->type == WATCH_CHANGE) &&
		alert_traits(action->kind)->crosses_limit)
		forecasts_close_if_reached(wd->v->c->alerts, &wd->id);
}

struct alert_condition carry_out_get_subject_state(void *arg, const struct id *subject)
{
	const struct verdicts *v = arg;
	/* NULL for the alert of a probe or an objective. */
	struct watched_monitor *wd = verdicts_find(v, subject);
	const struct registered *entry = wd ? wd->entry : NULL;

	if (!entry)
		return (struct alert_condition){0};
	struct outage outage = outage_of(wd->w, v->started_at_ms, clock_now_ms());
	outage.in_maintenance = wd->maintained;
	outage.is_unattended = !outage.has_votes && wd->w->slot[ALERT_UNDETERMINED].open &&
			       drain_no_probe_in_service(wd);
	outage.distant = expiry_distant_kinds(wd);
	return (struct alert_condition){.outage = outage,
		.parent = parents_find_down_ancestor(wd),
		.name = shown_monitor(&entry->m)->name,
		.memo = shown_monitor(&entry->m)->memo,
		.remind_ms = entry->m.alert.remind_ms != UNSET ? entry->m.alert.remind_ms : 0};
}

/*
 * Updates the evidence of an alert that the watch does not decide, such as `differs` or `forecast`.
 * All such alerts are warnings. The reason changes only in a `differs` alert whose seats still
 * differ.
 */
static void refresh_unvoted_alert(struct watched_monitor *wd, enum alert_kind kind)
{
	struct alert_facts facts = {.kind = kind,
		.severity = SEVERITY_WARNING,
		.subject = wd->id,
		.monitor = carry_out_monitor_json(&wd->entry->m),
		.labels = carry_out_labels_json(&wd->entry->m),
		.started_wall_ms = UNSET};
	json_t *text =
		kind == ALERT_DIFFERS ? agreements_describe_difference(wd, &facts.votes) : NULL;

	facts.reason_code = text ? "same.differs" : NULL;
	facts.reason_text = json_string_value(text);
	alerts_update_evidence(wd->v->c->alerts, &facts);
	json_decref(facts.monitor);
	json_decref(facts.labels);
	json_decref(facts.votes);
	json_decref(text);
}

static void refresh_voted_alert(struct watched_monitor *wd, enum alert_kind kind,
	void (*fn)(struct alerts *, const struct alert_facts *))
{
	if (!wd->w->slot[kind].open)
		return;
	const struct watch_action action = {.type = WATCH_CHANGE,
		.kind = kind,
		.severity = wd->w->slot[kind].severity,
		.reason = watch_reason(wd->w, kind, clock_now_ms())};
	call_with_facts(wd, &wd->entry->m, &action, fn);
}

void carry_out_refresh_evidence(void *arg, enum alert_kind kind, const struct id *subject)
{
	struct watched_monitor *wd = verdicts_find(arg, subject);

	if (!wd || !wd->w || !wd->entry)
		return;
	if (kind >= ALERT_VOTED_COUNT)
		refresh_unvoted_alert(wd, kind);
	else
		refresh_voted_alert(wd, kind, alerts_update_evidence);
}

void carry_out_refresh_hosts(struct watched_monitor *wd)
{
	refresh_voted_alert(wd, ALERT_ADDRESSES, alerts_update_evidence_and_save);
}

void carry_out_report_hosts(struct watched_monitor *wd)
{
	refresh_voted_alert(wd, ALERT_ADDRESSES, alerts_change);
}

void carry_out_change(struct watched_monitor *wd, const struct watch_action *change)
{
	call_with_facts(wd, &wd->entry->m, change, alerts_change);
}

void carry_out_recheck(void *arg, const struct id *subject, int64_t at_ms)
{
	struct watched_monitor *wd = verdicts_find(arg, subject);

	if (!wd || !watch_notes(wd->w))
		return;
	recheck_request(wd->w, at_ms);
	verdicts_evaluate(wd);
}

static bool review_alerts_step(void *arg)
{
	struct verdicts *v = arg;

	return alerts_review(v->c->alerts, clock_wall_ms());
}

void carry_out_start_alert_review(struct verdicts *v)
{
	if (!v->reminders.waits)
		task_start(&v->reminders, v->c->loop, review_alerts_step, v);
}

/*
 * Records when the cause of each damped alert ended. If the watch does not know, as after a
 * restart, the alert keeps its stored time.
 */
static void record_cause_ends(const struct watched_monitor *wd)
{
	for (enum alert_kind kind = 0; kind < ALERT_VOTED_COUNT; kind++) {
		const struct damper *d = &wd->w->damper[kind];
		bool cause_is_present = wd->w->slot[kind].since_ms != 0;
		if (wd->w->slot[kind].open && (cause_is_present || d->holds))
			alerts_note_cause_end(wd->v->c->alerts, kind, &wd->id,
				cause_is_present ? 0 : d->fell_at_ms);
	}
}

void carry_out_actions(struct watched_monitor *wd, const struct watch_actions *actions)
{
	enum alert_kind promoted = promoted_kind(actions);

	for (int i = 0; i < actions->n; i++)
		execute_action(wd, &wd->entry->m, &actions->item[i], promoted);
	record_cause_ends(wd);
	if (wd->reported_hosts && !wd->w->slot[ALERT_ADDRESSES].open) {
		free(wd->reported_hosts);
		wd->reported_hosts = nullptr;
	}
	for (enum alert_kind kind = 0; kind < ALERT_VOTED_COUNT && wd->fails_differently; kind++)
		if (alert_traits(kind)->outage)
			refresh_voted_alert(wd, kind, alerts_update_evidence_and_save);
	wd->fails_differently = false;
}
