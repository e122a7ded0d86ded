// SPDX-License-Identifier: MIT
#include "probe/link/report_delay.h"

#include "probe/engine/usual_time.h"
#include "quorate/minmax.h"

/* A result that is older than half of the interval would not vote. */
#define INTERVAL_PART 10

static bool has_failed_part(const struct list *parts)
{
	const struct family_finding *each = parts->item;

	for (size_t i = 0; i < parts->n; i++)
		if (each[i].verdict != VERDICT_UP)
			return true;
	return false;
}

static bool is_flawless(const struct result *r)
{
	for (int i = 0; i < THRESHOLD_COUNT; i++)
		if (r->severity[i] != SEVERITY_NONE)
			return false;
	return r->verdict == VERDICT_UP && r->ping.received == r->ping.sent &&
	       !has_failed_part(&r->families) && !has_failed_part(&r->addresses);
}

/* Whether the coordinator would decide by R exactly as by BEFORE. */
static bool repeats_up(const struct result *r, const struct result *before)
{
	return is_flawless(r) && is_flawless(before) &&
	       seen_hash_equal(&r->seen.hash, &before->seen.hash) &&
	       r->seen.mixed == before->seen.mixed &&
	       certificate_ends_wall_ms(&r->certificate) ==
		       certificate_ends_wall_ms(&before->certificate);
}

int64_t report_delay_ms(const struct result *r, const struct predecessor *previous)
{
	const struct result *before = previous->result;

	if (before == NULL || before->assignment != r->assignment || before->verdict != r->verdict)
		return REPORT_DELAY_NEWS_MS;
	/* A longer check may have been reported as late, and then the coordinator awaits it. */
	if (!previous->is_known || r->round != 0 || before->round != 0 ||
		r->duration_ms * 1000 >= USUAL_TIME_LATE_MIN_US || !repeats_up(r, before))
		return REPORT_DELAY_USUAL_MS;
	int64_t most_ms = REPORT_DELAY_STEADY_MS - r->duration_ms;
	return max_i64(
		min_i64(most_ms, previous->before_ms / INTERVAL_PART), REPORT_DELAY_USUAL_MS);
}
