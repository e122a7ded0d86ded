// SPDX-License-Identifier: MIT
/*
 * Raises an alert before a threshold is reached, for monitors with alert.forecast.
 * core/thresholds/forecast.c decides. Response times come from the history of the last weeks,
 * everything else from the newest results.
 *
 * A *round* evaluates these monitors one after the other. The pause between rounds is ROUND_MS, or
 * longer if needed to keep forecasts within 1 % of a processor.
 */
#include "coordinator/verdicts/thresholds/forecasts.h"

#include "coordinator/calendar/month.h"
#include "coordinator/explain/forecast_facts.h"
#include "coordinator/store/history.h"
#include "coordinator/verdicts/internal.h"

#include "proto/alert_closing.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/minmax.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

/* Forecasts look days ahead, so more frequent rounds would gain little. */
#define ROUND_MS INT64_C(600000)
/*
 * The shorter pause after a round in which a monitor was not ready, was edited, or had its forecast
 * closed.
 */
#define RETRY_MS INT64_C(30000)
/* The delay after an edit, so that a batch of edits needs one round. */
#define EDIT_DELAY_MS 5000
/* The pause is at least this multiple of the round's work, which gives the 1 % above. */
#define PAUSE_FACTOR 100
/* Monitors without forecasts to skip per step. The limit keeps a step short. */
#define SKIPS_PER_STEP 50

#define CODE_PREFIX "forecast."

struct forecasts {
	struct verdicts *v;
	struct timer timer; /* until the next round */
	struct task task;
	struct stopwatch work;
	struct id last;   /* the monitor that was visited last */
	bool is_running;  /* a round is under way */
	bool needs_retry; /* a monitor needs another round soon */
};

/* ---- one monitor */

/* Forecasts are made only for a monitor that is known to work, and is not in maintenance. */
static bool can_forecast(const struct watched_monitor *wd)
{
	return !wd->w->held && !wd->maintained &&
	       (wd->w->state == STATE_UP || wd->w->state == STATE_DEGRADED);
}

static void set_month_bounds(
	struct verdicts *v, const struct monitor *m, int64_t now_s, struct forecast_facts *f)
{
	struct window month;

	if (!month_around(
		    registry_time_zone(v->c->registry, m->organization), now_s * 1000, &month) &&
		!month_around("UTC", now_s * 1000, &month))
		return;
	f->month_from_s = month.from_wall_ms / 1000;
	f->month_to_s = month.to_wall_ms / 1000;
}

static void raise_forecast(struct verdicts *v, const struct monitor *m,
	const struct forecast_facts *f, const struct forecast *found)
{
	char day[CALENDAR_DAY_SIZE], code[32];
	char *text;
	json_t *monitor = carry_out_monitor_json(m), *labels = carry_out_labels_json(m);
	struct alert_facts facts = {.kind = ALERT_FORECAST,
		.severity = SEVERITY_WARNING,
		.subject = m->id,
		.organization = m->organization,
		.monitor = monitor,
		.labels = labels,
		.reason_code = code,
		.started_wall_ms = clock_wall_ms()};

	calendar_day(registry_time_zone(v->c->registry, m->organization), found->at_s * 1000, day);
	snprintf(code, sizeof(code), CODE_PREFIX "%s", forecast_of_names[found->of]);
	facts.reason_text = text = forecast_words(m, f, found, day);
	(void)alerts_raise(v->c->alerts, &facts);
	json_decref(monitor);
	json_decref(labels);
	free(text);
}

/* Returns the open alert, or one that was closed manually while its cause persists, or NULL. */
static const struct alert *open_or_dismissed_alert(
	const struct alerts *alerts, enum alert_kind kind, const struct id *monitor)
{
	const char *case_id = alerts_case(alerts, kind, monitor);

	if (!case_id)
		case_id = alerts_dismissed_case(alerts, kind, monitor);
	return case_id ? alerts_get(alerts, case_id) : NULL;
}

static bool is_forecast_of(const struct alert *alert, enum forecast_of of)
{
	const char *code = alert->reason.code;

	return code && strncmp(code, CODE_PREFIX, strlen(CODE_PREFIX)) == 0 &&
	       strcmp(code + strlen(CODE_PREFIX), forecast_of_names[of]) == 0;
}

/*
 * Whether an alert reports that MONITOR has reached the threshold for the quantity OF. A
 * certificate that only one seat has seen does not count.
 */
static bool is_threshold_reached(
	const struct alerts *alerts, const struct id *monitor, enum forecast_of of)
{
	static const struct {
		enum forecast_of of;
		enum alert_kind kind;
		enum reason reason;
	} thresholds[] = {
		{FORECAST_CERTIFICATE, ALERT_CERTIFICATE, REASON_TLS_EXPIRES_SOON},
		{FORECAST_RESPONSE, ALERT_SLOW, REASON_SLOW_RESPONSE},
		{FORECAST_RESPONSE, ALERT_SLOW, REASON_SLOW_RTT},
		{FORECAST_VALUE, ALERT_VALUE, REASON_CONTENT_VALUE},
	};

	for (size_t i = 0; i < ARRAY_LEN(thresholds); i++) {
		if (thresholds[i].of != of)
			continue;
		const struct alert *alert =
			open_or_dismissed_alert(alerts, thresholds[i].kind, monitor);
		if (alert && !alert->reason.unconfirmed &&
			text_same(alert->reason.code, reason_code(thresholds[i].reason)))
			return true;
	}
	return false;
}

void forecasts_close_if_reached(struct alerts *alerts, const struct id *monitor)
{
	const struct alert *alert = open_or_dismissed_alert(alerts, ALERT_FORECAST, monitor);

	for (enum forecast_of of = 0; alert && of <= FORECAST_VALUE; of++) {
		if (is_forecast_of(alert, of) && is_threshold_reached(alerts, monitor, of)) {
			alerts_withdraw(alerts, ALERT_FORECAST, monitor, CLOSED_CAME_TRUE);
			return;
		}
	}
}

/*
 * Removes from RULE the thresholds that already have an alert. The history lags behind the votes,
 * so it could still predict that they will be reached.
 */
static void omit_reached_thresholds(
	struct forecast_rule *rule, const struct alerts *alerts, const struct id *monitor)
{
	if (is_threshold_reached(alerts, monitor, FORECAST_CERTIFICATE))
		rule->certificate_days = -1;
	if (is_threshold_reached(alerts, monitor, FORECAST_RESPONSE))
		rule->response_us = -1;
	if (is_threshold_reached(alerts, monitor, FORECAST_VALUE))
		rule->value = NAN;
}

/* Closes ALERT, because RULE no longer predicts that its threshold will be reached. */
static void close_forecast(struct watched_monitor *wd, const struct alert *alert,
	const struct forecast_rule *rule, const struct forecast_facts *facts, int64_t now_s)
{
	struct alerts *alerts = wd->v->c->alerts;

	/* The newest results can miss a certificate that only some servers still have. */
	if (forecast_is_reached(rule, facts, now_s) ||
		(is_forecast_of(alert, FORECAST_CERTIFICATE) &&
			alerts_case(alerts, ALERT_CERTIFICATE, &wd->id))) {
		alerts_withdraw(alerts, ALERT_FORECAST, &wd->id, CLOSED_CAME_TRUE);
	} else if (is_forecast_of(alert, FORECAST_VALUE) &&
		   alert->opened_wall_ms / 1000 < facts->month_from_s) {
		alerts_withdraw(alerts, ALERT_FORECAST, &wd->id, CLOSED_NEW_MONTH);
	} else {
		revised_withdraw_if_edited(wd, ALERT_FORECAST, clock_now_ms());
		alerts_resolve(
			alerts, &(struct alert_facts){.kind = ALERT_FORECAST, .subject = wd->id});
	}
	wd->v->forecasts->needs_retry = true; /* another threshold may be near */
}

/* STEPS is the daily history of M, or NULL if its response time is not forecast. */
static void evaluate_forecast(struct verdicts *v, const struct monitor *m, const json_t *steps)
{
	struct watched_monitor *wd = verdicts_find(v, &m->id);
	int64_t now_s = clock_wall_ms() / 1000;
	struct forecast_facts facts = {.n_responses = 0};
	struct forecast_rule rule;
	struct forecast found;
	json_t *results;

	forecasts_close_if_reached(v->c->alerts, &m->id);
	const struct alert *alert = open_or_dismissed_alert(v->c->alerts, ALERT_FORECAST, &m->id);
	bool open = alert != NULL;

	if (wd && !can_forecast(wd))
		v->forecasts->needs_retry = true;
	if (!wd || !can_forecast(wd) || !forecast_rule_of(m, &rule))
		return;
	omit_reached_thresholds(&rule, v->c->alerts, &m->id);
	/* For an open alert, consider only the threshold that its reason names. */
	for (enum forecast_of of = 0; open && of <= FORECAST_VALUE; of++)
		if (is_forecast_of(alert, of))
			rule = forecast_rule_for(&rule, of);
	results = verdicts_results(v, &m->id);
	forecast_read_results(&facts, results);
	json_decref(results);
	forecast_read_history(&facts, steps, now_s);
	set_month_bounds(v, m, now_s, &facts);
	struct damping damping = watch_damping(&wd->w->rule);
	bool is_predicted = forecast_damp_alert(&wd->w->forecast_damper, &damping, open,
		forecast_find(&rule, &facts, open, now_s, &found), clock_now_ms());
	if (is_predicted && !open)
		raise_forecast(v, m, &facts, &found);
	else if (!is_predicted && open)
		close_forecast(wd, alert, &rule, &facts, now_s);
	wd->open_when_revised[ALERT_FORECAST] = false;
}

/* ---- rounds over all monitors */

static bool round_step(void *arg);

static void continue_round(struct forecasts *fs)
{
	task_start(&fs->task, fs->v->c->loop, round_step, fs);
	fs->task.watch = &fs->work;
}

static void daily_history_cb(void *arg, enum store_error error, const json_t *list)
{
	struct forecasts *fs = arg;
	const struct registered *entry = registry_monitor(fs->v->c->registry, &fs->last);

	if (entry && error != STORE_FAILED && list)
		evaluate_forecast(fs->v, &entry->m, list);
	continue_round(fs);
}

static void query_daily_history(struct forecasts *fs, const struct monitor *m)
{
	int64_t now_s = clock_wall_ms() / 1000, today = now_s - now_s % DAY_S;
	const struct history_filter filter = {.monitor = m->id,
		.from_wall_s = today - FORECAST_DAYS * DAY_S,
		.to_wall_s = today,
		.step_s = DAY_S,
		.phase = ROLLUP_RESPONSE};

	store_query_history(fs->v->c->store, &filter, daily_history_cb, fs);
}

static void end_round(struct forecasts *fs)
{
	int64_t pause_ms = fs->work.total_us * PAUSE_FACTOR / 1000,
		least_ms = fs->needs_retry ? RETRY_MS : ROUND_MS;

	fs->is_running = false;
	timer_set(&fs->timer, max_i64(pause_ms, least_ms));
}

static bool round_step(void *arg)
{
	struct forecasts *fs = arg;
	struct alerts *alerts = fs->v->c->alerts;

	for (int i = 0; i < SKIPS_PER_STEP; i++) {
		const struct registered *entry =
			registry_next_monitor(fs->v->c->registry, &fs->last);
		struct forecast_rule rule;
		if (!entry) {
			end_round(fs);
			return false;
		}
		fs->last = entry->m.id;
		if (!forecast_rule_of(&entry->m, &rule)) {
			alerts_withdraw(alerts, ALERT_FORECAST, &fs->last, CLOSED_FORECAST_OFF);
			continue;
		}
		if (rule.response_us > 0) {
			query_daily_history(fs, &entry->m);
			return false;
		}
		evaluate_forecast(fs->v, &entry->m, NULL);
		return true;
	}
	return true;
}

static void begin_round(void *arg)
{
	struct forecasts *fs = arg;

	fs->is_running = true;
	fs->needs_retry = false;
	fs->last = (struct id){0};
	fs->work = (struct stopwatch){0};
	continue_round(fs);
}

void forecasts_schedule_round(struct verdicts *v)
{
	if (v->forecasts->is_running)
		v->forecasts->needs_retry = true;
	else
		timer_set(&v->forecasts->timer, EDIT_DELAY_MS);
}

void forecasts_start(struct verdicts *v)
{
	struct forecasts *fs = v->forecasts = mem_alloc(sizeof(*fs));

	fs->v = v;
	timer_init(&fs->timer, v->c->loop, begin_round, fs);
	forecasts_schedule_round(v);
}

void forecasts_stop(struct verdicts *v)
{
	if (!v->forecasts)
		return;
	task_stop(&v->forecasts->task);
	timer_clear(&v->forecasts->timer);
	free(v->forecasts);
	v->forecasts = NULL;
}
