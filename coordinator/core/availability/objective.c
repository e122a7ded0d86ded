// SPDX-License-Identifier: MIT
#include "coordinator/core/availability/objective.h"

#include "quorate/duration.h"
#include "quorate/minmax.h"

/* The windows and shares of the book that objective.h cites. */
const struct burn_pace objective_paces[PACE_COUNT] = {
	{HOUR_S, 5 * MINUTE_S, 2, SEVERITY_CRITICAL},
	{6 * HOUR_S, 30 * MINUTE_S, 5, SEVERITY_CRITICAL},
	{72 * HOUR_S, 6 * HOUR_S, 10, SEVERITY_WARNING},
};

static int64_t down_s(const struct availability *a)
{
	return a->seconds[LEDGER_DOWN] + a->seconds[LEDGER_DOWN_UNSEEN];
}

static int64_t counted_s(const struct availability *a)
{
	return a->seconds[LEDGER_UP] + a->seconds[LEDGER_DEGRADED] + down_s(a);
}

/*
 * Downtime in the last WINDOW_S seconds. It excludes the previous month, which had its own budget.
 */
static int64_t recent_downtime_s(
	const struct span *span, size_t n, const struct objective_period *period, int64_t window_s)
{
	int64_t from_s = period->now_s - window_s;
	struct availability a = {{0}};

	availability_add(&a, span, n, max_i64(from_s, period->from_s), period->now_s);
	return down_s(&a);
}

/* The time missing from a full period: the rest of the month, or before the monitor existed. */
static int64_t remaining_s(const struct span *span, size_t n, const struct objective_period *period)
{
	if (period->to_s > 0)
		return period->to_s - period->now_s;
	return n > 0 && span[0].from_s > period->from_s ? span[0].from_s - period->from_s : 0;
}

/*
 * Whether remaining_s() of a monitor adds to the error budget. It does for a paused one, which can
 * resume. For a retired one it does while its downtime can still raise an alert, because that
 * downtime would otherwise be compared with a much smaller budget.
 */
static bool counts_remaining_time(const struct span *span, size_t n,
	const struct objective_period *period, enum objective_member member)
{
	struct availability own = {{0}};

	if (member == MEMBER_CHECKED)
		return true;
	availability_add(&own, span, n, period->from_s, period->now_s);
	if (n == 0 || counted_s(&own) == 0)
		return false;
	return member == MEMBER_PAUSED ||
	       span[n - 1].to_s > period->now_s - objective_paces[PACE_COUNT - 1].short_s;
}

static void record_last_downtime(struct objective_sums *sums, const struct span *span, size_t n,
	enum objective_member member)
{
	bool cut_off = member != MEMBER_CHECKED;

	while (n-- > 0 && span[n].to_s > sums->down_until_s) {
		if (span[n].state == LEDGER_DOWN || span[n].state == LEDGER_DOWN_UNSEEN) {
			sums->down_until_s = span[n].to_s;
			sums->cut_off = cut_off;
		}
		if (span[n].state == LEDGER_UP || span[n].state == LEDGER_DEGRADED)
			cut_off = false;
	}
}

void objective_add(struct objective_sums *sums, const struct span *span, size_t n,
	const struct objective_period *period, enum objective_member member)
{
	availability_add(&sums->period, span, n, period->from_s, period->now_s);
	for (int i = 0; i < PACE_COUNT; i++) {
		sums->long_s[i] += recent_downtime_s(span, n, period, objective_paces[i].long_s);
		sums->short_s[i] += recent_downtime_s(span, n, period, objective_paces[i].short_s);
	}
	if (counts_remaining_time(span, n, period, member))
		sums->rest_s += remaining_s(span, n, period);
	record_last_downtime(sums, span, n, member);
}

struct error_budget objective_budget(const struct objective_sums *sums, int64_t target)
{
	int64_t all_s = counted_s(&sums->period) + sums->rest_s;

	return (struct error_budget){
		.whole_s = all_s * (AVAILABILITY_WHOLE - target) / AVAILABILITY_WHOLE,
		.spent_s = down_s(&sums->period)};
}

static bool exceeds_burn_rate(const struct objective_sums *sums, int i, int64_t whole_s)
{
	const struct burn_pace *pace = &objective_paces[i];
	int64_t allowed = whole_s * pace->percent; /* in hundredths of seconds */

	return sums->short_s[i] > 0 && sums->long_s[i] * 100 >= allowed &&
	       sums->short_s[i] * 100 * (pace->long_s / pace->short_s) >= allowed;
}

int objective_exceeded_pace(const struct objective_sums *sums, int64_t target)
{
	int64_t whole_s = objective_budget(sums, target).whole_s;
	int i = 0;

	while (i < PACE_COUNT && !exceeds_burn_rate(sums, i, whole_s))
		i++;
	return i;
}

bool objective_is_exhausted(const struct objective_sums *sums, int64_t target)
{
	struct error_budget b = objective_budget(sums, target);

	return b.spent_s > 0 && b.spent_s >= b.whole_s;
}

enum severity objective_severity(const struct objective_sums *sums, int64_t target)
{
	int pace = objective_exceeded_pace(sums, target);

	if (pace < PACE_COUNT)
		return objective_paces[pace].severity;
	return objective_is_exhausted(sums, target) && sums->short_s[PACE_COUNT - 1] > 0
		       ? SEVERITY_WARNING
		       : SEVERITY_NONE;
}

/* Comparing the totals is not enough: a rolling period drops old downtime as it gains new. */
bool objective_has_new_downtime(
	const struct objective_sums *before, const struct objective_sums *now)
{
	return now->down_until_s > before->down_until_s ||
	       down_s(&now->period) > down_s(&before->period);
}

bool objective_has_excluded_downtime(
	const struct objective_sums *before, const struct objective_sums *now)
{
	return now->period.seconds[LEDGER_EXCLUDED] > before->period.seconds[LEDGER_EXCLUDED] &&
	       down_s(&now->period) < down_s(&before->period);
}
