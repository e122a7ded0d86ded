// SPDX-License-Identifier: MIT
/*
 * GET /api/v1/overview/figures: what a list shows of each monitor beside its state. A page asks for
 * the rows that it shows, and for all monitors only to sort them. The ledgers are read in small
 * batches, so that neither the store nor the loop is held.
 */
#include "coordinator/api/ledger.h"

#include "coordinator/explain/json.h"
#include "coordinator/verdicts/views/measured.h"
#include "coordinator/verdicts/views/region_results.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#define AT_ONCE  100 /* ledgers */
#define HOURS    24
#define PERIOD_S (30 * HOURS * HOUR_S)

struct figures {
	struct listing listing;
	struct ledger_reading slots[AT_ONCE];
	size_t n_slots, n_reading; /* of the current batch */
	bool failed;
	struct id ids[QUERY_IDS_MAX];
	size_t n_ids, next_id; /* no ids: all monitors */
	bool with_ledger, with_regions;
};

/* The letter of the worst state that has some time in A. */
static char worst_letter(const struct availability *a)
{
	static const struct {
		enum ledger_state state;
		char letter;
	} order[] = {{LEDGER_DOWN, 'd'}, {LEDGER_DOWN_UNSEEN, 'd'}, {LEDGER_DEGRADED, 'g'},
		{LEDGER_UNDETERMINED, '?'}, {LEDGER_MAINTENANCE, 'm'}, {LEDGER_UP, 'u'},
		{LEDGER_PAUSED, 'p'}};

	for (size_t i = 0; i < ARRAY_LEN(order); i++)
		if (a->seconds[order[i].state] > 0)
			return order[i].letter;
	return '-';
}

/* The hours show what happened, so exclusions do not apply to them. */
static void add_day(json_t *out, const struct ledger_reading *g)
{
	int64_t from_s = g->now_s - HOURS * HOUR_S, down_s = 0;
	char letters[HOURS + 1] = "";
	size_t first = 0;

	for (int i = 0; i < HOURS; i++, from_s += HOUR_S) {
		struct availability hour = {0};

		while (first < g->n && g->span[first].to_s <= from_s)
			first++;
		availability_add(&hour, g->span + first, g->n - first, from_s, from_s + HOUR_S);
		letters[i] = worst_letter(&hour);
		down_s += hour.seconds[LEDGER_DOWN] + hour.seconds[LEDGER_DOWN_UNSEEN];
	}
	json_object_set_new(out, "hours", json_string(letters));
	json_object_set_new(out, "down_seconds", json_integer(down_s));
}

/* Counted as in reports: each tenure has the exclusions that cover its service and labels. */
static void add_availability(
	json_t *out, struct figures *f, const struct registered *entry, struct ledger_reading *g)
{
	struct former_monitor subject = former_of(entry);
	struct tenure_walk w = {.of = &subject,
		.id = entry->m.id,
		.from_s = g->now_s - PERIOD_S,
		.to_s = g->now_s,
		.ongoing = true};
	struct availability sum = {0};

	while (tenure_next(&w)) {
		ledger_exclude(g, f->listing.r->coordinator->registry, &w);
		availability_add(&sum, g->span, g->n, w.begin_s, w.end_s);
	}
	json_object_set_new(out, "available", json_percent(availability_share(&sum)));
}

static void add_regions(json_t *out, const struct verdicts *verdicts, const struct id *monitor)
{
	json_t *list = json_array();
	struct region_results now;

	region_results_read(verdicts, monitor, &now);
	for (size_t i = 0; i < now.n; i++)
		json_array_append_new(list, region_result_json(&now.item[i]));
	json_object_set_new(out, "regions", list);
}

/* G is NULL without ?ledger=true. */
static void add_item(struct figures *f, const struct registered *entry, struct ledger_reading *g)
{
	struct measured now =
		measured_for_monitor(f->listing.r->coordinator->verdicts, &entry->m.id);
	json_t *out = json_pack("{s:o, s:o, s:o}", "id", json_id(&entry->m.id), "response_us",
		now.response_us == UNSET ? json_null() : json_integer(now.response_us),
		"expires_at", json_time(now.expires_wall_ms));

	if (f->with_regions)
		add_regions(out, f->listing.r->coordinator->verdicts, &entry->m.id);
	if (g) {
		add_day(out, g);
		add_availability(out, f, entry, g);
	}
	json_array_append_new(f->listing.items, out);
}

/* The request must not end while the store still has one of its readings. */
static void reading_ended(void *arg)
{
	struct figures *f = arg;

	if (--f->n_reading > 0)
		return;
	if (f->failed)
		ledger_failed(&f->listing);
	else
		listing_resume(&f->listing);
}

static void reading_failed(void *arg)
{
	((struct figures *)arg)->failed = true;
	reading_ended(arg);
}

/* The next monitor that the caller may see; NULL: this one is not, or *END is set. */
static const struct registered *advance(struct figures *f, bool *end)
{
	struct listing *l = &f->listing;
	struct registry *registry = l->r->coordinator->registry;
	const struct registered *entry;

	if (f->n_ids > 0) {
		*end = f->next_id == f->n_ids;
		entry = *end ? NULL : registry_monitor(registry, &f->ids[f->next_id++]);
	} else {
		entry = registry_next_monitor_in(registry, l->scope, &l->last);
		*end = !entry;
	}
	if (!entry)
		return NULL;
	l->last = entry->m.id;
	return registry_sees(l->scope, entry->m.organization) ? entry : NULL;
}

/* Takes one ledger of the last batch. Its monitor may have been removed meanwhile. */
static void take_ledger(struct figures *f)
{
	struct ledger_reading *g = &f->slots[--f->n_slots];
	const struct registered *entry =
		registry_monitor(f->listing.r->coordinator->registry, &g->filter.monitor);

	if (entry)
		add_item(f, entry, g);
}

static bool next_monitors(struct listing *l)
{
	struct figures *f = (struct figures *)l;
	int64_t now_s = f->slots->now_s;
	size_t asked = 0;
	bool end = false;

	if (f->n_slots > 0) {
		take_ledger(f);
		return true;
	}
	for (int i = 0; i < AT_ONCE && !end; i++) {
		const struct registered *entry = advance(f, &end);

		if (entry && f->with_ledger)
			f->slots[f->n_slots++].filter.monitor = entry->m.id;
		else if (entry)
			add_item(f, entry, NULL);
		/* Only neighbours in the registry share a query, so that it reads no ledgers of
		 * other monitors. */
		if (!entry || f->n_ids > 0 || i + 1 == AT_ONCE) {
			ledger_read_range(
				f->slots + asked, f->n_slots - asked, now_s - PERIOD_S, now_s);
			asked = f->n_slots;
		}
	}
	f->n_reading = f->n_slots;
	l->suspended = f->n_reading > 0;
	return l->suspended || !end;
}

static void clear(struct listing *l)
{
	for (int i = 0; i < AT_ONCE; i++)
		ledger_clear(&((struct figures *)l)->slots[i]);
}

static void handle_figures(struct api_request *r)
{
	struct figures *f = mem_alloc(sizeof(*f));
	int64_t now_s = clock_wall_ms() / 1000;

	f->listing.clear = clear;
	for (int i = 0; i < AT_ONCE; i++)
		f->slots[i] = (struct ledger_reading){.store = r->coordinator->store,
			.now_s = now_s,
			.done = reading_ended,
			.failed = reading_failed,
			.arg = f};
	listing_keep(&f->listing, r);
	if (query_ids(r, f->ids, &f->n_ids) && query_bool(r, "ledger", &f->with_ledger) &&
		query_bool(r, "regions", &f->with_regions))
		listing_start(&f->listing, r, next_monitors);
}

static const struct route routes[] = {
	{"GET", API_V1 "/overview/figures", "listFigures", ROLE_VIEWER, handle_figures,
		.by_organization = true, .query = "ids ledger regions", .gives = "[figures]",
		.statuses = "503",
		.summary = "The response time and expiry of monitors, and optionally their last 24 "
			   "hours and their availability in 30 days; in no particular order."},
	{0},
};
const struct api_resource figures_resource = {"monitors", routes};
