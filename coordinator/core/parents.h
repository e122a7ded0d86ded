// SPDX-License-Identifier: MIT
/*
 * Dependencies between monitors: a monitor whose parent is down opens no alert. Pure. A monitor
 * needs all of its parents, so each one that is down holds its alerts back. The ANCESTORS of a
 * monitor are its parents, their parents, and so on.
 *
 * The child may be found down before its parent. Therefore a monitor that may be down asks for a
 * check of its ancestors at the same time as its own (watch_ask()), and opens no alert while these
 * checks are under way. They are a burst, which always ends. Only a burst that began no earlier
 * than the child's own shows that an ancestor works; after such a burst it is not checked again.
 *
 * When the parent has recovered, a down alert of the child needs a new confirmation: q seats that
 * say down in checks which began after the recovery. Alerts of other kinds wait until all votes can
 * be newer than the recovery.
 */
#ifndef QUORATE_CORE_PARENTS_H
#define QUORATE_CORE_PARENTS_H

#include "coordinator/core/watch.h"

/* Whether one of the N ancestors (the nearest first) holds back the alerts of CHILD. *WHICH (may be
 * NULL) receives its index. If there are several, this is the farthest one, since that one has the
 * alert. */
enum watch_block parents_find_block(
	const struct watch *child, const struct watch *const *ancestors, int n, int *which);
/*
 * Requests a check of each of the N ancestors whose state CHILD needs. If ASKED[i] is set, the
 * caller must evaluate ancestor i now.
 */
void parents_request_checks(
	const struct watch *child, struct watch *const *ancestors, int n, bool *asked);

#endif
