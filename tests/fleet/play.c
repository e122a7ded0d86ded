// SPDX-License-Identifier: MIT
/*
 * Plays one monitor. While each check repeats what its probe said before, nothing happens. Time
 * then jumps to the next check that says something else, and before that the watch gets the newest
 * vote of each voter, as it would have had it. From there on each vote, burst and tick is played,
 * until all is calm again.
 *
 * As in the coordinator, results that arrive at the same instant are evaluated together, and a
 * result that only repeats a vote is not evaluated. With fleet_setup.every each result is evaluated
 * and nothing is skipped; the outcome is the same.
 */
#include "tests/fleet/play.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#define RATE_LIMIT_MS 1000

int play_network(int monitor)
{
	return monitor / NETWORK_MONITORS;
}

int play_organization(int monitor)
{
	return play_network(monitor) % ORGANIZATIONS;
}

uint32_t play_key(int probe)
{
	return (uint32_t)probe + 1;
}

/* ---- evidence about probes */

/* Notes in SESSION that the stance of PROBE towards this monitor has changed. */
void play_report_stance(
	struct play *p, int probe, enum stance from, enum stance to, int32_t session)
{
	int network = play_network(p->monitor);
	struct notes *n = p->notes;
	uint8_t *heard = &n->heard[network][probe], *against = &n->against[network][probe];
	int heard_before = *heard > 0, against_before = 2 * *against > *heard;

	*heard = (uint8_t)(*heard + (to != STANCE_NONE) - (from != STANCE_NONE));
	*against = (uint8_t)(*against + (to == STANCE_DISSENTS) - (from == STANCE_DISSENTS));
	struct evidence e = {
		.session = session,
		.probe = (uint8_t)probe,
		.organization = (uint8_t)play_organization(p->monitor),
		.networks = (int8_t)((*heard > 0) - heard_before),
		.against = (int8_t)((2 * *against > *heard) - against_before),
	};
	if (e.networks == 0 && e.against == 0)
		return;
	if (n->n_evidence == n->room) {
		n->room = n->room ? 2 * n->room : 1024;
		n->evidence = realloc(n->evidence, (size_t)n->room * sizeof(*n->evidence));
		if (!n->evidence)
			abort();
	}
	n->evidence[n->n_evidence++] = e;
}

size_t play_contradiction(const struct play *p, int probe, struct contradiction *t)
{
	int i = watch_find(p->w, play_key(probe));
	enum stance stance = i >= 0 ? p->voter[i].stance : STANCE_NONE;

	if (stance == STANCE_NONE)
		stance = p->opinion_stance[probe];
	if (stance == STANCE_NONE)
		return 0;
	*t = (struct contradiction){
		.organization = (uint64_t)play_organization(p->monitor) + 1,
		.network = (uint64_t)play_network(p->monitor) + 1,
		.dissents = stance == STANCE_DISSENTS,
		.interval_ms = p->s->interval_ms,
	};
	return 1;
}

static int64_t session_after(int64_t at_ms)
{
	return (at_ms + 999) / 1000;
}

/* Reports the newest evaluation to the session that follows it. */
static void report_stances(struct play *p)
{
	int64_t session = session_after(p->evaluated_ms);
	enum stance stance[VOTERS];
	struct tally tally;

	p->evaluated_ms = -1;
	watch_stances(p->w, session * 1000, stance, &tally);
	for (int i = 0; i < p->w->n_voters; i++) {
		struct seated *v = &p->voter[i];
		if (stance[i] == v->stance)
			continue;
		play_report_stance(p, v->probe, v->stance, stance[i], (int32_t)session);
		v->stance = stance[i];
	}
	if (p->w->opinions)
		opinions_report(p, (int32_t)session);
}

static void report_before(struct play *p, int64_t at_ms)
{
	if (p->evaluated_ms >= 0 && session_after(p->evaluated_ms) * 1000 < at_ms)
		report_stances(p);
}

/* ---- checks */

static void push(struct play *p, const struct arrival *a)
{
	int i = p->n_pending++;

	assert(i < PENDING_MAX);
	for (; i > 0 && p->pending[i - 1].at_ms <= a->at_ms; i--)
		p->pending[i] = p->pending[i - 1];
	p->pending[i] = *a;
}

/* Rounds are queued before they begin, so a check also yields to one that is served just after it. */
static bool is_throttled(struct play *p, int64_t start_ms)
{
	if (p->s->world->hardship != RATE_LIMIT)
		return false;
	for (int i = 0; i < SERVED_KEPT; i++)
		if (llabs(p->served_at_ms[i] - start_ms) < RATE_LIMIT_MS)
			return true;
	p->served_at_ms[p->n_served++ % SERVED_KEPT] = start_ms;
	return false;
}

/* What voter V sees in a check. While nothing happens, a probe that saw its target up is not asked
 * again. */
static enum view see(
	const struct play *p, struct seated *v, int64_t round, int64_t start_ms, enum failure *how)
{
	*how = FAILS_AT_ONCE;
	if (round != 0 || p->s->every || v->newest != SEES_UP)
		return seen_at(p->s, p->monitor, v->probe, start_ms, how);
	if (v->next_other_ms < start_ms)
		v->next_other_ms = next_other(p->s, p->monitor, v->probe, start_ms, SEES_UP);
	if (start_ms < v->next_other_ms)
		return SEES_UP;
	return seen_at(p->s, p->monitor, v->probe, start_ms, how);
}

/* Completes A with the result of a check that starts at START_MS, and queues it if it will arrive. */
static void push_result(struct play *p, struct arrival a, enum view view, int64_t start_ms)
{
	if (view == SEES_NOTHING)
		return;
	a.down = view == SEES_DOWN;
	if (!a.down && is_throttled(p, start_ms)) {
		a.down = true;
		a.how = FAILS_429;
	}
	a.started_at_ms = start_ms + LINK_MS;
	a.at_ms = a.ended_at_ms =
		a.started_at_ms + (a.how == FAILS_HANGING ? TIMEOUT_MS : LATENCY_MS);
	push(p, &a);
}

static void push_check(struct play *p, struct seated *v, int64_t round, int64_t start_ms)
{
	struct arrival a = {.probe = v->probe, .round = round};
	enum view view = see(p, v, round, start_ms, &a.how);

	p->notes->totals->checks++;
	if (round == 0)
		v->newest = view;
	if (view == SEES_DOWN && a.how == FAILS_HANGING && round == 0)
		push(p, &(struct arrival){.at_ms = start_ms + SUSPECT_MS + LINK_MS,
				.probe = v->probe,
				.suspicion = true});
	push_result(p, a, view, start_ms);
}

void play_push_opinion(struct play *p, int probe, int64_t start_ms)
{
	struct arrival a = {.probe = probe, .round = p->opinions.first_round, .opinion = true};
	enum view view = seen_at(p->s, p->monitor, probe, start_ms, &a.how);

	push_result(p, a, view, start_ms);
}

static void order_voter(struct play *p, const struct watch_action *a, int voter)
{
	int64_t reach_ms = p->now_ms + LINK_MS;

	if (is_silent(p->s, p->voter[voter].probe, reach_ms))
		return;
	for (int r = 0; r < a->rounds; r++)
		push_check(p, &p->voter[voter], a->first_round + r, reach_ms + r * a->gap_ms);
}

static void order_sample(struct play *p, const struct watch_action *a)
{
	p->notes->totals->samples++;
	p->notes->totals->outage_samples += is_in_long_outage(p->s, p->monitor, p->now_ms);
	order_voter(p, a, a->voter);
}

static void order_burst(struct play *p, const struct watch_action *a)
{
	int64_t reach_ms = p->now_ms + LINK_MS;

	p->notes->totals->bursts++;
	p->burst[p->n_bursts % BURSTS_KEPT].first_round = a->first_round;
	p->burst[p->n_bursts % BURSTS_KEPT].at_ms = reach_ms;
	p->n_bursts++;
	if (p->s->part[FAULT_1S] >= 1 && p->w->burst.goal == BURST_DOWN)
		judge_burst(p, reach_ms);
	for (int i = 0; !a->staggered && i < p->w->n_voters; i++)
		order_voter(p, a, i);
}

/* ---- the watch */

/* The watch does not evaluate when an excluded vote gets too old. The evidence changes at that
 * time, so it has to be evaluated all the same. */
static void wake_for_evidence(struct play *p)
{
	for (int i = 0; i < p->w->n_voters; i++) {
		const struct watch_voter *v = &p->w->voter[i];
		int64_t stale_ms = v->scheduled.ended_at_ms + watch_fresh_ms(&p->w->rule) + 1;
		if (v->excluded != EXCLUDED_NOT && v->scheduled.present && stale_ms > p->now_ms &&
			stale_ms < p->tick_at_ms)
			p->tick_at_ms = stale_ms;
	}
}

/* The start of the rounds that confirmed the alert. If the alert had to wait, there may have been
 * other rounds since. */
static int64_t began_at(const struct play *p, const struct watch_action *a)
{
	for (int i = 0; a->rounds > 0 && i < BURSTS_KEPT; i++)
		if (p->burst[i].first_round == a->first_round)
			return p->burst[i].at_ms;
	return p->now_ms - LATENCY_MS - LINK_MS;
}

void play_evaluate(struct play *p)
{
	struct watch_actions actions;

	actions.n = 0;
	p->notes->totals->evaluations++;
	p->tick_at_ms = watch_tick(p->w, p->now_ms, &actions);
	for (int i = 0; i < actions.n; i++) {
		const struct watch_action *a = &actions.item[i];
		if (a->type == WATCH_ORDER_BURST)
			order_burst(p, a);
		else if (a->type == WATCH_ORDER_VOTER)
			order_voter(p, a, a->voter);
		else if (a->type == WATCH_ORDER_SAMPLE)
			order_sample(p, a);
		else if (a->type == WATCH_ASK_OPINIONS)
			opinions_ask(p, a->first_opinion);
		else if (a->type == WATCH_OPEN && a->kind == ALERT_DOWN)
			judge_alert(p, QUORATE, a->rounds, began_at(p, a));
	}
	int64_t planned_ms = routing_follow(&p->routing, p->w, &actions, p->now_ms);
	if (planned_ms < p->tick_at_ms)
		p->tick_at_ms = planned_ms;
	judge_messages(p);
	if (!p->s->quarantine)
		return;
	wake_for_evidence(p);
	opinions_wake(p);
	p->evaluated_ms = p->now_ms;
}

static void rival_opened(void *arg, enum method method)
{
	struct play *p = arg;

	judge_alert(p, method, 0, p->now_ms - LATENCY_MS - LINK_MS);
}

/* Whether voter V repeats its present vote, so that the new one makes no difference. */
static bool repeats(const struct play *p, const struct watch_voter *v, bool down)
{
	const struct vote *held = &v->scheduled;

	return !p->s->every && partial_of(p->w)->phase == PARTIAL_NONE &&
	       (v->excluded != EXCLUDED_NOT || (!v->is_in_run && !down)) &&
	       p->w->burst.goal == BURST_NONE && !p->w->unanswered && p->w->pace == PACE_TOGETHER &&
	       p->w->steady_since_ms == 0 && outage_clock_read(p->w).failing_at_ms == 0 &&
	       p->w->onset_ms == 0 && v->regular_verdict == held->verdict && held->present &&
	       (held->verdict == VERDICT_DOWN) == down &&
	       held->ended_at_ms + watch_fresh_ms(&p->w->rule) >= p->now_ms &&
	       held->started_at_ms > p->w->decided_at_ms;
}

/* Gives a result to the watch. Returns whether the watch should be evaluated. */
static bool take(struct play *p, const struct arrival *a)
{
	int i = watch_find(p->w, play_key(a->probe));
	struct vote vote = {
		.present = true,
		.verdict = a->down ? VERDICT_DOWN : VERDICT_UP,
		.reason = !a->down              ? REASON_OK
			  : a->how >= FAILS_503 ? REASON_HTTP_STATUS
						: REASON_TCP_TIMEOUT,
		.refusal = a->how == FAILS_429 ? REFUSAL_RATE : REFUSAL_NONE,
		.started_at_ms = a->started_at_ms,
		.ended_at_ms = a->ended_at_ms,
		.revision = p->w->rule.revision,
	};

	if (a->opinion)
		return second_opinion_record_result(
			       p->w, play_key(a->probe), a->round, &vote, p->now_ms) >= 0;
	if (i < 0)
		return false; /* another probe has the seat now */
	const struct watch_voter *v = &p->w->voter[i];
	bool news = !repeats(p, v, a->suspicion || a->down);

	if (a->suspicion) {
		watch_suspicion(p->w, v->key, p->w->rule.revision, p->now_ms);
		return news;
	}
	watch_take(p->w, v->key, a->round, &vote, p->now_ms);
	if (a->round == 0 && p->s->world->rivals && !p->voter[i].shadow)
		rivals_take(&p->rivals, v->seat, a->down, p->now_ms, rival_opened, p);
	return news;
}

/* Lets a balancer choose the back end for A. Returns false if that hangs: the result is queued again. */
static bool passes_balancer(struct play *p, struct arrival *a)
{
	unsigned back_ends = back_ends_of(p->s->world);

	if (a->how != FAILS_503 || back_ends == 0)
		return true;
	a->down = p->requests++ % back_ends == 0;
	if (!a->down || !p->s->world->part.times_out)
		return true;
	if (a->round == 0)
		push(p, &(struct arrival){.at_ms = a->started_at_ms + SUSPECT_MS,
				.probe = a->probe,
				.suspicion = true});
	a->how = FAILS_HANGING;
	a->at_ms = a->ended_at_ms = a->started_at_ms + TIMEOUT_MS;
	push(p, a);
	return false;
}

/* Gives all results that arrive until NOW_MS to the watch. Returns whether it should be
 * evaluated. */
static bool take_arrived(struct play *p, int64_t now_ms)
{
	bool news = false;

	while (p->n_pending > 0 && p->pending[p->n_pending - 1].at_ms <= now_ms) {
		struct arrival a = p->pending[--p->n_pending];
		p->now_ms = a.at_ms;
		if (passes_balancer(p, &a))
			news |= take(p, &a);
	}
	return news;
}

/* ---- time */

static struct seated *first_to_start(struct play *p)
{
	struct seated *first = &p->voter[0];

	for (int i = 1; i < p->w->n_voters; i++)
		if (p->voter[i].next_start_ms < first->next_start_ms)
			first = &p->voter[i];
	return first;
}

/* Plays one event until UNTIL_MS: a check starts, results arrive, or the watch is evaluated.
 * Returns false if there is none. */
static bool step(struct play *p, int64_t until_ms)
{
	struct seated *v = first_to_start(p);
	int64_t start_ms = v->next_start_ms;
	int64_t result_ms = p->n_pending > 0 ? p->pending[p->n_pending - 1].at_ms : INT64_MAX;
	int64_t next_ms = result_ms < p->tick_at_ms ? result_ms : p->tick_at_ms;

	if (start_ms <= next_ms && start_ms <= until_ms) {
		v->next_start_ms += p->s->interval_ms;
		push_check(p, v, 0, start_ms);
		return true;
	}
	if (next_ms > until_ms)
		return false;
	report_before(p, next_ms);
	judge_outages(p, next_ms);
	bool news = take_arrived(p, next_ms);
	p->now_ms = next_ms;
	if (news || next_ms >= p->tick_at_ms)
		play_evaluate(p);
	return true;
}

/* ---- jumps */

bool play_is_calm(const struct play *p)
{
	const struct watch *w = p->w;

	if (p->s->every || p->n_pending > 0 || w->burst.goal != BURST_NONE || w->down ||
		partial_of(w)->phase != PARTIAL_NONE || p->routing.loose.history.episode.is_open ||
		(w->state != STATE_UP && w->state != STATE_DEGRADED) ||
		(p->s->world->rivals && !rivals_are_calm(&p->rivals)))
		return false;
	for (int i = 0; i < w->n_voters; i++) {
		enum view newest = p->voter[i].newest;
		const struct watch_voter *v = &w->voter[i];
		if (newest == SEES_NOTHING || (v->is_in_run && v->excluded == EXCLUDED_NOT) ||
			v->regular_verdict != v->scheduled.verdict || !v->scheduled.present ||
			v->inherited ||
			(v->scheduled.verdict == VERDICT_DOWN) != (newest == SEES_DOWN) ||
			(newest == SEES_DOWN && v->excluded == EXCLUDED_NOT))
			return false;
	}
	for (int k = 0; k < ALERT_VOTED_COUNT; k++)
		if (w->slot[k].open)
			return false;
	return true;
}

/* Makes up for the skipped checks of V before AT_MS: the newest one with a result, and those that
 * have none yet. */
static void catch_up(struct play *p, struct seated *v, int64_t at_ms)
{
	int64_t takes_ms = LINK_MS + (v->newest == SEES_UP ? LATENCY_MS : TIMEOUT_MS);
	int64_t over = (at_ms - takes_ms - v->next_start_ms) / p->s->interval_ms;

	if (over > 0)
		v->next_start_ms += over * p->s->interval_ms;
	for (; v->next_start_ms < at_ms; v->next_start_ms += p->s->interval_ms)
		push_check(p, v, 0, v->next_start_ms);
}

/* Ends a calm. At AT_MS or later the first check starts that says something else. */
void play_land(struct play *p, int64_t at_ms)
{
	report_before(p, at_ms);
	judge_outages(p, at_ms);
	for (int i = 0; i < p->w->n_voters; i++)
		catch_up(p, &p->voter[i], at_ms + 1);
	take_arrived(p, at_ms);
	p->now_ms = at_ms;
	play_evaluate(p);
}

/* Skips a calm. Returns false if nothing happens until UNTIL_MS. */
static bool jump(struct play *p, int64_t until_ms)
{
	int64_t at_ms = INT64_MAX;

	for (int i = 0; i < p->w->n_voters; i++) {
		struct seated *v = &p->voter[i];
		if (v->next_other_ms < v->next_start_ms)
			v->next_other_ms =
				next_other(p->s, p->monitor, v->probe, v->next_start_ms, v->newest);
		if (v->next_other_ms < at_ms)
			at_ms = v->next_other_ms;
	}
	if (at_ms > until_ms)
		return false;
	play_land(p, at_ms);
	return true;
}

void play_until(struct play *p, int64_t until_ms)
{
	while (play_is_calm(p) ? jump(p, until_ms) : step(p, until_ms))
		;
	report_before(p, until_ms + 1);
}

bool play_is_idle(const struct play *p, int64_t until_ms)
{
	bool calm = play_is_calm(p);

	if (p->evaluated_ms >= 0)
		return false;
	for (int i = 0; i < p->w->n_voters; i++) {
		const struct seated *v = &p->voter[i];
		if (calm ? v->next_other_ms < v->next_start_ms || v->next_other_ms <= until_ms
			 : v->next_start_ms <= until_ms)
			return false;
	}
	return calm ||
	       (p->tick_at_ms > until_ms &&
		       (p->n_pending == 0 || p->pending[p->n_pending - 1].at_ms > until_ms));
}
