// SPDX-License-Identifier: MIT
#include "coordinator/core/failover/lease.h"

#include "coordinator/core/watch.h"
#include "quorate/minmax.h"

#include <string.h>

/*
 * A takeover waits half a second longer than a lease lasts. So two runs are never active together,
 * even if their clocks drift apart by that much in five seconds.
 *
 * A hung loop is noticed after 4 s. For comparison, the longest iteration of a busy loop with
 * 100,000 monitors takes 0.2 s of processor time.
 */
const struct lease_rules lease_rules_standard = {
	.beat_ms = 500,
	.valid_ms = 5000,
	.unchanged_ms = 5500,
	.timely_beat_ms = 1000,
	.timely_beats_needed = 8,
	.stall_ms = 1000,
	.hang_beats = 8,
};

void lease_init(struct lease *l, const struct lease_rules *rules, const struct id *boot)
{
	memset(l, 0, sizeof(*l));
	l->rules = rules;
	l->boot = *boot;
	l->valid_until_ms = INT64_MIN / 2;
	l->may_increment = true;
}

void lease_forget_observations(struct lease *l)
{
	l->n_seen = 0;
}

bool lease_is_valid(const struct lease *l, int64_t now_ms)
{
	return now_ms < l->valid_until_ms;
}

bool lease_check_main_loop(struct lease *l, int64_t turned_at_ms, int64_t now_ms)
{
	bool was_frozen = now_ms - l->loop_checked_at_ms > l->rules->stall_ms;
	bool is_about_to_hang =
		turned_at_ms == l->turned_at_ms && l->stalled_beats + 1 == l->rules->hang_beats;

	l->loop_checked_at_ms = now_ms;
	l->may_increment = now_ms - turned_at_ms <= l->rules->stall_ms;
	l->awaits_loop = !l->may_increment && (was_frozen || (is_about_to_hang && !l->awaits_loop));
	if (l->awaits_loop)
		return false;
	l->stalled_beats = turned_at_ms == l->turned_at_ms ? l->stalled_beats + 1 : 0;
	l->turned_at_ms = turned_at_ms;
	return true;
}

bool lease_may_increment(const struct lease *l)
{
	return l->may_increment;
}

bool lease_is_loop_hung(const struct lease *l)
{
	return l->stalled_beats >= l->rules->hang_beats;
}

/* ---- observing the other runs */

static const struct lease_seen *find_seen(const struct lease_seen *seen, int n, const struct id *b)
{
	for (int i = 0; i < n; i++)
		if (id_equal(&seen[i].run.boot, b))
			return &seen[i];
	return NULL;
}

static void observe_other_runs(
	struct lease *l, const struct lease_table *table, bool is_timely, int64_t now_ms)
{
	struct lease_seen before[LEASE_RUNS_MAX];
	int n = l->n_seen;

	memcpy(before, l->seen, sizeof(before));
	l->n_seen = 0;
	for (int i = 0; i < table->n_runs; i++) {
		const struct lease_run *run = &table->run[i];
		struct lease_seen *now = &l->seen[l->n_seen];
		/* The order of the rows rarely changes, so try the same index first. */
		const struct lease_seen *old = &before[l->n_seen];
		if (l->n_seen >= n || !id_equal(&old->run.boot, &run->boot))
			old = find_seen(before, n, &run->boot);
		if (id_equal(&run->boot, &l->boot))
			continue;
		if (old && old->run.beat == run->beat) {
			*now = *old;
			now->timely_beats += is_timely;
		} else {
			*now = (struct lease_seen){*run, now_ms, 0};
		}
		l->n_seen++;
	}
}

static bool has_run(const struct lease_table *table, const struct id *boot)
{
	for (int i = 0; i < table->n_runs; i++)
		if (id_equal(&table->run[i].boot, boot))
			return true;
	return false;
}

bool lease_record_beat(
	struct lease *l, const struct lease_table *table, int64_t sent_ms, int64_t now_ms)
{
	if (!has_run(table, &l->boot)) {
		l->valid_until_ms = INT64_MIN / 2;
		return false;
	}
	if (l->may_increment)
		l->valid_until_ms = sent_ms + l->rules->valid_ms;
	observe_other_runs(l, table, now_ms - sent_ms <= l->rules->timely_beat_ms, now_ms);
	return true;
}

static bool is_gone(const struct lease *l, const struct lease_seen *seen, int64_t now_ms)
{
	return now_ms - seen->since_ms >= l->rules->unchanged_ms &&
	       seen->timely_beats >= l->rules->timely_beats_needed;
}

/* ---- taking over */

static bool is_another_active(
	const struct lease *l, const struct lease_table *table, int64_t now_ms)
{
	for (int i = 0; i < LEASE_SLOTS; i++) {
		const struct lease_seen *owner =
			find_seen(l->seen, l->n_seen, &table->slot[i].owner);
		if (owner && !is_gone(l, owner, now_ms))
			return true;
	}
	return false;
}

static void move_slot(struct lease_moves *out, const struct lease_table *table, int number)
{
	out->slot[out->n_slots].number = number;
	out->slot[out->n_slots++].epoch = table->slot[number].epoch;
}

bool lease_decide(const struct lease *l, const struct lease_table *table, int64_t now_ms,
	struct lease_moves *out)
{
	memset(out, 0, sizeof(*out));
	if (!lease_is_valid(l, now_ms))
		return false;
	for (int i = 0; i < l->n_seen; i++)
		if (is_gone(l, &l->seen[i], now_ms))
			out->gone[out->n_gone++] = l->seen[i].run;
	out->to = l->boot;
	if (!is_another_active(l, table, now_ms))
		for (int i = 0; i < LEASE_SLOTS; i++)
			if (!id_equal(&table->slot[i].owner, &l->boot))
				move_slot(out, table, i);
	return out->n_slots > 0 || out->n_gone > 0;
}

/* ---- handing over */

bool lease_is_responsive(const struct lease *l, const struct id *boot, int64_t now_ms)
{
	const struct lease_seen *seen = find_seen(l->seen, l->n_seen, boot);

	return seen && now_ms - seen->since_ms <= l->rules->timely_beat_ms + 2 * l->rules->beat_ms;
}

/* NULL: no other run can take the slots. */
static const struct lease_run *find_successor(
	const struct lease *l, const struct lease_table *table, int64_t now_ms)
{
	for (int i = 0; i < table->n_runs; i++)
		if (!table->run[i].unfit && lease_is_responsive(l, &table->run[i].boot, now_ms))
			return &table->run[i];
	return NULL;
}

bool lease_hand_over(const struct lease *l, const struct lease_table *table, int64_t now_ms,
	struct lease_moves *out)
{
	const struct lease_run *successor = find_successor(l, table, now_ms);

	memset(out, 0, sizeof(*out));
	if (!successor)
		return false;
	out->to = successor->boot;
	for (int i = 0; i < LEASE_SLOTS; i++)
		if (id_equal(&table->slot[i].owner, &l->boot))
			move_slot(out, table, i);
	return true;
}

/* ---- without the database */

/*
 * A takeover needs 6 s, or some seconds more with very many monitors. A probe that gets no receipt
 * tries other coordinators after 2 to 4 s. Reports from memory wait well beyond both.
 */
const struct db_outage_rules db_outage_rules_standard = {
	.search_after_ms = 3000, .search_max_interval_ms = 60000, .tell_ms = 40000};

/* Exponential backoff: probes search again whenever the database's downtime has doubled. */
static bool is_search_due(const struct away *a, const struct db_outage_rules *rules, int64_t now_ms)
{
	int64_t pause_ms = a->searched_at_ms - a->since_ms;

	return !a->searched_at_ms ||
	       now_ms - a->searched_at_ms >= min_i64(pause_ms, rules->search_max_interval_ms);
}

struct db_outage_steps db_outage_step(
	struct away *a, const struct db_outage_rules *rules, int64_t answered_at_ms, int64_t now_ms)
{
	int64_t unavailable_ms = now_ms - answered_at_ms;

	if (unavailable_ms < rules->search_after_ms) {
		*a = (struct away){0};
		return (struct db_outage_steps){0};
	}
	if (!a->since_ms)
		a->since_ms = answered_at_ms;
	struct db_outage_steps steps = {
		.ask = is_search_due(a, rules, now_ms), .tell = unavailable_ms >= rules->tell_ms};
	if (steps.ask)
		a->searched_at_ms = now_ms;
	return steps;
}

bool db_outage_confirms_down(const struct watch *w, int64_t from_ms, int64_t now_ms)
{
	const struct quorum_rule *rule = &w->rule.quorum;
	const struct quorum_view view = {w->rule.revision, now_ms, watch_fresh_ms(&w->rule)};
	struct ballot ballots[VOTERS_MAX];
	struct tally tally;

	watch_ballots(w, 0, ballots);
	for (int i = 0; i < w->n_voters; i++)
		ballots[i].vote.present =
			ballots[i].vote.present && ballots[i].vote.started_at_ms >= from_ms;
	quorum_count(rule, &view, ballots, w->n_voters, NULL, &tally);
	return tally.down >= rule->down && 2 * (rule->seats - tally.absent) > rule->seats;
}
