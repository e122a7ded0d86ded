// SPDX-License-Identifier: MIT
/* Pausing a monitor, for a while or until it is resumed. */
#include "coordinator/api/handlers.h"

#include "coordinator/registry/pause.h"
#include "proto/base/clock.h"

#define PAUSE_MIN_MS INT64_C(1000)
#define PAUSE_MAX_MS (INT64_C(366) * 86400000)
#define REASON_MAX   500

struct pause_request {
	int64_t for_ms, until_wall_ms;
	char *reason;
	bool keep_longer;
};

struct resume_request {
	char *reason;
	bool keep_discovery;
};

// clang-format off
static const struct field request_fields[] = {
	{.name = "for", .type = FIELD_DURATION, .offset = offsetof(struct pause_request, for_ms), .min = PAUSE_MIN_MS,
		.max = PAUSE_MAX_MS, .doc = "How long; the default is until it is resumed."},
	{.name = "until", .type = FIELD_TIME, .offset = offsetof(struct pause_request, until_wall_ms), .doc = "Or until when."},
	{.name = "reason", .type = FIELD_STRING, .offset = offsetof(struct pause_request, reason), .min = 1, .max = REASON_MAX,
		.doc = "What for. The pause replaces one that a key of the same name made with the same reason; other pauses stay."},
	{.name = "keep_longer", .type = FIELD_BOOL, .offset = offsetof(struct pause_request, keep_longer), .fallback = "false",
		.doc = "Keep the end of the replaced pause if it is later. Set this when pausing many monitors."},
};
const struct schema pause_request_schema = {.name = "pause request", .fields = request_fields,
	.n_fields = ARRAY_LEN(request_fields), .size_bytes = sizeof(struct pause_request)};

static const struct field resume_fields[] = {
	{.name = "reason", .type = FIELD_STRING, .offset = offsetof(struct resume_request, reason), .min = 1, .max = REASON_MAX,
		.doc = "End only the pauses with this reason; the default is all."},
	{.name = "keep_discovery", .type = FIELD_BOOL, .offset = offsetof(struct resume_request, keep_discovery), .fallback = "false",
		.doc = "Keep the pauses that quorate discover has added for missing targets. Set this when resuming many monitors."},
};
const struct schema resume_request_schema = {.name = "resume request", .fields = resume_fields,
	.n_fields = ARRAY_LEN(resume_fields), .size_bytes = sizeof(struct resume_request)};
// clang-format on

static void check_end(struct pause_request *q, struct problems *problems)
{
	int64_t now_wall_ms = clock_wall_ms();

	if (q->for_ms != UNSET && q->until_wall_ms != UNSET)
		problems_add(problems, "until", "'for' is also given; accepted: one of them");
	else if (q->for_ms != UNSET)
		q->until_wall_ms = now_wall_ms + q->for_ms;
	else if (q->until_wall_ms != UNSET && q->until_wall_ms <= now_wall_ms)
		problems_add(problems, "until", "is in the past; accepted: a future time");
	else if (q->until_wall_ms != UNSET && q->until_wall_ms > now_wall_ms + PAUSE_MAX_MS)
		problems_add(problems, "until", "accepted: at most 366 days ahead");
}

static void changed_cb(void *arg, enum store_error error, const struct id *id)
{
	struct api_request *r = arg;
	const struct registered *entry =
		error == STORE_OK ? registry_monitor(r->coordinator->registry, id) : NULL;

	if (entry)
		api_reply_json(r, 200, monitor_json(r, entry, false));
	else if (error == STORE_OK)
		reply_not_found(r, "monitor");
	else
		reply_store_error(r);
}

static void add_pause(struct api_request *r, const struct registered *entry,
	const struct pause_request *q, struct problems *problems)
{
	const struct pause pause = {
		.until_wall_ms = q->until_wall_ms, .by = r->key->name, .reason = q->reason};

	if (registry_pause(
		    r->coordinator->registry, entry, &pause, q->keep_longer, changed_cb, r) == -1)
		problems_add(problems, "reason",
			"the monitor already has %d pauses; resume it first, or use the key and reason of one of them",
			PAUSES_MAX);
}

static void handle_monitor_pause(struct api_request *r)
{
	const struct registered *found = find_monitor(r);
	struct pause_request q = {.for_ms = UNSET, .until_wall_ms = UNSET};
	struct problems problems = {0};

	if (!found)
		return;
	if (r->body)
		(void)schema_decode(&pause_request_schema, SCHEMA_STRICT, r->body, &q, &problems);
	if (problems.total == 0)
		check_end(&q, &problems);
	if (problems.total == 0)
		add_pause(r, found, &q, &problems);
	if (problems.total)
		reply_invalid(r, &problems);
	schema_clear(&pause_request_schema, &q);
}

static void handle_monitor_resume(struct api_request *r)
{
	const struct registered *found = find_monitor(r);
	struct resume_request q = {0};
	struct problems problems = {0};

	if (!found)
		return;
	if (r->body &&
		schema_decode(&resume_request_schema, SCHEMA_STRICT, r->body, &q, &problems) == -1)
		reply_invalid(r, &problems);
	else if (!found->m.enabled && !registry_longest_pause(found))
		api_refuse(r, 409, "disabled",
			"the monitor is not paused but disabled in its definition: set 'enabled' "
			"to true there");
	else if (q.keep_discovery)
		registry_resume_keeping_discovery(
			r->coordinator->registry, found, r->key->name, q.reason, changed_cb, r);
	else
		registry_resume(
			r->coordinator->registry, found, r->key->name, q.reason, changed_cb, r);
	schema_clear(&resume_request_schema, &q);
}

static const struct route routes[] = {
	{"POST", API_V1 "/monitors/{monitor}/pause", "pauseMonitor", ROLE_EDITOR,
		handle_monitor_pause, .by_organization = true, .takes = "pause_request",
		.body_max_bytes = BODY_SMALL_BYTES, .body_optional = true, .gives = "monitor",
		.statuses = "409 422 503",
		.summary =
			"Adds a pause to a monitor, for a time or until it is resumed; its open alerts are closed."},
	{"POST", API_V1 "/monitors/{monitor}/resume", "resumeMonitor", ROLE_EDITOR,
		handle_monitor_resume, .by_organization = true, .takes = "resume_request",
		.body_max_bytes = BODY_SMALL_BYTES, .body_optional = true, .gives = "monitor",
		.statuses = "409 422 503",
		.summary = "Ends all pauses of a monitor, or those with a given reason."},
	{0},
};
const struct api_resource monitor_pause_resource = {"monitors", routes};
