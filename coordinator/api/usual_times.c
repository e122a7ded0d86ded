// SPDX-License-Identifier: MIT
/* The usual response times of a monitor, from which alert.unusual derives its limits. They exist
 * whether it is on or not. */
#include "coordinator/api/ledger.h"

#include "coordinator/api/hidden_keys.h"
#include "coordinator/explain/json.h"
#include "coordinator/verdicts/thresholds/baselines.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdlib.h>

static void read_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct api_request *r = arg;
	const struct unusual_span *span = r->context;

	if (!require_rows(r, list))
		return;
	api_reply_json(r, 200,
		json_pack("{s:o, s:o, s:o, s:O}", "from", json_time(span->from_wall_s * 1000), "to",
			json_time(span->to_wall_s * 1000), "valid_until",
			json_time(span->valid_until_wall_ms), "regions", list));
}

static void handle_usual_times(struct api_request *r)
{
	const struct registered *found = api_find_monitor(r, r->params[0]);
	struct unusual_span *span;
	int64_t at_ms;

	if (!require_monitor(r, found ? &found->m.id : NULL) ||
		!query_time(r, "at", clock_wall_ms(), &at_ms))
		return;
	span = api_keep(r, mem_alloc(sizeof(*span)), free);
	*span = unusual_span_at(&found->m, at_ms);
	baselines_query(r->coordinator->store, &found->m, at_ms, read_cb, r);
}

static const struct route routes[] = {
	{"GET", API_V1 "/monitors/{monitor}/usual-times", "getUsualTimes", ROLE_VIEWER,
		handle_usual_times, .by_organization = true, .query = "at", .gives = "usual_times",
		.statuses = "409 503",
		.summary = "The usual response times of a monitor, for each region and hour of the "
			   "day."},
	{0},
};
const struct api_resource usual_times_resource = {"monitors", routes};
