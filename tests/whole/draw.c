// SPDX-License-Identifier: MIT
/*
 * Draws a history from a seed. Each history uses only some of the verbs, and mostly one monitor (swarm
 * testing): with all verbs at once, no outage would be left alone for long enough to escalate.
 */
#include "tests/whole/scenes.h"

#include "proto/base/mem.h"
#include "tests/prop/rng.h"

#define BUSY_S            3000 /* no action is drawn after this time */
#define QUIET_S           960 /* the history goes on for this time, which is enough for the last step */
#define STEP_MAX_ACTIONS  12
#define SCENE_MAX_ACTIONS 24

struct drawing {
	struct rng rng;
	struct history *h;
	struct world world; /* as it is at first */
	int now_s;
	int focus; /* the monitor that most actions are about */
	int weight[VERBS], total;
};

static const int weights[VERBS] = {[DO_SITE] = 12,
	[DO_LIMIT] = 1,
	[DO_CERTIFICATE] = 4,
	[DO_LOSS] = 4,
	[DO_VALUE] = 4,
	[DO_ADDRESSES] = 2,
	[DO_CONTENT] = 4,
	[DO_PROBE] = 5,
	[DO_ACK] = 4,
	[DO_CLOSE] = 2,
	[DO_REOPEN] = 2,
	[DO_COMMENT] = 1,
	[DO_MUTE] = 3,
	[DO_UNMUTE] = 1,
	[DO_WINDOW] = 3,
	[DO_END_WINDOW] = 1,
	[DO_PAUSE] = 1,
	[DO_RESUME] = 2,
	[DO_TAKE] = 2,
	[DO_LOOK] = 2,
	[DO_SET] = 1,
	[DO_ROUTE] = 2,
	[DO_EDIT] = 2,
	[DO_RETIME] = 2,
	[DO_RENAME] = 2,
	[DO_RENAME_CHANNEL] = 2,
	[DO_MOVE] = 2,
	[DO_STOP] = 3,
	[DO_KILL] = 2,
	[DO_CRASH] = 2,
	[DO_BACKUP] = 2,
	[DO_RESTORE] = 3};

static bool chance(struct drawing *d, int percent)
{
	return rng_below(&d->rng, 100) < percent;
}

/* Short times are as likely as long ones. */
static int draw_seconds(struct drawing *d, int max_s)
{
	static const int divisors[] = {1, 1, 3, 20};

	return 1 + rng_below(&d->rng, max_s / divisors[rng_below(&d->rng, 4)]);
}

static void add(struct drawing *d, enum verb verb, int object, int value)
{
	struct action a = {d->now_s, verb, object, value};

	if (world_allows(&d->world, &a))
		history_add(d->h, a);
}

static int draw_operand(struct drawing *d, const struct operand *form)
{
	int n = 0;

	if (!form->names)
		return form->max ? draw_seconds(d, form->max) : 0;
	if ((form->names == monitor_names || form->names == subject_names) &&
		chance(d, world_has(&d->world, WIKI) ? 60 : 90))
		return d->focus;
	while (form->names[n])
		n++;
	return rng_below(&d->rng, n);
}

/* The wiki is slow where other sites fail, so that slow alerts also last and repeat without an outage. */
static void set_site(struct drawing *d, int monitor, int site)
{
	bool slow = site == SITE_SLOW || site == SITE_CRAWLS;

	if (monitor == WIKI && site != SITE_UP && site != SITE_CUT_ONCE && site < SITE_UNCHECKED &&
		!slow)
		site = site == SITE_503 ? SITE_SLOW : SITE_CRAWLS;
	add(d, DO_SITE, monitor, site);
}

static void add_flapping(struct drawing *d, int monitor)
{
	int changes = 3 + rng_below(&d->rng, STEP_MAX_ACTIONS - 4);

	for (int i = 0; i < changes && d->now_s < BUSY_S; i++) {
		set_site(d, monitor, i % 2 ? SITE_UP : SITE_503);
		d->now_s += 25 + rng_below(&d->rng, 70);
	}
}

static void add_site(struct drawing *d, int monitor, int any)
{
	int site = chance(d, 40) ? any : chance(d, 60) ? SITE_503 : SITE_UP;

	if (chance(d, 15)) {
		add_flapping(d, monitor);
		return;
	}
	set_site(d, monitor, site);
	if (monitor == SWITCH && chance(d, 70))
		set_site(d, SHOP, site);
}

/* Several probes often fail together, and recover together. */
static void add_probes(struct drawing *d, int first, int any)
{
	int conduct = chance(d, 40) ? PROBE_WORKS : chance(d, 40) ? PROBE_SILENT : any;
	int n = conduct == PROBE_WORKS ? PROBES : 1 + rng_below(&d->rng, PROBES);

	/* The judge assumes that all probes have joined. */
	for (int i = 0; i < n && d->now_s > JOINED_S; i++)
		add(d, DO_PROBE, (first + i) % PROBES, conduct);
}

/* Independent actions rarely meet within the minutes of an escalation, so some are drawn together with an outage. */
static bool add_episode(struct drawing *d, enum verb verb, int value)
{
	if (verb == DO_PROBE) {
		set_site(d, d->focus, SITE_503);
		d->now_s += 30 + draw_seconds(d, 240);
		for (int p = rng_below(&d->rng, 2); p < PROBES; p++)
			add(d, DO_PROBE, p, PROBE_SILENT);
		d->now_s += draw_seconds(d, 600);
	} else if (verb == DO_MUTE || verb == DO_WINDOW) {
		add(d, verb, SWITCH, value);
		d->now_s += draw_seconds(d, 60);
		set_site(d, SWITCH, SITE_503);
		set_site(d, SHOP, SITE_503);
	}
	return verb == DO_PROBE || verb == DO_MUTE || verb == DO_WINDOW;
}

static void add_step(struct drawing *d)
{
	enum verb verb = 0;

	for (int left = rng_below(&d->rng, d->total); left >= d->weight[verb]; verb++)
		left -= d->weight[verb];
	int object = draw_operand(d, &verb_forms[verb].object);
	int value = draw_operand(d, &verb_forms[verb].value);
	if ((verb == DO_MUTE || verb == DO_WINDOW || verb == DO_TAKE) && value < 60)
		value += 60; /* the API accepts nothing shorter */
	if (chance(d, 35) && add_episode(d, verb, value))
		return;
	if (verb == DO_SITE)
		add_site(d, object, value);
	else if (verb == DO_PROBE)
		add_probes(d, object, value);
	else
		add(d, verb, object, value);
	if (verb >= DO_STOP && chance(d, 40)) /* while the coordinator is stopped */
		set_site(d, d->focus, chance(d, 70) ? SITE_UP : SITE_503);
}

static void add_script(struct drawing *d, const char *script, enum kind kind)
{
	d->h->end_s = d->now_s;
	scenes_append(d->h, script, kind);
	d->now_s = d->h->end_s;
}

/* An alert opens, is handled, and then changes. */
static void add_scene(struct drawing *d, const struct scene *s)
{
	static const char *const handlings[] = {"ack ALERT", "close ALERT", "mute shop 600",
		"window shop 600", "ack ALERT; mute shop 600", "ack ALERT; window shop 600",
		"ack ALERT; take ken 1200"};

	add_script(d, s->opens, s->kind);
	d->now_s += draw_seconds(d, 600);
	add_script(d, handlings[rng_below(&d->rng, ARRAY_LEN(handlings))], s->kind);
	d->now_s += draw_seconds(d, 120);
	add_script(d, s->changes && chance(d, 80) ? s->changes : "site shop 503", s->kind);
	if (chance(d, 30))
		add_script(d, "wait 200; ack shop", s->kind);
	d->now_s += draw_seconds(d, 600);
	if (chance(d, 50))
		add_script(d, s->ends, s->kind);
}

static void add_variants(struct drawing *d, const struct scene *scene)
{
	static const int percents[VARIANTS] = {
		[WITH_ONE_MONITOR] = 40, [WITH_PING] = 15, [WITH_JOB] = 15, [WITH_MONTH_END] = 25};

	for (enum variant v = 0; v < WITH_PEOPLE; v++)
		if (chance(d, percents[v]) && (!scene || (v != WITH_PING && v != WITH_JOB)))
			add(d, DO_WITH, (int)v, 0);
	if (scene)
		add_script(d, scene->needs, scene->kind);
	world_begin(&d->world, d->h);
}

static void add_steps(struct drawing *d, int gap_max_s, int until_s)
{
	for (int gap_s; d->now_s + (gap_s = draw_seconds(d, gap_max_s)) < until_s &&
			d->h->n + STEP_MAX_ACTIONS + SCENE_MAX_ACTIONS < ACTIONS_MAX;) {
		d->now_s += gap_s;
		add_step(d);
	}
}

/* The histories of even seeds have a scene. */
void history_draw(struct history *h, uint64_t seed)
{
	struct drawing d = {.rng = {seed}, .h = h};
	const struct scene *scene = seed % 2 ? NULL : &scenes[rng_below(&d.rng, (int)n_scenes)];

	*h = (struct history){0};
	add_variants(&d, scene);
	d.focus = scene || !world_has(&d.world, SWITCH) || chance(&d, 60) ? SHOP : SWITCH;
	for (enum verb verb = 0; verb < VERBS; verb++)
		if (verb_is_general(verb))
			d.weight[verb] = verb == DO_SITE || chance(&d, 40) ? weights[verb] : 0;
	if (d.weight[DO_RESTORE])
		d.weight[DO_BACKUP] = weights[DO_BACKUP];
	for (enum verb verb = 0; verb < VERBS; verb++)
		d.total += d.weight[verb];
	for (int option = 0; option < OPTIONS; option++)
		if (chance(&d, option == OPTION_AFTER || option == OPTION_RECOVERED_AFTER ||
					       option == OPTION_FAILURES
				       ? 15
				       : 50))
			add(&d, DO_SET, option, true);
	for (int route = 0; route < ROUTES; route++)
		if (chance(&d, 45))
			add(&d, DO_ROUTE, route, true);
	int gap_max_s = 200 + rng_below(&d.rng, 600);
	if (scene) {
		d.now_s = 40 + draw_seconds(&d, 900);
		add_scene(&d, scene);
	}
	add_steps(&d, gap_max_s, BUSY_S);
	d.now_s = h->end_s + QUIET_S;
	add(&d, DO_LOOK, 0, 0);
	h->end_s = d.now_s + 1;
}
