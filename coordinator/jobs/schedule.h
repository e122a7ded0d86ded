// SPDX-License-Identifier: MIT
/* When the reports of a heartbeat are due. Pure, but for the system's time zones. */
#ifndef QUORATE_JOBS_SCHEDULE_H
#define QUORATE_JOBS_SCHEDULE_H

#include "coordinator/calendar/zone.h"
#include "proto/base/calendar_event.h"
#include "proto/base/cron.h"
#include "quorate/monitor.h"

struct schedule {
	/* The time between two reports; 0: `cron` or `event` says when they are due. */
	int64_t every_ms;
	bool is_event;
	struct cron cron;
	struct calendar_event event;
	struct zone *zone;
	int64_t grace_ms;    /* UNSET: see schedule_grace_ms() */
	int64_t early_ms;    /* UNSET: see schedule_early_ms() */
	int64_t run_time_ms; /* UNSET: the grace time */
};

/* M is a heartbeat. ZONE (may be NULL) is that of a schedule that names none. An unknown one counts
 * as UTC: see registry/zones.h. */
void schedule_open(struct schedule *s, const struct monitor *m, const char *zone);
void schedule_close(struct schedule *s);

/* When the first report after AFTER_WALL_MS is due; INT64_MAX: never. */
int64_t schedule_next(const struct schedule *s, int64_t after_wall_ms);
/* How late the report may be that is due at DUE_WALL_MS. */
int64_t schedule_grace_ms(const struct schedule *s, int64_t due_wall_ms);
/* How early it may be. */
int64_t schedule_early_ms(const struct schedule *s, int64_t due_wall_ms);

#endif
