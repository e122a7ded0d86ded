// SPDX-License-Identifier: MIT
/* The warnings about channels whose receiver does not exist or may not be contacted. */
#include "coordinator/api/warnings/internal.h"

#include "coordinator/notify/receiver_lookup.h"
#include "coordinator/registry/receivers/receivers_people.h"
#include "coordinator/registry/remedies.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

/* A slow name server delays a change by less than a second, and then causes no warning. */
#define LOOKUPS_MS 900

struct checked_origin {
	UT_hash_handle hh;
	struct receiver_checks *checks;
	struct receiver_lookup *lookup; /* NULL: it is not running */
	struct receiver_obstacles found;
	json_t *channels; /* [type, organization, name] for each one */
	char origin[];
};

struct receiver_checks {
	struct notify *notify;
	struct checked_origin *origins;
	struct checked_origin *next; /* the first one whose lookup has not begun */
	size_t running;
	struct timer deadline;
	void (*done)(void *arg); /* NULL: nobody waits */
	void *arg;
};

/* ---- lookups */

static void end_wait(void *checks)
{
	struct receiver_checks *c = checks;
	void (*done)(void *arg) = c->done;

	c->done = NULL;
	if (done)
		done(c->arg);
}

static void start_lookups(struct receiver_checks *c);

static void origin_checked_cb(void *origin, const struct receiver_obstacles *found)
{
	struct checked_origin *o = origin;
	struct receiver_checks *c = o->checks;

	o->lookup = NULL;
	o->found = *found;
	c->running--;
	start_lookups(c);
	if (c->running == 0)
		end_wait(c);
}

static void start_lookups(struct receiver_checks *c)
{
	for (; c->next && timer_is_set(&c->deadline) && !receiver_lookups_are_busy(c->notify);
		c->next = c->next->hh.next) {
		c->next->lookup = receiver_lookup_start(
			c->notify, c->next->origin, origin_checked_cb, c->next);
		c->running++;
	}
}

static struct checked_origin *get_origin(struct review *v, const char *origin)
{
	struct checked_origin *o;

	if (!v->checks) {
		v->checks = mem_alloc(sizeof(*v->checks));
		v->checks->notify = v->c->notify;
		timer_init(&v->checks->deadline, v->c->loop, end_wait, v->checks);
		timer_set(&v->checks->deadline, LOOKUPS_MS);
	}
	HASH_FIND_STR(v->checks->origins, origin, o);
	if (o)
		return o;
	o = mem_alloc(sizeof(*o) + strlen(origin) + 1);
	memcpy(o->origin, origin, strlen(origin) + 1);
	o->checks = v->checks;
	o->channels = json_array();
	HASH_ADD_STR(v->checks->origins, origin, o);
	if (!v->checks->next)
		v->checks->next = o;
	start_lookups(v->checks);
	return o;
}

bool review_wait(struct review *v, void (*done)(void *arg), void *arg)
{
	if (!v->checks || v->checks->running == 0 || !timer_is_set(&v->checks->deadline))
		return false;
	v->checks->done = done;
	v->checks->arg = arg;
	return true;
}

/* ---- channels */

/* Takes CHANNEL, which is complete. */
static void add_channel(struct review *v, const struct warning_subject *subject, json_t *channel)
{
	char *origin = receiver_origin_written(v->c->registry, subject->organization, channel);

	if (origin)
		json_array_append_new(get_origin(v, origin)->channels,
			json_pack(
				"[s, s, s]", subject->type, subject->organization, subject->name));
	free(origin);
	json_decref(channel);
}

static bool is_affected(const json_t *item, const json_t *old_list, const char *secret)
{
	return secret ? notify_channel_uses_secret(item, secret)
		      : !json_equal(item, item_with(old_list, "name", member_text(item, "name")));
}

/* A sender is looked up as the channel of a person. SMS and calls have the same one. */
void unreachable_examine(struct review *v, const struct receivers *old, const struct receivers *now,
	const char *secret)
{
	const json_t *item;
	size_t i;

	json_array_foreach (now->channels, i, item)
		if (is_affected(item, old ? old->channels : NULL, secret))
			add_channel(v,
				&(struct warning_subject){"channel", now->organization,
					member_text(item, "name"), NULL},
				receivers_complete_channel(now, item));
	for (const struct way *way = person_ways; way <= &person_ways[WAY_SMS]; way++)
		if ((item = receivers_sender(now, way)) &&
			is_affected(item, old ? old->senders : NULL, secret))
			add_channel(v,
				&(struct warning_subject){
					"sender", now->organization, way->sender, NULL},
				receivers_way_channel(now, way->sender, way, way->example));
}

/* A customer must not learn which names exist in the provider's network. */
static void describe_obstacles(
	const struct review *v, const struct receiver_obstacles *found, char out[WARNING_TEXT_SIZE])
{
	char remedy[RESTRICTION_REMEDY_SIZE];

	if (scope_is_customers(v->r->scope))
		tr_format(out, WARNING_TEXT_SIZE,
			"its receiver cannot be reached: the host does not exist, or its address or port is not permitted; correct the host, or ask your provider");
	else if (found->is_unresolved)
		tr_format(out, WARNING_TEXT_SIZE,
			"the host of its receiver does not exist, or the coordinator cannot resolve it; correct the host");
	else
		tr_format(out, WARNING_TEXT_SIZE,
			"it cannot deliver, because the address or port of its receiver is not permitted; %s",
			remedy_for_receiver(v->c->registry, found->address, found->port, remedy));
}

void unreachable_finish(struct review *v)
{
	for (const struct checked_origin *o = v->checks ? v->checks->origins : NULL; o;
		o = o->hh.next) {
		char text[WARNING_TEXT_SIZE];
		struct warning_subject subject = {0};
		json_t *channel;
		size_t i;

		if (!o->found.is_unresolved && !o->found.address[0] && !o->found.port)
			continue;
		describe_obstacles(v, &o->found, text);
		json_array_foreach (o->channels, i, channel) {
			ensure(json_unpack(channel, "[s, s, s]", &subject.type,
				       &subject.organization, &subject.name) == 0);
			findings_add(v, &subject, "receiver", text);
		}
	}
}

void unreachable_restart(struct review *v)
{
	for (struct checked_origin *o = v->checks ? v->checks->origins : NULL; o; o = o->hh.next)
		json_array_clear(o->channels);
}

void unreachable_clear(struct review *v)
{
	struct checked_origin *o, *next;

	if (!v->checks)
		return;
	HASH_ITER (hh, v->checks->origins, o, next) {
		HASH_DEL(v->checks->origins, o);
		if (o->lookup)
			receiver_lookup_abandon(o->lookup);
		json_decref(o->channels);
		free(o);
	}
	timer_clear(&v->checks->deadline);
	free(v->checks);
}
