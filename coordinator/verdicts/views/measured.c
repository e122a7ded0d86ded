// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/views/measured.h"

#include "coordinator/verdicts/internal.h"
#include "quorate/duration.h"

#include <math.h>
#include <stdlib.h>

#define DAYS_MAX 36600 /* a century; a larger value from a probe is ignored */

struct measured measured_from_result(const struct monitor *m, const struct result *r)
{
	bool responded = r->verdict == VERDICT_UP || r->verdict == VERDICT_WARNING;
	struct measured out = {responded ? result_response_us(r) : UNSET,
		certificate_ends_wall_ms(&r->certificate)};

	/*
	 * The value is the number of whole days that are left, so the middle of the last day is the
	 * best estimate.
	 */
	if (check_traits(m->type)->counts_days)
		out.expires_wall_ms =
			fabs(r->value) < DAYS_MAX
				? r->started_wall_ms + (int64_t)r->value * DAY_MS + DAY_MS / 2
				: UNSET;
	return out;
}

static int compare_times_us(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return (x > y) - (x < y);
}

struct measured measured_for_monitor(const struct verdicts *v, const struct id *monitor)
{
	const struct watched_monitor *wd = verdicts_find(v, monitor);
	struct measured out = {UNSET, UNSET};
	int64_t times_us[VOTERS_MAX];
	size_t n = 0;

	for (int i = 0; wd && i < wd->w->n_voters; i++) {
		const struct measured *one = &wd->evidence[i].measured;

		/* After a change of the monitor, an older result may be about another target. */
		if (!wd->evidence[i].compact ||
			wd->w->voter[i].scheduled.revision != wd->w->rule.revision)
			continue;
		if (one->response_us != UNSET)
			times_us[n++] = one->response_us;
		if (one->expires_wall_ms != UNSET &&
			(out.expires_wall_ms == UNSET ||
				one->expires_wall_ms < out.expires_wall_ms))
			out.expires_wall_ms = one->expires_wall_ms;
	}
	qsort(times_us, n, sizeof(*times_us), compare_times_us);
	if (n > 0)
		out.response_us = times_us[n / 2];
	return out;
}
