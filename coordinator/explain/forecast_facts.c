// SPDX-License-Identifier: MIT
#include "coordinator/explain/forecast_facts.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/certificate_days.h"
#include "quorate/duration.h"
#include "quorate/sentence.h"

#include <math.h>
#include <stdlib.h>

#define MEDIAN_VALUES_MAX 64 /* a median uses only the first so many values */

/* ---- the rule */

/* The first threshold that is reached. */
static double first_ms(const struct threshold_ms *t)
{
	return (double)(t->warning_ms != UNSET ? t->warning_ms : t->critical_ms);
}

static double first_number(const struct threshold_number *t)
{
	return isnan(t->warning) ? t->critical : t->warning;
}

bool forecast_rule_of(const struct monitor *m, struct forecast_rule *out)
{
	const struct forecast_policy *policy = &m->alert.forecast;
	const struct threshold_days *days = &m->expect->certificate_days;
	bool ping = check_traits(m->type)->measures_rtt;

	*out = (struct forecast_rule){.within_s = policy->within_ms / 1000,
		.certificate_days =
			days->warning_days != UNSET ? days->warning_days : days->critical_days,
		.certificate_scaled = certificate_days_are_default(m->expect),
		.response_us = 1000 * first_ms(ping ? &m->expect->rtt : &m->expect->response_time),
		.value = policy->value == VALUE_OF_MONTH ? first_number(&m->expect->value.above)
							 : NAN};
	return policy->within_ms != UNSET;
}

/* ---- facts */

static int by_size(const void *a, const void *b)
{
	double x = *(const double *)a, y = *(const double *)b;

	return (x > y) - (x < y);
}

/* The median; NAN if N is 0. Sorts VALUE. */
static double median(double *value, size_t n)
{
	if (n > 1)
		qsort(value, n, sizeof(*value), by_size);
	return n > 0 ? value[n / 2] : NAN;
}

static bool read_time(const json_t *value, double *out_s)
{
	int64_t wall_ms;

	if (json_is_integer(value)) {
		*out_s = (double)json_integer_value(value);
		return true;
	}
	if (!json_is_string(value) || time_parse(json_string_value(value), &wall_ms) == -1)
		return false;
	wall_ms /= 1000;
	*out_s = (double)wall_ms;
	return true;
}

void forecast_read_results(struct forecast_facts *f, const json_t *results)
{
	double from[MEDIAN_VALUES_MAX], to[MEDIAN_VALUES_MAX], value[MEDIAN_VALUES_MAX];
	size_t n_from = 0, n_to = 0, n_values = 0, i;
	const json_t *result;

	json_array_foreach (results, i, result) {
		const json_t *number = json_object_get(result, "value");
		if (i == MEDIAN_VALUES_MAX)
			break;
		n_from += read_time(value_at(result, "certificate.not_before"), &from[n_from]);
		n_to += read_time(value_at(result, "certificate.not_after"), &to[n_to]);
		if (json_is_number(number))
			value[n_values++] = json_number_value(number);
	}
	f->certificate_from_s = n_from > 0 ? (int64_t)median(from, n_from) : 0;
	f->certificate_to_s = n_to > 0 ? (int64_t)median(to, n_to) : 0;
	f->value = median(value, n_values);
}

/* The response time of the day that begins at DAY; NAN: there is none. */
static double response_of(const json_t *steps, int64_t day)
{
	double value[MEDIAN_VALUES_MAX], from_s;
	const json_t *step;
	size_t n = 0, i;

	json_array_foreach (steps, i, step) {
		const json_t *p50 = json_object_get(step, "p50_us");
		if (json_is_number(p50) && n < MEDIAN_VALUES_MAX &&
			read_time(json_object_get(step, "from"), &from_s) && (int64_t)from_s == day)
			value[n++] = json_number_value(p50);
	}
	return median(value, n);
}

void forecast_read_history(struct forecast_facts *f, const json_t *steps, int64_t now_s)
{
	int64_t today = now_s - now_s % DAY_S;

	f->n_responses = 0;
	for (int64_t day = today - FORECAST_DAYS * DAY_S; day < today; day += DAY_S) {
		double us = response_of(steps, day);
		if (!isnan(us))
			f->response[f->n_responses++] =
				(struct forecast_point){day + DAY_S / 2, us};
	}
}

/* ---- words */

/* "20 TB", or without a unit "20000000000000". */
static char *amount(double value, const char *unit)
{
	static const char *const prefixes[] = {"", "k", "M", "G", "T", "P", "E"};
	size_t i = 0;
	char text[32];

	if (!unit)
		return mem_strdup(text_double(text, value));
	while (fabs(value) >= 1000 && i + 1 < ARRAY_LEN(prefixes)) {
		value /= 1000;
		i++;
	}
	return mem_printf("%.3g %s%s", value, prefixes[i], unit);
}

char *forecast_words(const struct monitor *m, const struct forecast_facts *f,
	const struct forecast *found, const char *day)
{
	const char *unit = m->alert.forecast.unit;
	struct forecast_rule rule;
	char *out, *now, *limit;

	(void)forecast_rule_of(m, &rule);
	if (found->of == FORECAST_CERTIFICATE)
		return mem_printf(
			SAY_NOT_RENEWED, round(10 * forecast_certificate_days(&rule, f)) / 10, day);
	if (found->of == FORECAST_RESPONSE)
		return mem_printf(SAY_RESPONSE_RISES, rule.response_us / 1000, day);
	now = amount(f->value, unit);
	limit = amount(rule.value, unit);
	out = mem_printf(SAY_VALUE_RISES, now, limit, day);
	free(now);
	free(limit);
	return out;
}
