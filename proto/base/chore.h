// SPDX-License-Identifier: MIT
/*
 * Long work that must not hold the loop: it is done in small steps. All chores together get
 * CHORES_SLICE_US of each turn of the loop, and everything else goes on in between. What a step reads
 * may have changed since the one before.
 */
#ifndef QUORATE_BASE_CHORE_H
#define QUORATE_BASE_CHORE_H

#include "proto/base/loop.h"

#include <stdbool.h>

#define CHORES_SLICE_US 20000

struct chores;
struct translation;

/* Counts time. What runs inside of something that is counted already is not counted twice. */
struct stopwatch {
	int64_t total_us, began_us;
	int running;
};
void stopwatch_begin(struct stopwatch *w); /* NULL: nothing happens */
void stopwatch_end(struct stopwatch *w);

/* Embedded and zeroed. To be stopped before the memory goes. */
struct chore {
	struct chores *all;
	bool (*step)(void *arg);
	void *arg;
	bool waits;              /* for its next step */
	struct stopwatch *watch; /* may be set after the start, and then counts its steps */
	/* May be set after the start, and is then current during its steps (i18n.h). */
	const struct translation *catalog;
	struct chore *prev, *next;
};

/*
 * Calls STEP(arg) from the loop until it returns false. A step takes a millisecond at most, and its
 * last one may free C. From inside of a step, a chore must not be started again if the step returns true.
 */
void chore_start(struct chore *c, struct loop *loop, bool (*step)(void *arg), void *arg);
void chore_stop(struct chore *c); /* no harm if it is not started */

/* For the loop, which has one of them. */
struct chores {
	struct timer turn;
	struct chore *first;
};
void chores_init(struct chores *all, struct loop *loop);
struct chores *loop_chores(struct loop *loop);

#endif
