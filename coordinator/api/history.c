// SPDX-License-Identifier: MIT
/*
 * The history of one monitor: a row for each region and step, and the states of the monitor. The
 * answer is written, and compressed if the client accepts it, row by row, because it may be long.
 */
#include "coordinator/api/http/packed.h"
#include "coordinator/api/ledger.h"

#include "coordinator/explain/json.h"
#include "coordinator/store/history.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/duration.h"
#include "quorate/reason.h"

#include <stdlib.h>
#include <string.h>

#define STEPS_MAX  1500 /* a day by the minute */
#define STEP_MIN_S 60
#define STEP_MAX_S (366 * DAY_S)
/* The values of programs are not summed up: each single result is read. */
#define MEASURE_MAX_S (7 * DAY_S)

const char *const history_phase_names[] = {[ROLLUP_RESPONSE] = "response",
	[ROLLUP_RESOLVE] = "resolve",
	[ROLLUP_CONNECT] = "connect",
	[ROLLUP_TLS] = "tls",
	[ROLLUP_FIRST_BYTE] = "first_byte",
	[ROLLUP_TRANSFER] = "transfer",
	[ROLLUP_PHASE_COUNT] = NULL};

struct answer {
	struct listing listing; /* only its task is used */
	struct ledger_walk states;
	struct history_filter filter;
	json_t *steps;    /* rows of the store */
	size_t next_step; /* that is not written yet */
	bool japanese;
	bool seen[REASON_COUNT]; /* in the steps that are written */
	struct packed packed;
};

static void clear(struct listing *base)
{
	struct answer *a = (struct answer *)base;

	json_decref(a->steps);
	ledger_clear(&a->states.reading);
	packed_clear(&a->packed);
}

/* ---- the question */

static bool query_step(struct api_request *r, int64_t *out_s)
{
	const char *text = api_query(r, "step");
	char detail[240];
	int64_t ms = HOUR_S * 1000;

	if ((!text || duration_parse(text, &ms) == 0) && ms % 1000 == 0 &&
		ms >= STEP_MIN_S * 1000 && ms <= STEP_MAX_S * 1000 &&
		(ms < HOUR_S * 1000 || ms % (HOUR_S * 1000) == 0)) {
		*out_s = ms / 1000;
		return true;
	}
	snprintf(detail, sizeof(detail),
		"query parameter step: '%.64s'; accepted: a duration from 1m to 366d, in "
		"whole hours if 1h or more",
		text);
	api_problem(r, 400, "bad-query", detail, NULL);
	return false;
}

/* Where the steps begin: FROM_S if this is a whole hour and the steps have hours; else the
 * beginning of the step, hour or UTC day. */
static int64_t align(int64_t from_s, int64_t step_s)
{
	int64_t unit_s = step_s < HOUR_S ? step_s : step_s % DAY_S == 0 ? DAY_S : HOUR_S;

	return step_s >= HOUR_S && from_s % HOUR_S == 0 ? from_s : from_s / unit_s * unit_s;
}

static bool query_filter(struct api_request *r, int64_t now_ms, struct history_filter *f)
{
	int64_t from_ms, to_ms;
	char detail[240];
	int phase;

	if (!query_time(r, "to", now_ms, &to_ms) ||
		!query_time(r, "from", to_ms - DAY_S * 1000, &from_ms) ||
		!query_step(r, &f->step_s) || !query_enum(r, "phase", history_phase_names, &phase))
		return false;
	f->from_wall_s = align(from_ms > 0 ? from_ms / 1000 : 0, f->step_s);
	f->to_wall_s = (to_ms < now_ms ? to_ms : now_ms) / 1000;
	f->ongoing = to_ms >= now_ms;
	f->phase = phase < 0 ? ROLLUP_RESPONSE : (enum rollup_phase)phase;
	int64_t steps = (f->to_wall_s - f->from_wall_s + f->step_s - 1) / f->step_s;
	if (steps <= STEPS_MAX)
		return true;
	snprintf(detail, sizeof(detail),
		"query parameter step: there would be %lld steps between from and to; accepted: at "
		"most %d",
		(long long)steps, STEPS_MAX);
	api_problem(r, 400, "bad-query", detail, NULL);
	return false;
}

static bool query_measure(struct api_request *r, struct history_filter *f)
{
	const char *name = api_query(r, "measure");
	char detail[240];

	f->measure[0] = '\0';
	if (!name)
		return true;
	if (!name[0] || strlen(name) > MEASURE_NAME_MAX)
		snprintf(detail, sizeof(detail),
			"query parameter measure: '%.64s'; accepted: a name of 1 to 64 bytes",
			name);
	else if (f->to_wall_s - f->from_wall_s > MEASURE_MAX_S)
		snprintf(detail, sizeof(detail),
			"query parameter measure: accepted with at most 7d between from and to");
	else
		return strcpy(f->measure, name);
	api_problem(r, 400, "bad-query", detail, NULL);
	return false;
}

/* ---- the answer */

static json_t *step_json(const json_t *row)
{
	const char *region = member_text(row, "region");
	json_t *out = json_copy((json_t *)(uintptr_t)row);

	json_set_text(out, "region", region && region[0] ? region : NULL);
	json_object_set_new(out, "from", json_time(1000 * member_int(row, "from")));
	json_set_text(out, "verdict", verdict_names[member_int(row, "verdict")]);
	return out;
}

/* A reason of a newer version has no text. */
static void note_reasons(struct answer *a, const json_t *row)
{
	const char *code;
	json_t *count;

	json_object_foreach (json_object_get(row, "reasons"), code, count) {
		enum reason reason = reason_find(code);

		if (reason != REASON_COUNT)
			a->seen[reason] = true;
	}
}

static void write_reason_texts(struct answer *a)
{
	json_t *texts = json_object();

	for (enum reason reason = 0; reason < REASON_COUNT; reason++)
		if (a->seen[reason])
			json_set_text(texts, reason_code(reason),
				a->japanese ? reason_text_ja(reason) : reason_text_en(reason));
	packed_add_json(&a->packed, texts);
}

static bool write_state(void *arg)
{
	struct answer *a = arg;
	json_t *state = ledger_next_entry(&a->states);

	if (state) {
		packed_add_json(&a->packed, state);
		return true;
	}
	packed_add(&a->packed, "]}\n");
	packed_reply(&a->packed, a->listing.r);
	return false;
}

static bool write_step(void *arg)
{
	struct answer *a = arg;
	const json_t *row = json_array_get(a->steps, a->next_step++);

	if (row) {
		note_reasons(a, row);
		packed_add_json(&a->packed, step_json(row));
		return true;
	}
	packed_add(&a->packed, "],\"reason_texts\":");
	write_reason_texts(a);
	packed_add(&a->packed, ",\"states\":[");
	api_start_task(a->listing.r, &a->listing.task, write_state, a);
	return false;
}

static void begin(void *arg)
{
	struct answer *a = arg;
	const struct history_filter *f = &a->filter;
	char from[TIME_TEXT_SIZE], to[TIME_TEXT_SIZE], step[DURATION_TEXT_SIZE];
	char *head = mem_printf(
		"{\"from\":\"%s\",\"to\":\"%s\",\"step\":\"%s\",\"phase\":\"%s\",\"steps\":[",
		time_format(f->from_wall_s * 1000, from), time_format(f->to_wall_s * 1000, to),
		duration_format(f->step_s * 1000, step), history_phase_names[f->phase]);

	packed_add(&a->packed, head);
	free(head);
	api_start_task(a->listing.r, &a->listing.task, write_step, a);
}

static void steps_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct answer *a = arg;

	if (!require_rows(a->listing.r, list))
		return;
	a->steps = json_incref((json_t *)(uintptr_t)list);
	ledger_read(
		&a->states.reading, &a->filter.monitor, a->filter.from_wall_s, a->filter.to_wall_s);
}

static void read_history(struct api_request *r, const struct id *monitor)
{
	int64_t now_ms = clock_wall_ms();
	struct history_filter filter = {0};
	struct answer *a;
	int language;

	if (!query_filter(r, now_ms, &filter) || !query_measure(r, &filter) ||
		!query_enum(r, "lang", language_names, &language) || !require_monitor(r, monitor))
		return;
	filter.monitor = *monitor;
	a = mem_alloc(sizeof(*a));
	a->listing.clear = clear;
	a->filter = filter;
	a->japanese = language == 1;
	a->states = (struct ledger_walk){
		.reading = ledger_reading_for(&a->listing, r, now_ms / 1000, begin),
		.at_s = filter.from_wall_s,
		.to_s = filter.to_wall_s};
	packed_begin(&a->packed, r);
	store_query_history(r->coordinator->store, &a->filter, steps_cb, a);
}

static void handle_monitor_history(struct api_request *r)
{
	find_monitor_past(r, read_history);
}

static const struct route routes[] = {
	{"GET", API_V1 "/monitors/{monitor}/history", "getHistory", ROLE_VIEWER,
		handle_monitor_history, .by_organization = true,
		.query = "from to step phase measure lang", .gives = "history",
		.statuses = "409 503",
		.summary = "Verdicts and response times in steps, for each region, and the "
			   "states of the monitor."},
	{0},
};
const struct api_resource history_resource = {"monitors", routes};
