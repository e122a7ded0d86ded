// SPDX-License-Identifier: MIT
/*
 * Fetches the screenshot for an alert about a browser monitor, after the alert has opened. The
 * probes that say down are asked one after the other, until one has a screenshot. No decision and
 * no notification waits for it.
 */
#include "coordinator/verdicts/views/pictures.h"

#include "coordinator/alerts/pictures.h"
#include "coordinator/core/outage/second_opinion.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/rand.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* The wait before the next probe is asked. It can be short, since a late response still counts. */
#define WAIT_MS 10000
/* The polling interval while none of the remaining probes is connected. */
#define RETRY_MS 1000
/* The lifetime of a request. It allows for probes that have to reconnect, as after a restart. */
#define REQUEST_LIFETIME_MS 300000
/* Probes to try. More would raise the chance of a screenshot, but also the traffic. */
#define PROBES_MAX 3

struct picture_request {
	struct verdicts *v;
	struct picture_order order;
	uint32_t probe[PROBES_MAX]; /* keys of the probes, in the order of asking */
	int n, asked;
	int64_t until_ms;
	bool is_public; /* the monitor had no credentials when its alert opened */
	struct timer next_probe;
	struct picture_request *prev, *next;
};

/* Unlinks and frees the request Q. */
static void forget(struct picture_request *q)
{
	DL_DELETE(q->v->picture_requests, q);
	timer_clear(&q->next_probe);
	free(q);
}

static void ask_next_probe(void *arg)
{
	struct picture_request *q = arg;
	const struct verdicts_hooks *probes = &q->v->hooks;
	int i = q->asked;

	if (q->asked == q->n || clock_now_ms() >= q->until_ms) {
		forget(q);
		return;
	}
	while (i < q->n && !probes->connected(probes->arg, q->probe[i]))
		i++;
	timer_set(&q->next_probe, i < q->n ? WAIT_MS : RETRY_MS);
	if (i == q->n)
		return;
	uint32_t key = q->probe[i];
	q->probe[i] = q->probe[q->asked];
	q->probe[q->asked++] = key;
	probes->picture(probes->arg, key, &q->order);
}

/* A slow probe's screenshot is still accepted after the next probe was asked. */
void verdicts_picture(struct verdicts *v, const struct probe *probe, const struct picture *picture)
{
	struct picture_request *q;
	int i = 0;

	DL_FOREACH (v->picture_requests, q)
		if (id_equal(&q->order.id, &picture->id))
			break;
	while (q && i < q->asked && q->probe[i] != probe->key)
		i++;
	if (!q || i == q->asked)
		return;
	const struct registered *entry = registry_monitor(v->c->registry, &q->order.monitor);
	bool is_public = q->is_public && entry && !monitor_may_send_credentials(&entry->m);

	if (alerts_add_picture(v->c->alerts, &q->order.monitor, probe, picture, is_public))
		forget(q);
	else if (i == q->asked - 1)
		ask_next_probe(q);
}

/*
 * A seat that a second opinion has overruled saw a fault of its own network path, so its screenshot
 * does not show the outage.
 */
static bool is_overruled(const json_t *vote)
{
	return strcmp(member_text_or_empty(json_object_get(vote, "second_opinion"), "state"),
		       opinion_state_names[OPINION_OVERRULES]) == 0;
}

static bool is_valid_down_vote(const json_t *vote)
{
	const char *fate = member_text_or_empty(vote, "fate");

	return (strcmp(fate, "counted") == 0 || strcmp(fate, "outvoted") == 0) &&
	       strcmp(member_text_or_empty(vote, "verdict"), verdict_names[VERDICT_DOWN]) == 0;
}

/*
 * Adds the voters with a valid down vote. SAME_REASON selects those with the alert's reason, or
 * else those with another reason.
 */
static void add_probes(struct picture_request *q, const struct alert_facts *facts, bool same_reason)
{
	const json_t *vote;
	size_t i;

	json_array_foreach (facts->votes, i, vote) {
		const struct probe *probe =
			registry_probe(q->v->c->registry, member_text_or_empty(vote, "probe"));
		if (!probe || q->n >= PROBES_MAX || !is_valid_down_vote(vote))
			continue;
		if (facts->kind == ALERT_DOWN && is_overruled(vote))
			continue;
		bool has_alert_reason =
			strcmp(member_text_or_empty(vote, "reason"), facts->reason_code) == 0;
		if (has_alert_reason == same_reason)
			q->probe[q->n++] = probe->key;
	}
}

static struct picture_request *request_new(
	struct watched_monitor *wd, const struct alert_facts *facts)
{
	struct picture_request *q = mem_alloc(sizeof(*q));

	*q = (struct picture_request){.v = wd->v,
		.order = {.id = id_new(), .monitor = wd->id},
		.is_public = !monitor_may_send_credentials(&wd->entry->m),
		.until_ms = clock_now_ms() + REQUEST_LIFETIME_MS};
	add_probes(q, facts, true);
	add_probes(q, facts, false);
	timer_init(&q->next_probe, wd->v->c->loop, ask_next_probe, q);
	DL_APPEND(wd->v->picture_requests, q);
	return q;
}

void pictures_ask(struct watched_monitor *wd, const struct alert_facts *facts)
{
	ask_next_probe(request_new(wd, facts));
}

void pictures_restore(struct watched_monitor *wd, const struct alert *alert, json_t *votes)
{
	const struct alert_facts facts = {.kind = alert->kind,
		.votes = votes,
		.reason_code = alert->reason.code ? alert->reason.code : ""};

	if (check_traits(wd->entry->m.type)->needs_browser && alert_traits(alert->kind)->outage &&
		!alert->picture.text)
		timer_set(&request_new(wd, &facts)->next_probe, RETRY_MS);
}

void pictures_clear(struct verdicts *v)
{
	struct picture_request *q, *next;

	DL_FOREACH_SAFE (v->picture_requests, q, next)
		forget(q);
}
