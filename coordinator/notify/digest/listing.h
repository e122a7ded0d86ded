// SPDX-License-Identifier: MIT
/*
 * Decides which alerts a digest lists if it has no room for all: one of each organization, then one
 * of each reason and of each cause within an organization, then the others. So a large outage hides
 * no small one. Pure.
 */
#ifndef QUORATE_NOTIFY_LISTING_H
#define QUORATE_NOTIFY_LISTING_H

#include "coordinator/notify/digest/digest.h"

enum listing_set { LISTING_ORGANIZATION, LISTING_REASON, LISTING_CAUSE, LISTING_SETS };

struct listing_place {
	size_t index; /* in the order of urgency */
	int group;    /* what has become of the alert; reasons and causes are counted within it */
	const struct digest_facts *facts;
	/* The number of alerts in each set of which this one is the first; 0 for the other sets. */
	size_t first_of[LISTING_SETS];
};

/* Sets `first_of` in the N PLACES, which are ordered by their index, and sorts them. Returns the
 * number of organizations. */
size_t listing_sort(struct listing_place *places, size_t n);
/* {"organization": 59, "reason": 59, "cause": 12} without the zeros; a new reference. NULL: all are
 * zero. */
json_t *listing_encode(const struct listing_place *place);

#endif
