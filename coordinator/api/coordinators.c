// SPDX-License-Identifier: MIT
/*
 * The coordinators that share a database, and how the one that works hands over to another one: it
 * begins to send no more messages, waits until those that are on their way have arrived and
 * everything is committed, and ends its work. Monitors are judged until then.
 */
#include "coordinator/api/coordinators.h"

#include "coordinator/api/first_results.h"
#include "coordinator/api/handlers.h"
#include "coordinator/cluster/cluster.h"
#include "coordinator/explain/json.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/version.h"

#include <stdio.h>
#include <stdlib.h>

#define LOOK_MS     20    /* how often it looks whether messages are still on their way */
#define PATIENCE_MS 15000 /* then the messages of other channels have waited for long enough */
#define ANSWER_MS   100   /* until the answer has left */

/* ---- the list */

static json_t *member_json(const struct member_facts *m)
{
	int64_t now_wall_ms = clock_wall_ms();
	const char *obstacle = m->run.obstacle[0] ? m->run.obstacle : NULL;

	if (m->silent_ms)
		obstacle = "it does not respond";
	return json_pack("{s:s, s:s, s:b, s:o, s:o, s:s?}", "address", m->run.address, "version",
		m->run.version, "works", m->works, "since", json_time(m->run.since_wall_ms),
		"heard_at", json_time(now_wall_ms - (clock_boot_ms() - m->heard_at_ms)), "obstacle",
		m->works ? NULL : obstacle);
}

/* One that uses its store alone. */
static json_t *alone_json(const struct coordinator *c)
{
	const struct strings *addresses = &c->conf.door_addresses;

	return json_pack("{s:s?, s:s, s:b, s:o, s:o, s:n}", "address",
		addresses->n ? addresses->item[0] : NULL, "version", version_of_build, "works", 1,
		"since", json_time(c->started_wall_ms), "heard_at", json_time(clock_wall_ms()),
		"obstacle");
}

/* Each warning goes to the coordinator that it names. One about a public name goes to the first. */
static void add_warnings(const struct coordinator *c, json_t *items)
{
	json_t *all = cluster_warnings(c->cluster, &c->conf), *warning;
	size_t i;

	json_array_foreach (all, i, warning) {
		json_t *item = item_with(items, "address", member_text(warning, "address"));

		if (item || (item = json_array_get(items, 0)))
			json_array_append(member_or_add(item, "warnings", json_array), warning);
	}
	json_decref(all);
}

static void handle_coordinators_list(struct api_request *r)
{
	const struct coordinator *c = r->coordinator;
	json_t *items = json_array();
	struct members members = {0};

	if (c->cluster)
		cluster_members(c->cluster, &members);
	else
		json_array_append_new(items, alone_json(c));
	for (int i = 0; i < members.n; i++)
		json_array_append_new(items, member_json(&members.one[i]));
	add_warnings(c, items);
	reply_list(r, items, NULL);
}

/* ---- handing over */

struct hand_over {
	struct coordinator *c;
	struct api_request *r; /* NULL: it was answered */
	struct timer timer;
	int64_t until_ms; /* the messages have to arrive by then */
	char heir[RUNS_ADDRESS_SIZE];
	char why[CLUSTER_WHY_SIZE];
};

void hand_over_free(struct hand_over *h)
{
	if (h)
		timer_clear(&h->timer);
	free(h);
}

/* Everything goes on as before. */
static void give_up(struct hand_over *h, int status, const char *type)
{
	struct api_request *r = h->r;

	log_warning("coordinator.not_drained error=%s", log_quote(h->why));
	h->c->handing_over = NULL;
	api_problem(r, status, type, h->why, NULL);
	hand_over_free(h);
}

static void end_work(void *arg)
{
	struct hand_over *h = arg;

	log_info("coordinator.drained to=%s", log_quote(h->heir));
	h->c->drained = true;
	loop_stop(h->c->loop);
}

static void on_committed(void *arg, enum store_error error)
{
	struct hand_over *h = arg;

	if (error != STORE_OK) {
		snprintf(h->why, sizeof(h->why),
			"the database does not accept commits now, so nothing was handed over");
		give_up(h, 503, "store");
		return;
	}
	api_reply_json(h->r, 200, json_pack("{s:s}", "successor", h->heir));
	h->r = NULL;
	timer_init(&h->timer, h->c->loop, end_work, h);
	timer_set(&h->timer, ANSWER_MS);
}

static void look(void *arg)
{
	struct hand_over *h = arg;
	const char *channel = notify_sending(h->c->notify);

	if (!cluster_successor(h->c->cluster, h->heir, h->why)) {
		give_up(h, 409, "no-successor");
	} else if (!channel) {
		verdicts_flush_ledger(h->c->verdicts, on_committed, h);
	} else if (clock_now_ms() < h->until_ms) {
		timer_set(&h->timer, LOOK_MS);
	} else {
		snprintf(h->why, sizeof(h->why),
			"the channel %.200s is still sending a message, so nothing was handed "
			"over: try again later",
			channel);
		give_up(h, 409, "busy");
	}
}

static void handle_coordinators_drain(struct api_request *r)
{
	struct coordinator *c = r->coordinator;
	struct hand_over *h;

	if (!c->cluster || c->handing_over) {
		api_problem(r, 409, c->cluster ? "busy" : "no-successor",
			c->cluster
				? "a handover is already in progress"
				: "no other coordinator shares this store, so there is no standby to take "
				  "over",
			NULL);
		return;
	}
	h = mem_alloc(sizeof(*h));
	*h = (struct hand_over){.c = c, .r = r, .until_ms = clock_now_ms() + PATIENCE_MS};
	timer_init(&h->timer, c->loop, look, h);
	c->handing_over = h;
	(void)first_results_hurry(c);
	timer_set(&h->timer, 0);
}

static const struct route routes[] = {
	{"GET", API_V1 "/coordinators", "listCoordinators", ROLE_VIEWER, handle_coordinators_list,
		.gives = "[coordinator]",
		.summary = "The coordinators that share the store, and which of them is active."},
	{"POST", API_V1 "/coordinators/drain", "drainCoordinator", ROLE_OPERATOR,
		handle_coordinators_drain, .gives = "drained", .statuses = "409 503",
		.summary =
			"Fails over from the active coordinator to a standby, as soon as its notifications are delivered."},
	{0},
};
const struct api_resource coordinators_resource = {"coordinator", routes};
