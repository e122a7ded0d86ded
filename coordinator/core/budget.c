// SPDX-License-Identifier: MIT
#include "coordinator/core/budget.h"

#include "quorate/minmax.h"

/* Five checks a second, so that a probe with few monitors can still confirm at once. */
#define PER_1000_S_MIN 5000
#define US_PER_1000_S  INT64_C(1000000000)
/* At a higher rate, the cost of a check would be rounded to 0 microseconds. */
#define PER_1000_S_MAX INT64_C(1000000000)

/* The time in which N checks are added to the budget again. */
static int64_t cost_us(int64_t per_1000_s, int64_t n)
{
	return n * US_PER_1000_S / min_i64(per_1000_s, PER_1000_S_MAX);
}

bool budget_has(const struct budget *b, int64_t per_1000_s, int64_t n, int64_t now_ms)
{
	int64_t now_us = now_ms * 1000, from_us = max_i64(b->full_at_us, now_us);

	return from_us + cost_us(per_1000_s, n) <= now_us + (int64_t)BUDGET_DEPTH_MS * 1000;
}

void budget_take(struct budget *b, int64_t per_1000_s, int64_t n, int64_t now_ms)
{
	if (b->full_at_us < now_ms * 1000)
		b->full_at_us = now_ms * 1000;
	b->full_at_us += cost_us(per_1000_s, n);
}

bool budget_is_full(const struct budget *b, int64_t now_ms)
{
	return b->full_at_us <= now_ms * 1000;
}

int64_t budget_rate_of_probe(int64_t scheduled_per_1000_s, enum budget_purpose purpose)
{
	static const int percent[BUDGET_PURPOSE_COUNT] = {
		[BUDGET_CONFIRMATION] = 20, [BUDGET_MASS_FLIP] = 300, [BUDGET_SAMPLE] = 20};
	int64_t share = scheduled_per_1000_s * percent[purpose] / 100;

	return max_i64(share, PER_1000_S_MIN);
}
