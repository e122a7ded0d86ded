// SPDX-License-Identifier: MIT
/* What the coordinator could know of a monitor from its probes, and whether people have handled its outage. */
#include "tests/whole/laws.h"

#include "proto/base/text.h"

#include <string.h>

void knowledge_init(struct judge *j)
{
	j->restored_s = NEVER;
	for (struct knowledge *k = j->of; k < j->of + MONITORS; k++) {
		for (int f = 0; f < FINDINGS; f++)
			k->found_s[f] = k->stands_s[f] = NEVER;
		for (int p = 0; p < PROBES; p++)
			k->voted_s[p][false] = k->voted_s[p][true] = NEVER;
		k->disputed_s = k->limited_s = k->troubled_s = k->maybe_down_s = NEVER;
		k->maybe_handled_s = k->renamed_s = k->edited_s = k->content_s = NEVER;
		k->late_failure_s = k->revised_s = NEVER;
		duty_init(&j->duty[k - j->of], 0);
	}
}

/* ---- actions */

static void act_on_alert(struct judge *j, const struct action *a, const json_t *alert)
{
	struct case_file *c = judge_case(j, value_text(alert, "case", ""));
	int kind = world_find(kind_names, value_text(alert, "kind", ""));
	bool critical = strcmp(value_text(alert, "severity", ""), "critical") == 0;

	/* A critical alert about too few votes carries the outage, and continues as its down alert. */
	if (a->object >= MONITORS || (kind != KIND_DOWN && kind != KIND_FLAPPING &&
					     !(kind == KIND_UNDETERMINED && critical)))
		return;
	struct knowledge *k = &j->of[a->object];
	k->flapping_taken |= kind == KIND_FLAPPING;
	if (kind != KIND_DOWN && k->taken != NO)
		return;
	k->taken = a->verb == DO_REOPEN ? MAYBE : kind == KIND_DOWN && critical ? YES : MAYBE;
	memcpy(k->taken_case, c->id, CASE_SIZE);
}

/* The coordinator begins again with what it knew at the time of the backup. */
static void forget(struct judge *j)
{
	j->restored_s = j->now_s;
	for (struct knowledge *k = j->of; k < j->of + MONITORS; k++) {
		k->down = k->taken = MAYBE;
		k->alerted = false;
		k->taken_case[0] = '\0';
		k->renamed_s = k->edited_s = k->troubled_s = j->now_s;
		for (int f = 0; f < FINDINGS; f++)
			k->found_s[f] = k->stands_s[f] = j->now_s;
		memset(k->timeline, MAYBE, (size_t)j->now_s);
	}
}

void knowledge_act(struct judge *j, const struct action *a, const json_t *saw)
{
	if (a->verb >= DO_ACK && a->verb <= DO_REOPEN)
		act_on_alert(j, a, saw);
	if (a->verb == DO_PROBE || a->verb == DO_PAUSE || a->verb == DO_RESTORE ||
		a->verb == DO_SITE)
		j->fleet_changed_s = j->now_s;
	if (a->verb == DO_RENAME)
		j->of[a->object].renamed_s = j->now_s;
	if (a->verb == DO_EDIT)
		j->of[a->object].edited_s = j->now_s;
	for (int m = 0; m < MONITORS; m++)
		if (a->verb == DO_SET || (a->verb == DO_RETIME && a->object == m))
			j->of[m].revised_s = j->now_s;
	if (a->verb == DO_RESTORE)
		forget(j);
	/* After a start, an outage that has no alert is confirmed anew. */
	for (int m = 0; m < MONITORS && a->verb >= DO_STOP; m++)
		if (j->of[m].down == YES && !j->of[m].alerted &&
			!judge_open_alert(j, m, KIND_DOWN, TO_LOG))
			j->of[m].down = MAYBE;
	/* A new revision of a monitor needs new votes. */
	for (int m = 0; m < MONITORS; m++)
		if (a->verb == DO_SET ||
			(a->verb >= DO_EDIT && a->verb <= DO_MOVE && a->object == m))
			j->of[m].down_for_s = j->of[m].up_for_s = 0;
	if (a->verb == DO_EDIT && j->of[a->object].down == YES) {
		j->of[a->object].down = MAYBE;
		j->of[a->object].blind_s = j->now_s;
	}
}

/* ---- each second */

static int count_votes(const struct knowledge *k, bool down, int since_s)
{
	int n = 0;

	for (int p = 0; p < PROBES; p++)
		n += k->voted_s[p][down] >= since_s;
	return n;
}

/* A crash comes within its second, so results may precede it. */
bool knowledge_is_checked(const struct judge *j, int monitor)
{
	return world_has(&j->world, monitor) &&
	       (j->now_s >= j->world.started_s || j->killed[j->now_s]) &&
	       !j->world.set.monitor[monitor].paused;
}

static void take_votes(struct judge *j, int monitor)
{
	const struct world *w = &j->world;
	struct knowledge *k = &j->of[monitor];
	bool checked = knowledge_is_checked(j, monitor);

	for (int p = 0; p < PROBES; p++) {
		if (checked && world_reports(w, p, monitor)) {
			k->last[p] = world_finding(w, p, monitor);
			k->found_s[k->last[p]] = k->voted_s[p][k->last[p] >= FINDS_503] = j->now_s;
			continue;
		}
		/* A silent probe keeps its last vote, which may be any of its last interval. */
		for (int f = 0; f < FINDINGS; f++)
			if (k->stands_s[f] == j->now_s - 1)
				k->found_s[f] = j->now_s;
	}
	if (w->limited[monitor])
		k->limited_s = k->found_s[FINDS_429] = j->now_s;
	if (w->site[monitor] >= SITE_FLAKY)
		k->found_s[FINDS_503] = k->found_s[FINDS_NO_REPLY] = j->now_s;
	for (int f = 0; f < FINDINGS; f++) {
		if (j->now_s - k->found_s[f] > DETECT_S)
			continue;
		k->stands_s[f] = j->now_s;
		if (f != FINDS_UP)
			k->troubled_s = j->now_s;
	}
}

static void decide(struct judge *j, struct knowledge *k)
{
	const bool *option = j->world.set.option;
	int down = count_votes(k, true, j->now_s), up = count_votes(k, false, j->now_s);
	int detect_s = DETECT_S + (j->now_s - k->limited_s < 86400 ? 2 * INTERVAL_S : 0);

	k->down_for_s = down >= QUORUM ? k->down_for_s + 1 : 0;
	k->up_for_s = up >= QUORUM ? k->up_for_s + 1 : 0;
	if (down < QUORUM && up < QUORUM)
		k->blind_s = k->troubled_s = j->now_s;
	if (down >= QUORUM && up > 0)
		k->disputed_s = j->now_s;
	bool disputed = j->now_s - k->disputed_s < k->down_for_s;
	if (count_votes(k, k->down == NO, j->now_s - VOTE_S) >= QUORUM)
		k->down = MAYBE;
	if (k->down_for_s >= detect_s + disputed * DISPUTE_S + option[OPTION_AFTER] * AFTER_S)
		k->down = YES;
	if (k->up_for_s >= detect_s + option[OPTION_RECOVERED_AFTER] * RECOVERED_AFTER_S)
		k->down = NO;
	if (k->down != NO)
		k->maybe_down_s = k->troubled_s = j->now_s;
	if (k->down != YES)
		k->maybe_up_s = j->now_s;
}

static bool is_erratic(const struct judge *j, int monitor)
{
	return j->world.limited[monitor] || j->world.site[monitor] >= SITE_FLAKY;
}

static void note_checks(struct judge *j, int monitor)
{
	const struct world *w = &j->world;
	struct knowledge *k = &j->of[monitor];
	bool erratic = is_erratic(j, monitor);
	int down = count_votes(k, true, j->now_s), up = count_votes(k, false, j->now_s);
	unsigned flags = 0;

	if (up > 0)
		flags |= SOME_WORK;
	if (up >= QUORUM && !erratic)
		flags |= QUORUM_WORKS;
	/* The failures of seats that have never reached the target do not date an outage. */
	if (down >= (k->proven ? QUORUM : PROBES))
		flags |= QUORUM_FAILS;
	if (count_votes(k, true, j->now_s - VOTE_S) >= QUORUM || erratic)
		flags |= QUORUM_MAY_FAIL;
	if (j->now_s < w->set.monitor[monitor].window_until_s || w->set.monitor[monitor].paused)
		flags |= EXEMPT;
	if (j->now_s <= w->started_s + DELIVERY_S || k->edited_s >= j->now_s - DELIVERY_S ||
		w->limited[monitor] || k->blind_s == j->now_s)
		flags |= INTERRUPTED;
	/* An outage without an alert is decided anew after any edit. */
	if (k->revised_s >= j->now_s - DELIVERY_S && !k->alerted)
		flags |= INTERRUPTED;
	k->checks[j->now_s] = (unsigned char)flags;
}

/* A seat that has never reached the target loses its vote when another one does. The edit of a ping changes its host. */
static bool may_lack_seats(struct judge *j, int monitor)
{
	struct knowledge *k = &j->of[monitor];

	if (k->edited_s >= j->now_s - JOINED_S && world_is(&j->world, monitor, WITH_PING))
		k->proven = false;
	else if (j->now_s >= JOINED_S && count_votes(k, false, j->now_s) == PROBES)
		k->proven = true;
	return !k->proven && count_votes(k, false, j->now_s) > 0;
}

static void follow_alert(struct judge *j, int monitor, const struct knowledge *parent)
{
	struct knowledge *k = &j->of[monitor];
	const struct case_file *open = judge_open_alert(j, monitor, KIND_DOWN, TO_LOG);
	bool paused = j->world.set.monitor[monitor].paused;
	int taken_closed_s = k->taken_case[0] ? judge_case(j, k->taken_case)->closed_s : NEVER;

	if (j->now_s < j->world.started_s || paused || (parent && parent->down != NO) ||
		j->now_s < j->world.set.monitor[monitor].window_until_s)
		k->suppressed_s = j->now_s;
	if (judge_open_alert(j, monitor, KIND_FLAPPING, TO_LOG))
		k->troubled_s = j->now_s;
	/* An outage that was notified is known, even if the probes fell silent within the detection time. */
	if (open && !open->restored && k->blind_s == j->now_s && j->now_s >= j->world.started_s &&
		count_votes(k, false, open->opened_s) < QUORUM &&
		count_votes(k, false, j->now_s - VOTE_S) < QUORUM) {
		k->down = YES;
		k->alerted = true;
	}
	if ((may_lack_seats(j, monitor) || paused) && k->down == YES)
		k->down = MAYBE;
	k->alerted = k->down == YES &&
		     (k->alerted ||
			     (k->down_for_s > DETECT_S + DISPUTE_S +
						      AFTER_S * j->world.set.option[OPTION_AFTER] &&
				     j->now_s - k->suppressed_s > DETECT_S + DISPUTE_S) ||
			     (k->down_for_s > 0 && j->now_s - k->suppressed_s > k->down_for_s &&
				     k->maybe_up_s > k->suppressed_s));
	if (k->taken == YES && k->down != YES && !(open && strcmp(open->id, k->taken_case) == 0))
		k->taken = MAYBE;
	/* What a person did during a dispute does not cover the unanimous outage. */
	if (k->taken == YES && k->disputed_s < j->now_s &&
		k->disputed_s + DETECT_S >= judge_case(j, k->taken_case)->taken_s)
		k->taken = MAYBE;
	/* The acknowledgement of a flapping alert lasts beyond one outage. */
	bool lasts = k->taken_case[0] && taken_closed_s == NEVER &&
		     judge_case(j, k->taken_case)->kind != KIND_DOWN;
	if (k->down == NO && !lasts)
		k->taken = NO;
	k->flapping_taken &= !open;
}

static bool is_silenced(const struct judge *j, int monitor)
{
	return world_is_silenced(&j->world, monitor, j->now_s) ||
	       j->world.set.monitor[monitor].paused;
}

/* An SLO alert can open before the detection time is over. Its cause is known even then, since a child waits for its parent. */
static void follow_cause(struct judge *j, const struct knowledge *parent)
{
	bool explained = parent && is_silenced(j, SWITCH) && parent->limited_s == NEVER &&
			 count_votes(parent, true, j->now_s) == PROBES &&
			 count_votes(&j->of[SHOP], true, j->now_s) == PROBES;

	j->explained_for_s = explained ? j->explained_for_s + 1 : 0;
}

/* Late results are no votes, but the ledger takes an outage from them, which lasts until the next check. */
static void follow_late_results(struct judge *j, int monitor)
{
	struct knowledge *k = &j->of[monitor];

	for (int p = 0; p < PROBES; p++)
		if (j->world.probe[p] == PROBE_LATE &&
			(world_finding(&j->world, p, monitor) >= FINDS_503 ||
				is_erratic(j, monitor)))
			k->late_failure_s = j->now_s;
	if (j->now_s - k->late_failure_s > INTERVAL_S)
		return;
	for (int s = j->now_s; s >= 0 && s >= j->now_s - LATE_S; s--)
		k->timeline[s] = k->timeline[s] == NO ? MAYBE : k->timeline[s];
}

void knowledge_step(struct judge *j, int monitor)
{
	struct knowledge *k = &j->of[monitor];
	const struct knowledge *parent =
		monitor == SHOP && j->world.set.option[OPTION_PARENT] ? &j->of[SWITCH] : NULL;
	bool silenced = is_silenced(j, monitor), paused = j->world.set.monitor[monitor].paused;

	take_votes(j, monitor);
	decide(j, k);
	note_checks(j, monitor);
	follow_alert(j, monitor, parent);
	if (monitor == SHOP)
		follow_cause(j, parent);
	bool cause_handled = parent && parent->down == YES &&
			     parent->maybe_unhandled_s < j->now_s &&
			     !j->world.set.monitor[SWITCH].paused;
	if (!silenced)
		k->unsilenced_s = j->now_s;
	if (!silenced && !cause_handled)
		k->unsuspended_s = j->now_s;
	if (!silenced && k->taken != YES && !cause_handled)
		k->maybe_unhandled_s = j->now_s;
	/* A flapping alert that a person has acknowledged or closed covers outages until one lasts for a sixth of its window. */
	bool covered = k->flapping_taken && k->down_for_s <= FLAPPING_CALM_MAX_S + DETECT_S;
	if (silenced || covered || k->taken != NO || (parent && parent->down != NO))
		k->maybe_handled_s = j->now_s;
	/* Without votes, only a reported outage continues, and a flapping alert reports none that is held back. */
	bool may_be_held =
		k->suppressed_s > k->maybe_up_s ||
		(parent && (count_votes(parent, true, j->now_s) > 0 || is_erratic(j, SWITCH)));
	bool unknown = k->blind_s == j->now_s && may_be_held &&
		       !judge_open_alert(j, monitor, KIND_DOWN, TO_LOG);
	bool watched = judge_is_settled(j) && !paused && k->alerted && !unknown;
	k->timeline[j->now_s] = k->down == YES && !watched ? MAYBE : k->down;
	follow_late_results(j, monitor);
}
