// SPDX-License-Identifier: MIT
/* The ledger of one monitor: in which state it was, and when. */
#include "coordinator/api/ledger.h"

#include "coordinator/explain/json.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

void ledger_failed(void *listing)
{
	(void)require_rows(((struct listing *)listing)->r, NULL);
}

struct ledger_reading ledger_reading_for(
	struct listing *l, struct api_request *r, int64_t now_s, void (*done)(void *listing))
{
	listing_keep(l, r);
	return (struct ledger_reading){.store = r->coordinator->store,
		.now_s = now_s,
		.done = done,
		.failed = ledger_failed,
		.arg = l};
}

/* ---- the entries of an answer */

static json_t *entry(const struct ledger_walk *w, const struct span *span)
{
	bool lasts = span->to_s == w->reading.now_s;

	return json_pack("{s:o, s:o, s:I, s:s, s:s?}", "from", json_time(span->from_s * 1000), "to",
		lasts ? json_null() : json_time(span->to_s * 1000), "seconds",
		(json_int_t)(span->to_s - span->from_s), "state", ledger_state_names[span->state],
		"case", span->alert_case[0] ? span->alert_case : NULL);
}

json_t *ledger_next_entry(struct ledger_walk *w)
{
	const struct ledger_reading *g = &w->reading;
	const struct span *next = w->next < g->n ? &g->span[w->next] : NULL;
	struct span shown = {.to_s = w->to_s};

	if (w->at_s >= w->to_s)
		return NULL;
	if (next && next->from_s <= w->at_s) {
		shown = *next;
		w->next++;
	} else if (next) {
		shown.to_s = next->from_s;
	}
	shown.from_s = w->at_s;
	if (shown.to_s > w->to_s)
		shown.to_s = w->to_s;
	w->at_s = shown.to_s;
	return entry(w, &shown);
}

/* ---- the list */

struct ledger_listing {
	struct listing listing;
	struct ledger_walk walk;
};

static bool next_entry(struct listing *base)
{
	json_t *next = ledger_next_entry(&((struct ledger_listing *)base)->walk);

	if (next)
		json_array_append_new(base->items, next);
	return next != NULL;
}

static void clear(struct listing *base)
{
	ledger_clear(&((struct ledger_listing *)base)->walk.reading);
}

/* Without ?from= the list begins with the first span that there is. */
static void begin_list(void *arg)
{
	struct ledger_listing *l = arg;

	struct ledger_walk *w = &l->walk;

	if (w->at_s == 0)
		w->at_s = w->reading.n > 0 ? w->reading.span[0].from_s : w->to_s;
	listing_start(&l->listing, l->listing.r, next_entry);
}

static void read_ledger(struct api_request *r, const struct id *monitor)
{
	int64_t now_ms = clock_wall_ms(), from_ms, to_ms;
	struct ledger_listing *l;

	if (!query_time(r, "from", 0, &from_ms) || !query_time(r, "to", now_ms, &to_ms) ||
		!require_monitor(r, monitor))
		return;
	l = mem_alloc(sizeof(*l));
	l->listing.clear = clear;
	l->walk = (struct ledger_walk){
		.reading = ledger_reading_for(&l->listing, r, now_ms / 1000, begin_list),
		.at_s = from_ms / 1000,
		.to_s = (to_ms < now_ms ? to_ms : now_ms) / 1000};
	ledger_read(&l->walk.reading, monitor, l->walk.at_s, l->walk.to_s);
}

static void handle_monitor_ledger(struct api_request *r)
{
	find_monitor_past(r, read_ledger);
}

static const struct route routes[] = {
	{"GET", API_V1 "/monitors/{monitor}/ledger", "listStates", ROLE_VIEWER,
		handle_monitor_ledger, .by_organization = true, .query = "from to",
		.gives = "[ledger_entry]", .statuses = "409 503",
		.summary = "The state history of a monitor, to the second; oldest first."},
	{0},
};
const struct api_resource ledger_resource = {"monitors", routes};
