// SPDX-License-Identifier: MIT
#include "coordinator/cluster/without_database.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/cluster/cluster.h"
#include "coordinator/fleet/fleet.h"
#include "coordinator/notify/notify.h"
#include "coordinator/verdicts/verdicts.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"

#include <stdlib.h>

#define DATABASE_CHECK_MS 500
/* Lets tests shorten the time after which outages are notified from memory. */
#define TEST_SETTING "QUORATE_TEST_WITHOUT_DATABASE_MS"

/* When the database last worked: its last response to a beat, or the first of the failing commits
 * if that is earlier. */
static int64_t database_ok_at_ms(struct without_database *w, int64_t now_ms)
{
	int64_t at_ms = now_ms - (clock_boot_ms() - cluster_acknowledged_at_ms(w->c->cluster));

	if (!w->c->store_problem[STORE_PART_STATE])
		w->commits_fail_since_ms = 0;
	else if (!w->commits_fail_since_ms)
		w->commits_fail_since_ms = now_ms;
	return w->commits_fail_since_ms && w->commits_fail_since_ms < at_ms
		       ? w->commits_fail_since_ms
		       : at_ms;
}

/* The alert may be older than the failure of the database, and still have a page to send. */
static void notify_outage_cb(
	void *arg, const struct id *monitor, const char *alert, enum alert_kind kind)
{
	const struct without_database *w = arg;
	const struct coordinator *c = w->c;
	bool confirmed =
		json_object_get(w->news, alert) &&
		verdicts_confirm_down(c->verdicts, monitor, w->away.since_ms + w->rules.tell_ms);

	if (kind != ALERT_DOWN) { /* only a down alert can have a snapshot */
		if (confirmed)
			notify_tell_from_memory(c->notify, alert);
		return;
	}
	/* The snapshot goes first, so that no receiver knows of a case that a failover would
	 * lose. */
	if (confirmed || alert_snapshots_have(w->snapshots, alert))
		alert_snapshots_record(w->snapshots, alerts_snapshot(c->alerts, monitor));
	if (confirmed && alert_snapshots_are_replicated(w->snapshots, alert))
		notify_tell_from_memory(c->notify, alert);
}

static void set_notifies_from_memory(struct without_database *w, bool is_on)
{
	struct coordinator *c = w->c;

	if (is_on == c->tells_from_memory)
		return;
	c->tells_from_memory = is_on;
	if (is_on)
		log_warning(
			"coordinator.without_database detail=\"confirmed outages are notified from memory; all other messages wait\"");
	else
		log_info("coordinator.with_database");
}

static void check_database_cb(void *arg)
{
	struct without_database *w = arg;
	struct coordinator *c = w->c;
	struct fleet_counts fleet = {0};
	int64_t now_ms = clock_now_ms();
	struct db_outage_steps steps =
		db_outage_step(&w->away, &w->rules, database_ok_at_ms(w, now_ms), now_ms);

	timer_set(&w->timer, DATABASE_CHECK_MS);
	if (steps.ask)
		fleet_look_around(c->fleet);
	set_notifies_from_memory(
		w, steps.tell && c->conf.without_database == WITHOUT_DATABASE_REPORT);
	if (c->tells_from_memory)
		fleet_counts(c->fleet, &fleet);
	/* Without a connected probe, another coordinator is probably active. */
	notify_repeat_from_memory(c->notify, fleet.sessions > 0);
	if (!c->tells_from_memory)
		return;
	if (fleet.sessions > 0)
		notify_tell_from_memory(c->notify, "");
	w->news = notify_alerts_with_news(c->notify);
	alerts_each_outage(c->alerts, notify_outage_cb, w);
	json_decref(w->news);
}

void without_database_start(
	struct without_database *w, struct coordinator *c, struct alert_snapshots *snapshots)
{
	const char *test = getenv(TEST_SETTING);

	*w = (struct without_database){
		.c = c, .snapshots = snapshots, .rules = db_outage_rules_standard};
	if (test && atoi(test) > 0)
		w->rules.tell_ms = atoi(test);
	timer_init(&w->timer, c->loop, check_database_cb, w);
	if (c->cluster)
		timer_set(&w->timer, DATABASE_CHECK_MS);
}

void without_database_stop(struct without_database *w)
{
	timer_clear(&w->timer);
}
