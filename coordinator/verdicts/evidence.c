// SPDX-License-Identifier: MIT
/* Describes the evidence of a watch as JSON: its votes with their fates, and what the probes found. */
#include "coordinator/core/partial/packet_loss.h"
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/outage/second_opinions.h"
#include "coordinator/verdicts/partial/share_evidence.h"
#include "coordinator/verdicts/compact_result.h"

#include "coordinator/verdicts/thresholds/baselines.h"
#include "coordinator/verdicts/views/evidence_addresses.h"
#include "coordinator/verdicts/views/failed_response.h"
#include "coordinator/explain/json.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <stdlib.h>

json_t *evidence_monitor(const struct monitor *m)
{
	char id[ID_TEXT_SIZE];
	json_t *others = m->request->other_hosts.n > 0 ? json_array() : NULL;

	for (size_t i = 0; i < m->request->other_hosts.n; i++)
		json_array_append_new(others, json_string(m->request->other_hosts.item[i]));
	return json_pack("{s:s, s:s, s:s, s:s, s:o*, s:s?, s:s?}", "id", id_format(&m->id, id),
		"name", m->name, "type", check_kind_names[m->type], "target", m->target,
		"other_hosts", others, "service", m->service, "external_id", m->external_id);
}

json_t *evidence_result(const struct watched_monitor *wd, uint32_t key)
{
	int i = watch_find(wd->w, key);

	return i < 0 || !wd->evidence[i].compact
		       ? NULL
		       : compact_result_load(wd->evidence[i].compact, &wd->id);
}

void evidence_clear(struct watched_monitor *wd, struct evidence *e)
{
	free(e->compact);
	diagnosis_clear(wd, &e->diagnosis);
}

/* ---- votes */

static const char *const shown_members[] = {"detail", "address", "reported_by", "forbidden",
	"status", "value", "seen", "duration_ms", "phases", "certificate", "ping", "hops",
	"journey", "addresses"};

/* Says why a vote did not count; NULL: it did. */
static const char *fate_why(const struct probe *probe, const struct watch_voter *voter,
	const struct vote *vote, enum fate fate)
{
	switch (fate) {
	case FATE_COUNTED:
		return NULL;
	case FATE_SAME_SEAT:
		return "another probe already counts for its location";
	case FATE_OUTVOTED:
		return "the other probes of its location disagree";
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
			return "quarantined, and another probe votes instead";
		if (voter->excluded == EXCLUDED_UNPROVEN)
			return "its location has never reached the target";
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
	json_t *member;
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
	member = vote->reason == REASON_SLOW_UNUSUAL ? baselines_vote_detail_json(wd, voter->key)
						     : NULL;
	size_t first = member != NULL; /* this detail replaces that of the result */
	if (member)
		json_object_set_new(out, "detail", member);
	char *findings = vote->present && wd->evidence[i].compact
				 ? compact_result_pick(wd->evidence[i].compact, &wd->id,
					   shown_members + first, ARRAY_LEN(shown_members) - first)
				 : NULL;
	if (findings)
		json_object_set_new_nocheck(out, WIRE_VERBATIM, json_string_nocheck(findings));
	free(findings);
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

json_t *evidence_votes_verbatim(const struct watched_monitor *wd, int64_t number, int64_t now_ms)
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

json_t *evidence_votes(const struct watched_monitor *wd, int64_t number, int64_t now_ms)
{
	json_t *verbatim = evidence_votes_verbatim(wd, number, now_ms);
	char *text = wire_tree(verbatim);
	json_t *votes = json_loads(text, 0, NULL);

	json_decref(verbatim);
	free(text);
	return votes;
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

json_t *evidence_tally(const struct tally *t)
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
		"up", rule->up, "counted", evidence_tally(&tally), "rounds", rounds,
		"policy_revision", (json_int_t)wd->w->rule.revision);
}

/* ---- what was observed */

/* An alert has the first ones even if they are null, and the next ones if they are set. It only derives other members from the rest. */
#define ALWAYS_OBSERVED 9
#define OBSERVED        13
static const char *const observed_members[] = {"address", "status", "value", "body_excerpt",
	"certificate", "ping", "dns", "hops", "journey", "failed_requests", "measures", "addresses",
	"response_headers", "detail", "verdict", "monitor_revision", "resolved"};

/* These members of the result COMPACT. Parsing all of it would take longer. */
static json_t *findings_of(const struct watched_monitor *wd, const char *compact)
{
	char *members = compact_result_pick(
		compact, &wd->id, observed_members, ARRAY_LEN(observed_members));
	char *text = mem_printf("{%s}", members ? members : "");
	json_t *findings = json_loads(text, 0, NULL);

	free(text);
	free(members);
	return findings;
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
		/* Voters may report different hosts, and the newest vote has made the quorum. */
		if (support > best_support ||
			(kind == ALERT_ADDRESSES && support > 0 && support == best_support &&
				vote->ended_at_ms > wd->w->voter[best].scheduled.ended_at_ms)) {
			best = i;
			best_support = support;
		}
	}
	if (best >= 0)
		return findings_of(wd, wd->evidence[best].compact);
	for (int i = 0; i < wd->w->n_voters && reason != REASON_OK; i++) {
		result = evidence_result(wd, wd->w->voter[i].key);
		if (evidence_addresses_have_reason(result, (enum reason)reason))
			return result;
		json_decref(result);
	}
	return NULL;
}

static void copy_observed(json_t *out, const json_t *result, size_t first)
{
	for (size_t k = first; k < OBSERVED; k++) {
		json_t *member = json_object_get(result, observed_members[k]);
		if (member || k < ALWAYS_OBSERVED)
			json_object_set(out, observed_members[k], member ? member : json_null());
		else
			json_object_del(out, observed_members[k]);
	}
}

/* The failure that a success has replaced last, if it is of this revision; a new reference. */
static json_t *replaced_failure(const struct watched_monitor *wd)
{
	json_t *result = wd->last_failure ? findings_of(wd, wd->last_failure) : NULL;

	if (value_int(result, "monitor_revision", UNSET) == wd->entry->m.revision)
		return result;
	json_decref(result);
	return NULL;
}

json_t *evidence_observed(
	const struct watched_monitor *wd, enum alert_kind kind, int reason, char *text, size_t room)
{
	json_t *out = json_object(), *result = result_with(wd, kind, reason), *member;
	bool lacks_failure = kind == ALERT_FAILURES && (!result || reason == REASON_OK);

	snprintf(text, room, "%s", reason_text_en((enum reason)reason));
	copy_observed(out, result, 0);
	if ((member = json_object_get(result, "detail")))
		snprintf(text, room, "%s", json_string_value(member));
	evidence_addresses_format_reason(result, (enum reason)reason, text, room);
	/* The newest votes of a partial outage may all be successes, and its cause needs the address. */
	if (!result && kind == ALERT_FAILURES && (result = result_with(wd, kind, REASON_OK)) &&
		(member = json_object_get(result, "address")))
		json_object_set(out, "address", member);
	json_t *failure = lacks_failure ? replaced_failure(wd) : NULL;

	/* The address stays, because it decides which alerts wake together. */
	if (failure)
		copy_observed(out, failure, 1);
	failed_response_describe(wd, failure ? failure : result, out);
	json_decref(failure);
	json_decref(result);
	return out;
}

/* ---- findings over a longer time */

struct failure_sum evidence_count_failures(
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

bool evidence_is_packet_loss(const struct watched_monitor *wd, int64_t now_ms)
{
	int64_t period_ms;
	struct failure_sum all = evidence_count_failures(wd, now_ms, &period_ms);

	/* With heavy loss, a few checks get no reply at all. */
	return !partial_has_measured_share(wd->w) &&
	       packet_loss_seats(wd->w, PACKET_LOSS_OPENS, now_ms) > 0 &&
	       all.failed <= all.checks / 5;
}

void evidence_failures(const struct watched_monitor *wd, int64_t now_ms, char *text, size_t room)
{
	int64_t period_ms;
	struct failure_sum all = evidence_count_failures(wd, now_ms, &period_ms);
	char period[DURATION_TEXT_SIZE];

	if (partial_has_measured_share(wd->w)) {
		share_evidence_format_partial_outage(wd, text, room);
		return;
	}
	if (evidence_is_packet_loss(wd, now_ms)) {
		int lossy = packet_loss_seats(wd->w, PACKET_LOSS_OPENS, now_ms);
		char share[16];
		snprintf(share, sizeof(share), "%d %%", packet_loss_percent(wd->w));
		snprintf(text, room, SAY_LASTING_LOSS, share, lossy, wd->w->rule.quorum.seats);
		return;
	}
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

json_t *verdicts_results(struct verdicts *v, const struct id *monitor)
{
	struct watched_monitor *wd = verdicts_find(v, monitor);
	json_t *list = json_array(), *result;

	for (int i = 0; wd && i < wd->w->n_voters; i++) {
		const struct probe *probe = verdicts_voter(v, wd->w->voter[i].key);
		if (!probe || !(result = evidence_result(wd, probe->key)))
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
