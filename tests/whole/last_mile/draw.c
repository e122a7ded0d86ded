// SPDX-License-Identifier: MIT
/* Draws a history of the last mile. Actions come in quick succession, so that they meet calls, digests and retries. */
#include "tests/whole/last_mile/last_mile.h"

#include "tests/prop/rng.h"
#include "tests/whole/last_mile/setting.h"

#define BUSY_S  1700 /* no action is drawn after this time */
#define QUIET_S (STEP_S + 300)

struct drawing {
	struct rng rng;
	struct history *h;
	struct world world;
	int now_s;
	bool uses[VERBS];
};

/* A verb is as likely as it is frequent here. */
static const enum verb verbs[] = {DO_SITE, DO_SITE, DO_SITE, DO_SITE, DO_SITE, DO_SITE, DO_PRESSES,
	DO_PRESSES, DO_RECEIVER, DO_RECEIVER, DO_RECEIVER, DO_ACK, DO_MUTE, DO_UNMUTE, DO_WINDOW,
	DO_TAKE, DO_STOP, DO_KILL, DO_CRASH};

static int below(struct drawing *d, int limit)
{
	return rng_below(&d->rng, limit);
}

static int count(const char *const *names)
{
	int n = 0;

	while (names[n])
		n++;
	return n;
}

static void add(struct drawing *d, enum verb verb, int object, int value)
{
	const struct action a = {d->now_s, verb, object, value};

	history_add(d->h, a);
	world_apply(&d->world, &a);
}

/* Only the shop fails in one region, and only while it is up: other kinds of alerts are left to the general judge. */
static void change_site(struct drawing *d)
{
	int monitor = d->world.with[WITH_CUSTOMER_ACKS] && below(d, 2) ? WIKI : below(d, MONITORS);
	enum site site = d->world.site[monitor];

	if (site == SITE_UP && monitor == SHOP && below(d, 3) == 0)
		add(d, DO_SITE, monitor, SITE_CUT_ONCE);
	else if (site == SITE_UP || site == SITE_CUT_ONCE)
		add(d, DO_SITE, monitor, below(d, 5) ? SITE_503 : SITE_REFUSES);
	else
		add(d, DO_SITE, monitor, SITE_UP);
}

/* The SMS and the calls of a person have one provider, so they often fail together. */
static void change_receiver(struct drawing *d)
{
	enum way way = (enum way)below(d, WAYS);
	int service = SERVICE_FAILS + below(d, SERVICE_REJECTS);

	for (enum way failing = 0; failing < WAYS; failing++) {
		if (d->world.service[failing] != SERVICE_WORKS && below(d, 3) > 0) {
			add(d, DO_RECEIVER, (int)failing, SERVICE_WORKS);
			return;
		}
	}
	add(d, DO_RECEIVER, (int)way, service);
	if (way_medium(way) == BY_SMS && below(d, 3) > 0)
		add(d, DO_RECEIVER, (int)way_of(way_person(way), BY_PHONE), service);
}

static void add_action(struct drawing *d, enum verb verb)
{
	const struct verb_form *form = &verb_forms[verb];

	if (verb == DO_SITE) {
		change_site(d);
	} else if (verb == DO_RECEIVER) {
		change_receiver(d);
	} else if (verb >= DO_STOP) {
		add(d, verb, 0, 1 + below(d, 40));
	} else {
		int object = below(d, verb == DO_ACK ? MONITORS : count(form->object.names));
		add(d, verb, object,
			form->value.names ? below(d, count(form->value.names))
			: form->value.max ? 60 + below(d, 600)
					  : 0);
	}
}

void last_mile_draw(struct history *h, uint64_t seed)
{
	struct drawing d = {.rng = {seed}, .h = h};

	*h = (struct history){0};
	add(&d, DO_WITH, WITH_PEOPLE, 0);
	if (seed % 2 == 0)
		add(&d, DO_WITH, WITH_WAKE_AFTER, 0);
	if (seed % 3 == 0) {
		add(&d, DO_WITH, WITH_CUSTOMER, 0);
		if (below(&d, 4) > 0)
			add(&d, DO_WITH, WITH_PROVIDER, 0);
		if (seed % 9 != 0)
			add(&d, DO_WITH, WITH_CUSTOMER_ACKS, 0);
	}
	for (int person = 0; person < PERSONS; person++)
		add(&d, DO_PRESSES, person, below(&d, count(habit_names)));
	for (enum verb verb = 0; verb < VERBS; verb++)
		if (verb_is_general(verb) || verb == DO_PRESSES || verb == DO_RECEIVER)
			d.uses[verb] = verb == DO_SITE || below(&d, 2) == 0;
	int gap_max_s = 60 + below(&d, 240);
	for (d.now_s = 100 + below(&d, 600); d.now_s < BUSY_S && h->n + 2 < ACTIONS_MAX;) {
		enum verb verb = verbs[below(&d, ARRAY_LEN(verbs))];
		if (!d.uses[verb])
			continue;
		add_action(&d, verb);
		d.now_s += 1 + below(&d, gap_max_s);
		if (d.world.with[WITH_CUSTOMER_ACKS] && d.world.site[WIKI] != SITE_UP &&
			h->n < ACTIONS_MAX && below(&d, 2) == 0) {
			add(&d, DO_ACK, WIKI, 0);
			d.now_s++;
		}
	}
	h->end_s += QUIET_S;
}
