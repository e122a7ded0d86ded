// SPDX-License-Identifier: MIT
/* The availability of one monitor in the last 1, 7, 30 and 90 days, counted as in reports: excluded
 * times are left out. */
#include "coordinator/api/ledger.h"

#include "coordinator/explain/json.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

static const int periods_days[] = {1, 7, 30, 90};

struct recent {
	struct listing listing; /* `last` is the monitor */
	struct ledger_reading reading;
};

static void clear(struct listing *base)
{
	ledger_clear(&((struct recent *)base)->reading);
}

static int64_t begin_s(const struct ledger_reading *g, size_t period)
{
	return g->now_s - periods_days[period] * DAY_S;
}

static void reply(void *arg)
{
	struct recent *a = arg;
	struct ledger_reading *g = &a->reading;
	struct registry *registry = a->listing.r->coordinator->registry;
	const struct registered *found = registry_monitor(registry, &a->listing.last);

	if (!found) { /* removed meanwhile */
		reply_not_found(a->listing.r, "monitor");
		return;
	}
	const struct former_monitor subject = former_of(found);
	struct tenure_walk w = {.of = &subject,
		.id = found->m.id,
		.from_s = begin_s(g, ARRAY_LEN(periods_days) - 1),
		.to_s = g->now_s,
		.ongoing = true};
	json_t *items = json_array();

	while (tenure_next(&w))
		ledger_exclude(g, registry, &w);
	for (size_t i = 0; i < ARRAY_LEN(periods_days); i++) {
		struct availability sum = {0};

		availability_add(&sum, g->span, g->n, begin_s(g, i), g->now_s);
		json_array_append_new(items,
			json_pack("{s:i, s:o, s:o, s:I}", "days", periods_days[i], "available",
				json_percent(availability_share(&sum)), "observed",
				json_percent(availability_observed(&sum)), "down_s",
				(json_int_t)(sum.seconds[LEDGER_DOWN] +
					     sum.seconds[LEDGER_DOWN_UNSEEN])));
	}
	reply_list(a->listing.r, items, NULL);
}

static void handle_recent_availability(struct api_request *r)
{
	const struct registered *found = find_monitor(r);
	struct recent *a;

	if (!found)
		return;
	a = mem_alloc(sizeof(*a));
	a->listing.clear = clear;
	a->listing.last = found->m.id;
	a->reading = ledger_reading_for(&a->listing, r, clock_wall_ms() / 1000, reply);
	ledger_read(&a->reading, &found->m.id, begin_s(&a->reading, ARRAY_LEN(periods_days) - 1),
		a->reading.now_s);
}

static const struct route routes[] = {
	{"GET", API_V1 "/monitors/{monitor}/availability", "listRecentAvailability", ROLE_VIEWER,
		handle_recent_availability, .by_organization = true,
		.gives = "[recent_availability]", .statuses = "409 503",
		.summary = "The availability of a monitor in the last 1, 7, 30 and 90 days."},
	{0},
};
const struct api_resource recent_availability_resource = {"monitors", routes};
