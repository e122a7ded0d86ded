// SPDX-License-Identifier: MIT
/*
 * GET /api/v1/overview/regions: the status of each region, from the caller's monitors. One pass
 * counts their failures, and draws a sample for each region, whose times are then compared.
 */
#include "coordinator/api/handlers.h"
#include "coordinator/api/overview/usual.h"

#include "coordinator/explain/json.h"
#include "coordinator/explain/region_trouble.h"
#include "coordinator/registry/object.h"
#include "coordinator/registry/shown.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define STRIDE     128 /* monitors in one step */
#define LISTED_MAX 20
#define SAMPLE_MAX 15
/* With a longer interval, the newest result says too little about the present. */
#define SAMPLED_INTERVAL_MAX_MS (15 * 60000)

struct surveyed {
	char *name;
	struct region_facts facts;
	int64_t failing;
	json_t *only_here; /* the first monitors that fail only in this region */
	struct sampled {
		uint64_t rank;
		struct id monitor;
	} sample[SAMPLE_MAX]; /* those with the lowest ranks, in that order */
	size_t n_sample;
	UT_hash_handle hh;
};

struct survey {
	struct listing listing;
	struct surveyed *regions; /* by name */
	struct surveyed *next;    /* that is not in the response yet */
	size_t next_sampled;      /* of that region */
	struct usual_reading reading;
	bool store_failed;
};

static void clear(struct listing *l)
{
	struct survey *s = (struct survey *)l;
	struct surveyed *region, *next;

	usual_reading_clear(&s->reading);
	HASH_ITER (hh, s->regions, region, next) {
		HASH_DEL(s->regions, region);
		json_decref(region->only_here);
		free(region->name);
		free(region);
	}
}

/* ---- speed */

struct speed_sum {
	int monitors[SPEED_SLOWER + 1];
	int64_t usual_us[SAMPLE_MAX], now_us[SAMPLE_MAX];
	size_t n, of_day_before;
};

static void compare_monitor(const struct coordinator *c, const struct id *monitor,
	const char *region, struct speed_sum *sum)
{
	struct time_change changes[VOTERS_MAX];
	struct region_results now;
	size_t n = 0, own = SIZE_MAX;

	region_results_read(c->verdicts, monitor, &now);
	for (const struct region_result *r = now.item; r < now.item + now.n; r++) {
		int64_t usual_us = usual_get(c, monitor, r->region).us;

		if (usual_us == UNSET || r->response_us == UNSET || r->previous_us == UNSET)
			continue;
		if (strcmp(r->region, region) == 0)
			own = n;
		changes[n++] = (struct time_change){usual_us, r->response_us, r->previous_us};
	}
	/* A target that no other region reaches is no evidence against this one. */
	if (own == SIZE_MAX || (n == 1 && now.n > 1))
		return;
	sum->monitors[region_trouble_speed_of_monitor(changes, n, own)]++;
	sum->of_day_before += usual_get(c, monitor, region).is_of_day_before;
	sum->usual_us[sum->n] = changes[own].usual_us;
	sum->now_us[sum->n++] = changes[own].newest_us;
}

static int compare_us(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return (x > y) - (x < y);
}

static json_int_t median_us(int64_t *us, size_t n)
{
	qsort(us, n, sizeof(*us), compare_us);
	return us[n / 2];
}

/* Sets the speed in the facts of REGION, and returns its evidence. */
static json_t *compare_sample(const struct coordinator *c, struct surveyed *region)
{
	struct speed_sum sum = {0};

	for (size_t i = 0; i < region->n_sample; i++)
		compare_monitor(c, &region->sample[i].monitor, region->name, &sum);
	region->facts.speed = region_trouble_speed(sum.monitors);
	if (region->facts.speed == SPEED_UNKNOWN)
		return json_null();
	return json_pack("{s:i, s:i, s:I, s:I, s:b}", "monitors", (int)sum.n, "slower",
		sum.monitors[SPEED_SLOWER], "now_us", median_us(sum.now_us, sum.n), "usual_us",
		median_us(sum.usual_us, sum.n), "day_before", 2 * sum.of_day_before > sum.n);
}

/* ---- the response */

/* Counts the probes of REGION in its facts, and returns the numbers for the response. */
static json_t *count_probes(const struct listing *l, struct surveyed *region)
{
	struct coordinator *c = l->r->coordinator;
	struct fleet_facts probe;
	int total = 0, voting = 0;

	for (struct probe *p = NULL; (p = registry_next_probe(c->registry, p));) {
		if (strcmp(p->region, region->name) != 0 ||
			!registry_sees(l->scope, p->organization))
			continue;
		fleet_facts(c->fleet, p, &probe);
		total++;
		voting += probe.standing == STANDING_VOTING;
		if (probe.standing == STANDING_VOTING || probe.standing == STANDING_QUARANTINED)
			region->facts.reporting_probes++;
		else if (probe.standing == STANDING_LOST || probe.standing == STANDING_EXCLUDED ||
			 probe.standing == STANDING_TWINS)
			region->facts.silent_probes++;
	}
	return json_pack("{s:i, s:i}", "total", total, "voting", voting);
}

static json_t *region_json(const struct listing *l, struct surveyed *region)
{
	const struct region *registered =
		registry_region(l->r->coordinator->registry, region->name);
	json_t *probes = count_probes(l, region),
	       *sample = compare_sample(l->r->coordinator, region);
	const struct region_facts *f = &region->facts;

	return json_pack("{s:s, s:s?, s:s, s:o, s:I, s:I, s:I, s:{s:I, s:O}, s:s, s:o}", "name",
		region->name, "title", registered ? registered->title : NULL, "trouble",
		region_trouble_names[region_trouble_of(f)], "probes", probes, "monitors",
		(json_int_t)f->monitors, "without_result", (json_int_t)f->without_result, "failing",
		(json_int_t)region->failing, "failing_only_here", "count",
		(json_int_t)f->failing_only_here, "monitors", region->only_here, "speed",
		region_speed_names[f->speed], "sample", sample);
}

/* Without the store, the speed is unknown, but the rest of the response is still of use. */
static void usual_read_cb(void *arg, bool ok)
{
	struct survey *s = arg;

	s->store_failed = !ok;
	listing_resume(&s->listing);
}

static bool write_next_region(struct listing *l)
{
	struct survey *s = (struct survey *)l;
	struct region_results now;

	if (!s->next)
		return false;
	while (s->next_sampled < s->next->n_sample && !s->store_failed) {
		const struct id *monitor = &s->next->sample[s->next_sampled++].monitor;

		region_results_read(l->r->coordinator->verdicts, monitor, &now);
		if (usual_is_cached(l->r->coordinator, monitor, &now))
			continue;
		l->suspended = true;
		usual_read(&s->reading, monitor);
		return true;
	}
	json_array_append_new(l->items, region_json(l, s->next));
	s->next = s->next->hh.next;
	s->next_sampled = 0;
	return true;
}

/* ---- the pass through all monitors */

/* A hash spreads the sample over hosts and customers, and draws the same monitors each time. */
static uint64_t rank_of(const struct id *monitor)
{
	uint64_t halves[2];

	memcpy(halves, monitor, sizeof(halves));
	return (halves[0] ^ halves[1] ^ halves[1] >> 32) * UINT64_C(0x9e3779b97f4a7c15);
}

static void offer_to_sample(struct surveyed *region, const struct id *monitor)
{
	struct sampled one = {rank_of(monitor), *monitor};
	size_t at = region->n_sample;

	if (at == SAMPLE_MAX && one.rank >= region->sample[--at].rank)
		return;
	region->n_sample = at + 1;
	for (; at > 0 && one.rank < region->sample[at - 1].rank; at--)
		region->sample[at] = region->sample[at - 1];
	region->sample[at] = one;
}

static void count_monitor(struct survey *s, const struct monitor *m)
{
	struct region_results now;
	struct surveyed *region;

	region_results_read(s->listing.r->coordinator->verdicts, &m->id, &now);
	const char *only_in = region_results_sole_failure(&now);

	for (const struct region_result *r = now.item; r < now.item + now.n; r++) {
		HASH_FIND_STR(s->regions, r->region, region);
		if (!region)
			continue;
		region->facts.monitors++;
		region->facts.without_result += r->verdict == VERDICT_NONE;
		region->failing += r->verdict == VERDICT_DOWN;
		if (r->region == only_in && region->facts.failing_only_here++ < LISTED_MAX)
			json_array_append_new(region->only_here,
				json_pack("{s:o, s:s, s:s}", "id", json_id(&m->id), "name",
					shown_monitor(m)->name, "organization", m->organization));
		if (r->response_us != UNSET && m->interval_ms <= SAMPLED_INTERVAL_MAX_MS)
			offer_to_sample(region, &m->id);
	}
}

static bool count_next_monitors(struct listing *l)
{
	struct registry *registry = l->r->coordinator->registry;
	const struct registered *entry = registry_next_monitor_in(registry, l->scope, &l->last);

	for (int i = 0; i < STRIDE && entry; i++) {
		l->last = entry->m.id;
		if (registry_sees(l->scope, entry->m.organization))
			count_monitor((struct survey *)l, &entry->m);
		entry = registry_follow_monitor_in(registry, l->scope, entry);
	}
	if (!entry)
		l->next = write_next_region;
	return true;
}

static int by_name(const struct surveyed *a, const struct surveyed *b)
{
	return strcmp(a->name, b->name);
}

static void handle_regions_status(struct api_request *r)
{
	struct survey *s = mem_alloc(sizeof(*s));

	OBJECTS_FOREACH (r->coordinator->registry, &region_type, const struct region, registered) {
		if (!registry_sees(caller_scope(r), registered->organization))
			continue;
		struct surveyed *region = mem_alloc(sizeof(*region));

		region->name = mem_strdup(registered->name);
		region->only_here = json_array();
		HASH_ADD_KEYPTR(hh, s->regions, region->name, strlen(region->name), region);
	}
	HASH_SORT(s->regions, by_name);
	s->next = s->regions;
	s->reading = (struct usual_reading){.c = r->coordinator, .done = usual_read_cb, .arg = s};
	s->listing.clear = clear;
	usual_expire(r->coordinator);
	listing_start(&s->listing, r, count_next_monitors);
}

static const struct route routes[] = {
	{"GET", API_V1 "/overview/regions", "listRegionStatus", ROLE_VIEWER, handle_regions_status,
		.by_organization = true, .gives = "[region_status]",
		.summary = "For each region: its probes, the monitors that fail only there, and "
			   "whether it is slower than usual."},
	{0},
};
const struct api_resource region_status_resource = {"regions", routes};
