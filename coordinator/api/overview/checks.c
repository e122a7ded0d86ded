// SPDX-License-Identifier: MIT
/*
 * GET /api/v1/overview/checks: the latest checks of some monitors, one letter for each interval. A
 * list shows them for a new monitor, whose last 24 hours are mostly empty.
 */
#include "coordinator/api/ledger.h"

#include "coordinator/explain/json.h"
#include "coordinator/store/history.h"
#include "coordinator/verdicts/verdicts.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#define CHECKS 24

enum { LETTER_UP = 'u', LETTER_DEGRADED = 'g', LETTER_DOWN = 'd' };

struct latest {
	struct listing listing;
	struct id ids[QUERY_IDS_MAX];
	size_t n_ids, next_id;
	struct history_filter filter;
	struct ledger_reading ledger; /* of the same monitor and period */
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

/* The ledger may not have an outage yet that has just been confirmed. */
static bool was_down(const struct latest *l, int64_t from_s, int64_t to_s)
{
	int64_t since_wall_ms;

	for (size_t i = 0; i < l->ledger.n; i++) {
		const struct span *s = &l->ledger.span[i];
		if (s->state == LEDGER_DOWN && s->from_s < to_s && s->to_s > from_s)
			return true;
	}
	return verdicts_state(l->listing.r->coordinator->verdicts, &l->filter.monitor,
		       &since_wall_ms) == STATE_DOWN &&
	       since_wall_ms != UNSET && since_wall_ms < to_s * 1000;
}

/* A long interval has successes from before or after its outage, too. */
static char letter_of(const struct round *round, bool has_outage)
{
	if (round->succeeded == 0 || (has_outage && round->failed > 0))
		return LETTER_DOWN;
	return round->failed > 0 || round->warned ? LETTER_DEGRADED : LETTER_UP;
}

/* An interval without a result gets no letter: jitter leaves such gaps, too. */
static json_t *checks_json(const struct latest *l, const json_t *steps)
{
	const struct history_filter *f = &l->filter;
	json_t *starts = json_array();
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
	for (int i = 0; i < CHECKS; i++) {
		int64_t from_s = f->from_wall_s + i * f->step_s;

		if (!rounds[i].has_results || rounds[i].succeeded + rounds[i].failed == 0)
			continue;
		letters[n++] = letter_of(&rounds[i], was_down(l, from_s, from_s + f->step_s));
		json_array_append_new(starts, json_time(from_s * 1000));
	}
	return json_pack("{s:o, s:s%, s:o, s:I}", "id", json_id(&f->monitor), "checks", letters, n,
		"starts", starts, "step_s", (json_int_t)f->step_s);
}

static void steps_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct latest *l = arg;

	if (!require_rows(l->listing.r, list))
		return;
	json_array_append_new(l->listing.items, checks_json(l, list));
	listing_resume(&l->listing);
}

static void read_steps(void *arg)
{
	struct latest *l = arg;

	store_query_history(l->ledger.store, &l->filter, steps_cb, l);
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
	l->ledger.now_s = to_s;
	ledger_read(&l->ledger, &entry->m.id, l->filter.from_wall_s, to_s);
	return true;
}

static void clear(struct listing *base)
{
	ledger_clear(&((struct latest *)base)->ledger);
}

static void handle_latest_checks(struct api_request *r)
{
	struct latest *l = mem_alloc(sizeof(*l));

	l->listing.clear = clear;
	l->ledger = ledger_reading_for(&l->listing, r, 0, read_steps);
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
