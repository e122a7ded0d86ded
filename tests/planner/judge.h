// SPDX-License-Identifier: MIT
/*
 * The laws at the head of coordinator/core/planner/planner.h, as assertions about messages. The judge sees
 * the world and what was sent, never the planner's history. It keeps no instants and plans nothing:
 * it counts elapsed time, and is asked every minute, whether the planner has run or not.
 */
#ifndef QUORATE_TESTS_PLANNER_JUDGE_H
#define QUORATE_TESTS_PLANNER_JUDGE_H

#include "tests/planner/driver.h"

/* Laws have their numbers. This one is: a run before the time that the planner named does nothing. */
/* The laws between these two are tested by planner_waking_test.c and by tests/whole. */
enum { LAST_JUDGED_LAW = 9, LAW_OF_NEXT_RUN = 12 };

/* The situations that the laws speak of. A simulation without one of them proves too little. */
enum premise {
	FIRST_STEP,
	LATER_STEP,
	HOURS_BEGIN,
	HAND_OVER,
	CHANGED_ROUTING,
	CLOSING,
	NO_RECOVERIES,
	CLOSING_RENAMED,
	CLOSING_REMOVED,
	NEWS_AFTER_CLOSING,
	REOPENED,
	COVERED_CHANGE,
	LAPSED,
	RESTORED,
	WORSE_ROUTE,
	STILL_ACKNOWLEDGED,
	STILL_IN_MAINTENANCE,
	CLOCK_BACK,
	STEP_DROPPED,
	REMINDER,
	OFF_DUTY,
	NAMED_AGAIN,
	OFF_DUTY_UPDATE,
	STILL_IN_OUTAGE,
	CAUSES_HANDLED,
	CAUSES_ENDED,
	CAUSES_OUTGROWN,
	CAUSES_ENDED_UNHANDLED,
	REACHES_NOBODY,
	ONLY_PLANNED,
	MUTED_CHANGE,
	MUTED_ACTION,
	MUTED_CLOSING,
	CAUGHT_UP,
	MISSED_LAPSE,
	DELAYED,
	DELAY_OVER,
	DELAY_CUT_SHORT,
	CLOSED_UNHEARD,
	AWAITS_VOTES,
	EARLY_RUN,
	PREMISE_COUNT
};
struct premise_name {
	int law;
	const char *text;
};
extern const struct premise_name premise_names[PREMISE_COUNT];

/* The escalation of a route that matches. */
struct escalation {
	int name;           /* of the route; 0: this place is free */
	int64_t elapsed_ms; /* while the alert was active */
	int64_t judged_ms;  /* elapsed_ms when the alert was last judged as active; -1: never */
	int revision;       /* of the route at that time */
	bool since_worse;   /* the route began to match when the alert got worse */
};

/* The kind and the severity of the alert at some time. */
struct level {
	bool valid;
	enum alert_kind kind;
	enum severity severity;
};

/* All zero at first, except for `premises`. */
struct judge {
	int64_t *premises; /* borrowed; PREMISE_COUNT counters */
	int broken;        /* the first law that was broken; 0: none */
	char why[160];

	bool active, closed, follows;
	bool outlasts;         /* it is an objective's alert, and its outages have ended */
	bool supported, wakes; /* by the votes; and it is active, too */
	bool missed;           /* the alert has changed during the present mute */
	bool missed_lapse;     /* its acknowledgement has lapsed meanwhile */
	int revision;          /* of the configuration */
	struct level last, acknowledged, handled;
	struct level lapsed; /* the acknowledgement that has lapsed during the present mute */
	struct escalation escalations[ROUTES];
	int64_t quiet_ms; /* what is left of the regional delay; negative: it ended so long ago */
	bool was_quiet;   /* the alert has opened with such a delay */
	int64_t since_reminder_ms, silent_ms; /* the latter counts only while the alert is active */

	/* Sets of channels. */
	unsigned opened; /* have an opening, and the alert was not closed since */
	unsigned ever_opened;
	unsigned owed, may_close; /* must get a closing, and may get one */
	int renames[CHANNELS];    /* at the opening */
};

/* MS pass. A step of the wall clock backwards is a negative time. */
void judge_wait(struct judge *j, const struct world *w, int64_t ms);
/* O has happened at the present time of W; it has no messages if the planner has not run. */
void judge_outcome(struct judge *j, const struct world *w, const struct outcome *o, bool has_news);
/* EARLY is from a run before the time that LAST, the previous run, has named. */
void judge_early_run(struct judge *j, const struct outcome *last, const struct outcome *early);

#endif
