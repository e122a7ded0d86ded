// SPDX-License-Identifier: MIT
/* Describes watches as JSON, for alerts and for people: votes and their fates, the rule in words,
 * and what the probes found. Changes nothing. */
#include "coordinator/registry/mutes.h"
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/places.h"
#include "coordinator/verdicts/second_opinions.h"
#include "coordinator/verdicts/share_evidence.h"
#include "coordinator/verdicts/compact_result.h"

#include "coordinator/verdicts/baselines.h"
#include "coordinator/verdicts/browser_load.h"
#include "coordinator/verdicts/agreements.h"
#include "coordinator/verdicts/evidence_addresses.h"
#include "coordinator/verdicts/wait_reasons.h"
#include "coordinator/explain/json.h"
#include "coordinator/explain/redirect_notice.h"
#include "coordinator/explain/rule_words.h"
#include "coordinator/explain/target_addresses.h"
#include "proto/base/clock.h"
#include "proto/base/plural.h"
#include "quorate/duration.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <string.h>

#define REFUSALS_MAX 20

json_t *evidence_monitor(const struct monitor *m)
{
	char id[ID_TEXT_SIZE];

	return json_pack("{s:s, s:s, s:s, s:s, s:s?, s:s?}", "id", id_format(&m->id, id), "name",
		m->name, "type", check_kind_names[m->type], "target", m->target, "service",
		m->service, "external_id", m->external_id);
}

/* The newest result of probe KEY as a new reference; NULL: there is none. */
static json_t *result_of(const struct watched_monitor *wd, uint32_t key)
{
	int i = watch_find(wd->w, key);

	return i < 0 || !wd->evidence[i].compact
		       ? NULL
		       : compact_result_load(wd->evidence[i].compact, &wd->id);
}

/* The same for the voter I, with only what the check found. */
static json_t *findings_of(const struct watched_monitor *wd, int i)
{
	const char *compact = wd->evidence[i].compact;

	return compact ? compact_result_findings(compact, &wd->id) : NULL;
}

/* ---- votes */

static const char *const shown_members[] = {"detail", "address", "status", "value", "seen",
	"duration_ms", "phases", "certificate", "ping", "hops", "journey", "addresses", NULL};

/* Says why a vote did not count; NULL: it did. */
static const char *fate_why(const struct probe *probe, const struct watch_voter *voter,
	const struct vote *vote, enum fate fate)
{
	switch (fate) {
	case FATE_COUNTED:
		return NULL;
	case FATE_SAME_SEAT:
		return "its seat is already counted";
	case FATE_OUTVOTED:
		return "the other voters of its seat disagree";
	case FATE_STALE:
		return "too old";
	case FATE_ABSENT:
		return "nothing received";
	case FATE_OUTDATED:
		return "made for an earlier revision of the monitor";
	default:
		if (probe && !probe->token_hash)
			return "revoked";
		if (voter->excluded == EXCLUDED_REPLACED)
			return "quarantined, and another probe has its seat";
		if (voter->excluded == EXCLUDED_UNPROVEN)
			return "its seat has never reached the target";
		if (voter->excluded != EXCLUDED_NOT)
			return exclusion_names[voter->excluded];
		if (vote->present && vote->reason == REASON_INTERNAL_SELF_TEST)
			return exclusion_names[EXCLUDED_SELF_TEST];
		return vote->present ? reason_text_en((enum reason)vote->reason) : "excluded";
	}
}

static json_t *one_vote(const struct watched_monitor *wd, int i, const struct ballot *ballot,
	enum fate fate, int64_t now_ms)
{
	const struct watch_voter *voter = &wd->w->voter[i];
	const struct probe *probe = verdicts_voter(wd->v, voter->key);
	const struct vote *vote = &ballot->vote;
	json_t *out = json_pack("{s:s, s:s, s:i}", "probe", probe ? probe->name : "?", "region",
		probe ? probe->region : "?", "seat", ballot->seat);
	json_t *result = vote->present ? findings_of(wd, i) : NULL, *member;
	const char *why = fate_why(probe, voter, vote, fate);

	json_object_set_new(out, "verdict",
		vote->present ? json_string(verdict_names[vote->verdict]) : json_null());
	json_object_set_new(out, "reason",
		vote->present ? json_string(reason_code((enum reason)vote->reason)) : json_null());
	json_object_set_new(out, "at",
		vote->present ? json_time(clock_to_wall_ms(vote->started_at_ms)) : json_null());
	json_object_set_new(out, "age_ms",
		vote->present ? json_integer(now_ms - vote->ended_at_ms) : json_null());
	json_object_set_new(out, "fate", json_string(fate_names[fate]));
	if (probe && probe->organization)
		json_object_set_new(out, "private_to", json_string(probe->organization));
	if (why)
		json_object_set_new(out, "why", json_string(why));
	silent_votes_write(voter, fate, out);
	if ((member = second_opinions_of_vote(wd, voter->key, now_ms)))
		json_object_set_new(out, "second_opinion", member);
	for (int k = 0; shown_members[k]; k++) {
		if ((member = json_object_get(result, shown_members[k])))
			json_object_set(out, shown_members[k], member);
	}
	if (vote->reason == REASON_SLOW_UNUSUAL && (member = baselines_detail(wd, voter->key)))
		json_object_set_new(out, "detail", member);
	json_decref(result);
	return out;
}

static void count(const struct watched_monitor *wd, int64_t number, int64_t now_ms,
	struct ballot *ballots, enum fate *fates, struct tally *tally)
{
	const struct watch_rule *rule = &wd->w->rule;
	struct quorum_view view = {
		.revision = rule->revision, .now_ms = now_ms, .fresh_ms = watch_fresh_ms(rule)};

	watch_ballots(wd->w, number, ballots);
	quorum_count(&rule->quorum, &view, ballots, wd->w->n_voters, fates, tally);
}

/* Whether the votes of round NUMBER, as they count now, give the confirmed state of the monitor. */
static bool supports(const struct watched_monitor *wd, int64_t number, int64_t now_ms)
{
	struct ballot ballots[VOTERS_MAX];
	enum fate fates[VOTERS_MAX];
	enum decision decision;
	struct tally tally;

	count(wd, number, now_ms, ballots, fates, &tally);
	decision = quorum_decide(&wd->w->rule.quorum, &tally);
	return decision != DECISION_UNDETERMINED && (decision == DECISION_DOWN) == wd->w->down;
}

/*
 * An alert may open or close long after round NUMBER confirmed the state, and the votes of that round are stale by then. So the
 * newest votes take their place. If these do not give the state either, the round is counted as it was at the confirmation. An
 * alert whose severity has become unknown rests on the newest votes in any case.
 */
static void choose_votes(const struct watched_monitor *wd, int64_t *number, int64_t *now_ms)
{
	const struct watch *w = wd->w;
	bool unknown = w->down && w->slot[ALERT_DOWN].severity == SEVERITY_UNKNOWN;
	bool overwritten = *number < w->burst.first_round;

	if (*number == 0 || (!unknown && supports(wd, *number, *now_ms)))
		return;
	if (unknown || overwritten || supports(wd, 0, *now_ms))
		*number = 0;
	else
		*now_ms = w->decided_at_ms;
}

json_t *evidence_votes(const struct watched_monitor *wd, int64_t number, int64_t now_ms)
{
	struct ballot ballots[VOTERS_MAX];
	enum fate fates[VOTERS_MAX];
	json_t *list = json_array();
	struct tally tally;

	choose_votes(wd, &number, &now_ms);
	count(wd, number, now_ms, ballots, fates, &tally);
	for (int i = 0; i < wd->w->n_voters; i++)
		json_array_append_new(list, one_vote(wd, i, &ballots[i], fates[i], now_ms));
	return list;
}

bool evidence_blocked(const struct watched_monitor *wd, int64_t number, int64_t now_ms)
{
	struct ballot ballots[VOTERS_MAX];
	enum fate fates[VOTERS_MAX];
	struct tally tally;

	choose_votes(wd, &number, &now_ms);
	count(wd, number, now_ms, ballots, fates, &tally);
	for (int i = 0; i < wd->w->n_voters; i++)
		if (fates[i] == FATE_COUNTED && !vote_is_ban(&ballots[i].vote))
			return false;
	return tally.split == 0 && quorum_decide(&wd->w->rule.quorum, &tally) == DECISION_DOWN;
}

static json_t *json_tally(const struct tally *t)
{
	return json_pack("{s:i, s:i, s:i, s:i, s:i}", "down", t->down, "up", t->up, "warning",
		t->warning, "split", t->split, "absent", t->absent);
}

json_t *evidence_quorum(
	const struct watched_monitor *wd, int64_t number, int rounds, int64_t now_ms)
{
	const struct quorum_rule *rule = &wd->w->rule.quorum;
	struct ballot ballots[VOTERS_MAX];
	enum fate fates[VOTERS_MAX];
	struct tally tally;

	choose_votes(wd, &number, &now_ms);
	count(wd, number, now_ms, ballots, fates, &tally);
	return json_pack("{s:i, s:i, s:i, s:o, s:i, s:I}", "seats", rule->seats, "down", rule->down,
		"up", rule->up, "counted", json_tally(&tally), "rounds", rounds, "policy_revision",
		(json_int_t)wd->w->rule.revision);
}

/* How well the newest vote of voter I supports the open alert of KIND. 0: it does not. */
static int support_of(const struct watch *w, int i, enum fate fate, enum alert_kind kind)
{
	int rank = fate == FATE_COUNTED                              ? 3
		   : fate == FATE_SAME_SEAT || fate == FATE_OUTVOTED ? 2
								     : 1;

	if (kind == ALERT_CERTIFICATE && watch_leading_certificate(w))
		return watch_sees_certificate(w, i)
			       ? 3 * w->voter[i].scheduled.severity[THRESHOLD_CERTIFICATE] + rank
			       : 0;
	if (!alert_traits(kind)->crosses_limit)
		return rank;
	int above = w->voter[i].scheduled.severity[kind - ALERT_SLOW] - (int)w->slot[kind].severity;
	return above < 0 ? 0 : 2 * rank + (above == 0);
}

/* The result of the voter that found REASON and supports the alert of KIND best, as a new reference; NULL: there is none. */
static json_t *result_with(const struct watched_monitor *wd, enum alert_kind kind, int reason)
{
	enum fate fates[VOTERS_MAX];
	struct tally tally;
	int best = -1, best_support = 0;
	json_t *result;

	(void)watch_explain(wd->w, clock_now_ms(), fates, &tally);
	for (int i = 0; i < wd->w->n_voters; i++) {
		const struct vote *vote = &wd->w->voter[i].scheduled;
		int support = vote->present && vote->reason == reason && wd->evidence[i].compact
				      ? support_of(wd->w, i, fates[i], kind)
				      : 0;
		if (support > best_support) {
			best = i;
			best_support = support;
		}
	}
	if (best >= 0)
		return findings_of(wd, best);
	for (int i = 0; i < wd->w->n_voters && reason != REASON_OK; i++) {
		result = result_of(wd, wd->w->voter[i].key);
		if (evidence_addresses_show(result, (enum reason)reason))
			return result;
		json_decref(result);
	}
	return NULL;
}

json_t *evidence_observed(
	const struct watched_monitor *wd, enum alert_kind kind, int reason, char *text, size_t room)
{
	static const char *const members[] = {"address", "status", "value", "body_excerpt",
		"certificate", "ping", "dns", "hops", "journey", NULL};
	json_t *out = json_object(), *result = result_with(wd, kind, reason), *member;

	snprintf(text, room, "%s", reason_text_en((enum reason)reason));
	for (int k = 0; members[k]; k++) {
		member = json_object_get(result, members[k]);
		json_object_set(out, members[k], member ? member : json_null());
	}
	if ((member = json_object_get(result, "failed_requests")))
		json_object_set(out, "failed_requests", member);
	if ((member = json_object_get(result, "measures")))
		json_object_set(out, "measures", member);
	if ((member = json_object_get(result, "addresses")))
		json_object_set(out, "addresses", member);
	if ((member = json_object_get(result, "detail")))
		snprintf(text, room, "%s", json_string_value(member));
	evidence_addresses_text(result, (enum reason)reason, text, room);
	json_decref(result);
	return out;
}

/* ---- findings over a longer time */

static struct failure_sum count_failures(
	const struct watched_monitor *wd, int64_t now_ms, int64_t *period_ms)
{
	struct failure_sum all = {0, 0}, one;

	if (failure_share_applies(wd->w))
		return failure_share_sum(wd->w, now_ms, period_ms);
	*period_ms = wd->w->rule.failures.window_ms;
	for (int i = 0; i < wd->w->n_voters; i++) {
		one = watch_failures(wd->w, i, now_ms);
		all.checks += one.checks;
		all.failed += one.failed;
	}
	return all;
}

void evidence_failures(const struct watched_monitor *wd, int64_t now_ms, char *text, size_t room)
{
	int64_t period_ms;
	struct failure_sum all = count_failures(wd, now_ms, &period_ms);
	char period[DURATION_TEXT_SIZE];

	snprintf(text, room, SAY_FAILURES, all.failed, all.checks,
		duration_format(period_ms, period));
	if (all.failed > 0 && failure_share_applies(wd->w))
		share_evidence_append(wd, text, room);
}

void evidence_flapping(const struct watched_monitor *wd, int64_t now_ms, char *text, size_t room)
{
	char window[DURATION_TEXT_SIZE];
	int changes = watch_changes(wd->w, now_ms);

	/* The changes are not stored, so a restart loses their number. */
	if (changes < 2)
		snprintf(text, room, SAY_FLAPPED_UNCOUNTED);
	else
		snprintf(text, room, SAY_FLAPPED, changes,
			duration_format(wd->w->rule.flap_window_ms, window));
}

/* ---- explain */

static json_t *explain_failures(const struct watched_monitor *wd, int64_t now_ms)
{
	int64_t period_ms;
	struct failure_sum all = count_failures(wd, now_ms, &period_ms);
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
		duration_format(watch_calm_ms(&wd->w->rule), calm));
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
	json_t *result = result_of(wd, verdicts_witness_probe.key), *out;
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
	char words[RESTRICTION_TEXT_SIZE], remedy[RESTRICTION_TEXT_SIZE];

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
			json_t *full = browser_load_explain(v, probe, m);
			if (full)
				json_array_append_new(out, full);
			continue;
		}
		json_array_append_new(
			out, json_pack("{s:s, s:s, s:s, s:s}", "probe", probe->name, "region",
				     probe->region, "why",
				     restriction_text(restriction, &probe->announced, m, words),
				     "remedy", restriction_remedy(restriction, m, remedy)));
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
		json_sprintf("muted until %s: alerts open, but nobody is notified", until));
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
		"decision", decision_names[decision], "tally", json_tally(&tally), "votes",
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
	json_t *addresses = target_addresses_words(json_object_get(out, "votes"));
	if (addresses)
		json_object_set_new(out, "different_addresses", addresses);
	redirect_notice_add(out, &entry->m, json_object_get(out, "votes"));
	json_t *unproven = unproven_explain(wd);
	if (unproven)
		json_object_set_new(out, "unproven", unproven);
	json_t *agreement = agreement_evidence_explain(wd, now_ms);
	if (agreement)
		json_object_set_new(out, "agreement", agreement);
	if (entry->m.quorum.second_opinion == SECOND_OPINION_ON)
		json_object_set_new(out, "second_opinion", second_opinions_explain(wd));
	return out;
}

json_t *verdicts_results(struct verdicts *v, const struct id *monitor)
{
	struct watched_monitor *wd = verdicts_find(v, monitor);
	json_t *list = json_array(), *result;

	for (int i = 0; wd && i < wd->w->n_voters; i++) {
		const struct probe *probe = verdicts_voter(v, wd->w->voter[i].key);
		if (!probe || !(result = result_of(wd, probe->key)))
			continue;
		json_object_set_new(result, "probe", json_string(probe->name));
		json_object_set_new(result, "region", json_string(probe->region));
		json_array_append_new(list, result);
	}
	return list;
}

void verdicts_each_result(
	struct verdicts *v, const struct id *monitor, voter_result_fn fn, void *arg)
{
	const struct watched_monitor *wd = verdicts_find(v, monitor);

	for (int i = 0; wd && i < wd->w->n_voters; i++) {
		const struct probe *probe = verdicts_voter(v, wd->w->voter[i].key);
		struct expanded_result read;
		if (!probe || !wd->evidence[i].compact)
			continue;
		compact_result_read(wd->evidence[i].compact, monitor, &read);
		fn(arg, probe->name, probe->region, &read.result);
		expanded_result_clear(&read);
	}
}
