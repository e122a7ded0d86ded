// SPDX-License-Identifier: MIT
/*
 * The past of a component of a status page, day by day, from the ledgers of its monitors. Pure. A
 * component is out of order while one of its monitors is, so two outages at the same time count
 * once.
 */
#ifndef QUORATE_STATUSPAGES_TIMES_H
#define QUORATE_STATUSPAGES_TIMES_H

#include "coordinator/core/availability/ledger.h"

#define STATUS_DAYS 90

struct interval {
	int64_t from_s, to_s; /* seconds since 1970; TO is not within */
	bool recovered;       /* of an outage: checks have found that it ended at TO */
};

/* Intervals that may overlap, until times_join(). Zeroed at first. */
struct intervals {
	struct interval *item; /* owned */
	size_t n, room;
};

/* What was found of a component. Zeroed at first. */
struct times {
	struct intervals down, known, maintenance; /* known: observed, or in maintenance */
	struct intervals outages; /* as down, but with the gaps within each outage */
};
/* Adds what the N resolved spans of one monitor say about the time from FROM_S on. */
void times_add(struct times *t, const struct span *span, size_t n, int64_t from_s);
/* To be called when all monitors are added: the intervals then stand in the order of time, and none
 * touches the next one. */
void times_join(struct times *t);
void times_clear(struct times *t);

/* How many seconds of a day it was so. */
struct status_day {
	int32_t down_s, maintenance_s;
	int32_t unknown_s; /* nobody has observed the component; not in maintenance */
};
/* The day from FROM_S to TO_S, which is now if the day is not over. */
struct status_day times_day(const struct times *t, int64_t from_s, int64_t to_s);

#endif
