// SPDX-License-Identifier: MIT
/*
 * Handles mass flips (core/probes/mass_flip.h), in which many monitors change state at once. Counts
 * the changes per organization and overall. During a mass flip, each change is rechecked before its
 * alert opens or closes. One organization's failures are no reason to doubt another's, so an
 * overall mass flip needs changes in several.
 */
#include "coordinator/verdicts/internal.h"

#include "coordinator/explain/json.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "quorate/minmax.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/*
 * A pass over the recheck queue stops after this many monitors without budget. This saves work, but
 * can delay a monitor whose own budgets are not exhausted.
 */
#define DENIED_MAX 100

/* The key for all organizations together; no organization has this name. */
#define ALL_ORGANIZATIONS ""

static struct mass_flips *mass_flips_of(struct verdicts *v, const char *organization)
{
	struct mass_flips *f;

	HASH_FIND_STR(v->flips, organization, f);
	if (f)
		return f;
	f = mem_alloc(sizeof(*f));
	f->organization = mem_strdup(organization);
	HASH_ADD_KEYPTR(hh, v->flips, f->organization, strlen(f->organization), f);
	return f;
}

static void mass_flips_free(struct verdicts *v, struct mass_flips *f)
{
	HASH_DEL(v->flips, f);
	free(f->organization);
	free(f);
}

void mass_flips_clear(struct verdicts *v)
{
	struct mass_flips *f, *next;

	HASH_ITER (hh, v->flips, f, next)
		mass_flips_free(v, f);
}

static const char *organization_of(const struct watched_monitor *wd)
{
	return monitor_organization(&wd->entry->m);
}

/* The number of organizations with recent changes. */
static int count_changed_organizations(struct verdicts *v, int64_t now_ms)
{
	struct mass_flips *f, *next;
	int n = 0;

	HASH_ITER (hh, v->flips, f, next)
		n += f->organization[0] && mass_flip_count(&f->flip, now_ms) > 0;
	return n;
}

/*
 * The number of voters whose recheck guarantees a quorum. All voters are needed if one is silent,
 * is excluded or shares its seat, since its result may not count. All are also needed after
 * maintenance, unless the monitor is down.
 */
static int voters_needed(const struct watch *w, int64_t now_ms)
{
	enum fate fates[VOTERS_MAX];
	struct tally tally;

	if (w->check_after_maintenance && !w->down)
		return w->n_voters;
	(void)watch_explain(w, now_ms, fates, &tally);
	for (int i = 0; i < w->n_voters; i++)
		if (fates[i] != FATE_COUNTED)
			return w->n_voters;
	return w->down ? w->rule.quorum.down : w->rule.quorum.up;
}

/*
 * Returns a bit mask of just enough voters to confirm the new state. A voter counts without a
 * recheck if its newest check began after DOUBT_PAUSE_MS had passed, or after the maintenance
 * ended.
 */
static uint64_t recheck_voters(const struct watch *w, int64_t now_ms)
{
	int64_t since_ms =
		w->doubt_since_ms != 0 ? w->doubt_since_ms + DOUBT_PAUSE_MS : w->released_at_ms;
	int missing = voters_needed(w, now_ms);
	uint64_t voters = 0;

	for (int i = 0; i < w->n_voters; i++)
		missing -= w->voter[i].scheduled.started_at_ms > since_ms;
	for (int i = 0; i < w->n_voters && missing > 0; i++) {
		if (w->voter[i].scheduled.started_at_ms > since_ms)
			continue;
		voters |= UINT64_C(1) << i;
		missing--;
	}
	return voters;
}

static bool order_recheck(struct watched_monitor *wd, int64_t now_ms)
{
	int64_t round = wd->w->next_round;

	if (!bursts_order_checks(wd, recheck_voters(wd->w, now_ms), 1, 0))
		return false;
	wd->look_round = round;
	wd->look_ordered_at_ms = now_ms;
	return true;
}

/*
 * A recheck counts only if it began after the maintenance or the pause of a doubt had ended, and it
 * is ordered once, often in that same millisecond. Its start is computed from the probe's rounded
 * times, so on a fast link it can seem to be no later than the order.
 */
void mass_flips_date_recheck(const struct watched_monitor *wd, int64_t round, struct vote *vote)
{
	if (round == 0 || round != wd->look_round ||
		vote->started_at_ms < wd->look_ordered_at_ms - ROUND_SKEW_MS)
		return;
	vote->started_at_ms = max_i64(vote->started_at_ms, wd->look_ordered_at_ms + 1);
	vote->ended_at_ms = max_i64(vote->ended_at_ms, vote->started_at_ms);
}

static void require_recheck(struct watched_monitor *wd, const struct mass *mass, int64_t now_ms)
{
	watch_doubt(wd->w, now_ms);
	if (id_is_zero(&wd->mass.id))
		wd->mass = *mass;
	wd->looked_again = false;
	verdicts_evaluate(wd);
}

/* The watches that F counts; AFTER NULL: the first. */
static struct watched_monitor *next_watch_of(
	struct verdicts *v, const struct mass_flips *f, const struct watched_monitor *after)
{
	const struct registered *e = after ? after->entry : NULL;
	struct watched_monitor *wd = NULL;

	if (!f->organization[0])
		return after ? after->hh.next : v->watched;
	while (!wd && (e = registry_follow_monitor_in(v->c->registry, f->organization, e)))
		wd = verdicts_find(v, &e->m.id);
	return wd;
}

static void begin_mass_flip(struct verdicts *v, struct mass_flips *f, int changed, int64_t now_ms)
{
	f->since_ms = now_ms;
	f->mass = (struct mass){
		.id = id_new(),
		.everywhere = !f->organization[0],
		.since_wall_ms = clock_wall_ms(),
		.changed = changed,
		.monitors = f->enabled,
	};
	log_warning(
		"verdicts.mass_flip of=%s changed=%d monitors=%d detail=\"each is checked again before anyone is notified\"",
		f->organization[0] ? log_quote(f->organization) : "all", changed, f->enabled);
	for (struct watched_monitor *wd = NULL; (wd = next_watch_of(v, f, wd));)
		if (wd->w->turning)
			require_recheck(wd, &f->mass, now_ms);
}

/* Removes WD from the recheck queue. */
static void stop_waiting(struct watched_monitor *wd)
{
	if (wd->waits_for_look)
		DL_DELETE2(wd->v->looks, wd, look_prev, look_next);
	wd->waits_for_look = false;
}

void mass_flips_set_undetermined(struct watched_monitor *wd, bool is_unjudged)
{
	if (!wd->counted)
		return;
	wd->counted->unjudged += is_unjudged - wd->is_unjudged;
	wd->is_unjudged = is_unjudged;
}

void mass_flips_remove_monitor(struct watched_monitor *wd)
{
	stop_waiting(wd);
	if (!wd->counted)
		return;
	mass_flips_set_undetermined(wd, false);
	wd->counted->enabled--;
	mass_flips_of(wd->v, ALL_ORGANIZATIONS)->enabled--;
	wd->counted = NULL;
}

void mass_flips_add_monitor(struct watched_monitor *wd)
{
	mass_flips_remove_monitor(wd);
	wd->counted = mass_flips_of(wd->v, organization_of(wd));
	wd->counted->enabled++;
	mass_flips_of(wd->v, ALL_ORGANIZATIONS)->enabled++;
}

static void count_state_change(struct verdicts *v, struct mass_flips *f, int64_t now_ms)
{
	int changed;

	mass_flip_record(&f->flip, now_ms);
	changed = mass_flip_count(&f->flip, now_ms);
	if (f->since_ms != 0 || !mass_flip_is_reached(changed, f->enabled))
		return;
	if (!f->organization[0] && count_changed_organizations(v, now_ms) < 2)
		return;
	begin_mass_flip(v, f, changed, now_ms);
}

/*
 * If the budgets do not allow the recheck, the monitor is queued until they do, or until scheduled
 * checks make it unnecessary.
 */
static void order_or_queue_recheck(struct watched_monitor *wd, int64_t now_ms)
{
	if (wd->looked_again || wd->waits_for_look || !watch_wants_look(wd->w, now_ms))
		return;
	wd->looked_again = order_recheck(wd, now_ms);
	if (wd->looked_again)
		return;
	wd->waits_for_look = true;
	DL_APPEND2(wd->v->looks, wd, look_prev, look_next);
}

/* Orders the queued rechecks, oldest first, until the budgets are exhausted. */
static void run_recheck_queue(struct verdicts *v, int64_t now_ms)
{
	struct watched_monitor *wd, *next;
	int denied = 0;

	DL_FOREACH_SAFE2 (v->looks, wd, next, look_next) {
		if (watch_wants_look(wd->w, now_ms)) {
			wd->looked_again = order_recheck(wd, now_ms);
			denied += !wd->looked_again;
			if (denied == DENIED_MAX)
				return;
			if (!wd->looked_again)
				continue;
		}
		stop_waiting(wd);
	}
}

/* Removes WD from its mass flip once its down alert matches its state, and no change is pending. */
static void leave_mass_flip_if_settled(struct watched_monitor *wd)
{
	const struct watch *w = wd->w;

	if (w->doubt_since_ms == 0 && !w->turning && w->down == w->slot[ALERT_DOWN].open)
		memset(&wd->mass, 0, sizeof(wd->mass));
}

json_t *mass_flips_json(const struct watched_monitor *wd)
{
	char text[ID_TEXT_SIZE];
	const struct mass *m = &wd->mass;

	if (id_is_zero(&m->id))
		return NULL;
	return json_pack("{s:s, s:s, s:o, s:i, s:i}", "id", id_format(&m->id, text), "of",
		m->everywhere ? "all" : "organization", "since", json_time(m->since_wall_ms),
		"changed", m->changed, "monitors", m->monitors);
}

void mass_flips_update(struct watched_monitor *wd, bool was_turning, int64_t now_ms)
{
	struct verdicts *v = wd->v;
	struct mass_flips *own, *all;

	order_or_queue_recheck(wd, now_ms);
	leave_mass_flip_if_settled(wd);
	bool begins_to_change = wd->w->turning && !was_turning;
	if (!begins_to_change || wd->w->held || wd->w->block == BLOCK_MAINTENANCE)
		return;
	if (now_ms - wd->turned_at_ms < MASS_FLIP_WINDOW_S * 1000)
		return;
	wd->turned_at_ms = now_ms;
	own = mass_flips_of(v, organization_of(wd));
	all = mass_flips_of(v, ALL_ORGANIZATIONS);
	count_state_change(v, own, now_ms);
	count_state_change(v, all, now_ms);
	if (own->since_ms != 0 || all->since_ms != 0)
		require_recheck(wd, own->since_ms != 0 ? &own->mass : &all->mass, now_ms);
}

static void end_mass_flip(struct mass_flips *f, int64_t now_ms)
{
	log_info("verdicts.mass_flip_over of=%s lasted_ms=%lld",
		f->organization[0] ? log_quote(f->organization) : "all",
		(long long)(now_ms - f->since_ms));
	f->since_ms = 0;
}

void mass_flips_tick(struct verdicts *v, int64_t now_ms)
{
	struct mass_flips *f, *f_next, *all = mass_flips_of(v, ALL_ORGANIZATIONS);

	run_recheck_queue(v, now_ms);
	v->counts.mass_flip = false;
	HASH_ITER (hh, v->flips, f, f_next) {
		if (f->since_ms != 0 &&
			!mass_flip_is_reached(mass_flip_count(&f->flip, now_ms), f->enabled))
			end_mass_flip(f, now_ms);
		if (f->since_ms != 0)
			v->counts.mass_flip = true;
		if (f->enabled == 0 && f != all)
			mass_flips_free(v, f);
	}
}
