// SPDX-License-Identifier: MIT
#include "coordinator/core/thresholds/forecast.h"

#include "quorate/certificate_days.h"

#include "quorate/duration.h"

#include <math.h>

const char *const forecast_of_names[] = {"certificate", "response", "value"};

/* Earlier in the month, one busy day would dominate the extrapolation. */
#define COUNT_MIN_S  (2 * DAY_S)
#define SLOPES_MAX   (FORECAST_POINTS_MAX * (FORECAST_POINTS_MAX - 1) / 2)
#define FUTURE_MAX_S (366.0 * 86400)

/* NOW_S plus SECONDS; FORECAST_NEVER if that is in the past, or more than a year ahead. */
static int64_t time_after(int64_t now_s, double seconds)
{
	return seconds >= 0 && seconds <= FUTURE_MAX_S ? now_s + (int64_t)seconds : FORECAST_NEVER;
}

int64_t forecast_monthly_counter(
	double value, double limit, int64_t from_s, int64_t now_s, int64_t to_s)
{
	double passed_s = (double)(now_s - from_s);
	int64_t at_s;

	if (now_s - from_s < COUNT_MIN_S || !(value > 0) || !(limit > value))
		return FORECAST_NEVER;
	at_s = time_after(now_s, passed_s * (limit / value) - passed_s);
	return at_s < to_s ? at_s : FORECAST_NEVER;
}

/* Shellsort, which needs no memory and is fast enough for SLOPES_MAX values. */
static void sort_values(double *value, size_t n)
{
	for (size_t gap = n / 2; gap > 0; gap /= 2)
		for (size_t i = gap; i < n; i++) {
			double current = value[i];
			size_t k = i;
			for (; k >= gap && value[k - gap] > current; k -= gap)
				value[k] = value[k - gap];
			value[k] = current;
		}
}

static double median(double *value, size_t n)
{
	sort_values(value, n);
	return n % 2 ? value[n / 2] : (value[n / 2 - 1] + value[n / 2]) / 2;
}

/* The median slope per second; 0: it does not rise clearly. */
static double slope_of(const struct forecast_point *p, size_t n)
{
	double slope[SLOPES_MAX];
	size_t m = 0, rising = 0;

	for (size_t i = 0; i < n; i++)
		for (size_t k = i + 1; k < n; k++) {
			double seconds = (double)(p[k].at_s - p[i].at_s);
			if (seconds <= 0)
				continue;
			slope[m] = (p[k].value - p[i].value) / seconds;
			rising += slope[m++] > 0;
		}
	return m > 0 && rising * 4 >= m * 3 ? median(slope, m) : 0;
}

/* The value at NOW_S of the line with SLOPE through the N points of P. */
static double level_of(const struct forecast_point *p, size_t n, double slope, int64_t now_s)
{
	double level[FORECAST_POINTS_MAX];

	for (size_t i = 0; i < n; i++)
		level[i] = p[i].value + slope * (double)(now_s - p[i].at_s);
	return median(level, n);
}

int64_t forecast_drift(const struct forecast_point *p, size_t n, double limit, int64_t now_s)
{
	double slope, now;

	if (n < FORECAST_POINTS_MIN || n > FORECAST_POINTS_MAX)
		return FORECAST_NEVER;
	slope = slope_of(p, n);
	if (!(slope > 0))
		return FORECAST_NEVER;
	now = level_of(p, n, slope, now_s);
	return now < limit ? time_after(now_s, (limit - now) / slope) : FORECAST_NEVER;
}

int64_t forecast_certificate(int64_t from_s, int64_t to_s, double days, int64_t now_s)
{
	int64_t at_s = to_s - (int64_t)(days * DAY_S);
	bool overdue =
		(double)(to_s - now_s) * 10 < certificate_renewal_days(to_s - from_s) * 9 * DAY_S;

	if (from_s >= to_s || !overdue || at_s <= now_s)
		return FORECAST_NEVER;
	return at_s;
}

/* ---- all forecasts of one monitor */

/*
 * Hysteresis: an open forecast looks 25 % further ahead, and also uses limits that are 3 % lower.
 * Wider margins would reopen fewer alerts, but keep outdated ones for longer.
 */
#define OPEN_HORIZON_FACTOR 1.25
#define OPEN_LIMIT_FACTOR   0.97

static void keep_earliest(struct forecast *out, enum forecast_of of, int64_t at_s)
{
	if (at_s < out->at_s)
		*out = (struct forecast){of, at_s};
}

double forecast_certificate_days(
	const struct forecast_rule *rule, const struct forecast_facts *facts)
{
	int64_t lifetime_s = facts->certificate_to_s - facts->certificate_from_s;

	return (double)rule->certificate_days *
	       (rule->certificate_scaled ? certificate_days_scale(lifetime_s) : 1);
}

/* Updates OUT with the earliest forecast. The response and value limits are scaled by FACTOR. */
static void find_earliest(const struct forecast_rule *rule, const struct forecast_facts *facts,
	double factor, int64_t now_s, struct forecast *out)
{
	if (rule->certificate_days >= 0)
		keep_earliest(out, FORECAST_CERTIFICATE,
			forecast_certificate(facts->certificate_from_s, facts->certificate_to_s,
				forecast_certificate_days(rule, facts), now_s));
	if (rule->response_us > 0)
		keep_earliest(out, FORECAST_RESPONSE,
			forecast_drift(facts->response, facts->n_responses,
				rule->response_us * factor, now_s));
	if (facts->month_to_s > 0)
		keep_earliest(out, FORECAST_VALUE,
			forecast_monthly_counter(facts->value, rule->value * factor,
				facts->month_from_s, now_s, facts->month_to_s));
}

bool forecast_find(const struct forecast_rule *rule, const struct forecast_facts *facts, bool open,
	int64_t now_s, struct forecast *out)
{
	double within_s = (double)rule->within_s * (open ? OPEN_HORIZON_FACTOR : 1);

	out->at_s = FORECAST_NEVER;
	find_earliest(rule, facts, 1, now_s, out);
	if (open)
		find_earliest(rule, facts, OPEN_LIMIT_FACTOR, now_s, out);
	return out->at_s != FORECAST_NEVER && (double)(out->at_s - now_s) <= within_s;
}

struct forecast_rule forecast_rule_for(const struct forecast_rule *rule, enum forecast_of of)
{
	struct forecast_rule out = *rule;

	if (of != FORECAST_CERTIFICATE)
		out.certificate_days = -1;
	if (of != FORECAST_RESPONSE)
		out.response_us = -1;
	if (of != FORECAST_VALUE)
		out.value = NAN;
	return out;
}

bool forecast_is_reached(
	const struct forecast_rule *rule, const struct forecast_facts *facts, int64_t now_s)
{
	const struct forecast_point *p = facts->response;
	size_t n = facts->n_responses;

	if (rule->certificate_days >= 0 && facts->certificate_to_s > 0 &&
		(double)(facts->certificate_to_s - now_s) <=
			forecast_certificate_days(rule, facts) * DAY_S)
		return true;
	if (rule->response_us > 0 && n > 0 &&
		(p[n - 1].value >= rule->response_us ||
			level_of(p, n, slope_of(p, n), now_s) >= rule->response_us))
		return true;
	return facts->month_to_s > 0 && facts->value >= rule->value;
}

bool forecast_damp_alert(
	struct damper *d, const struct damping *rule, bool open, bool found, int64_t now_ms)
{
	struct damping slower = damping_of(2 * rule->falls, rule->window_ms, HOUR_MS);

	return damper_step(d, &slower, open ? SEVERITY_WARNING : SEVERITY_NONE,
		       found ? SEVERITY_WARNING : SEVERITY_NONE, now_ms) != SEVERITY_NONE;
}
