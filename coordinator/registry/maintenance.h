// SPDX-License-Identifier: MIT
/*
 * Maintenances: one-time or recurring windows in which somebody works on the targets of
 * monitors. Checks continue, but no alerts open (BLOCK_MAINTENANCE in core/watch.h). They are
 * part of the registry, which stores and loads them, and reports changes with
 * CHANGED_MAINTENANCE.
 */
#ifndef QUORATE_MAINTENANCE_H
#define QUORATE_MAINTENANCE_H

#include "coordinator/registry/coverage.h"
#include "coordinator/calendar/recurrence.h"
#include "coordinator/registry/object.h"

#define MAINTENANCES_MAX       1000 /* of one organization */
#define MAINTENANCE_REASON_MAX 500
#define MAINTENANCE_FOR_MIN_MS INT64_C(1000)
#define MAINTENANCE_FOR_MAX_MS (INT64_C(366) * 86400000)

/* Releases up to 0.11.0 have not recorded it. */
enum window_origin : int { WINDOW_UNKNOWN, WINDOW_MANUAL, WINDOW_FROM_FILE };

struct maintenance {
	struct id id;
	struct coverage about;
	int64_t from_wall_ms, to_wall_ms;
	int64_t for_ms; /* with `every`: of each window */
	struct strings every;
	char *at; /* "02:00" */
	char *zone;
	char *reason, *by;
	char *announce;     /* what status pages say about it; NULL: nothing */
	char *announced_to; /* the only organization whose pages say it; NULL: all that it covers */
	int64_t created_wall_ms;
	int64_t ended_wall_ms; /* when a window was last ended by hand; UNSET: never */
	char *source;          /* see SOURCE_FIELD() */
	enum window_origin origin;
	bool by_customer; /* its last author does not act for the provider */
	/* runtime state, not stored */
	bool on;         /* within `window` */
	bool more;       /* `window` is current or in the future; false: all windows are over */
	bool is_endless; /* it recurs, and its windows leave no gap */
	struct window window; /* the current window, or else the next */
	int64_t evaluated_wall_ms;
};
extern const struct schema maintenance_schema;

/* Gives MT its default time zone, if it recurs and has none. OLD is the version that it replaces,
 * or NULL. */
void maintenance_fill_in_zone(
	struct registry *r, struct maintenance *mt, const struct maintenance *old);

/* The maintenance that covers M now; of several, the one that ends last. NULL: none. */
const struct maintenance *registry_maintenance_of(struct registry *r, const struct monitor *m);
/* The last instant of the windows of M that contain WALL_MS; UNSET: none does. A recurring window
 * that was ended by hand no longer counts. */
int64_t registry_maintenance_until(struct registry *r, const struct monitor *m, int64_t wall_ms);
/* The end of M's last window that was over at WALL_MS; UNSET: there was none in the week before. */
int64_t registry_maintenance_ended_at(struct registry *r, const struct monitor *m, int64_t wall_ms);

/* The ids of up to 20 maintenances of SCOPE that leave no gap, as a new list; NULL: there is none.
 * New ones are rejected, but earlier releases have stored some. */
json_t *maintenances_list_endless(struct registry *r, const char *scope);

/* Ends the current window of the maintenance ID, for all its monitors. -1: none is current. */
MUST_CHECK int registry_end_maintenance(
	struct registry *r, const struct id *id, const char *by, registry_done_fn done, void *arg);
/* Call it about once a second: begins and ends the windows that are due at WALL_MS, and notifies
 * the listeners of each. A one-time maintenance is deleted a week after its end. */
void registry_step_maintenances(struct registry *r, int64_t wall_ms);

#endif
