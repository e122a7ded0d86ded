// SPDX-License-Identifier: MIT
/*
 * Reads the results of a monitor, page by page, and plays them in a thread, because a week of them
 * takes longer than the loop may stand still.
 */
#include "coordinator/api/rehearsal.h"

#include "coordinator/explain/json.h"
#include "coordinator/explain/played_forecasts.h"
#include "coordinator/registry/access/enrolment.h"
#include "coordinator/verdicts/thresholds/baselines.h"
#include "proto/base/thread_task.h"
#include "proto/base/clock.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/monitor/monitor_warnings.h"
#include "quorate/certificate_days.h"
#include "quorate/duration.h"
#include "quorate/reason.h"

#include <stdio.h>
#include <stdlib.h>

#define PAGE              1000
#define ALERTS_MAX        200
#define BACK_MS           (7 * DAY_MS)
#define VOTES_MAX         60000 /* a week of five regions, once a minute */
#define PLAYED_PROBES_MAX 64

struct rehearsing {
	struct api_request *r;
	struct plan *plan;
	struct result_filter filter;
	struct played_votes votes;
	size_t n_limited;           /* the first votes, which have their limits of alert.unusual */
	json_t *days;               /* the daily history, for forecasts; may be NULL */
	struct thread_task *thread; /* NULL: it does not play */
	json_t *alerts;             /* in the order of their end */
	int n_alerts;               /* also those beyond ALERTS_MAX */
};

static void release(void *arg)
{
	struct rehearsing *re = arg;

	if (re->thread)
		thread_task_join(re->thread);
	played_votes_clear(&re->votes);
	json_decref(re->days);
	json_decref(re->alerts);
	registry_plan_free(re->plan);
	free(re);
}

/* ---- votes. Response times and the days of certificates are judged anew; for all else, what the
 * probes have said holds. */

static uint8_t judge_time(const struct threshold_ms *limits, int64_t took_ms)
{
	if (limits->critical_ms != UNSET && took_ms >= limits->critical_ms)
		return SEVERITY_CRITICAL;
	return limits->warning_ms != UNSET && took_ms >= limits->warning_ms ? SEVERITY_WARNING
									    : SEVERITY_NONE;
}

static bool read_time(const json_t *object, const char *name, int64_t *wall_ms)
{
	return time_parse(member_text_or_empty(object, name), wall_ms) == 0;
}

static uint8_t judge_days(const struct expect *expect, const json_t *certificate, int64_t at_ms)
{
	const json_t *days = json_object_get(certificate, "days");
	double left_days = (double)json_integer_value(days);
	int64_t from_ms, to_ms, lifetime_s = 0;

	if (!days)
		return SEVERITY_NONE;
	if (read_time(certificate, "not_before", &from_ms) &&
		read_time(certificate, "not_after", &to_ms)) {
		lifetime_s = (to_ms - from_ms) / 1000;
		(void)read_time(certificate, "chain_ends", &to_ms);
		left_days = (double)(to_ms - at_ms) / 86400000;
	}
	return (uint8_t)certificate_severity(certificate_limits_of(expect, lifetime_s), left_days);
}

static void judge(struct rehearsal_vote *v, const struct monitor *m, const json_t *result)
{
	bool crossed = false;

	if (m->expect->average_over_ms <= 0)
		v->severity[THRESHOLD_SLOW] =
			judge_time(&m->expect->response_time, v->ended_at_ms - v->started_at_ms);
	v->severity[THRESHOLD_CERTIFICATE] =
		judge_days(m->expect, json_object_get(result, "certificate"), v->started_at_ms);
	for (int t = 0; t < THRESHOLD_COUNT; t++)
		crossed |= v->severity[t] != SEVERITY_NONE;
	if (v->reason == REASON_SLOW_RESPONSE || v->reason == REASON_TLS_EXPIRES_SOON)
		v->reason = REASON_OK;
	if (v->reason == REASON_OK)
		v->verdict = crossed ? VERDICT_WARNING : VERDICT_UP;
}

/* ROW is one of store_query_results(). A result that came too late is no vote. */
static void add_row(struct played_votes *p, const struct monitor *m, const json_t *row)
{
	const json_t *document = json_object_get(row, "document");
	json_t *result = json_is_string(document) ? json_loads(json_string_value(document), 0, NULL)
						  : json_incref((json_t *)(uintptr_t)document);
	struct rehearsal_vote *v = NULL;

	if (result && !member_is_true(row, "late") && p->n < VOTES_MAX)
		v = played_votes_add(p, member_text_or_empty(row, "probe"),
			member_int(row, "started_wall_ms"), result);
	if (v && (v->verdict == VERDICT_UP || v->verdict == VERDICT_WARNING))
		judge(v, m, result);
	json_decref(result);
}

/* A probe that was removed has a failure domain of its own, unless it was enrolled with a key that
 * still exists. */
static uint64_t domain_of(struct registry *registry, const struct id *id, enum failure_domain level)
{
	const struct probe *p = registry_probe_by_id(registry, id);

	if (p)
		return registry_domain(registry, p, level);
	OBJECTS_FOREACH (registry, &enrolment_key_type, const struct enrolment_key, key) {
		const struct probe former = {
			.id = *id, .region = key->region, .enrolment_key = key->name};

		if (enrolment_key_of(registry, &former))
			return registry_domain(registry, &former, level);
	}
	return id_hash(id);
}

/* The name of P is the probe's id. */
static void describe(struct played_probe *p, struct registry *registry, const struct monitor *m)
{
	struct id id = {0};
	const struct probe *probe =
		id_parse(p->name, &id) == 0 ? registry_probe_by_id(registry, &id) : NULL;

	p->hash = id_hash(&id);
	p->domain = domain_of(registry, &id, registry_seat_domain(registry, m));
	snprintf(p->region, sizeof(p->region), "%s", probe ? probe->region : "");
}

/* ---- in the thread */

static void keep(
	struct rehearsing *re, const struct rehearsal_alert *a, const char *code, const char *text)
{
	json_t *end = a->closed_at_ms == INT64_MAX ? json_null() : json_time(a->closed_at_ms);
	size_t at = json_array_size(re->alerts);

	/* Forecasts are played after the votes. Times of this format sort as text. */
	for (; at > 0 && json_is_string(end); at--) {
		const char *other = member_text(json_array_get(re->alerts, at - 1), "closed_at");
		if (other && strcmp(other, json_string_value(end)) <= 0)
			break;
	}
	json_array_insert_new(re->alerts, at,
		json_pack("{s:s, s:s, s:o, s:o, s:s, s:s}", "kind", alert_kind_names[a->kind],
			"severity", severity_names[a->severity], "opened_at",
			json_time(a->opened_at_ms), "closed_at", end, "reason", code, "text",
			text));
	if (++re->n_alerts > ALERTS_MAX)
		json_array_remove(re->alerts, ALERTS_MAX);
}

static void take_alert(void *arg, const struct rehearsal_alert *a)
{
	keep(arg, a, reason_code((enum reason)a->reason), reason_text_en((enum reason)a->reason));
}

static void take_forecast(void *arg, const struct played_forecast *f)
{
	const struct rehearsal_alert a = {.kind = ALERT_FORECAST,
		.severity = SEVERITY_WARNING,
		.opened_at_ms = f->opened_at_ms,
		.closed_at_ms = f->closed_at_ms};

	keep(arg, &a, f->code, f->text);
}

static void play(void *arg)
{
	struct rehearsing *re = arg;
	const struct monitor *m = &re->plan->item[0].m;
	int64_t from_ms = re->filter.from_wall_ms;

	played_votes_play(&re->votes, m, take_alert, re);
	played_forecasts_play(
		&re->votes, m, re->days, from_ms, from_ms + BACK_MS, take_forecast, re);
}

/* ---- the answer */

/* NULL: the monitor needs nothing that the history lacks. */
static const char *not_replayed(const struct rehearsing *re)
{
	const struct monitor *m = &re->plan->item[0].m;

	if (m->quorum.second_opinion != OPTION_TRUE || monitor_second_opinion_obstacle(m))
		return NULL;
	return i18n_lookup(api_catalog(re->r),
		"Second opinions cannot be replayed; alerts that they would have prevented are counted too.");
}

static void answer(void *arg)
{
	struct rehearsing *re = arg;
	int64_t from_ms = re->votes.n ? re->votes.votes[0].started_at_ms : clock_wall_ms();

	re->thread = NULL;
	api_reply_json(re->r, 200,
		json_pack("{s:o, s:I, s:i, s:O, s:s*}", "from", json_time(from_ms), "votes",
			(json_int_t)re->votes.n, "total", re->n_alerts, "alerts", re->alerts,
			"not_replayed", not_replayed(re)));
}

static void read_limits_or_play(struct rehearsing *re);

static void usual_times_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct rehearsing *re = arg;

	if (!require_rows(re->r, list))
		return;
	api_still_working(re->r);
	const struct monitor *m = &re->plan->item[0].m;
	re->n_limited = played_votes_set_limits(&re->votes, m, re->n_limited, list,
		unusual_span_at(m, re->votes.votes[re->n_limited].ended_at_ms).valid_until_wall_ms);
	read_limits_or_play(re);
}

static void read_limits_or_play(struct rehearsing *re)
{
	const struct monitor *m = &re->plan->item[0].m;

	if (unusual_is_on(&m->alert.unusual) && re->n_limited < re->votes.n)
		baselines_query(re->r->coordinator->store, m,
			re->votes.votes[re->n_limited].ended_at_ms, usual_times_cb, re);
	else
		re->thread = thread_task_start(re->r->coordinator->loop, play, answer, re);
}

static void days_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct rehearsing *re = arg;

	if (!require_rows(re->r, list))
		return;
	re->days = json_deep_copy(list);
	read_limits_or_play(re);
}

static void begin(struct rehearsing *re)
{
	const struct monitor *m = &re->plan->item[0].m;
	int64_t first_day_s = re->filter.from_wall_ms / DAY_MS * DAY_S;
	const struct history_filter days = {.monitor = re->filter.monitor,
		.from_wall_s = first_day_s - FORECAST_DAYS * DAY_S,
		.to_wall_s = first_day_s + BACK_MS / 1000,
		.step_s = DAY_S,
		.phase = ROLLUP_RESPONSE};
	struct forecast_rule ahead;

	for (size_t i = 0; i < re->votes.n_probes; i++)
		describe(&re->votes.probes[i], re->r->coordinator->registry, m);
	played_votes_seat(&re->votes, &m->id, m);
	if (re->votes.n == 0)
		answer(re);
	else if (forecast_rule_of(m, &ahead))
		store_query_history(re->r->coordinator->store, &days, days_cb, re);
	else
		read_limits_or_play(re);
}

static void results_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct rehearsing *re = arg;
	json_t *row = NULL;
	size_t i;

	if (!require_rows(re->r, list))
		return;
	api_still_working(re->r);
	json_array_foreach (list, i, row)
		add_row(&re->votes, &re->plan->item[0].m, row);
	if (json_array_size(list) < PAGE || re->votes.n >= VOTES_MAX) {
		begin(re);
		return;
	}
	row = json_array_get(list, PAGE - 1);
	re->filter.after_started_wall_ms =
		json_integer_value(json_object_get(row, "started_wall_ms"));
	re->filter.after_row = json_integer_value(json_object_get(row, "row"));
	store_query_results(re->r->coordinator->store, &re->filter, results_cb, re);
}

void rehearsal_answer(struct api_request *r, struct plan *take, const struct id *stored)
{
	struct rehearsing *re = api_keep(r, mem_alloc(sizeof(*re)), release);

	re->r = r;
	re->plan = take;
	re->alerts = json_array();
	re->votes.probes_max = PLAYED_PROBES_MAX;
	re->filter = (struct result_filter){
		.monitor = *stored, .from_wall_ms = clock_wall_ms() - BACK_MS, .limit = PAGE};
	store_query_results(r->coordinator->store, &re->filter, results_cb, re);
}
