// SPDX-License-Identifier: MIT
/* Passes all that an apply changes to its review, one object at a time. */
#ifndef QUORATE_API_WARNINGS_APPLY_REVIEW_H
#define QUORATE_API_WARNINGS_APPLY_REVIEW_H

#include "coordinator/api/warnings/review.h"

/* The owner sets the first two members, and frees the review. */
struct apply_review {
	struct coordinator *c;
	struct review *review;
	bool has_begun;
	const struct staged *next_object;
	size_t next_monitor;
};

/*
 * Does a small part of the work, and returns false when only review_wait() and review_finish() are
 * left. T is checked, current and not entered. T and RESULTS are NULL if it has only monitors.
 */
bool apply_review_step(struct apply_review *a, struct transaction *t, const struct plan *plan,
	const json_t *results);
/* The apply begins again. */
void apply_review_reset(struct apply_review *a);

#endif
