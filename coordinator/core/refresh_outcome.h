// SPDX-License-Identifier: MIT
/* Whether a manual check has requested new votes, and if not, why. verdicts/refresh.c decides. */
#ifndef QUORATE_CORE_REFRESH_OUTCOME_H
#define QUORATE_CORE_REFRESH_OUTCOME_H

enum refresh_outcome {
	REFRESH_REQUESTED,
	REFRESH_UNCHANGED,  /* the results agree with the votes */
	REFRESH_NO_RESULTS, /* no probe could run the manual check */
	REFRESH_INACTIVE,   /* the monitor is paused, or has no voters */
	REFRESH_CONFIRMING, /* a confirmation is already running */
	REFRESH_NO_ROUNDS,  /* the monitor has `rounds: 0` */
	REFRESH_SENDS_DATA, /* its steps change the target */
	REFRESH_LIMITED,    /* a budget, or the pace of its target, allows no extra checks */
	/* A result is worse than its vote, and the scheduled checks are over a minute apart. */
	REFRESH_LONG_INTERVAL
};
extern const char *const refresh_outcome_names[];

#endif
