// SPDX-License-Identifier: MIT
/* GET /api/v1/status with the key of some organizations: how their own monitors are. Of the
 * coordinator, it has only what a client needs. */
#include "coordinator/api/handlers.h"

#include "coordinator/api/reach.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/statuspages/mail_delays.h"
#include "coordinator/verdicts/probes/places.h"
#include "proto/base/mem.h"
#include "proto/base/version.h"

#include <stdlib.h>

struct customer_status {
	struct api_request *r;
	struct task task;
	struct id last; /* the monitor that was looked at last */
	struct verdict_counts counts;
	size_t total;
	json_t *places; /* see places_count() */
};

static void release(void *arg)
{
	struct customer_status *s = arg;

	task_stop(&s->task);
	json_decref(s->places);
	free(s);
}

static void finish(const struct customer_status *s)
{
	size_t unreached, open = alerts_count_owned(
				  s->r->coordinator->alerts, caller_scope(s->r), &unreached);

	reach_reply(s->r,
		json_pack("{s:s, s:s, s:o, s:{s:I, s:I}, s:o, s:o, s:o*, s:o*}", "status", "ok",
			"version", version_of_build, "monitors",
			monitor_counts_json(&s->counts, s->total), "alerts", "open",
			(json_int_t)open, "reach_nobody", (json_int_t)unreached, "shared_places",
			places_list(s->r->coordinator->verdicts, s->places, caller_scope(s->r)),
			"door_pins", door_pins_json(s->r->coordinator), "endless_maintenances",
			maintenances_list_endless(s->r->coordinator->registry, caller_scope(s->r)),
			"waiting_mails",
			mail_delays_list(s->r->coordinator->statuspages, caller_scope(s->r))));
}

static bool count_next(void *arg)
{
	struct customer_status *s = arg;
	struct coordinator *c = s->r->coordinator;
	const struct registered *entry =
		registry_next_monitor_in(c->registry, caller_scope(s->r), &s->last);
	int64_t since_wall_ms;

	if (!entry) {
		finish(s);
		return false;
	}
	s->last = entry->m.id;
	if (!registry_sees(caller_scope(s->r), entry->m.organization))
		return true;
	s->counts.by_state[verdicts_state(c->verdicts, &entry->m.id, &since_wall_ms)]++;
	s->total++;
	places_count(c->verdicts, &entry->m.id, s->places);
	return true;
}

void reply_customer_status(struct api_request *r)
{
	struct customer_status *s = api_keep(r, mem_alloc(sizeof(*s)), release);

	s->r = r;
	s->places = json_object();
	api_start_task(r, &s->task, count_next, s);
}
