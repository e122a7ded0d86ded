// SPDX-License-Identifier: MIT
/*
 * Decides what happens to the monitors of a source: which belong to a target, and which are paused,
 * resumed or removed. Pure: the time is a parameter, and there is no I/O.
 *
 * The coordinator keeps all state. The pause of a monitor records that its target has disappeared,
 * and when, and a label that it was part of too large a loss. So both survive a restart or a move
 * to another machine.
 */
#ifndef QUORATE_DISCOVER_PLAN_H
#define QUORATE_DISCOVER_PLAN_H

#include <stddef.h>
#include <stdint.h>

enum discover_step {
	STEP_KEEP,   /* nothing is to be done */
	STEP_RESUME, /* its target is back */
	STEP_PAUSE,  /* its target has disappeared */
	STEP_VERIFY, /* it has disappeared with too many others, so it may be an outage */
	STEP_REMOVE  /* its target disappeared long ago */
};

/* A monitor that exists on the coordinator. The strings are borrowed. */
struct known_monitor {
	const char *id, *name, *external_id; /* external_id is NULL if someone has removed it */
	/* When it was paused because its target disappeared; UNSET: it was not. */
	int64_t gone_wall_ms;
	bool held; /* someone else has paused it indefinitely, which postpones its removal */
	bool held_for_now; /* someone else has paused it until a set time */
	bool missing;      /* an earlier scan has given it STEP_VERIFY */
	bool moved;  /* the targets belong to another organization now, so this one has none */
	bool wanted; /* set by plan_match() */
	enum discover_step step;
};

/* The monitor that should exist for a target. */
struct wanted_monitor {
	const char *name, *external_id;
	/* The existing monitor that it corresponds to, perhaps under another external_id; NULL: it
	 * is new. */
	const struct known_monitor *known;
};

struct plan_limits {
	double max_loss; /* percent */
	int64_t remove_after_ms;
	bool any_loss; /* the user has confirmed that the loss is real */
};

/*
 * Finds for each wanted monitor the known one: by its external_id; or by its name, if that monitor
 * has lost its own target. So a machine that was replaced by another one of the same name keeps its
 * history.
 */
void plan_match(struct known_monitor *known, size_t n_known, struct wanted_monitor *wanted,
	size_t n_wanted);
/*
 * Sets the step of each known monitor, after plan_match(). Held monitors may have been retired one
 * by one, long ago. So in too large a loss they get no step, and do not count. A monitor keeps
 * STEP_VERIFY, however small a part of the source it becomes.
 */
void plan_steps(struct known_monitor *known, size_t n, const struct plan_limits *limits,
	int64_t now_wall_ms);

#endif
