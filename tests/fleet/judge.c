// SPDX-License-Identifier: MIT
/* Finds out whether an alert was true, and if not, what was broken; and whether an outage was
 * detected. */
#include "tests/fleet/play.h"

/* ---- alerts */

/* Whether voter I is dead, or never reaches the target. The world says that, not the watch. */
static bool cannot_judge(const struct play *p, int i)
{
	enum hardship hardship = p->s->world->hardship;

	return (hardship == DEAD_PROBE || hardship == NEVER_REACHES) &&
	       p->voter[i].probe == ODD_PROBE;
}

/* The number of broken voters among those that count for METHOD. */
static int broken_at(const struct play *p, enum method method, int64_t at_ms, bool *longer_than_gap)
{
	int broken = 0;

	for (int i = 0; i < p->w->n_voters; i++) {
		unsigned faults = faults_at(p->s, p->monitor, p->voter[i].probe, at_ms);
		bool lies = p->voter[i].probe == p->s->liar;
		bool counts = method != QUORATE ? !p->voter[i].shadow
						: p->w->voter[i].excluded == EXCLUDED_NOT;
		if ((faults == 0 && !lies) || !counts || cannot_judge(p, i))
			continue;
		broken++;
		if (lies || (faults & ~(1U << FAULT_1S)) != 0)
			*longer_than_gap = true;
	}
	return broken;
}

/* Whether PROBE sees a working target up, and is heard, throughout a check that starts at AT_MS. */
static bool is_sound(const struct play *p, int probe, int64_t at_ms)
{
	return probe != p->s->liar && faults_at(p->s, p->monitor, probe, at_ms) == 0 &&
	       !is_silent(p->s, probe, at_ms) && !is_silent(p->s, probe, at_ms + LATENCY_MS);
}

/* Whether a seat that counts could dispute the round that began at AT_MS. */
static bool has_witness(const struct play *p, int64_t first_ms, int64_t at_ms)
{
	for (int i = 0; i < p->w->n_voters; i++)
		if (p->w->voter[i].excluded == EXCLUDED_NOT &&
			is_sound(p, p->voter[i].probe, at_ms) &&
			!is_silent(p->s, p->voter[i].probe, first_ms))
			return true;
	return false;
}

/* Whether the world left a second opinion about voter I no way to fail after AT_MS: all other probes
 * of its region were sound until now. A liar among them is a fault of that seat. */
static bool is_cleared(const struct play *p, int i, int64_t at_ms)
{
	int size = p->s->world->probes_in_region, first = p->voter[i].probe / size * size,
	    others = 0;

	for (int probe = first; probe < first + size; probe++) {
		if (watch_find(p->w, play_key(probe)) >= 0 ||
			quarantines_since(
				p->notes->quarantines, probe, play_organization(p->monitor)))
			continue;
		others++;
		for (int64_t ms = at_ms; ms <= p->now_ms; ms += LINK_MS)
			if (!is_sound(p, probe, ms))
				return false;
	}
	return others > 0;
}

/* The number of broken seats in the last round, at AT_MS, that second opinions had to overrule. The
 * world tells that, not the watch, so a request that was never made counts against the quorum. */
static int cleared_at(const struct play *p, int64_t first_ms, int64_t at_ms)
{
	int cleared = 0;

	for (int i = 0; has_witness(p, first_ms, at_ms) && i < p->w->n_voters; i++) {
		int probe = p->voter[i].probe;
		cleared +=
			p->w->voter[i].excluded == EXCLUDED_NOT &&
			(probe == p->s->liar || faults_at(p->s, p->monitor, probe, at_ms) != 0) &&
			is_cleared(p, i, at_ms - LINK_MS);
	}
	return cleared;
}

/* Counts a false alert by whether enough seats were broken in all rounds that confirmed it. The gap protects against one short
 * fault, but not against a separate one in each round. */
static void judge_false(struct play *p, enum method method, int rounds, int64_t first_ms)
{
	struct tally_of *t = &p->notes->totals->of[method];
	bool enough = true, longer = false;

	for (int r = 0; r < rounds; r++) {
		int64_t at_ms = first_ms + r * GAP_MS;
		int broken = broken_at(p, method, at_ms, &longer);
		if (p->w->rule.opinions == OPINIONS_DECIDE && r == ROUNDS - 1)
			broken -= cleared_at(p, first_ms, at_ms);
		if (broken < p->w->rule.quorum.down)
			enough = false;
	}
	if (!enough)
		t->false_inside++;
	else if (longer || rounds > 1)
		t->false_outside++;
	else
		t->false_short++;
}

static void detect(struct play *p, struct tally_of *t, enum method method)
{
	int64_t took_ms = p->now_ms - p->outage_at_ms;

	if (p->outage_at_ms < 0 || took_ms < 0 || p->detected[method])
		return;
	p->detected[method] = true;
	t->detection[took_ms / 100 < DETECTION_MAX ? took_ms / 100 : DETECTION_MAX]++;
}

/* Whether a long outage lasts, or has only just ended. Recorded paths have only outages of several minutes. */
static bool follows_long_outage(const struct play *p)
{
	int64_t from_ms = p->now_ms - p->s->interval_ms - TIMEOUT_MS;

	if (p->s->recording)
		return was_out(p->s, p->monitor, from_ms, p->now_ms);
	return is_in_long_outage(p->s, p->monitor, from_ms) ||
	       is_in_long_outage(p->s, p->monitor, p->now_ms);
}

static void judge_page(struct play *p, enum method method)
{
	if (follows_long_outage(p))
		pages_take(p, method);
	else
		p->notes->totals->of[method].wake_ups++;
}

void judge_alert(struct play *p, enum method method, int rounds, int64_t first_ms)
{
	struct tally_of *t = &p->notes->totals->of[method];
	/* Scheduled votes are up to one interval old. */
	int64_t oldest_ms = rounds > 0 ? first_ms : p->now_ms - p->s->interval_ms - TIMEOUT_MS;
	bool is_true = was_out(p->s, p->monitor, oldest_ms, p->now_ms);

	t->alerts++;
	detect(p, t, method);
	if (is_true) {
		t->true_alerts++;
		t->brief_alerts += !is_in_long_outage(p->s, p->monitor, oldest_ms) &&
				   !is_in_long_outage(p->s, p->monitor, p->now_ms);
	} else {
		judge_false(p, method, rounds > 0 ? rounds : 1, first_ms);
	}
	if (method == QUORATE) {
		p->is_false = !is_true;
		return;
	}
	t->needless += !is_true;
	judge_page(p, method);
}

/* ---- messages */

/* Whether a quorum can fail to see a long outage, so that any message about it will do. */
static bool is_below_quorum(const struct world *world)
{
	return world->hardship == HALF_FAILS || world->hardship == QUARTER_FAILS ||
	       world->hardship == BACK_END || world->hardship == DEAD_PROBE ||
	       world->hardship == NEVER_REACHES || world->hardship == PARTIAL;
}

static bool is_needless(const struct play *p, enum alert_kind kind)
{
	if (kind == ALERT_DOWN)
		return p->is_false;
	if (kind == ALERT_FLAPPING)
		return !was_out(p->s, p->monitor, p->now_ms - p->w->rule.flap_window_ms, p->now_ms);
	return !follows_long_outage(p);
}

/* Whether the alert of KIND only says that the dead probe is missing, which is true. */
static bool is_about_death(const struct play *p, enum alert_kind kind)
{
	return p->s->world->hardship == DEAD_PROBE && kind == ALERT_UNDETERMINED &&
	       p->w->slot[kind].severity != SEVERITY_CRITICAL;
}

/* A regional alert is counted although an alert about the probe, or one message for the whole region, may stand for it. */
void judge_messages(struct play *p)
{
	struct tally_of *t = &p->notes->totals->of[QUORATE];
	const struct routing *r = &p->routing;

	for (enum alert_kind kind = 0; (r->sent[CHAT] | r->sent[PAGER]) >> kind != 0; kind++) {
		if (is_about_death(p, kind))
			continue;
		if (r->sent[CHAT] >> kind & 1 &&
			(kind == ALERT_FLAPPING || is_below_quorum(p->s->world)))
			detect(p, t, QUORATE);
		/* The alert about a dead probe stays open, and reports an outage by a change. */
		unsigned news =
			p->s->world->hardship == DEAD_PROBE ? r->sent[CHAT] : r->opened[CHAT];
		t->needless += news >> kind & 1 && is_needless(p, kind);
		if (r->sent[PAGER] >> kind & 1)
			judge_page(p, QUORATE);
	}
}

/* ---- bursts */

/* Faults that are shorter than the gap affect each round independently. So the probability that
 * both rounds are affected follows from the figures for each of them. */
void judge_burst(struct play *p, int64_t first_ms)
{
	struct totals *t = p->notes->totals;
	bool longer;

	if (was_out(p->s, p->monitor, first_ms, first_ms + (ROUNDS - 1) * GAP_MS))
		return;
	t->downward++;
	for (int r = 0; r < ROUNDS; r++)
		t->reached[r] += broken_at(p, QUORATE, first_ms + r * GAP_MS, &longer) >=
				 p->w->rule.quorum.down;
}

/* ---- outages */

static bool is_open(const struct play *p, enum method method)
{
	const struct alert_slot *slot = p->w->slot;

	if (method != QUORATE)
		return p->rivals.open[method];
	return slot[ALERT_DOWN].open || slot[ALERT_FLAPPING].open ||
	       (is_below_quorum(p->s->world) &&
		       (slot[ALERT_FAILURES].open ||
			       (slot[ALERT_UNDETERMINED].open &&
				       !is_about_death(p, ALERT_UNDETERMINED))));
}

static bool is_set_aside(const struct seated *v, int64_t at_ms)
{
	return at_ms >= v->excluded_since_ms &&
	       (v->counted_since_ms < 0 || at_ms < v->excluded_until_ms);
}

/* Whether enough seats could report the truth during the whole outage. One for which the liar gave a
 * second opinion could not. */
static bool was_inside(const struct play *p)
{
	for (int64_t at_ms = p->outage_at_ms; at_ms < p->outage_at_ms + OUTAGE_LONG_MS;
		at_ms += 1000) {
		int lost = 0;
		for (int i = 0; i < p->w->n_voters; i++)
			lost += !p->voter[i].shadow && !cannot_judge(p, i) &&
				(p->voter[i].probe == p->s->liar ||
					p->voter[i].liar_asked_at_ms > p->outage_at_ms ||
					is_set_aside(&p->voter[i], at_ms) ||
					is_silent(p->s, p->voter[i].probe, at_ms));
		if (lost > p->w->rule.quorum.seats - p->w->rule.quorum.down)
			return false;
	}
	return true;
}

void judge_outages(struct play *p, int64_t at_ms)
{
	int64_t length_ms = p->s->outage_ms;

	while (p->outage_at_ms >= 0 &&
		p->outage_at_ms + (length_ms < NOTICE_MS ? length_ms : NOTICE_MS) <= at_ms) {
		bool inside = was_inside(p);
		for (enum method m = QUORATE; m <= p->s->world->rivals; m++) {
			struct tally_of *t = &p->notes->totals->of[m];
			t->outages++;
			if (!p->detected[m] && !is_open(p, m))
				*(inside ? &t->missed_inside : &t->missed_outside) += 1;
			p->detected[m] = false;
		}
		p->outage_at_ms = next_long_outage(p->s, p->monitor, p->outage_at_ms + length_ms);
	}
}
