// SPDX-License-Identifier: MIT
/*
 * Delays an outage that only the seats of one provider or host see, because their failures are not
 * independent. Pure.
 *
 * A fault is *shared* while at least q seats say down, all of them with errors that a path can
 * cause (dispute.h), all their voters are at one provider or on one host, and a seat outside it
 * says that the target works. Then
 *
 * 1. no outage is confirmed until the dispute has lasted for SHARED_FAULT_WAIT_MS. If it is
 *    confirmed later, it still starts at its first failed checks;
 * 2. the regional alert opens at the first confirmation that is held back, or changes if it is
 *    open. No alert about a probe replaces it, and it only informs until it closes or becomes the
 *    down alert;
 * 3. no voter agrees with the quorum or contradicts it, so no probe is blamed.
 *
 * None of this applies without rule.waits_for_shared. A provider or host that has all seats leaves
 * none outside, so it changes no verdict.
 */
#ifndef QUORATE_CORE_SHARED_FAULT_H
#define QUORATE_CORE_SHARED_FAULT_H

#include "coordinator/core/watch.h"
#include "quorate/duration.h"

/*
 * A longer wait would filter out more faults of a provider, but delay real outages. This value
 * gives the 17 minutes of guarantee 2 in docs/waking.md.
 */
#define SHARED_FAULT_WAIT_MS (15 * MINUTE_MS)

enum shared_place { SHARED_NOTHING, SHARED_HOST, SHARED_PROVIDER };

struct shared_fault {
	enum shared_place place; /* SHARED_HOST if both apply */
	int voter;               /* the index of a failing voter */
};

/* The fault that BALLOTS, with their FATES, show for the voters of W. */
struct shared_fault shared_fault_of(
	const struct watch *w, const struct ballot *ballots, const enum fate *fates);
/* The same for the newest votes. */
struct shared_fault shared_fault_now(const struct watch *w, int64_t now_ms);

/* Call after watch_restore() for a regional alert that only informs. */
void shared_fault_restore(struct watch *w);

#endif
