// SPDX-License-Identifier: MIT
/* Explains the state of a monitor as JSON: the rule in words, the votes, and all that holds an
 * alert back. Changes nothing. */
#include "coordinator/verdicts/internal.h"
#include "coordinator/registry/remedies.h"
#include "coordinator/verdicts/shown_state.h"

#include "coordinator/explain/json.h"
#include "coordinator/explain/redirect_notice.h"
#include "coordinator/explain/rule_words.h"
#include "coordinator/explain/target_addresses.h"
#include "coordinator/registry/mutes.h"
#include "coordinator/verdicts/thresholds/agreements.h"
#include "coordinator/verdicts/thresholds/baselines.h"
#include "coordinator/verdicts/probes/browser_load.h"
#include "coordinator/verdicts/probes/places.h"
#include "coordinator/verdicts/outage/second_opinions.h"
#include "coordinator/verdicts/views/wait_reasons.h"
#include "proto/base/clock.h"
#include "proto/base/member.h"
#include "proto/base/plural.h"
#include "proto/base/text.h"
#include "proto/monitor/host_list.h"
#include "quorate/duration.h"

#include <stdio.h>
#include <string.h>

#define REFUSALS_MAX 20

static json_t *explain_failures(const struct watched_monitor *wd, int64_t now_ms)
{
	int64_t period_ms;
	struct failure_sum all = evidence_count_failures(wd, now_ms, &period_ms);
	char window[DURATION_TEXT_SIZE], words[RULE_WORDS_SIZE];

	if (wd->w->rule.failures.window_ms == 0 && all.failed == 0)
		return json_null();
	evidence_failures(wd, now_ms, words, sizeof(words));
	return json_pack("{s:s, s:i, s:i, s:s}", "window", duration_format(period_ms, window),
		"checks", all.checks, "failed", all.failed, "words", words);
}

static json_t *explain_flapping(const struct watched_monitor *wd, int64_t now_ms)
{
	char words[RULE_WORDS_SIZE], calm[DURATION_TEXT_SIZE];
	size_t used;

	if (!wd->w->flapping)
		return json_null();
	evidence_flapping(wd, now_ms, words, sizeof(words));
	used = strlen(words);
	snprintf(words + used, sizeof(words) - used,
		": one flapping alert covers them, until the state has been stable for %s",
		duration_format(watch_hold_down_ms(&wd->w->rule), calm));
	return json_pack("{s:i, s:s}", "changes", watch_changes(wd->w, now_ms), "words", words);
}

static json_t *explain_burst(const struct watched_monitor *wd, int64_t now_ms)
{
	const struct burst *b = &wd->w->burst;

	if (b->goal == BURST_NONE)
		return json_null();
	return json_pack("{s:s, s:i, s:I, s:I}", "goal", b->goal == BURST_DOWN ? "down" : "up",
		"rounds", b->rounds, "first_round", (json_int_t)b->first_round, "running_ms",
		(json_int_t)(now_ms - b->started_at_ms));
}

static bool is_witnessed(const struct watched_monitor *wd)
{
	return check_traits(wd->entry->m.type)->witnessed;
}

/* The same for a job that reports by itself. */
static json_t *explain_job(const struct watched_monitor *wd, enum decision decision)
{
	json_t *result = evidence_result(wd, verdicts_local_probe.key), *out;
	const char *detail = json_string_value(json_object_get(result, "detail"));

	out = detail ? json_sprintf("%s: %s.", decision == DECISION_DOWN ? "DOWN" : "UP", detail)
		     : json_string("PENDING: the job has not reported its completion yet.");
	json_decref(result);
	return out;
}

/* The decision as a complete sentence. */
static json_t *explain_sentence(
	const struct watched_monitor *wd, enum decision decision, const struct tally *t)
{
	const struct quorum_rule *rule = &wd->w->rule.quorum;

	if (is_witnessed(wd))
		return explain_job(wd, decision);
	if (wd->w->n_voters == 0)
		return json_string("No registered probe is eligible: this monitor is not checked.");
	switch (decision) {
	case DECISION_DOWN:
		if (wd->w->opinions && wd->w->opinions->overruled)
			return json_sprintf("NOT CONFIRMED: %d of %d seats say down, but second "
					    "opinions leave fewer than the %d that are needed.",
				t->down, rule->seats, rule->down);
		if (wd->w->is_disputed)
			return json_sprintf(
				"NOT CONFIRMED: %d of %d seats say down, but another seat "
				"reaches the target.",
				t->down, rule->seats);
		return json_sprintf("DOWN: %d of %d seats say down, %d %s needed.%s", t->down,
			rule->seats, rule->down, PLURAL(rule->down, "is", "are"),
			evidence_blocked(wd, 0, clock_now_ms())
				? " All seats are refused, so the probes may be blocked."
				: "");
	case DECISION_UP:
	case DECISION_DEGRADED:
		if (shown_state_is_partial(wd))
			return json_sprintf(
				"DEGRADED: some requests fail, although %d of %d seats say up at present.",
				t->up + t->warning, rule->seats);
		return json_sprintf("%s: %d of %d seats say up (%d of them with a warning), %d %s "
				    "needed, and %d say down, fewer than %d.",
			decision == DECISION_UP ? "UP" : "DEGRADED", t->up + t->warning,
			rule->seats, t->warning, rule->up, PLURAL(rule->up, "is", "are"), t->down,
			rule->down);
	default:
		if (quorum_decide(rule, t) != DECISION_UNDETERMINED)
			return json_sprintf(
				"UNDETERMINED: %d of %d seats say up and %d say down, but others that said down are silent, and "
				"silence does not end an outage.",
				t->up + t->warning, rule->seats, t->down);
		return json_sprintf("UNDETERMINED: %d of %d seats say down (%d are needed), %d say "
				    "up (%d are needed), %d are absent, %d split.",
			t->down, rule->seats, rule->down, t->up + t->warning, rule->up, t->absent,
			t->split);
	}
}

/* What would change the decision. That says nothing about silent seats which prevent a recovery:
 * they are not in the tally, and "holding" lists them. */
static json_t *explain_outlook(
	const struct watched_monitor *wd, enum decision decision, const struct tally *tally)
{
	const struct quorum_rule *rule = &wd->w->rule.quorum;

	if (wd->w->n_voters == 0 || is_witnessed(wd) || quorum_decide(rule, tally) != decision)
		return json_array();
	return outlook_json(rule, tally);
}

/* When the decision will change if no new vote arrives, and to what; JSON null: it will not. */
static json_t *explain_silence(
	const struct watched_monitor *wd, enum decision decision, int64_t now_ms)
{
	int64_t first_ms = INT64_MAX;
	enum decision then = decision;

	for (int i = 0; i < wd->w->n_voters && !is_witnessed(wd); i++) {
		const struct vote *vote = &wd->w->voter[i].scheduled;
		int64_t at_ms = vote->ended_at_ms + watch_fresh_ms(&wd->w->rule) + 1;
		struct tally tally;
		if (!vote->present || at_ms <= now_ms || at_ms >= first_ms ||
			watch_explain(wd->w, at_ms, NULL, &tally) == decision)
			continue;
		first_ms = at_ms;
		then = watch_explain(wd->w, at_ms, NULL, &tally);
	}
	if (first_ms == INT64_MAX)
		return json_null();
	return json_pack("{s:s, s:o, s:o}", "to", decision_names[then], "at",
		json_time(clock_to_wall_ms(first_ms)), "words",
		json_sprintf("without any newer result it is %s in %d s", decision_words[then],
			(int)((first_ms - now_ms + 999) / 1000)));
}

/* What is needed besides the votes before the state changes. */
static json_t *explain_confirmation(const struct watched_monitor *wd)
{
	const struct watch_rule *rule = &wd->w->rule;
	char gap[DURATION_TEXT_SIZE];

	if (is_witnessed(wd))
		return json_string("a report of the job takes effect immediately");
	duration_format(rule->gap_ms, gap);
	if (rule->rounds == 0)
		return json_sprintf(
			"a change of state is confirmed by two scheduled checks, at least %s apart",
			gap);
	if (rule->rounds == 1)
		return json_string("a change of state is confirmed by one more round of checks");
	return json_sprintf(
		"a change of state is confirmed by %d rounds of checks, started %s apart",
		rule->rounds, gap);
}

/* Lists the probes that would have a seat by region and organization, but cannot check this
 * monitor, with the reason. It explains why a seat is empty. */
static json_t *explain_refusals(const struct verdicts *v, const struct monitor *m)
{
	const struct watched_monitor *wd = verdicts_find(v, &m->id);
	bool has_empty_seat = wd && wd->n_seats < wd->w->rule.quorum.seats;
	struct registry *r = v->c->registry;
	json_t *out = json_array();
	char words[RESTRICTION_TEXT_SIZE], remedy[RESTRICTION_REMEDY_SIZE];

	for (const struct probe *probe = NULL; (probe = registry_next_probe(r, probe));) {
		enum restriction restriction = registry_serves(r, probe, m)
						       ? registry_restriction(probe, m)
						       : RESTRICTION_NONE;
		if (json_array_size(out) == REFUSALS_MAX)
			break;
		if (has_empty_seat && probe->joined_wall_ms == UNSET &&
			registry_eligible(r, probe, m)) {
			json_array_append_new(out,
				json_pack("{s:s, s:s, s:s, s:s}", "probe", probe->name, "region",
					probe->region, "why", "has not joined yet", "remedy", ""));
			continue;
		}
		if (restriction == RESTRICTION_NONE) {
			json_t *other = browser_load_explain(v, probe, m);
			if (other || (wd && (other = unreachable_explain(wd, probe))))
				json_array_append_new(out, other);
			continue;
		}
		struct one_host room;
		const struct monitor *host = registry_restricted_host(probe, m, &room);
		json_array_append_new(out,
			json_pack("{s:s, s:s, s:s, s:s}", "probe", probe->name, "region",
				probe->region, "why",
				restriction_text(restriction, &probe->announced, host, words),
				"remedy", remedy_for_restriction(r, restriction, host, remedy)));
	}
	return out;
}

static json_t *explain_alerts(const struct verdicts *v, const struct id *monitor)
{
	json_t *out = json_array();

	for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++) {
		const char *case_id = alerts_case(v->c->alerts, kind, monitor);
		if (case_id)
			json_array_append_new(out, json_string(case_id));
	}
	return out;
}

/* Of the alert that is open about it. */
static json_t *explain_paths(const struct verdicts *v, const struct id *monitor)
{
	json_t *paths = alerts_paths(v->c->alerts, monitor);

	return paths ? paths : json_null();
}

static json_t *explain_dismissed(const struct verdicts *v, const struct id *monitor)
{
	json_t *out = json_array();

	for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++) {
		const char *case_id = alerts_dismissed_case(v->c->alerts, kind, monitor);
		if (case_id && !alert_traits(kind)->close_accepts)
			json_array_append_new(out, json_string(case_id));
	}
	return out;
}

/* Says why a paused monitor is not checked. */
static json_t *paused_sentence(const struct registered *entry)
{
	const struct pause *p = registry_longest_pause(entry);
	char until[TIME_TEXT_SIZE] = "it is resumed";

	if (!p || (!entry->m.enabled && p->until_wall_ms != UNSET))
		return json_string("PAUSED by its definition (enabled: false): it is not checked.");
	if (p->until_wall_ms != UNSET)
		time_format(p->until_wall_ms, until);
	return json_sprintf("PAUSED by %s until %s: it is not checked.%s%s", p->by, until,
		p->reason ? " Reason: " : "", p->reason ? p->reason : "");
}

static json_t *explain_paused(struct verdicts *v, const struct registered *entry)
{
	int64_t since_wall_ms;
	enum monitor_state state = verdicts_state(v, &entry->m.id, &since_wall_ms);

	return json_pack("{s:o, s:s, s:o, s:[], s:[], s:b, s:o}", "monitor",
		evidence_monitor(&entry->m), "state", monitor_state_names[state], "since",
		json_time(since_wall_ms), "votes", "alerts", "held", false, "sentence",
		paused_sentence(entry));
}

static json_t *explain_maintenance(struct verdicts *v, const struct id *monitor)
{
	json_t *out = verdicts_maintenance(v, monitor);

	return out ? out : json_null();
}

/* The reason and the author are left out, since the mute may be one of the operator. */
static json_t *explain_mute(struct verdicts *v, const struct monitor *m)
{
	const struct mute *mute = registry_mute_of(v->c->registry, m, clock_wall_ms());
	char id[ID_TEXT_SIZE], until[TIME_TEXT_SIZE];

	if (!mute)
		return json_null();
	time_format(mute->to_wall_ms, until);
	return json_pack("{s:s, s:s, s:b, s:o}", "id", id_format(&mute->id, id), "until", until,
		"alone",
		mute->about.monitors.n == 1 && mute->about.services.n + mute->about.labels.n == 0,
		"words",
		json_sprintf("muted until %s: alerts open, but %s notified", until,
			mute->own_side ? "the organization is not" : "nobody is"));
}

/* The registry knows the probes' limits only for a literal address. For a name, a vote has the
 * address as `forbidden`. */
static json_t *explain_address_remedy(struct registry *r, const struct monitor *m, json_t *votes)
{
	char remedy[RESTRICTION_REMEDY_SIZE];
	const json_t *vote;
	size_t i;

	json_array_foreach (votes, i, vote) {
		const char *address = member_text(vote, "forbidden"), *why;
		struct cidr parsed;

		if (text_same(member_text(vote, "reason"), reason_code(REASON_INTERNAL_POLICY)) &&
			address && cidr_parse(address, &parsed, &why) == 0)
			return json_string(remedy_for_target(r, m, address, remedy));
	}
	return NULL;
}

json_t *verdicts_explain(struct verdicts *v, const struct id *monitor)
{
	struct watched_monitor *wd = verdicts_find(v, monitor);
	const struct registered *entry = registry_monitor(v->c->registry, monitor);
	int64_t now_ms = clock_now_ms(), since_wall_ms;
	enum monitor_state state;
	enum decision decision;
	struct tally tally;

	if (!entry)
		return NULL;
	if (!wd)
		return explain_paused(v, entry);
	decision = watch_explain(wd->w, now_ms, NULL, &tally);
	state = verdicts_state(v, monitor, &since_wall_ms);
	json_t *out = json_pack(
		"{s:o, s:s, s:o, s:o, s:s, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, "
		"s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:b, s:o}",
		"monitor", evidence_monitor(&entry->m), "state", monitor_state_names[state],
		"since", json_time(since_wall_ms), "rule",
		rule_json(&wd->w->rule.quorum, &entry->m,
			registry_seat_domain(v->c->registry, &entry->m)),
		"decision", decision_names[decision], "tally", evidence_tally(&tally), "votes",
		evidence_votes(wd, 0, now_ms), "quarantine", quarantine_explain(wd), "self_test",
		unjudged_voters_explain(wd), "refusals", explain_refusals(v, &entry->m), "burst",
		explain_burst(wd, now_ms), "failures", explain_failures(wd, now_ms), "flapping",
		explain_flapping(wd, now_ms), "unusual", baselines_explain(wd), "held_back",
		parents_explain(wd), "maintenance", explain_maintenance(v, monitor), "mute",
		explain_mute(v, &entry->m), "holding", wait_reasons_explain(wd, now_ms), "outlook",
		explain_outlook(wd, decision, &tally), "without_news",
		explain_silence(wd, decision, now_ms), "confirmation", explain_confirmation(wd),
		"alerts", explain_alerts(v, monitor), "closed_by_hand",
		explain_dismissed(v, monitor), "paths", explain_paths(v, monitor), "held",
		wd->w->held, "sentence", explain_sentence(wd, decision, &tally));
	places_explain(wd, out);
	diagnosis_explain(wd, out);
	json_t *addresses = monitor_has_other_hosts(&entry->m)
				    ? NULL
				    : target_addresses_words(json_object_get(out, "votes"));
	if (addresses)
		json_object_set_new(out, "different_addresses", addresses);
	redirect_notice_add(out, &entry->m, json_object_get(out, "votes"));
	json_t *remedy =
		explain_address_remedy(v->c->registry, &entry->m, json_object_get(out, "votes"));
	if (remedy)
		json_object_set_new(out, "address_remedy", remedy);
	json_t *unproven = unproven_explain(wd);
	if (unproven)
		json_object_set_new(out, "unproven", unproven);
	json_t *agreement = agreement_evidence_explain(wd, now_ms);
	if (agreement)
		json_object_set_new(out, "agreement", agreement);
	if (entry->m.quorum.second_opinion == OPTION_TRUE)
		json_object_set_new(out, "second_opinion", second_opinions_explain(wd));
	return out;
}
