// SPDX-License-Identifier: MIT
/*
 * Tracks which monitors are in maintenance now, and reports their state to the API. The registry
 * has the schedules, and core/watch.c decides how maintenance affects alerts. A failure is
 * *excused* if it counts as maintenance instead of downtime.
 */
#include "coordinator/core/outage/outage_times.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/registry/shown.h"
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/shown_state.h"

#include "coordinator/explain/json.h"
#include "coordinator/store/ledger.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "quorate/minmax.h"

#include <stdlib.h>
#include <utlist.h>

#define UPDATES_PER_STEP 64 /* monitors in one step, as in walk.c */
/*
 * Ledger rows to read for one maintenance window. Only hundreds of restarts or pauses within the
 * window would exceed this.
 */
#define SPANS_MAX 500

/* Adds WD to the list of monitors in maintenance, or removes it. */
static void list_maintained(struct watched_monitor *wd, bool listed)
{
	if (listed && !wd->maintained_prev) {
		DL_APPEND2(wd->v->maintained, wd, maintained_prev, maintained_next);
	} else if (!listed && wd->maintained_prev) {
		DL_DELETE2(wd->v->maintained, wd, maintained_prev, maintained_next);
		wd->maintained_prev = NULL;
	}
}

/* Adds WD to the queue of monitors whose maintenance must be looked up again, or removes it. */
static void list_unplaced(struct watched_monitor *wd, bool listed)
{
	if (listed && !wd->unplaced_prev) {
		DL_APPEND2(wd->v->unplaced, wd, unplaced_prev, unplaced_next);
	} else if (!listed && wd->unplaced_prev) {
		DL_DELETE2(wd->v->unplaced, wd, unplaced_prev, unplaced_next);
		wd->unplaced_prev = NULL;
	}
}

void maintenance_now_remove_monitor(struct watched_monitor *wd)
{
	list_maintained(wd, false);
	list_unplaced(wd, false);
}

void maintenance_now_set_block(struct watched_monitor *wd, int64_t now_ms)
{
	bool was_in_maintenance = wd->w->block == BLOCK_MAINTENANCE;

	if (wd->maintained)
		watch_block(wd->w, BLOCK_MAINTENANCE, now_ms);
	else
		parents_set_block(wd, now_ms);
	if (was_in_maintenance && !wd->maintained)
		wd->looked_again = false;
}

/*
 * An outage that began before the maintenance is not excused. No alert opens during maintenance, so
 * an open alert shows that the outage is older, even after a restart. Without an alert, the arrival
 * of the first failure counts, not the start of its check: a check that is running when the work
 * begins may fail because of that work.
 */
bool maintenance_now_excuses_failures(const struct watched_monitor *wd)
{
	const struct watch *w = wd->w;
	/*
	 * Use the first arrival of failures if it is earlier than the burst that confirmed them, as
	 * when previous bursts were disputed.
	 */
	int64_t noticed_ms = w->onset_noticed_ms != 0 && w->onset_noticed_ms < w->suspected_at_ms
				     ? w->onset_noticed_ms
				     : w->suspected_at_ms;
	/* Ignore an alert that alert.recovered_after has kept open from an earlier outage. */
	bool has_alert =
		w->slot[ALERT_DOWN].open && w->decided_at_ms <= w->slot[ALERT_DOWN].opened_at_ms;

	return wd->maintained && !(w->down && (has_alert || noticed_ms < wd->excused_from_ms));
}

/*
 * The time from which newly noticed failures count as maintenance. It is never before MT was
 * created, so a backdated window does not excuse a known outage.
 */
static int64_t excused_from_ms(const struct watched_monitor *wd, const struct maintenance *mt)
{
	if (wd->w->down)
		return clock_now_ms() + 1;
	return clock_from_wall_ms(max_i64(mt->window.from_wall_ms, mt->created_wall_ms));
}

void maintenance_now_update(struct watched_monitor *wd, const struct monitor *m)
{
	const struct maintenance *mt = registry_maintenance_of(wd->v->c->registry, m);
	bool maintained = mt != NULL;

	wd->maintained_until_wall_ms = mt ? mt->window.to_wall_ms : 0;
	if (maintained == wd->maintained)
		return;
	if (maintenance_now_excuses_failures(wd)) {
		wd->excused_until_wall_ms = clock_wall_ms();
		outage_times_exclude_before(wd->w, clock_now_ms());
	}
	wd->maintained = maintained;
	counts_update(wd);
	if (mt)
		wd->excused_from_ms = excused_from_ms(wd, mt);
	wd->joined_window_wall_s = mt && wd->w->state == STATE_PENDING ? clock_wall_ms() / 1000 : 0;
	list_maintained(wd, maintained);
	log_info("monitor.maintenance name=%s is=%s", log_quote(shown_monitor(m)->name),
		maintained ? "begun" : "over");
	verdicts_evaluate(wd);
}

void maintenance_now_apply_past_windows(struct watched_monitor *wd)
{
	int64_t ended_wall_ms = registry_maintenance_ended_at(
		wd->v->c->registry, &wd->entry->m, clock_to_wall_ms(wd->v->started_at_ms));

	wd->missed_windows = false;
	if (ended_wall_ms != UNSET && !wd->w->down)
		outage_times_exclude_before(wd->w, clock_from_wall_ms(ended_wall_ms));
}

static bool update_queued_monitors(void *arg)
{
	struct verdicts *v = arg;
	struct watched_monitor *wd;

	for (int i = 0; i < UPDATES_PER_STEP && (wd = v->unplaced); i++) {
		list_unplaced(wd, false);
		maintenance_now_update(wd, &wd->entry->m);
	}
	return v->unplaced != NULL;
}

static void queue_for_update(void *v, const struct registered *entry)
{
	struct watched_monitor *wd = verdicts_find(v, &entry->m.id);

	if (wd)
		list_unplaced(wd, true);
}

/*
 * Queues the monitors that may be affected: those in maintenance, and those that MT covers. They
 * are updated later, so that a window that ends as another begins leaves no gap.
 */
void maintenance_now_changed(struct verdicts *v, const struct maintenance *mt)
{
	for (struct watched_monitor *wd = v->maintained; wd; wd = wd->maintained_next)
		list_unplaced(wd, true);
	if (mt->on)
		coverage_each(v->c->registry, &mt->about, queue_for_update, v);
	if (v->unplaced && !v->placing.waits)
		task_start(&v->placing, v->c->loop, update_queued_monitors, v);
}

/* ---- after a restart or a pause within a window: finding an older outage that has no alert */

struct outage_lookup {
	struct verdicts *v;
	struct id monitor;
	struct outage_lookup *prev, *next;
};

static void lookup_free(struct outage_lookup *lookup)
{
	DL_DELETE(lookup->v->outage_lookups, lookup);
	free(lookup);
}

void maintenance_now_stop(struct verdicts *v)
{
	struct outage_lookup *lookup, *next;

	DL_FOREACH_SAFE (v->outage_lookups, lookup, next)
		lookup_free(lookup);
}

/* Whether the last of SPANS, ignoring paused and undetermined ones, is an outage. */
static bool ends_in_outage(const json_t *spans)
{
	for (size_t i = json_array_size(spans); i-- > 0;) {
		json_int_t state =
			json_integer_value(json_object_get(json_array_get(spans, i), "state"));
		if (state != LEDGER_PAUSED && state != LEDGER_UNDETERMINED)
			return state == LEDGER_DOWN || state == LEDGER_DOWN_UNSEEN;
	}
	return false;
}

static void spans_cb(void *arg, enum store_error error UNUSED, const json_t *spans)
{
	struct outage_lookup *lookup = arg;
	struct watched_monitor *wd =
		ends_in_outage(spans) ? verdicts_find(lookup->v, &lookup->monitor) : NULL;

	lookup_free(lookup);
	if (!wd || !wd->w->down)
		return;
	wd->excused_from_ms = clock_now_ms() + 1;
	verdicts_evaluate(wd);
}

void maintenance_now_find_older_outage(struct watched_monitor *wd)
{
	const struct maintenance *mt;
	struct span_filter filter = {
		.monitor = wd->id, .to_wall_s = wd->joined_window_wall_s, .limit = SPANS_MAX};

	if (filter.to_wall_s == 0 ||
		(!wd->w->down && wd->w->state != STATE_UP && wd->w->state != STATE_DEGRADED))
		return;
	wd->joined_window_wall_s = 0;
	if (!wd->w->down || !maintenance_now_excuses_failures(wd) ||
		!(mt = registry_maintenance_of(wd->v->c->registry, &wd->entry->m)))
		return;
	struct outage_lookup *lookup = mem_alloc(sizeof(*lookup));
	*lookup = (struct outage_lookup){.v = wd->v, .monitor = wd->id};
	DL_APPEND(wd->v->outage_lookups, lookup);
	filter.from_wall_s = mt->window.from_wall_ms / 1000 - 1;
	store_query_spans(wd->v->c->store, &filter, spans_cb, lookup);
}

/* ---- states for the API and status pages */

static const struct maintenance *maintenance_of(const struct watched_monitor *wd)
{
	const struct registered *entry =
		wd->maintained ? registry_monitor(wd->v->c->registry, &wd->id) : NULL;

	return entry ? registry_maintenance_of(wd->v->c->registry, &entry->m) : NULL;
}

enum monitor_state verdicts_state(
	struct verdicts *v, const struct id *monitor, int64_t *since_wall_ms)
{
	const struct watched_monitor *wd = verdicts_find(v, monitor);
	const struct maintenance *mt;
	const struct registered *entry = wd ? NULL : registry_monitor(v->c->registry, monitor);

	*since_wall_ms = wd ? shown_state_since_wall_ms(wd) : v->c->started_wall_ms;
	if (entry && registry_longest_pause(entry))
		*since_wall_ms = registry_paused_since(entry);
	if (wd && (mt = maintenance_of(wd))) {
		*since_wall_ms = mt->window.from_wall_ms;
		return STATE_MAINTENANCE;
	}
	return wd ? shown_state(wd) : STATE_PAUSED;
}

/* Whether W has slow responses or packet loss. Only these affect a site's visitors. */
static bool is_slow(const struct watch *w)
{
	const struct alert_slot *slow = &w->slot[ALERT_SLOW], *loss = &w->slot[ALERT_LOSS];

	return slow->open || slow->since_ms != 0 || loss->open || loss->since_ms != 0;
}

enum monitor_state verdicts_public_state(
	struct verdicts *v, const struct id *monitor, int64_t *since_wall_ms)
{
	const struct watched_monitor *wd = verdicts_find(v, monitor);
	enum monitor_state state = verdicts_state(v, monitor, since_wall_ms);

	if (!wd)
		return state;
	if (wd->is_excused && state == STATE_DOWN) /* as in the ledger */
		return STATE_UNDETERMINED;
	/*
	 * An outage lasts until enough probes have seen its end, also if its alert was closed by
	 * hand.
	 */
	bool is_down_without_votes =
		(wd->w->state == STATE_PENDING || wd->w->state == STATE_UNDETERMINED) &&
		outage_of(wd->w, v->started_at_ms, clock_now_ms()).phase >= OUTAGE_DOWN;
	bool is_down = state == STATE_MAINTENANCE ? !maintenance_now_excuses_failures(wd)
						  : is_down_without_votes;

	if (is_down)
		*since_wall_ms = is_down_without_votes && wd->w->down
					 ? clock_to_wall_ms(wd->w->down_since_ms)
					 : wd->state_since_wall_ms;
	/* As in the ledger, an outage that began within a window counts from its end. */
	if (state != STATE_MAINTENANCE && wd->w->down && *since_wall_ms < wd->excused_until_wall_ms)
		*since_wall_ms = wd->excused_until_wall_ms;
	if (state == STATE_DEGRADED && !is_slow(wd->w) && !shown_state_is_partial(wd))
		return STATE_UP;
	return is_down ? STATE_DOWN : state;
}

json_t *verdicts_maintenance(struct verdicts *v, const struct id *monitor)
{
	const struct watched_monitor *wd = verdicts_find(v, monitor);
	const struct maintenance *mt = wd ? maintenance_of(wd) : NULL;
	char id[ID_TEXT_SIZE], until[TIME_TEXT_SIZE];

	if (!mt)
		return NULL;
	time_format(mt->window.to_wall_ms, until);
	return json_pack("{s:s, s:o, s:s, s:s?, s:s, s:s, s:o}", "id", id_format(&mt->id, id),
		"from", json_time(mt->window.from_wall_ms), "until", until, "reason", mt->reason,
		"by", mt->by, "finds", monitor_state_names[shown_state(wd)], "words",
		json_sprintf("until %s%s%s%s: no alert opens meanwhile; its checks show %s", until,
			mt->reason ? " (" : "", mt->reason ? mt->reason : "", mt->reason ? ")" : "",
			monitor_state_names[shown_state(wd)]));
}
