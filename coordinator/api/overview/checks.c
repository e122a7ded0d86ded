// SPDX-License-Identifier: MIT
/*
 * GET /api/v1/overview/checks: the latest checks of some monitors, one letter for each interval. A
 * list shows them for a new monitor, whose last 24 hours are mostly empty.
 */
#include "coordinator/api/handlers.h"

#include "coordinator/explain/json.h"
#include "coordinator/store/history.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#define CHECKS 24

struct latest {
	struct listing listing;
	struct id ids[QUERY_IDS_MAX];
	size_t n_ids, next_id;
	struct history_filter filter;
};

struct round {
	int64_t succeeded, failed;
	bool warned, has_results;
};

static void count_step(struct round *round, const json_t *step)
{
	round->succeeded += member_int(step, "succeeded");
	round->failed += member_int(step, "failed");
	round->warned |= member_int(step, "verdict") == VERDICT_WARNING;
}

static bool is_followed_by(const json_t *step, const json_t *next, int64_t step_s)
{
	return text_same(member_text(step, "region"), member_text(next, "region")) &&
	       member_int(next, "from") == member_int(step, "from") + step_s;
}

static char letter_of(const struct round *round)
{
	if (round->succeeded == 0)
		return 'd';
	return round->failed > 0 || round->warned ? 'g' : 'u';
}

/* An interval without a result gets no letter: jitter leaves such gaps, too. */
static json_t *letters_json(const struct history_filter *f, const json_t *steps)
{
	struct round rounds[CHECKS] = {0};
	char letters[CHECKS];
	size_t n = 0;

	for (size_t i = 0; i < json_array_size(steps); i++) {
		const json_t *step = json_array_get(steps, i);
		int64_t number = (member_int(step, "from") - f->from_wall_s) / f->step_s;

		ensure(number >= 0 && number < CHECKS);
		count_step(&rounds[number], step);
		rounds[number].has_results = true;
		/* The next check of this region may be under way. Until then, it has not
		 * changed. */
		if (number + 1 < CHECKS &&
			!is_followed_by(step, json_array_get(steps, i + 1), f->step_s))
			count_step(&rounds[number + 1], step);
	}
	for (const struct round *round = rounds; round < rounds + CHECKS; round++)
		if (round->has_results && round->succeeded + round->failed > 0)
			letters[n++] = letter_of(round);
	return json_stringn(letters, n);
}

static void steps_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct latest *l = arg;

	if (!require_rows(l->listing.r, list))
		return;
	json_array_append_new(
		l->listing.items, json_pack("{s:o, s:o}", "id", json_id(&l->filter.monitor),
					  "checks", letters_json(&l->filter, list)));
	listing_resume(&l->listing);
}

static bool read_next_monitor(struct listing *base)
{
	struct latest *l = (struct latest *)base;
	struct coordinator *c = base->r->coordinator;
	int64_t to_s = clock_wall_ms() / 1000 + 1;

	if (l->next_id == l->n_ids)
		return false;
	const struct registered *entry = registry_monitor(c->registry, &l->ids[l->next_id++]);

	if (!entry || !registry_sees(base->scope, entry->m.organization) ||
		check_traits(entry->m.type)->witnessed || entry->m.interval_ms >= HOUR_S * 1000)
		return true;
	int64_t step_s = (entry->m.interval_ms + 999) / 1000;

	l->filter = (struct history_filter){.monitor = entry->m.id,
		.from_wall_s = to_s - CHECKS * step_s,
		.to_wall_s = to_s,
		.step_s = step_s,
		.times_only = true};
	base->suspended = true;
	store_query_history(c->store, &l->filter, steps_cb, l);
	return true;
}

static void handle_latest_checks(struct api_request *r)
{
	struct latest *l = mem_alloc(sizeof(*l));

	listing_keep(&l->listing, r);
	if (query_ids(r, l->ids, &l->n_ids))
		listing_start(&l->listing, r, read_next_monitor);
}

static const struct route routes[] = {
	{"GET", API_V1 "/overview/checks", "listLatestChecks", ROLE_VIEWER, handle_latest_checks,
		.by_organization = true, .query = "ids", .gives = "[latest_checks]",
		.statuses = "503",
		.summary = "The latest checks of the given monitors, except for heartbeats and "
			   "intervals of an hour or more."},
	{0},
};
const struct api_resource latest_checks_resource = {"monitors", routes};
