// SPDX-License-Identifier: MIT
/* The regions of one monitor: what each finds now, and how many of its checks succeeded in a
 * period. */
#include "coordinator/api/ledger.h"

#include "coordinator/explain/json.h"
#include "coordinator/store/history.h"
#include "coordinator/verdicts/views/region_results.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>

#define PERIOD_MAX_DAYS 366

struct regions_query {
	struct id monitor;
	int64_t from_wall_ms, to_wall_ms;
};

/* ROW has the counts of the region, and may be NULL. */
static json_t *region_json(const struct region_result *now, bool is_assigned, const json_t *row)
{
	json_int_t succeeded = member_int(row, "succeeded"), failed = member_int(row, "failed");
	json_t *out = region_result_json(now);

	json_object_set_new(out, "assigned", json_boolean(is_assigned));
	json_object_set_new(out, "succeeded", json_integer(succeeded));
	json_object_set_new(out, "failed", json_integer(failed));
	json_object_set_new(out, "share",
		json_percent(succeeded + failed > 0
				     ? succeeded * AVAILABILITY_WHOLE / (succeeded + failed)
				     : -1));
	return out;
}

static void counts_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct api_request *r = arg;
	const struct regions_query *q = r->context;
	struct region_results now;
	json_t *items, *row;
	size_t i;

	if (!require_rows(r, list))
		return;
	items = json_array();
	region_results_read(r->coordinator->verdicts, &q->monitor, &now);
	for (i = 0; i < now.n; i++)
		json_array_append_new(
			items, region_json(&now.item[i], true,
				       item_with(list, "region", now.item[i].region)));
	json_array_foreach (list, i, row) {
		const struct region_result former = {member_text_or_empty(row, "region"),
			VERDICT_NONE, false, UNSET, UNSET, INT64_MIN};

		if (former.region[0] && strcmp(former.region, STORE_WITNESS_REGION) != 0 &&
			!item_with(items, "region", former.region))
			json_array_append_new(items, region_json(&former, false, row));
	}
	api_reply_json(r, 200,
		json_pack("{s:o, s:o, s:o}", "from", json_time(q->from_wall_ms), "to",
			json_time(q->to_wall_ms), "items", items));
}

static void handle_monitor_regions(struct api_request *r)
{
	int64_t now_ms = clock_wall_ms();
	struct regions_query *q = api_keep(r, mem_alloc(sizeof(*q)), free);
	const struct registered *entry;

	if (!query_from_to(r, now_ms, PERIOD_MAX_DAYS, &q->from_wall_ms, &q->to_wall_ms) ||
		!(entry = find_monitor(r)))
		return;
	struct history_filter filter = {.monitor = entry->m.id,
		.from_wall_s = q->from_wall_ms / 1000,
		.to_wall_s = q->to_wall_ms / 1000 + 1,
		.times_only = true};

	filter.step_s = filter.to_wall_s - filter.from_wall_s;
	q->monitor = entry->m.id;
	store_query_history(r->coordinator->store, &filter, counts_cb, r);
}

static const struct route routes[] = {
	{"GET", API_V1 "/monitors/{monitor}/regions", "getMonitorRegions", ROLE_VIEWER,
		handle_monitor_regions, .by_organization = true, .query = "from to",
		.gives = "monitor_regions", .statuses = "409 503",
		.summary = "The current result of each region, and its share of successful checks "
			   "in a period."},
	{0},
};
const struct api_resource monitor_regions_resource = {"monitors", routes};
