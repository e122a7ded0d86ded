// SPDX-License-Identifier: MIT
/*
 * Each pass over the open alerts finds the oldest debts of each channel. A debt ages by one period
 * whenever the next pass finds it again and the channel has no excuse. So excused time does not
 * count, nor does a step of the clock, and the memory depends only on the channels.
 */
#include "coordinator/health/watchdog.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/alerts/owed.h"
#include "coordinator/coordinator.h"
#include "coordinator/installation/installation.h"
#include "coordinator/notify/deadman.h"
#include "coordinator/notify/unattempted.h"
#include "proto/base/task.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/tick.h"
#include "quorate/duration.h"
#include "quorate/sentence.h"

#include <stdlib.h>
#include <string.h>
#include <uthash.h>

#define OVERDUE_MS (5 * MINUTE_MS)
#define PERIOD_MS  (15 * SECOND_MS)

enum debt_source {
	DEBT_PLANNED, /* the time of a message has come, and it is not in the outbox */
	DEBT_QUEUED,  /* a message in the outbox was never attempted */
	DEBT_SOURCES
};

struct debt {
	int64_t order; /* the planned time, or the number of the message; 0: there is no debt */
	struct id alert;
};

struct oldest_debt {
	struct debt known, found; /* by the last pass, and by the one under way */
	int64_t age_ms;           /* of the known one */
};

struct watched_channel {
	char *name;
	bool exists, has_messages, excused; /* at the beginning of the pass */
	int64_t digest_ms;
	struct oldest_debt oldest[2][DEBT_SOURCES]; /* by whether the alert is critical */
	UT_hash_handle hh;
};

struct finding {
	enum { NOTHING_OVERDUE, OVERDUE, CRITICAL_OVERDUE } level;
	const char *channel;
	const struct alert *alert;
};

struct watchdog {
	struct coordinator *c;
	struct watched_channel *channels; /* by name */
	struct timer timer;               /* runs between passes */
	struct task pass;
	int64_t pass_wall_ms;
	unsigned level; /* of the last finding */
	char *problem;  /* its description; NULL: nothing is overdue */
};

/* ---- reporting */

static void announce(struct watchdog *w, const struct finding *f)
{
	json_t *data = json_pack("{s:s, s:s?}", "notifications", "overdue", "detail", w->problem);

	if (f->alert && f->level == CRITICAL_OVERDUE)
		json_object_set_new(data, "critical_alert",
			json_pack("{s:s, s:s?}", "case", f->alert->case_id, "name",
				alert_subject_name(f->alert)));
	if (f->alert)
		log_error("watchdog.overdue case=%s channel=%s", f->alert->case_id,
			log_quote(f->channel));
	else
		log_info("watchdog.recovered");
	alerts_publish_coordinator_event(
		w->c->alerts, f->alert ? EVENT_DEGRADED : EVENT_RECOVERED, data);
}

/* A coordinator that has lost its volume starts empty, and must not vouch for the installation
 * whose configuration it has. */
static void steer_heartbeats(const struct watchdog *w, bool critical_is_overdue)
{
	const char *why = NULL;

	if (critical_is_overdue)
		why = "the notification about a critical alert is overdue";
	else if (installation_is_empty())
		why = "there are no monitors and no probes";
	deadman_withhold(w->c->deadman, why);
}

static void report(struct watchdog *w, const struct finding *f)
{
	free(w->problem);
	w->problem = f->alert ? mem_printf(SAY_OVERDUE, f->channel, f->alert->case_id) : NULL;
	w->c->overdue_problem = w->problem;
	steer_heartbeats(w, f->level == CRITICAL_OVERDUE);
	if (f->level > w->level || (f->level == NOTHING_OVERDUE && w->level != NOTHING_OVERDUE))
		announce(w, f);
	w->level = f->level;
}

/* ---- the end of a pass */

static void age(struct oldest_debt *debt, bool excused)
{
	if (debt->found.order == 0 || debt->found.order != debt->known.order ||
		!id_equal(&debt->found.alert, &debt->known.alert))
		debt->age_ms = 0;
	else if (!excused)
		debt->age_ms += PERIOD_MS;
	debt->known = debt->found;
	debt->found = (struct debt){0};
}

static void judge_channel(
	const struct watchdog *w, struct watched_channel *c, struct finding *worst)
{
	char id[ID_TEXT_SIZE];

	for (int critical = 0; critical < 2; critical++)
		for (int source = 0; source < DEBT_SOURCES; source++) {
			struct oldest_debt *debt = &c->oldest[critical][source];
			struct finding f = {critical ? CRITICAL_OVERDUE : OVERDUE, c->name, NULL};

			age(debt, c->excused);
			if (debt->age_ms >= OVERDUE_MS + c->digest_ms && f.level > worst->level)
				f.alert =
					alerts_get(w->c->alerts, id_format(&debt->known.alert, id));
			if (f.alert)
				*worst = f;
		}
}

static void forget(struct watchdog *w, struct watched_channel *c)
{
	HASH_DEL(w->channels, c);
	free(c->name);
	free(c);
}

static void end_pass(struct watchdog *w)
{
	struct finding worst = {NOTHING_OVERDUE, NULL, NULL};
	struct watched_channel *c, *next;

	HASH_ITER (hh, w->channels, c, next) {
		if (!c->exists) {
			forget(w, c);
			continue;
		}
		judge_channel(w, c, &worst);
		c->exists = false;
	}
	report(w, &worst);
	tick_set(&w->timer, PERIOD_MS);
}

/* ---- a pass */

static void note_debt(struct oldest_debt *oldest, int64_t order, const struct alert *alert)
{
	if (order > 0 && (oldest->found.order == 0 || order < oldest->found.order))
		oldest->found = (struct debt){order, alert->id};
}

static void on_recipient(
	void *arg, const struct alert *alert, const char *channel, int64_t planned_wall_ms)
{
	struct watchdog *w = arg;
	struct watched_channel *c;
	char id[ID_TEXT_SIZE];

	HASH_FIND_STR(w->channels, channel, c);
	if (!c)
		return;
	struct oldest_debt *oldest = c->oldest[alert->severity == SEVERITY_CRITICAL];
	if (planned_wall_ms != UNSET && planned_wall_ms <= w->pass_wall_ms)
		note_debt(&oldest[DEBT_PLANNED], planned_wall_ms, alert);
	if (c->has_messages)
		note_debt(&oldest[DEBT_QUEUED],
			notify_unattempted(w->c->notify, channel, id_format(&alert->id, id)),
			alert);
}

static bool go_on(void *arg)
{
	struct watchdog *w = arg;

	if (alerts_scan_planned(w->c->alerts, on_recipient, w))
		return true;
	end_pass(w);
	return false;
}

static void on_channel(void *arg, const struct channel_backlog *backlog)
{
	struct watchdog *w = arg;
	struct watched_channel *c;

	HASH_FIND_STR(w->channels, backlog->name, c);
	if (!c) {
		c = mem_alloc(sizeof(*c));
		c->name = mem_strdup(backlog->name);
		HASH_ADD_KEYPTR(hh, w->channels, c->name, strlen(c->name), c);
	}
	c->exists = true;
	c->has_messages = backlog->has_messages;
	c->excused = backlog->excused || w->c->store_problem[STORE_PART_STATE];
	c->digest_ms = backlog->digest_ms;
}

static void begin_pass(void *arg)
{
	struct watchdog *w = arg;

	w->pass_wall_ms = clock_wall_ms();
	notify_read_channels(w->c->notify, on_channel, w);
	task_start(&w->pass, w->c->loop, go_on, w);
}

struct watchdog *watchdog_open(struct coordinator *c)
{
	struct watchdog *w = mem_alloc(sizeof(*w));

	w->c = c;
	steer_heartbeats(w, false);
	timer_init(&w->timer, c->loop, begin_pass, w);
	tick_set(&w->timer, PERIOD_MS);
	return w;
}

void watchdog_close(struct watchdog *w)
{
	if (!w)
		return;
	task_stop(&w->pass);
	timer_clear(&w->timer);
	while (w->channels)
		forget(w, w->channels);
	w->c->overdue_problem = NULL;
	free(w->problem);
	free(w);
}
