// SPDX-License-Identifier: MIT
/*
 * The ledger of a monitor records its state over time, to the second. Pure.
 *
 * Spans are kept in the order in which they were written. A later span overrides earlier ones for
 * the same time: a confirmed outage begins before its confirmation, and a time repeats after the
 * clock was set back. Time without a span was not monitored: the coordinator was not running, or
 * the monitor did not exist.
 */
#ifndef QUORATE_CORE_LEDGER_H
#define QUORATE_CORE_LEDGER_H

#include <stddef.h>
#include <stdint.h>

/* These values are stored, so they must not change. */
enum ledger_state : int {
	LEDGER_NOT_WATCHED,
	LEDGER_UP,
	LEDGER_DEGRADED,
	LEDGER_DOWN,
	LEDGER_DOWN_UNSEEN, /* a down alert is open, and too few seats vote to decide */
	LEDGER_UNDETERMINED,
	LEDGER_MAINTENANCE,
	LEDGER_PAUSED,
	LEDGER_EXCLUDED, /* never stored: a report uses it for the periods that it excludes */
	LEDGER_STATE_COUNT
};
extern const char *const ledger_state_names[]; /* ends with NULL */

#define LEDGER_CASE_SIZE 16

struct span {
	int64_t from_s, to_s; /* seconds since 1970; `to_s` is exclusive */
	enum ledger_state state;
	/* The case (short id) of the down alert; "": none was open. */
	char alert_case[LEDGER_CASE_SIZE];
};

/*
 * Resolves the N spans of WRITTEN into non-overlapping spans in chronological order. Writes them to
 * OUT, which has room for 2 * N spans, and returns their number.
 */
size_t ledger_resolve(const struct span *written, size_t n, struct span *out);

/*
 * A state continues across a gap in monitoring of up to this length. The value allows for a restart
 * or reboot, without claiming a long unmonitored time.
 */
#define LEDGER_GAP_MAX_S 900

bool ledger_is_down(const struct span *span);
/*
 * Whether two consecutive resolved spans are parts of one outage. The ledger splits an outage where
 * too few probes saw it, and where the coordinator was away. Such a gap ends no outage if it is
 * short or the alert outlasts it, but it is no downtime either.
 */
bool ledger_is_same_outage(const struct span *earlier, const struct span *later);
/* The downtime between FROM_S and TO_S in N resolved spans. */
int64_t ledger_down_s(const struct span *span, size_t n, int64_t from_s, int64_t to_s);

/* How long one or several monitors were in each state. Zeroed at first. */
struct availability {
	int64_t seconds[LEDGER_STATE_COUNT];
};

/* Adds the time from FROM_S to TO_S of a monitor whose resolved spans are SPAN. */
void availability_add(
	struct availability *a, const struct span *span, size_t n, int64_t from_s, int64_t to_s);

/*
 * The two functions below return thousandths of a percent, rounded down: 99999 is 99.999 %, and
 * only exactly 100 % is 100000.
 */
#define AVAILABILITY_WHOLE 100000
/* (up + degraded) / (up + degraded + down). -1: nothing was observed, so there is no figure. */
int64_t availability_share(const struct availability *a);
/* The share of the time that was observed (up, degraded or down). 0 if the total time is zero. */
int64_t availability_observed(const struct availability *a);

#endif
