// SPDX-License-Identifier: MIT
/* Three probes in three regions check a site, and the coordinator's watch judges their results. The probes never fail. */
#include "coordinator/core/outage/dispute.h"
#include "coordinator/core/outage/second_opinion.h"
#include "quorate/reason.h"
#include "tests/outages/outages.h"

#define SEATS      3
#define TIMEOUT_MS 10000
#define LINK_MS    20   /* one way */
#define LATE_MS    1500 /* a probe reports a scheduled check that takes longer */
#define LEAD_MS    (5 * MINUTE_MS)
#define QUEUE_MAX  64

struct report {
	int seat;
	int64_t round;
	struct vote
		vote; /* it arrives at ended_at_ms; without a verdict, it says that a check is late */
};

struct play {
	const struct site *site;
	struct routing *routing;
	struct watch *w;
	struct second_opinions opinions; /* nobody gives one, since there is no spare probe */
	struct report queue[QUEUE_MAX];  /* the earliest last */
	int n_queued;
	int64_t tick_at_ms;
};

static struct watch_rule default_rule(void)
{
	const struct quorum_policy policy = {.dispute_ms = UNSET};
	struct watch_rule rule = {
		.revision = 1,
		.interval_ms = INTERVAL_MS,
		.timeout_ms = TIMEOUT_MS,
		.rounds = 2,
		.gap_ms = 3000,
		.flap_changes = 6,
		.flap_window_ms = HOUR_MS,
		.undetermined_after_ms = watch_undetermined_after_ms(INTERVAL_MS, UNSET),
	};

	quorum_resolve_unlimited(&policy, SEATS, &rule.quorum);
	dispute_resolve_policy(&policy, &rule);
	return rule;
}

static void enqueue(struct play *p, struct report report)
{
	int i = p->n_queued++;

	if (i == QUEUE_MAX)
		abort();
	for (; i > 0 && p->queue[i - 1].vote.ended_at_ms <= report.vote.ended_at_ms; i--)
		p->queue[i] = p->queue[i - 1];
	p->queue[i] = report;
}

static void check(struct play *p, int seat, int64_t round, int64_t at_ms)
{
	struct check c = world_check(p->site, seat, at_ms, TIMEOUT_MS);
	struct vote vote = {.verdict = VERDICT_UP,
		.started_at_ms = at_ms + LINK_MS,
		.ended_at_ms = at_ms + c.took_ms + LINK_MS,
		.revision = p->w->rule.revision};

	if (c.status != STATUS_OK) {
		vote.verdict = VERDICT_DOWN;
		vote.reason = c.status == STATUS_NONE ? REASON_TCP_TIMEOUT : REASON_HTTP_STATUS;
	}
	if (c.status == 403 || c.status == 429)
		vote.refusal = c.status == 429 ? REFUSAL_RATE : REFUSAL_FORBIDDEN;
	if (round == 0 && c.took_ms > LATE_MS)
		enqueue(p, (struct report){seat, 0,
				   {.verdict = VERDICT_NONE,
					   .ended_at_ms = at_ms + LATE_MS + LINK_MS}});
	enqueue(p, (struct report){seat, round, vote});
}

static void carry_out_order(struct play *p, const struct watch_action *a, int64_t now_ms)
{
	for (int seat = 0; seat < SEATS; seat++) {
		bool is_asked = a->type == WATCH_ORDER_VOTER || a->type == WATCH_ORDER_SAMPLE
					? a->voter == seat
					: a->type == WATCH_ORDER_BURST && !a->staggered;
		for (int i = 0; is_asked && i < a->rounds; i++)
			check(p, seat, a->first_round + i, now_ms + LINK_MS + i * a->gap_ms);
	}
}

static void evaluate(struct play *p, int64_t now_ms)
{
	struct watch_actions actions;

	actions.n = 0;
	p->tick_at_ms = watch_tick(p->w, now_ms, &actions);
	for (int i = 0; i < actions.n; i++)
		carry_out_order(p, &actions.item[i], now_ms);
	int64_t at_ms = routing_follow(p->routing, p->w, &actions, now_ms);
	p->tick_at_ms = at_ms < p->tick_at_ms ? at_ms : p->tick_at_ms;
}

static void receive(struct play *p)
{
	const struct report r = p->queue[--p->n_queued];
	uint32_t key = (uint32_t)r.seat + 1;

	if (r.vote.verdict == VERDICT_NONE)
		watch_suspicion(p->w, key, p->w->rule.revision, r.vote.ended_at_ms);
	else
		watch_take(p->w, key, r.round, &r.vote, r.vote.ended_at_ms);
	evaluate(p, r.vote.ended_at_ms);
}

static void run_until(struct play *p, int64_t until_ms)
{
	for (;;) {
		int64_t report_ms =
			p->n_queued > 0 ? p->queue[p->n_queued - 1].vote.ended_at_ms : INT64_MAX;
		if (report_ms > until_ms && p->tick_at_ms > until_ms)
			return;
		if (report_ms <= p->tick_at_ms)
			receive(p);
		else
			evaluate(p, p->tick_at_ms);
	}
}

/* Plays from AT_MS on with a new watch, until that has forgotten all trouble and no fault is near. Returns that time. */
static int64_t play_trouble(struct play *p, int64_t at_ms)
{
	const struct watch_rule rule = default_rule();

	watch_init(p->w, &rule, SEATS);
	for (int seat = 0; seat < SEATS; seat++)
		watch_seat(p->w, seat, seat, (uint32_t)seat + 1);
	p->opinions = (struct second_opinions){0};
	p->w->opinions = &p->opinions;
	p->n_queued = 0;
	p->tick_at_ms = INT64_MAX;
	for (int seat = 0;; seat = (seat + 1) % SEATS, at_ms += INTERVAL_MS / SEATS) {
		run_until(p, at_ms);
		if (!watch_needs_notes(p->w, at_ms) &&
			world_next_fault(p->site, at_ms - INTERVAL_MS) > at_ms + 2 * LEAD_MS)
			return at_ms;
		check(p, seat, 0, at_ms);
	}
}

void seats_play(const struct site *s, struct rng *rng, struct routing *routing)
{
	alignas(struct watch) unsigned char memory[WATCH_SIZE(SEATS)];
	struct play p = {.site = s, .routing = routing, .w = (struct watch *)memory};
	int64_t at_ms = 0, fault_ms;

	while ((fault_ms = world_next_fault(s, at_ms)) != INT64_MAX)
		at_ms = play_trouble(&p, fault_ms - LEAD_MS + rng_ms(rng, INTERVAL_MS));
}
