// SPDX-License-Identifier: MIT
/* Runs a planner as the coordinator does: translates the world into its input, and keeps its history. */
#ifndef QUORATE_TESTS_PLANNER_DRIVER_H
#define QUORATE_TESTS_PLANNER_DRIVER_H

#include "coordinator/core/planner/planner.h"
#include "tests/planner/world.h"

typedef struct planner_result planner_fn(const struct planner_alert *alert,
	const struct planner_routing *routing, struct planner_history *history,
	struct planner_mark *marks, int64_t now_wall_ms);

/* What users can see of a run. */
struct outcome {
	enum planner_message message[CHANNELS];
	unsigned twice;   /* the channels that have got more than one message */
	unsigned on_duty; /* the channels that their message may wake */
	bool lapsed, restored, announces_lapse, reminded, reaches_nobody;
	int64_t next_wall_ms;
};

struct driver;
struct driver *driver_new(planner_fn *planner);
void driver_free(struct driver *d);

struct outcome driver_run(struct driver *d, const struct world *w, bool has_news);
/* What a run at WALL_MS would do. The history stays as it is. */
struct outcome driver_try(struct driver *d, const struct world *w, int64_t wall_ms);
/* Forgets everything except the members of the history that have to be stored. */
void driver_restart(struct driver *d);

#endif
