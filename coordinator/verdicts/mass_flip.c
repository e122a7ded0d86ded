// SPDX-License-Identifier: MIT
/*
 * Mass flips, in one organization or over all of them: counts monitors that change their state, and
 * has each change checked once more before its alert opens or closes. The failures of one
 * organization are no reason to doubt those of another, so a mass flip over all organizations needs
 * changes in several.
 */
#include "coordinator/verdicts/internal.h"

#include "coordinator/explain/json.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define DENIED_MAX 100 /* monitors without a budget, before the others are not tried either */

#define ALL "" /* the key for all organizations together; no organization has this name */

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
static int contributors(struct verdicts *v, int64_t now_ms)
{
	struct mass_flips *f, *next;
	int n = 0;

	HASH_ITER (hh, v->flips, f, next)
		n += f->organization[0] && mass_flip_count(&f->flip, now_ms) > 0;
	return n;
}

/* How many voters are sure to make a quorum. One that is silent, is excluded or shares its seat may add nothing to it.
 * After a maintenance, alerts other than an outage wait for all voters. */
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

/* The voters that have to check again: as many as can confirm the new state together. Those count, too, that their schedule has let
 * check since the doubt's pause, or the end of the maintenance. */
static uint64_t lookers(const struct watch *w, int64_t now_ms)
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

static bool look_again(struct watched_monitor *wd, int64_t now_ms)
{
	return bursts_check(wd, lookers(wd->w, now_ms), 1, 0);
}

static void doubt(struct watched_monitor *wd, const struct mass *mass, int64_t now_ms)
{
	watch_doubt(wd->w, now_ms);
	if (id_is_zero(&wd->mass.id))
		wd->mass = *mass;
	wd->looked_again = false;
	verdicts_evaluate(wd);
}

static void begin(struct verdicts *v, struct mass_flips *f, int changed, int64_t now_ms)
{
	struct watched_monitor *wd, *next;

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
	HASH_ITER (hh, v->watched, wd, next)
		if (wd->w->turning &&
			(!f->organization[0] || strcmp(organization_of(wd), f->organization) == 0))
			doubt(wd, &f->mass, now_ms);
}

static void stop_waiting(struct watched_monitor *wd)
{
	if (wd->waits_for_look)
		DL_DELETE2(wd->v->looks, wd, look_prev, look_next);
	wd->waits_for_look = false;
}

void mass_flips_count_unjudged(struct watched_monitor *wd, bool is_unjudged)
{
	if (!wd->counted)
		return;
	wd->counted->unjudged += is_unjudged - wd->is_unjudged;
	wd->is_unjudged = is_unjudged;
}

void mass_flips_uncount(struct watched_monitor *wd)
{
	stop_waiting(wd);
	if (!wd->counted)
		return;
	mass_flips_count_unjudged(wd, false);
	wd->counted->enabled--;
	mass_flips_of(wd->v, ALL)->enabled--;
	wd->counted = NULL;
}

void mass_flips_count(struct watched_monitor *wd)
{
	mass_flips_uncount(wd);
	wd->counted = mass_flips_of(wd->v, organization_of(wd));
	wd->counted->enabled++;
	mass_flips_of(wd->v, ALL)->enabled++;
}

static void note(struct verdicts *v, struct mass_flips *f, int64_t now_ms)
{
	int changed;

	mass_flip_note(&f->flip, now_ms);
	changed = mass_flip_count(&f->flip, now_ms);
	if (f->since_ms != 0 || !mass_flip_is_mass(changed, f->enabled))
		return;
	if (!f->organization[0] && contributors(v, now_ms) < 2)
		return;
	begin(v, f, changed, now_ms);
}

/* A monitor that the budgets do not allow to check again waits for its turn, unless scheduled checks answer before. */
static void follow_doubt(struct watched_monitor *wd, int64_t now_ms)
{
	if (wd->looked_again || wd->waits_for_look || !watch_wants_look(wd->w, now_ms))
		return;
	wd->looked_again = look_again(wd, now_ms);
	if (wd->looked_again)
		return;
	wd->waits_for_look = true;
	DL_APPEND2(wd->v->looks, wd, look_prev, look_next);
}

/* Lets those check that have waited longest, until the budgets are used up. */
static void serve_looks(struct verdicts *v, int64_t now_ms)
{
	struct watched_monitor *wd, *next;
	int denied = 0;

	DL_FOREACH_SAFE2 (v->looks, wd, next, look_next) {
		if (watch_wants_look(wd->w, now_ms)) {
			wd->looked_again = look_again(wd, now_ms);
			denied += !wd->looked_again;
			if (denied == DENIED_MAX)
				return;
			if (!wd->looked_again)
				continue;
		}
		stop_waiting(wd);
	}
}

/* Once the change was announced, or has reverted, the monitor leaves the mass flip. */
static void follow_mass(struct watched_monitor *wd)
{
	const struct watch *w = wd->w;

	if (w->doubt_since_ms == 0 && !w->turning && w->down == w->slot[ALERT_DOWN].open)
		memset(&wd->mass, 0, sizeof(wd->mass));
}

json_t *mass_flips_words(const struct watched_monitor *wd)
{
	char text[ID_TEXT_SIZE];
	const struct mass *m = &wd->mass;

	if (id_is_zero(&m->id))
		return NULL;
	return json_pack("{s:s, s:s, s:o, s:i, s:i}", "id", id_format(&m->id, text), "of",
		m->everywhere ? "all" : "organization", "since", json_time(m->since_wall_ms),
		"changed", m->changed, "monitors", m->monitors);
}

void mass_flips_follow(struct watched_monitor *wd, bool was_turning, int64_t now_ms)
{
	struct verdicts *v = wd->v;
	struct mass_flips *own, *all;

	follow_doubt(wd, now_ms);
	follow_mass(wd);
	if (!wd->w->turning || was_turning || wd->w->held || wd->w->block == BLOCK_MAINTENANCE ||
		now_ms - wd->turned_at_ms < MASS_FLIP_WINDOW_S * 1000)
		return;
	wd->turned_at_ms = now_ms;
	own = mass_flips_of(v, organization_of(wd));
	all = mass_flips_of(v, ALL);
	note(v, own, now_ms);
	note(v, all, now_ms);
	if (own->since_ms != 0 || all->since_ms != 0)
		doubt(wd, own->since_ms != 0 ? &own->mass : &all->mass, now_ms);
}

static void end(struct mass_flips *f, int64_t now_ms)
{
	log_info("verdicts.mass_flip_over of=%s lasted_ms=%lld",
		f->organization[0] ? log_quote(f->organization) : "all",
		(long long)(now_ms - f->since_ms));
	f->since_ms = 0;
}

void mass_flips_session(struct verdicts *v, int64_t now_ms)
{
	struct mass_flips *f, *f_next, *all = mass_flips_of(v, ALL);

	serve_looks(v, now_ms);
	v->counts.mass_flip = false;
	HASH_ITER (hh, v->flips, f, f_next) {
		if (f->since_ms != 0 &&
			!mass_flip_is_mass(mass_flip_count(&f->flip, now_ms), f->enabled))
			end(f, now_ms);
		v->counts.mass_flip |= f->since_ms != 0;
		if (f->enabled == 0 && f != all)
			mass_flips_free(v, f);
	}
}
