// SPDX-License-Identifier: MIT
/*
 * A trial shows what probes see before a monitor is registered: one probe of each region checks it
 * once, immediately. Its results neither vote nor are stored. To the probes it is an assignment
 * that is soon dropped again, so that older versions support it too.
 *
 * Status 429 may be caused by the trial itself. The probes that get it repeat their check one after
 * the other, and take turns with the organization's other trials of the same host. Only a 429 that
 * persists is a result.
 */
#ifndef QUORATE_TRIAL_H
#define QUORATE_TRIAL_H

#include "coordinator/fleet/fleet.h"

/* Enough regions for `quorate test --strict` to pass in a large fleet. */
#define TRIAL_PROBES_MAX 50
/*
 * Concurrent trials, in total and per organization. The limits bound the extra load on probes, and
 * leave one organization a quarter of the capacity.
 */
#define TRIALS_MAX     20
#define TRIALS_OWN_MAX 5

struct trial;

/*
 * Called once for each result, and never after trial_stop(). PENDING: how many probes have no
 * result yet.
 */
typedef void (*trial_fn)(
	void *arg, const struct probe *probe, const struct result *result, int pending);
/*
 * M is borrowed until trial_stop(), and has an id of its own. Returns NULL if too many trials are
 * under way.
 */
MUST_CHECK struct trial *trial_start(
	struct fleet *f, struct monitor *m, trial_fn result, void *arg);
/* The number of probes that a trial of M would use now. */
int trial_count_probes(struct fleet *f, struct monitor *m);
/* The number of probes without a result. */
int trial_pending(const struct trial *t);
/* The pending probe with index I; NULL: it was removed meanwhile. */
const struct probe *trial_pending_probe(const struct trial *t, int i);
/* Whether the pending probe I got status 429, and is repeating its check. */
bool trial_is_throttled(const struct trial *t, int i);
void trial_stop(struct trial *t);

#endif
