// SPDX-License-Identifier: MIT
/*
 * The outage of one monitor: what is wrong, since when, how certain that is, and whether it is
 * being handled. Pure. It is derived on demand and never stored, so it cannot differ from its
 * sources.
 *
 * Several alerts can report one outage, and are called its *views*. The one that pages for it is
 * its *carrier*. That is usually `down`, but `flapping` while the state changes often, `failures`
 * in a partial outage, and `undetermined` without a quorum. Missing votes make the displayed
 * severity unknown, and an SLO alert can follow from the outage. Routes and channels match the
 * outage itself, so the kind of the alert never hides it from them.
 */
#ifndef QUORATE_CORE_OUTAGE_H
#define QUORATE_CORE_OUTAGE_H

#include "coordinator/core/outage/outage_clock.h"
#include "quorate/verdict.h"

#include <stdint.h>

struct watch;

enum outage_phase {
	OUTAGE_NONE,
	OUTAGE_HELD,  /* down, but a parent, maintenance or alert.after delays the alert */
	OUTAGE_DOWN,  /* down, and reported by the down alert or the flapping alert */
	OUTAGE_ENDING /* up again; the down alert waits for alert.recovered_after */
};

/* All zero for a monitor that is up, and for an alert that is not about a monitor. */
struct outage {
	/* outage_of() sets these from the watch. */
	enum outage_phase phase;
	int64_t since_at_ms;    /* the start of the outage; 0: the monitor is not down */
	enum severity severity; /* the worst confirmed one, which missing votes do not lower */
	bool unconfirmed; /* the outage is known only from before a restart, and may be over */
	bool flapping;    /* the flapping alert is open, so a relapse may send no message */
	/* The regional alert is open, and a seat sees a target error (dispute.h). */
	bool has_regional_target_error;
	bool has_expired; /* a seat is down because the reported certificate has expired */
	unsigned damped;  /* 1 << kind for each open alert that the current votes do not support */
	/* 1 << kind for each alert whose severity damping keeps from falling. */
	unsigned overstated;

	/*
	 * Set by outage_of() while the monitor is up after several recent outages: the times of the
	 * last one.
	 */
	int64_t relapsed_at_ms, recovered_at_ms;

	/*
	 * outage_of() also sets these, for waking.h. If `is_watched` is false, as in a preview,
	 * waits count from the times of the alert instead of the outage clock.
	 */
	bool is_watched;
	bool has_votes;
	bool is_offline; /* there are no votes, and a probe reports that its network has failed */
	enum alert_kind view; /* the kind of the carrier, see outage_carrier() */
	bool has_lasted;      /* the wait is over, and a recheck has confirmed the outage */
	bool is_failing; /* the clock runs, or the recovery is not confirmed or not reported yet */
	bool blocked;    /* the target bans all seats that vote */
	const char *reason;      /* the reason code at the start of the outage; NULL: unknown */
	int64_t break_ms;        /* see outage_clock_break_ms() */
	bool is_partial;         /* see partial_is_ongoing() */
	int64_t suspected_at_ms; /* since when a partial outage is suspected; 0: none is */
	int64_t partial_at_ms;   /* see outage_clock_partial_at() */
	/*
	 * Two readings of the outage clock. `clock_of_votes` ignores the gauge `partial`; `clock`
	 * includes it while `failures` is the carrier.
	 */
	struct outage_reading clock, clock_of_votes;
	int64_t total_due_at_ms; /* see partial_total_due_at() */
	/* The total outage began after a success, not after a gap in the votes. */
	bool follows_success;
	/* The shortest wait for a page: alert.after, or 0 once the down alert is open. */
	int64_t least_wait_ms;
	int64_t silent_since_ms; /* without votes: see unjudged_silent_since() */
	int64_t rechecked_at_ms; /* see recheck_done_at() */
	bool is_unchecked;       /* see recheck_has_timed_out() */

	/* Set by the caller: 1 << kind for each alert about an expiry that is days away. */
	unsigned distant;

	bool is_unattended; /* set by the caller: all its probes are drained or have never joined */

	/* The caller sets the following fields, which record how the outage is being handled. */
	bool acknowledged; /* its alert is acknowledged, or was closed by hand */
	bool muted, in_maintenance;
	bool parent_handled; /* a parent is down, and one of the above applies to that outage */
};

/*
 * The kind of the alert that carries an outage of W, or would if one began; ALERT_KIND_COUNT:
 * alerts are suppressed. This is the only place that chooses the carrier.
 */
enum alert_kind outage_carrier(const struct watch *w);
/* The outage of W in a coordinator that started at STARTED_AT_MS. */
struct outage outage_of(const struct watch *w, int64_t started_at_ms, int64_t now_ms);

/* Makes KIND the carrier of O, and sets o->clock from the gauges that apply to that kind. */
void outage_set_carrier(struct outage *o, enum alert_kind kind);

bool outage_is_down(const struct outage *o);
bool outage_is_handled(const struct outage *o);
/*
 * Whether an alert reports the monitor as down, and its outages have added up to WAIT_MS on the
 * outage clock.
 */
bool outage_has_added_up(const struct outage *o, int64_t wait_ms, int64_t now_ms);
/* Whether a recovery may be only a break in a series of outages that are shorter than WAIT_MS. */
bool outage_may_resume(const struct outage *o, int64_t wait_ms, int64_t now_ms);

/* ---- an alert of KIND as a view of the outage O of its monitor */

/* The kind by which routes and channels select outages. */
#define OUTAGE_KIND_BIT (1U << ALERT_DOWN)

bool outage_may_be_carried_by(enum alert_kind kind);
/* Whether KIND is the alert that carries partial outages, as opposed to total ones. */
bool outage_is_partial_kind(enum alert_kind kind);
/* Whether the outage clock determines when the alert pages. */
bool outage_sets_wait_of(const struct outage *o, enum alert_kind kind);
/*
 * Whether the alert is a side effect of a partial outage. People are then not notified of it; only
 * channels that software reads are.
 */
bool outage_makes_redundant(const struct outage *o, enum alert_kind kind, enum severity shown);
/* Whether the alert is about a symptom, and is therefore suspended while the monitor is down. */
bool outage_displaces(const struct outage *o, enum alert_kind kind);
/* Whether the alert, whose displayed severity is SHOWN, carries the outage now. */
bool outage_is_carried_by(const struct outage *o, enum alert_kind kind, enum severity shown);
/* Whether the alert carries the outage instead of a down alert. */
bool outage_replaces_down_alert(const struct outage *o, enum alert_kind kind, enum severity shown);
/*
 * The kinds under which routes and channels select the alert, as 1 << kind for each. The first
 * function is for channels that software reads, the second for those that people read.
 */
unsigned outage_kinds(const struct outage *o, enum alert_kind kind);
unsigned outage_kinds_for_people(const struct outage *o, enum alert_kind kind, enum severity shown);
/* The effective severity of an alert whose displayed severity is SHOWN. */
enum severity outage_severity(const struct outage *o, enum alert_kind kind, enum severity shown);
/* Whether the votes support the alert now, so that a person may be woken for it. */
bool outage_supports(const struct outage *o, enum alert_kind kind);
/* Whether the alert is suspended by a mute, maintenance, a handled parent, or the outage itself. */
bool outage_suspends(const struct outage *o, enum alert_kind kind);
/* Whether the monitor is still down, so that the closing of the alert is not a recovery. */
bool outage_continues_after(const struct outage *o, enum alert_kind kind);
/*
 * Whether the end of the alert would read as a recovery, although an outage goes on or may resume
 * without a message.
 */
bool outage_contradicts_recovery(const struct outage *o, enum alert_kind kind);

#endif
