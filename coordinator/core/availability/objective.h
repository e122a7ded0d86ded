// SPDX-License-Identifier: MIT
/*
 * A service level objective: the share of a period in which monitors have to be available. The rest
 * is the error budget. Pure.
 *
 * The figures are those of the report: (up + degraded) / (up + degraded + down), of the time of all
 * monitors together. So maintenance, undetermined, paused, excluded and unwatched time neither
 * spends the budget nor adds to it.
 *
 * An alert opens when the budget is spent too fast. Each pace has two windows, as in "The Site
 * Reliability Workbook" (Google), chapter 5: the long one shows that the burn is significant, and
 * the short one that it continues.
 */
#ifndef QUORATE_CORE_OBJECTIVE_H
#define QUORATE_CORE_OBJECTIVE_H

#include "coordinator/core/availability/ledger.h"
#include "quorate/verdict.h"

/*
 * A burn rate (pace) at which the budget must not be spent. objective_paces lists the worst one
 * first.
 */
struct burn_pace {
	int64_t long_s, short_s;
	int percent; /* of the budget of the whole period, spent within the long window */
	enum severity severity;
};
#define PACE_COUNT 3
extern const struct burn_pace objective_paces[PACE_COUNT];

struct objective_period {
	int64_t from_s, now_s;
	int64_t to_s; /* the future end of a month; 0: a rolling period, which ends now */
};

/* The totals of all monitors of an objective. Initialize them to zero. */
struct objective_sums {
	struct availability period; /* the part of the period that is over */
	/*
	 * Time that will count when the period is complete: the rest of the month, or the part of a
	 * rolling period before a monitor existed.
	 */
	int64_t rest_s;
	int64_t long_s[PACE_COUNT], short_s[PACE_COUNT]; /* downtime in these windows */
	int64_t down_until_s; /* the end of the latest downtime; 0: there was none */
	bool cut_off;         /* that downtime ended because its monitor was paused or retired */
};

/* The status of a monitor within an objective. */
enum objective_member {
	MEMBER_CHECKED,
	MEMBER_PAUSED, /* or disabled */
	MEMBER_RETIRED /* removed, moved, or no longer selected */
};
/* Adds a monitor with the N resolved spans SPAN. */
void objective_add(struct objective_sums *sums, const struct span *span, size_t n,
	const struct objective_period *period, enum objective_member member);

struct error_budget {
	int64_t whole_s; /* the downtime allowed in the complete period */
	int64_t spent_s;
};
/* Here and below, TARGET is the required availability in thousandths of a percent. */
struct error_budget objective_budget(const struct objective_sums *sums, int64_t target);

/* The index of the worst pace that is exceeded in both windows. PACE_COUNT: none is. */
int objective_exceeded_pace(const struct objective_sums *sums, int64_t target);

/* Whether the downtime has reached the budget. */
bool objective_is_exhausted(const struct objective_sums *sums, int64_t target);
/*
 * The severity of the alert: that of the worst pace that is exceeded. Slower downtime uses a budget
 * up, too, so once it is exhausted, any downtime in the short window of the last pace is a warning.
 * The alert thus closes after an outage, and opens again for the next one.
 */
enum severity objective_severity(const struct objective_sums *sums, int64_t target);

/* Whether NOW has downtime that the earlier count BEFORE lacks. */
bool objective_has_new_downtime(
	const struct objective_sums *before, const struct objective_sums *now);
/* Whether an exclusion has taken away downtime that BEFORE had. */
bool objective_has_excluded_downtime(
	const struct objective_sums *before, const struct objective_sums *now);

#endif
