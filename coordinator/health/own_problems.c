// SPDX-License-Identifier: MIT
#include "coordinator/health/own_problems.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/cluster/cluster.h"
#include "coordinator/coordinator.h"
#include "coordinator/door/acme.h"
#include "coordinator/health/deferred_pages.h"
#include "coordinator/health/failing_channels.h"
#include "coordinator/installation/installation.h"
#include "coordinator/notify/notify.h"
#include "proto/alert_view.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"
#include "quorate/sentence.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* The alerts of a large outage share one pass over the failing channels. */
#define RECHECK_MS 3000
/* The parts of a new run get this much time to detect a problem again. */
#define REVIEW_MS 10000
/* Marks a stored problem that has woken nobody, so that the next run does not wake for it
 * either. */
#define ONLY_INFORMED "only_informed"

struct own_problem {
	struct own_problem *prev, *next;
	struct id id;     /* in the store */
	json_t *data;     /* of the message that announced it */
	const char *part; /* static; see notify_part_of() */
	bool inherited;   /* an earlier run announced it, and this one has not */
	bool has_woken;   /* its report stands for all critical alerts that were sent so far */
};

struct own_problems {
	struct coordinator *c;
	struct own_problem *list;
	struct alert_listener *listener;
	struct timer review;   /* runs while a problem is inherited */
	struct timer recheck;  /* runs while there is a problem */
	bool results_withheld; /* see own_problems_follow_store() */
	struct timer outlast;
	struct deferred_pages *deferred;
	/* The problem was announced without waking anybody, so its recovery is, too. */
	bool is_store_quiet[STORE_PART_COUNT], is_standby_quiet;
};

static struct own_problem *add(struct own_problems *all, const struct id *id, const json_t *data)
{
	struct own_problem *one = mem_alloc(sizeof(*one));

	*one = (struct own_problem){
		.id = *id, .data = json_deep_copy(data), .part = notify_part_of(data)};
	one->has_woken = json_object_get(data, "critical_alert") != NULL;
	DL_APPEND(all->list, one);
	timer_set(&all->recheck, RECHECK_MS);
	return one;
}

static void drop(struct own_problems *all, struct own_problem *one)
{
	DL_DELETE(all->list, one);
	json_decref(one->data);
	free(one);
}

static struct own_problem *find(const struct own_problems *all, const json_t *data)
{
	struct own_problem *one = all->list;

	while (one && !json_equal(json_object_get(one->data, one->part),
			      json_object_get(data, one->part)))
		one = one->next;
	return one;
}

/* ---- channels that fail */

/* DATA announces the problem of ONE again. The earlier recipients are kept, since they get the
 * recovery, too. */
static void update(struct own_problems *all, struct own_problem *one, const json_t *data)
{
	json_t *merged = json_deep_copy(data), *recipients = json_object_get(merged, "recipients"),
	       *earlier = json_object_get(one->data, "recipients"), *name;
	struct store_batch *b = store_batch_new(all->c->store);
	char text[ID_TEXT_SIZE];
	size_t i;

	json_array_foreach (earlier, i, name)
		if (!list_has(recipients, name))
			json_array_append(recipients, name);
	if (!earlier)
		json_object_del(merged, "recipients");
	json_decref(one->data);
	one->data = merged;
	store_put(b, STORE_INCIDENT, &one->id, id_format(&one->id, text), merged);
	store_submit(all->c->store, b, STORE_EVENTUALLY, NULL, NULL);
}

static void begin(struct own_problems *all, const json_t *data)
{
	struct store_batch *b = store_batch_new(all->c->store);
	char name[ID_TEXT_SIZE];
	struct id id = id_new();

	store_put(b, STORE_INCIDENT, &id, id_format(&id, name), add(all, &id, data)->data);
	store_submit(all->c->store, b, STORE_EVENTUALLY, NULL, NULL);
}

/* The problem is noted before its event is committed, because the recovery needs its recipients and
 * may come first. */
static void on_channel_trouble(void *arg, const char *channel, const char *why)
{
	struct own_problems *all = arg;
	json_t *data = failing_channel_data(channel, why);
	struct own_problem *one = find(all, data);

	if (why) {
		failing_channel_route(all->c, data);
		if (one)
			update(all, one, data);
		else
			begin(all, data);
	} else if (one && json_object_get(one->data, "recipients")) {
		json_object_set(data, "recipients", json_object_get(one->data, "recipients"));
	}
	alerts_publish_coordinator_event(
		all->c->alerts, why ? EVENT_DEGRADED : EVENT_RECOVERED, data);
}

/* A wait for wake_after ends without an event if the alert has no other channel. */
static void recheck(void *arg)
{
	struct own_problems *all = arg;

	for (struct own_problem *one = all->list; one; one = one->next) {
		const char *channel = value_text(one->data, "channel", NULL);
		timer_set(&all->recheck, RECHECK_MS);
		if (!channel || one->has_woken || !notify_has_trouble(all->c->notify, channel))
			continue;
		const struct alert *alert = failing_channel_alert(all->c, one->data);
		one->has_woken = alert != NULL;
		if (alert && !text_same(alert->case_id,
				     value_text(one->data, "critical_alert.case", NULL)))
			on_channel_trouble(
				all, channel, value_text(one->data, "detail", SAY_IT_FAILED));
	}
}

/* ---- all problems */

static bool was_announced_quietly(const struct own_problems *all, const json_t *data)
{
	for (int part = 0; part < STORE_PART_COUNT; part++)
		if (text_same(value_text(data, "store", NULL), store_part_names[part]))
			return all->is_store_quiet[part];
	return json_object_get(data, "standby") && all->is_standby_quiet;
}

static void follow_problem(struct own_problems *all, bool begins, json_t *data)
{
	struct own_problem *one = find(all, data);
	if (one)
		one->inherited = false;
	if (begins == (one != NULL))
		return;
	if (begins) {
		if (was_announced_quietly(all, data))
			json_object_set_new(data, ONLY_INFORMED, json_true());
		begin(all, data);
		return;
	}
	struct store_batch *b = store_batch_new(all->c->store);
	store_remove(b, STORE_INCIDENT, &one->id);
	drop(all, one);
	store_submit(all->c->store, b, STORE_EVENTUALLY, NULL, NULL);
}

/* Listeners get an event before the outbox sends it, so a problem is stored before any receiver
 * knows of it. */
static void on_event(void *arg, int64_t sequence UNUSED, const struct published_event *event)
{
	struct own_problems *all = arg;

	for (struct own_problem *one = all->list; one && event->urgent; one = one->next)
		one->has_woken = false;
	if (event->type != EVENT_DEGRADED && event->type != EVENT_RECOVERED)
		return;
	json_t *message = json_loads(event->text, JSON_ALLOW_NUL, NULL);
	json_t *data = json_object_get(message, "data");
	if (notify_part_of(data))
		follow_problem(all, event->type == EVENT_DEGRADED, data);
	json_decref(message);
}

static bool lasts(const struct coordinator *c, const struct own_problem *one)
{
	const char *name = value_text(one->data, one->part, "");

	if (strcmp(one->part, "channel") == 0)
		return notify_has_trouble(c->notify, name);
	if (strcmp(one->part, "backup") == 0)
		return c->backup_problem != NULL;
	if (strcmp(one->part, "notifications") == 0)
		return c->overdue_problem != NULL;
	if (strcmp(one->part, "certificate") == 0)
		return door_acme_is_urgent(c->door, name);
	if (strcmp(one->part, "standby") == 0)
		return c->cluster && cluster_others(c->cluster) == 0;
	if (strcmp(name, INSTALLATION_PART) == 0)
		return installation_problem() != NULL;
	/* The start does not check all tables, so it is no evidence of a repair. */
	if (store_needs_restore(value_text(one->data, "detail", NULL)) &&
		!store_is_verified(c->store))
		return true;
	for (int part = 0; part < STORE_PART_COUNT; part++)
		if (strcmp(name, store_part_names[part]) == 0)
			return c->store_problem[part] != NULL;
	return false;
}

static void review(void *arg)
{
	struct own_problems *all = arg;
	struct own_problem *one, *next;

	DL_FOREACH_SAFE (all->list, one, next) {
		if (!one->inherited)
			continue;
		if (lasts(all->c, one)) {
			timer_set(&all->review, REVIEW_MS);
			continue;
		}
		json_t *data = json_copy(one->data);
		json_object_set_new(data, "detail", json_null());
		json_object_del(data, "critical_alert");
		one->inherited = false;
		if (json_object_del(data, ONLY_INFORMED) == 0)
			alerts_publish_quiet_coordinator_event(
				all->c->alerts, EVENT_RECOVERED, data);
		else
			alerts_publish_coordinator_event(all->c->alerts, EVENT_RECOVERED, data);
	}
}

/* A channel shows its health only when it has a message to send, so a restart is no evidence that
 * it works. */
static void load(void *arg, const struct id *id, const json_t *data)
{
	struct own_problems *all = arg;
	const char *channel = value_text(data, "channel", NULL);

	if (!notify_part_of(data)) /* a newer version wrote it */
		return;
	if (deferred_pages_resume(all->deferred, id, data))
		return;
	add(all, id, data)->inherited = true;
	if (channel)
		notify_resume_trouble(
			all->c->notify, channel, value_text(data, "detail", SAY_IT_FAILED));
	timer_set(&all->review, REVIEW_MS);
}

/* Takes INFORMED, whose keys are the parts of the store whose failure could not be stored. */
static void inherit_unstored(struct own_problems *all, json_t *informed)
{
	for (int part = 0; part < STORE_PART_COUNT; part++) {
		json_t *data = json_pack("{s:s, s:s, s:b}", "store", store_part_names[part],
			"detail", SAY_IT_FAILED, ONLY_INFORMED, true);
		if (json_object_get(informed, store_part_names[part]) && !find(all, data)) {
			begin(all, data);
			find(all, data)->inherited = true;
			timer_set(&all->review, REVIEW_MS);
		}
		json_decref(data);
	}
	json_decref(informed);
}

/* Takes DATA. *IS_QUIET says whether the problem, which MAY_WAIT, has only informed. */
static void announce(struct own_problems *all, json_t *data, bool may_wait, bool *is_quiet)
{
	bool begins = value_text(data, "detail", NULL) != NULL;
	const struct own_problem *earlier = find(all, data);
	enum event_type type = begins ? EVENT_DEGRADED : EVENT_RECOVERED;
	/* An incident that an earlier run has opened needs the recovery. */
	bool has_incident =
		earlier && earlier->inherited && !json_object_get(earlier->data, ONLY_INFORMED);

	if (begins)
		*is_quiet = may_wait && !has_incident;
	if (*is_quiet)
		alerts_publish_quiet_coordinator_event(all->c->alerts, type, data);
	else
		alerts_publish_coordinator_event(all->c->alerts, type, data);
	*is_quiet = *is_quiet && begins;
}

static void announce_store(struct own_problems *all, enum store_part part)
{
	char *const *details = all->c->store_problem;
	const char *unreachable = NULL;

	announce(all,
		json_pack("{s:s, s:s?}", "store", store_part_names[part], "detail", details[part]),
		store_is_unreachable(all->c->store, part), &all->is_store_quiet[part]);
	for (int i = 0; i < STORE_PART_COUNT && !unreachable; i++)
		unreachable = all->is_store_quiet[i] ? details[i] : NULL;
	deferred_pages_follow(all->deferred, DEFERRED_DATABASE, unreachable);
}

void own_problems_follow_standby(struct own_problems *all)
{
	const char *detail = all->c->standby_problem;

	announce(all, json_pack("{s:s, s:s?}", "standby", "missing", "detail", detail), true,
		&all->is_standby_quiet);
	deferred_pages_follow(
		all->deferred, DEFERRED_STANDBY, all->is_standby_quiet ? detail : NULL);
}

static void announce_withheld(void *arg)
{
	struct own_problems *all = arg;

	if (all->results_withheld)
		announce_store(all, STORE_PART_RESULTS);
	all->results_withheld = false;
}

/* A full disk stops the results too. Their problem is announced only if it outlasts that of the
 * disk. */
void own_problems_follow_store(struct own_problems *all, enum store_part part)
{
	const char *detail = all->c->store_problem[part];
	bool was_withheld = all->results_withheld;

	if (part == STORE_PART_DISK && was_withheld)
		timer_set(&all->outlast, REVIEW_MS);
	if (part == STORE_PART_RESULTS) {
		timer_stop(&all->outlast);
		all->results_withheld = detail && store_is_full(all->c->store);
		if (detail ? all->results_withheld : was_withheld)
			return;
	}
	announce_store(all, part);
}

/* The loop runs while earlier parts open, so the store may have reported a problem before anything
 * could announce it. */
static void announce_store_problems(struct own_problems *all)
{
	for (int part = 0; part < STORE_PART_COUNT; part++)
		if (all->c->store_problem[part])
			own_problems_follow_store(all, (enum store_part)part);
	timer_stop(&all->outlast); /* the disk has not changed */
}

struct own_problems *own_problems_open(struct coordinator *c)
{
	struct own_problems *all = mem_alloc(sizeof(*all));

	all->c = c;
	all->deferred = deferred_pages_new(c);
	timer_init(&all->review, c->loop, review, all);
	timer_init(&all->outlast, c->loop, announce_withheld, all);
	timer_init(&all->recheck, c->loop, recheck, all);
	all->listener = alerts_listen(c->alerts, on_event, all);
	if (store_each(c->store, STORE_INCIDENT, load, all) == 0) {
		inherit_unstored(all, deferred_pages_start(all->deferred));
		announce_store_problems(all);
		notify_on_trouble(c->notify, on_channel_trouble, all);
		return all;
	}
	log_error("incidents.unreadable detail=\"the coordinator's open problems cannot be read\"");
	own_problems_close(all);
	return NULL;
}

void own_problems_close(struct own_problems *all)
{
	if (!all)
		return;
	alerts_unlisten(all->c->alerts, all->listener);
	deferred_pages_free(all->deferred);
	timer_clear(&all->recheck);
	timer_clear(&all->outlast);
	timer_clear(&all->review);
	while (all->list)
		drop(all, all->list);
	free(all);
}
