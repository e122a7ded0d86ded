// SPDX-License-Identifier: MIT
#include "coordinator/store/history_steps.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <uthash.h>

/* The pseudo-region of the steps that hold a chart's phases. No real region has this name. */
#define PHASES_ROW "*"

struct history_step {
	UT_hash_handle hh;
	struct rollup rollup;
	/* Of the filter's measure. */
	double least, most, sum;
	int64_t measured;
	/* For the usual times: a bit for each day on which the step has a response. */
	uint32_t days;
	int64_t number; /* of the step, from 0 */
	char *region;   /* the part of KEY after the number */
	char key[];     /* the bytes of the number, and the region */
};

static struct history_part whole_period(const struct history_filter *f)
{
	int64_t steps = (f->to_wall_s - f->from_wall_s + f->step_s - 1) / f->step_s;

	return (struct history_part){HISTORY_RAW, 1, f->from_wall_s,
		f->ongoing ? f->from_wall_s + steps * f->step_s : f->to_wall_s};
}

void history_init(struct history *h, const struct history_filter *filter)
{
	*h = (struct history){
		.filter = filter, .part = whole_period(filter), .next_wall_s = filter->from_wall_s};
}

/* Whether no step begins within a roll-up of UNIT_S. */
static bool fits_steps(const struct history_filter *f, int64_t unit_s)
{
	return !f->measure[0] && (f->to_wall_s - f->from_wall_s <= f->step_s ||
					 (f->step_s % unit_s == 0 && f->from_wall_s % unit_s == 0));
}

bool history_next_part(struct history *h)
{
	static const int64_t units_s[] = {[HISTORY_HOURS] = HOUR_S, [HISTORY_DAYS] = DAY_S};
	const struct history_filter *f = h->filter;
	struct history_part *part = &h->part;
	int64_t at_s = h->next_wall_s, to_s = whole_period(f).to_wall_s;

	*part = whole_period(f);
	if (at_s >= to_s)
		return false;
	part->from_wall_s = at_s;
	for (enum history_source s = HISTORY_HOURS; s <= HISTORY_DAYS; s++) {
		int64_t unit_s = units_s[s], first_s = (at_s + unit_s - 1) / unit_s * unit_s,
			end_s = to_s / unit_s * unit_s;

		if (!fits_steps(f, unit_s) || first_s >= end_s)
			break;
		if (first_s > at_s) { /* the finer source serves until the first whole roll-up */
			part->to_wall_s = first_s;
			break;
		}
		*part = (struct history_part){s, unit_s, at_s, end_s};
	}
	h->next_wall_s = part->to_wall_s;
	return true;
}

void history_steps_clear(struct history *h)
{
	struct history_step *step, *next;

	HASH_ITER (hh, h->steps, step, next) {
		HASH_DEL(h->steps, step);
		rollup_clear(&step->rollup);
		free(step);
	}
	for (int i = 0; i < h->n_reasons; i++)
		free(h->reason[i]);
	free(h->reason);
}

/* ---- reasons */

void history_name_reason(struct history *h, int number, const char *code)
{
	if (number < 1 || number > ROLLUP_REASON_MAX)
		return;
	if (number >= h->n_reasons) {
		h->reason = mem_resize(h->reason, (size_t)number + 1, sizeof(*h->reason));
		while (h->n_reasons <= number)
			h->reason[h->n_reasons++] = NULL;
	}
	mem_set(&h->reason[number], code);
}

/* The number of CODE, which gets a new one if it has none. */
static int reason_number(struct history *h, const char *code)
{
	int number = 1;

	while (number < h->n_reasons &&
		!(h->reason[number] && strcmp(h->reason[number], code) == 0))
		number++;
	if (number >= h->n_reasons)
		history_name_reason(h, number, code);
	return number;
}

/* ---- steps */

static struct history_step *step_of(struct history *h, const char *region, int64_t number)
{
	size_t region_bytes = strlen(region) + 1, key_bytes = sizeof(number) + region_bytes;
	struct history_step *step = mem_alloc(sizeof(*step) + key_bytes), *found;

	memcpy(step->key, &number, sizeof(number));
	memcpy(step->key + sizeof(number), region, region_bytes);
	HASH_FIND(hh, h->steps, step->key, key_bytes, found);
	if (found) {
		free(step);
		return found;
	}
	step->number = number;
	step->region = step->key + sizeof(number);
	HASH_ADD_KEYPTR(hh, h->steps, step->key, key_bytes, step);
	return step;
}

/* For the usual times, a step is an hour of the day on all days. */
static void add_to_hour_of_day(
	struct history *h, const char *region, int64_t at_wall_s, const struct rollup *r)
{
	struct history_step *step;

	if (!region[0] || rollup_quantile_us(r, ROLLUP_RESPONSE, USUAL_PERCENT) < 0)
		return;
	step = step_of(h, region, at_wall_s % DAY_S / HOUR_S);
	step->days |= UINT32_C(1) << ((uint64_t)(at_wall_s / DAY_S) % 32);
	rollup_merge(&step->rollup, r);
}

void history_add(struct history *h, const char *region, int64_t at_wall_s, const struct rollup *r)
{
	const struct history_filter *f = h->filter;
	int64_t number = (at_wall_s - f->from_wall_s) / f->step_s;

	if (at_wall_s < h->part.from_wall_s || at_wall_s >= h->part.to_wall_s)
		return;
	if (f->usual) {
		add_to_hour_of_day(h, region, at_wall_s, r);
		return;
	}
	rollup_merge(&step_of(h, region, number)->rollup, r);
	if (f->columns && (!f->region[0] || strcmp(f->region, region) == 0))
		rollup_merge(&step_of(h, PHASES_ROW, number)->rollup, r);
}

/* The usual times and reports need the first of six phases only, and read up to a thousand roll-ups
 * for each monitor. */
void history_add_stored(struct history *h, const char *region, int64_t at_wall_s,
	const uint8_t *bytes, size_t size_bytes)
{
	uint32_t end = h->filter->usual || h->filter->times_only
			       ? ROLLUP_BUCKET(ROLLUP_RESPONSE + 1, 0)
			       : UINT32_MAX;
	struct rollup r = {0};

	if (rollup_decode_below(&r, bytes, size_bytes, end) == 0)
		history_add(h, region, at_wall_s, &r);
	rollup_clear(&r);
}

/* The value of the filter's measure in DOCUMENT, a result; NAN: there is none. */
static double measured(const struct history *h, const char *document)
{
	json_t *result = json_loads(document, 0, NULL), *one;
	double value = NAN;
	size_t i;

	json_array_foreach (json_object_get(result, "measures"), i, one)
		if (text_same(
			    json_string_value(json_object_get(one, "name")), h->filter->measure) &&
			json_is_number(json_object_get(one, "value")))
			value = json_number_value(json_object_get(one, "value"));
	json_decref(result);
	return value;
}

static void add_measure(struct history *h, const char *region, int64_t at_wall_s, double value)
{
	const struct history_filter *f = h->filter;
	struct history_step *step;

	if (isnan(value) || at_wall_s < f->from_wall_s || at_wall_s >= f->to_wall_s)
		return;
	step = step_of(h, region, (at_wall_s - f->from_wall_s) / f->step_s);
	step->least = step->measured && step->least < value ? step->least : value;
	step->most = step->measured && step->most > value ? step->most : value;
	step->sum += value;
	step->measured++;
}

void history_add_result(struct history *h, const char *region, int64_t started_wall_ms, int verdict,
	const char *document)
{
	char reason[ROLLUP_REASON_SIZE];
	struct rollup_facts facts;
	struct rollup one = {0};

	rollup_read_result(&facts, reason, verdict, document);
	if (reason[0])
		facts.reason = reason_number(h, reason);
	rollup_add(&one, &facts);
	history_add(h, region, started_wall_ms / 1000, &one);
	if (h->filter->measure[0])
		add_measure(h, region, started_wall_ms / 1000, measured(h, document));
	rollup_clear(&one);
}

/* ---- the response */

static int by_region_and_time(const struct history_step *a, const struct history_step *b)
{
	int order = strcmp(a->region, b->region);

	return order ? order : (a->number > b->number) - (a->number < b->number);
}

/* The counters of reasons are the last ones of a roll-up. */
static json_t *reasons_json(const struct history *h, const struct rollup *r)
{
	json_t *out = json_object();

	for (size_t i = r->n; i > 0 && r->count[i - 1].key > ROLLUP_REASON(0); i--) {
		int number = (int)(r->count[i - 1].key - ROLLUP_REASON(0));
		if (number < h->n_reasons && h->reason[number])
			json_object_set_new(
				out, h->reason[number], json_integer(r->count[i - 1].n));
	}
	return out;
}

static json_t *quantile_json(const struct history *h, const struct rollup *r, int percent)
{
	int64_t us = rollup_quantile_us(r, h->filter->phase, percent);

	return us < 0 ? json_null() : json_integer(us);
}

static json_t *measure_json(const struct history_step *step, double value)
{
	return step->measured ? json_real(value) : json_null();
}

static json_int_t count_failed(const struct history_step *step)
{
	return rollup_get(&step->rollup, ROLLUP_VERDICT(VERDICT_DOWN));
}

static json_t *step_json(const struct history *h, const struct history_step *step)
{
	const struct rollup *r = &step->rollup;
	json_t *out = json_pack("{s:s, s:I, s:i, s:I, s:o, s:o, s:o}", "region", step->region,
		"from", (json_int_t)(h->filter->from_wall_s + step->number * h->filter->step_s),
		"verdict", rollup_worst(r), "count", (json_int_t)rollup_results(r), "p50_us",
		quantile_json(h, r, 50), "p95_us", quantile_json(h, r, 95), "reasons",
		reasons_json(h, r));

	json_object_set_new(out, "succeeded",
		json_integer(rollup_get(r, ROLLUP_VERDICT(VERDICT_UP)) +
			     rollup_get(r, ROLLUP_VERDICT(VERDICT_WARNING))));
	json_object_set_new(out, "failed", json_integer(count_failed(step)));
	if (!h->filter->measure[0])
		return out;
	json_object_set_new(out, "min", measure_json(step, step->least));
	json_object_set_new(out, "average", measure_json(step, step->sum / (double)step->measured));
	json_object_set_new(out, "max", measure_json(step, step->most));
	return out;
}

/* A column has a quantile of a phase in each step, or with a `percent` of 0 the failed checks. */
struct column {
	enum rollup_phase phase;
	int percent;
};

/* STEP is NULL if it has no results. */
static json_t *cell_json(const struct history_step *step, struct column c)
{
	if (c.percent == 0)
		return json_integer(step ? count_failed(step) : 0);
	int64_t us = step ? rollup_quantile_us(&step->rollup, c.phase, c.percent) : -1;

	return us < 0 ? json_null() : json_integer(us);
}

/* The column of the region that begins with STEP. */
static json_t *column_json(
	const struct history *h, const struct history_step *step, struct column c)
{
	const struct history_filter *f = h->filter;
	const char *region = step->region;
	json_t *out = json_array();

	for (int64_t number = 0; f->from_wall_s + number * f->step_s < f->to_wall_s; number++) {
		bool exists = step && step->number == number && strcmp(step->region, region) == 0;

		json_array_append_new(out, cell_json(exists ? step : NULL, c));
		if (exists)
			step = step->hh.next;
	}
	return out;
}

/* Whether a step of the region that begins with FIRST has a value in the column. */
static bool has_values(const struct history_step *first, struct column c)
{
	for (const struct history_step *step = first;
		step && strcmp(step->region, first->region) == 0; step = step->hh.next)
		if (c.percent == 0 ? count_failed(step) > 0
				   : rollup_quantile_us(&step->rollup, c.phase, c.percent) >= 0)
			return true;
	return false;
}

static void add_columns(const struct history *h, const struct history_step *first, json_t *list)
{
	const struct column failures = {ROLLUP_RESPONSE, 0};
	bool phases = strcmp(first->region, PHASES_ROW) == 0;
	bool fails = !phases && h->filter->with_failures && has_values(first, failures);

	for (int phase = ROLLUP_RESPONSE; phase < (phases ? ROLLUP_PHASE_COUNT : 1); phase++) {
		const struct column p50 = {(enum rollup_phase)phase, 50},
				    p95 = {(enum rollup_phase)phase, 95};

		if (fails || has_values(first, p50))
			json_array_append_new(
				list, json_pack("{s:s*, s:i, s:o, s:o, s:o*}", "region",
					      phases ? NULL : first->region, "phase", phase,
					      "p50_us", column_json(h, first, p50), "p95_us",
					      column_json(h, first, p95), "failed",
					      fails ? column_json(h, first, failures) : NULL));
	}
}

/* The usual time at HOUR in the region whose steps begin with FIRST. */
static json_t *usual_json(const struct history_step *first, int64_t hour)
{
	struct rollup all = {0};
	int hours = 0;

	for (const struct history_step *step = first;
		step && strcmp(step->region, first->region) == 0; step = step->hh.next) {
		if ((step->number - hour + 1 + HOURS_OF_DAY) % HOURS_OF_DAY > 2)
			continue;
		hours += __builtin_popcount(step->days);
		rollup_merge(&all, &step->rollup);
	}
	int64_t us = rollup_quantile_us(&all, ROLLUP_RESPONSE, USUAL_PERCENT);
	rollup_clear(&all);
	return hours < USUAL_HOURS_MIN ? json_null() : json_integer(us);
}

static void add_usual(const struct history_step *first, json_t *list)
{
	json_t *times = json_array();

	for (int64_t hour = 0; hour < HOURS_OF_DAY; hour++)
		json_array_append_new(times, usual_json(first, hour));
	json_array_append_new(
		list, json_pack("{s:s, s:o}", "region", first->region, "usual_us", times));
}

json_t *history_list(struct history *h)
{
	json_t *out = json_array();

	HASH_SORT(h->steps, by_region_and_time);
	for (const struct history_step *step = h->steps, *before = NULL; step;
		before = step, step = step->hh.next) {
		bool begins_region = !before || strcmp(before->region, step->region) != 0;

		if (h->filter->failing_only && count_failed(step) == 0)
			continue;
		if (!h->filter->columns && !h->filter->usual)
			json_array_append_new(out, step_json(h, step));
		else if (begins_region && h->filter->usual)
			add_usual(step, out);
		else if (begins_region)
			add_columns(h, step, out);
	}
	return out;
}
