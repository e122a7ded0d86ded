// SPDX-License-Identifier: MIT
#include "coordinator/store/retention_clock.h"

#include "quorate/minmax.h"

#include <stdlib.h>
#include <string.h>

/* A merge delays deletion by the difference of the offsets. That matters less for old stretches,
 * which only long retentions reach. */
static double merge_cost(const struct retention_clock *c, int i)
{
	const struct retention_stretch *s = &c->stretch[i];

	return (double)llabs(s[0].offset_ms - s[1].offset_ms) /
	       (double)(c->running_ms - s[1].until_ms + 1);
}

static void merge_two(struct retention_clock *c)
{
	int best = 0;

	for (int i = 1; i < c->n - 1; i++)
		if (merge_cost(c, i) < merge_cost(c, best))
			best = i;
	struct retention_stretch *s = &c->stretch[best];
	s[1].from_ms = s[0].from_ms;
	s[1].doubted |= s[0].doubted;
	s[1].offset_ms = min_i64(s[0].offset_ms, s[1].offset_ms);
	memmove(s, s + 1, (size_t)(--c->n - best) * sizeof(*s));
}

/* Moves the clock as little as it takes to agree with some reading of the last ADOPT_MS. */
static void adopt(struct retention_clock *c)
{
	int64_t since_ms = c->running_ms - RETENTION_ADOPT_MS, low_ms = INT64_MAX,
		high_ms = INT64_MIN;

	if (since_ms < 0)
		return;
	for (int i = c->n - 1; i >= 0 && c->stretch[i].until_ms > since_ms; i--) {
		low_ms = min_i64(low_ms, c->stretch[i].offset_ms);
		high_ms = max_i64(high_ms, c->stretch[i].offset_ms);
	}
	c->offset_ms = max_i64(low_ms, min_i64(c->offset_ms, high_ms));
}

/* Whether the last stretch is a lapse, if the next one has NEXT_OFFSET_MS. */
static bool ends_lapse(const struct retention_clock *c, int64_t next_offset_ms)
{
	if (c->n < 2)
		return false;

	const struct retention_stretch *s = &c->stretch[c->n - 1];
	int64_t around_ms = min_i64(s[-1].offset_ms, next_offset_ms);

	if (c->offset_ms != 0)
		around_ms = min_i64(around_ms, c->offset_ms);
	return s->until_ms - s->from_ms <= RETENTION_LAPSE_MS &&
	       s->offset_ms < around_ms - RETENTION_STEP_MS;
}

static void begin_stretch(struct retention_clock *c, int64_t offset_ms)
{
	if (ends_lapse(c, offset_ms)) {
		if (c->lapses < RETENTION_LAPSES_KEPT)
			c->lapses++;
		else
			c->n--;
	}

	bool leaps = c->n > 0 && offset_ms - c->stretch[c->n - 1].offset_ms > RETENTION_PAUSE_MS;
	int64_t highest_ms = c->offset_ms;
	int kept = 0;

	for (int i = 0; i < c->n; i++) {
		struct retention_stretch s = c->stretch[i];
		if (s.until_ms > c->running_ms - RETENTION_ADOPT_MS) {
			s.doubted |= leaps;
			highest_ms = max_i64(highest_ms, s.offset_ms);
		} else if (!s.doubted) {
			continue;
		}
		c->stretch[kept++] = s;
	}
	c->n = kept;
	if (c->n == RETENTION_STRETCHES_MAX)
		merge_two(c);
	c->stretch[c->n++] = (struct retention_stretch){c->running_ms, c->running_ms, offset_ms,
		c->offset_ms == 0 || offset_ms < highest_ms - RETENTION_STEP_MS};
}

bool retention_clock_advance(struct retention_clock *c, int64_t elapsed_ms, int64_t wall_ms)
{
	c->running_ms += elapsed_ms;

	int64_t offset_ms = wall_ms - c->running_ms;
	bool begins =
		c->n == 0 || llabs(offset_ms - c->stretch[c->n - 1].offset_ms) > RETENTION_STEP_MS;

	if (c->n > 0) { /* the previous wall clock may have lasted until this moment */
		struct retention_stretch *last = &c->stretch[c->n - 1];
		last->until_ms = c->running_ms;
		if (!begins)
			last->offset_ms = min_i64(last->offset_ms, offset_ms);
		/* Timestamps count as right once their clock has held long enough to be adopted. */
		last->from_ms = max_i64(last->from_ms, c->running_ms - RETENTION_ADOPT_MS);
	}
	if (begins)
		begin_stretch(c, offset_ms);
	adopt(c);
	return begins;
}

int64_t retention_clock_cutoff(const struct retention_clock *c, int64_t age_ms)
{
	if (c->offset_ms == 0 || c->n == 0 || age_ms > c->running_ms + c->offset_ms)
		return 0;

	int64_t since_ms = c->running_ms - age_ms,
		cutoff_wall_ms = since_ms + min_i64(c->offset_ms, c->stretch[c->n - 1].offset_ms);

	for (int i = c->n - 1; i >= 0 && c->stretch[i].until_ms >= since_ms; i--) {
		const struct retention_stretch *s = &c->stretch[i];
		if (s->doubted || s->until_ms > c->running_ms - RETENTION_ADOPT_MS)
			cutoff_wall_ms = min_i64(
				cutoff_wall_ms, max_i64(since_ms, s->from_ms) + s->offset_ms);
	}
	/* An error of less than a step begins no stretch, so a timestamp may be too old by that
	 * much. An expiry is no such timestamp. */
	return max_i64(cutoff_wall_ms - (age_ms > 0 ? RETENTION_STEP_MS : 0), 0);
}

struct retention_status retention_clock_status(const struct retention_clock *c)
{
	const struct retention_stretch *present = &c->stretch[c->n > 0 ? c->n - 1 : 0];
	struct retention_status status = {.is_set = c->offset_ms != 0};

	if (llabs(present->offset_ms - c->offset_ms) <= RETENTION_STEP_MS)
		return status;
	status.ahead_ms = status.is_set ? present->offset_ms - c->offset_ms : 0;
	/* The clock moves when the last reading that agrees with it is ADOPT_MS old. */
	const struct retention_stretch *s = present;
	while (status.is_set && s > c->stretch &&
		(status.ahead_ms > 0 ? s[-1].offset_ms - c->offset_ms
				     : c->offset_ms - s[-1].offset_ms) > RETENTION_STEP_MS &&
		s[-1].from_ms > c->running_ms - RETENTION_ADOPT_MS)
		s--;
	status.adopt_in_ms = s->from_ms + RETENTION_ADOPT_MS - c->running_ms;
	return status;
}

json_t *retention_clock_encode(const struct retention_clock *c)
{
	json_t *list = json_array();

	for (const struct retention_stretch *s = c->stretch; s < c->stretch + c->n; s++)
		json_array_append_new(list,
			json_pack("[I, I, I, b]", (json_int_t)s->from_ms, (json_int_t)s->until_ms,
				(json_int_t)s->offset_ms, s->doubted));
	return json_pack("{s:I, s:I, s:i, s:o}", "running_ms", (json_int_t)c->running_ms,
		"offset_ms", (json_int_t)c->offset_ms, "lapses", c->lapses, "stretches", list);
}

int retention_clock_decode(struct retention_clock *c, const json_t *document)
{
	const json_t *list = json_object_get(document, "stretches");
	size_t n = json_array_size(list);

	*c = (struct retention_clock){0};
	if (n == 0 || n > RETENTION_STRETCHES_MAX)
		return -1;
	c->running_ms = json_integer_value(json_object_get(document, "running_ms"));
	c->offset_ms = json_integer_value(json_object_get(document, "offset_ms"));
	c->lapses = (int)json_integer_value(json_object_get(document, "lapses"));
	for (; (size_t)c->n < n; c->n++) {
		const json_t *s = json_array_get(list, (size_t)c->n);
		c->stretch[c->n] =
			(struct retention_stretch){json_integer_value(json_array_get(s, 0)),
				json_integer_value(json_array_get(s, 1)),
				json_integer_value(json_array_get(s, 2)),
				!json_is_false(json_array_get(s, 3))};
	}
	return 0;
}
