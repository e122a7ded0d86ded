// SPDX-License-Identifier: MIT
/*
 * Creates and frees the watches of monitors and the records of probes, at startup and when the
 * registry changes.
 */
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/outage/hosts.h"
#include "coordinator/verdicts/probes/places.h"

#include "coordinator/core/outage/outage_times.h"
#include "coordinator/core/outage/shared_fault.h"
#include "coordinator/registry/reporting/former.h"
#include "coordinator/registry/receivers/receivers.h"
#include "coordinator/verdicts/thresholds/agreements.h"
#include "coordinator/verdicts/ancestry.h"
#include "coordinator/verdicts/availability/backfill.h"
#include "coordinator/verdicts/thresholds/baselines.h"
#include "coordinator/verdicts/probes/browser_load.h"
#include "coordinator/verdicts/thresholds/certificates.h"
#include "coordinator/verdicts/heartbeats/dismissal.h"
#include "coordinator/verdicts/views/pictures.h"
#include "coordinator/verdicts/outage/second_opinions.h"
#include "coordinator/verdicts/outage/timing_store.h"
#include "proto/alert_closing.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

static struct watched_monitor *watched_new(struct verdicts *v, const struct monitor *m)
{
	struct watched_monitor *wd = mem_alloc(sizeof(*wd));

	wd->v = v;
	wd->id = m->id;
	wd->entry = registry_monitor(v->c->registry, &m->id);
	wd->state_since_wall_ms = clock_wall_ms();
	wd->written_from_s = wd->state_since_wall_ms / 1000;
	wd->held_from_ms = v->hold_from_ms;
	timer_init(&wd->timer, v->c->loop, verdicts_evaluate_due, wd);
	HASH_ADD(hh, v->watched, id, sizeof(wd->id), wd);
	proofs_unpark(wd);
	return wd;
}

static void watched_free(struct watched_monitor *wd)
{
	browser_load_remove(wd);
	walks_remove_monitor(wd->v, wd);
	wd->v->n_vacant -= wd->has_vacancy;
	HASH_DEL(wd->v->watched, wd);
	maintenance_now_remove_monitor(wd);
	ancestry_leave(wd);
	places_remove_monitor(wd);
	hosts_remove_monitor(wd);
	counts_remove_monitor(wd);
	baselines_remove_monitor(wd);
	backfill_leave(wd);
	proofs_park(wd);
	mass_flips_remove_monitor(wd);
	verdicts_unready(wd);
	timer_clear(&wd->timer);
	for (int i = 0; wd->w && i < wd->w->n_voters; i++)
		evidence_clear(wd, &wd->evidence[i]);
	free(wd->evidence);
	free(wd->last_failure);
	free(wd->reported_hosts);
	free(wd->seats);
	free(wd->ancestor);
	free(wd->unreachable);
	second_opinions_free(wd);
	seating_free_watch(wd);
	free(wd);
}

static void withdraw_alerts(struct watched_monitor *wd, const char *why, bool keeps_dismissal)
{
	timing_store_remove(wd);
	if (wd->w && wd->w->down)
		alerts_record_outage(wd->v->c->alerts, &wd->id, false);
	for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++) {
		if (kind != ALERT_DOWN || !keeps_dismissal)
			alerts_withdraw(wd->v->c->alerts, kind, &wd->id, why);
		if (wd->w && watch_notes(wd->w) && kind < ALERT_VOTED_COUNT)
			wd->w->slot[kind] = (struct alert_slot){0};
	}
}

static void monitor_changed(struct verdicts *v, const struct registered *entry)
{
	struct watched_monitor *wd = verdicts_find(v, &entry->m.id);
	bool is_new = !wd;

	if (is_new)
		wd = watched_new(v, &entry->m);
	ancestry_update_monitor(wd);
	mass_flips_add_monitor(wd);
	revised_record_edit(wd, &entry->m);
	agreements_update_monitor(v, entry);
	seating_assign(wd, entry, true);
	if (!registry_is_checked(entry)) {
		withdraw_alerts(wd, CLOSED_MONITOR_PAUSED, dismissal_outlasts_pause(v, &wd->id));
		ledger_record_paused(v, &entry->m.id);
		watched_free(wd);
		return;
	}
	if (is_new) { /* the monitor was created or resumed */
		ledger_record_unwatched(v, &entry->m.id);
		outage_times_exclude_before(wd->w, clock_now_ms());
		dismissal_restore_after_pause(v, &wd->id);
	}
	maintenance_now_update(wd, &entry->m);
	baselines_update_monitor(wd);
	if (entry->m.alert.forecast.within_ms > 0)
		forecasts_schedule_round(v);
	verdicts_evaluate(wd);
}

/*
 * The reason for closing the alerts of MONITOR, which is no longer registered. If it has moved to
 * another organization, its alerts do not move with it.
 */
static const char *removal_reason(const struct verdicts *v, const struct id *monitor)
{
	char id[ID_TEXT_SIZE];

	return tenures_find_moved(v->c->registry, id_format(monitor, id)) ? CLOSED_MONITOR_MOVED
									  : CLOSED_MONITOR_DELETED;
}

static bool has_alert(const struct verdicts *v, const struct id *monitor)
{
	for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++)
		if (alerts_case(v->c->alerts, kind, monitor))
			return true;
	return false;
}

static void monitor_removed(struct verdicts *v, const struct registered *entry)
{
	struct watched_monitor *wd = verdicts_find(v, &entry->m.id);

	agreements_remove(v, &entry->m.id);
	ledger_record_unwatched(v, &entry->m.id);
	if (!wd) {
		ancestry_remove_paused(v, &entry->m.id);
		dismissal_end(v, &entry->m.id);
		proofs_remove(v, &entry->m.id);
		return;
	}
	for (int i = 0; i < wd->w->n_voters; i++)
		v->hooks.drop(v->hooks.arg, wd->w->voter[i].key, &wd->id);
	second_opinions_withdraw(wd);
	/* removal_reason() is too slow to call for every monitor in a bulk removal. */
	withdraw_alerts(wd, has_alert(v, &wd->id) ? removal_reason(v, &wd->id) : "", false);
	watched_free(wd);
	proofs_remove(v, &entry->m.id);
}

static void reassign_seats(struct watched_monitor *wd)
{
	seating_assign(wd, wd->entry, false);
	verdicts_evaluate(wd);
}

static void fill_vacant_seats(struct watched_monitor *wd)
{
	if (wd->has_vacancy)
		reassign_seats(wd);
}

static void reseat_cb(void *arg)
{
	struct verdicts *v = arg;

	if (v->reseats_all)
		walk_start(v, WALK_SEATS, reassign_seats, NULL);
	else if (v->n_vacant > 0)
		walk_start(v, WALK_VACANCIES, fill_vacant_seats, NULL);
	v->reseats_all = false;
}

static void fill_vacancies_soon(struct verdicts *v)
{
	if (v->started && !timer_is_set(&v->reseat))
		timer_set(&v->reseat, 50);
}

void verdicts_reseat_soon(struct verdicts *v)
{
	if (v->started)
		v->reseats_all = true;
	fill_vacancies_soon(v);
}

struct probe_record *verdicts_probe_record(const struct verdicts *v, uint32_t key)
{
	struct probe_record *s;

	/* The key serves as its own hash, because this runs several times per seat and second. */
	HASH_FIND_BYHASHVALUE(hh, v->probes, &key, sizeof(key), key, s);
	return s;
}

/*
 * Whether the probe is unavailable and has had no seat, like a new probe before it joins. It has no
 * votes, and matters only to monitors with a vacant seat.
 */
static bool is_unused_probe(const struct probe_record *s)
{
	return s && !s->available && !s->was_seated;
}

static void probe_changed(struct verdicts *v, const struct probe *probe)
{
	struct probe_record *s = verdicts_probe_record(v, probe->key);

	if (!s) {
		s = mem_alloc(sizeof(*s));
		s->key = probe->key;
		s->available = probe->joined_wall_ms != UNSET;
		probe_health_init(&s->health, clock_now_ms());
		HASH_ADD_BYHASHVALUE(hh, v->probes, key, sizeof(s->key), s->key, s);
	}
	if (is_unused_probe(s)) {
		fill_vacancies_soon(v);
		return;
	}
	if (v->started)
		/* The probe may have been revoked, or admitted again. */
		probe_health_queue_watch_update(v, probe->key);
	verdicts_reseat_soon(v);
}

static void record_free(struct verdicts *v, struct probe_record *s)
{
	HASH_DEL(v->probes, s);
	json_decref(s->undetermined);
	quarantine_clear(s);
	free(s);
}

/* Excludes the votes of a removed probe, so that no other probe inherits them. */
static void withdraw_votes(struct verdicts *v, uint32_t key)
{
	struct watched_monitor *wd, *next;

	HASH_ITER (hh, v->watched, wd, next) {
		if (watch_find(wd->w, key) < 0)
			continue;
		watch_exclude(wd->w, key, EXCLUDED_QUARANTINE);
		verdicts_evaluate(wd);
	}
}

static void probe_removed(struct verdicts *v, const struct probe *probe)
{
	struct probe_record *s = verdicts_probe_record(v, probe->key);

	if (is_unused_probe(s)) {
		fill_vacancies_soon(v);
	} else {
		withdraw_votes(v, probe->key);
		verdicts_reseat_soon(v);
	}
	probe_health_withdraw_alert(v, probe);
	quarantine_delete_stored(v, probe);
	if (s)
		record_free(v, s);
}

/* A region without probes has no effect on seats. */
static bool has_probes(struct registry *r, const struct region *region)
{
	for (const struct probe *p = NULL; (p = registry_next_probe(r, p));)
		if (strcmp(p->region, region->name) == 0)
			return true;
	return false;
}

/* Changing or removing a browser monitor may free capacity for those that lack seats. */
static void reassign_browser_capacity(struct verdicts *v, const struct registered *entry)
{
	const struct watched_monitor *wd = verdicts_find(v, &entry->m.id);

	if (wd && wd->browser_load > 0)
		verdicts_reseat_soon(v);
}

static void on_registry(void *arg, enum registry_change change, void *object)
{
	struct verdicts *v = arg;

	switch (change) {
	case CHANGED_MONITOR:
		reassign_browser_capacity(v, object);
		monitor_changed(v, object);
		break;
	case REMOVED_MONITOR:
		reassign_browser_capacity(v, object);
		monitor_removed(v, object);
		break;
	case CHANGED_PROBE:
		probe_changed(v, object);
		break;
	case REMOVED_PROBE:
		probe_removed(v, object);
		break;
	case CHANGED_MAINTENANCE:
		/* The registry also reports this when a monitor in a maintenance is removed. */
		if (v->started)
			maintenance_now_changed(v, object);
		break;
	case CHANGED_RECEIVERS:
		ancestry_update_routes(v, ((const struct receivers *)object)->organization);
		break;
	case CHANGED_ORGANIZATION:
	/* Renaming and purging affect only the history of a removed organization. */
	case RENAMED_ORGANIZATION:
	case PURGED_ORGANIZATION:
	case CHANGED_OBJECTIVE:
	case REMOVED_OBJECTIVE:
	case CHANGED_STATUS_PAGE:
	case REMOVED_STATUS_PAGE:
	case CHANGED_SECRET: /* a new secret does not change what is checked, so the votes stay */
		break;
	case CHANGED_REGION:
	case REMOVED_REGION:
		if (has_probes(v->c->registry, object))
			verdicts_reseat_soon(v);
		break;
	}
}

struct verdicts *verdicts_new(struct coordinator *c)
{
	struct verdicts *v = mem_alloc(sizeof(*v));

	v->c = c;
	timer_init(&v->session, c->loop, verdicts_session, v);
	timer_init(&v->session_rest, c->loop, verdicts_session_rest, v);
	timer_init(&v->reseat, c->loop, reseat_cb, v);
	timer_init(&v->evaluate, c->loop, verdicts_evaluate_slice, v);
	registry_listen(c->registry, on_registry, v);
	return v;
}

void verdicts_set_hooks(struct verdicts *v, const struct verdicts_hooks *hooks)
{
	v->hooks = *hooks;
}

static void restore_alert(void *arg, const struct alert *alert)
{
	struct verdicts *v = arg;
	const struct id subject = alert->monitor.id;
	const enum alert_kind kind = alert->kind;
	struct watched_monitor *wd = verdicts_find(v, &subject);

	if (!wd && kind == ALERT_DOWN && dismissal_outlasts_pause(v, &subject))
		return;
	/* The coordinator was stopped between the two commits that removed the monitor. */
	if (!wd) {
		alerts_withdraw(v->c->alerts, kind, &subject, removal_reason(v, &subject));
		return;
	}
	if (alert_traits(kind)->compares)
		agreements_restore(v, alert);
	if (kind >= ALERT_VOTED_COUNT)
		return;
	seating_acquire_notes(wd);
	watch_restore(wd->w, kind, alert->severity, clock_from_wall_ms(alert->opened_wall_ms));
	if (alert->down_since_wall_ms != UNSET)
		watch_restore_down(wd->w, clock_from_wall_ms(alert->down_since_wall_ms));
	else if (kind == ALERT_DOWN && alert->started_wall_ms != UNSET)
		watch_restore_down(wd->w, clock_from_wall_ms(alert->started_wall_ms));
	if (wd->w->down)
		alerts_record_outage(v->c->alerts, &subject, true);
	if (kind == ALERT_DOWN && wd->w->rule.witnessed)
		wd->is_excused = alert->reason.unconfirmed;
	if (kind == ALERT_DOWN)
		watch_notes(wd->w)->timing.worsening.is_ban = alert->reason.blocked;
	if (kind == ALERT_FAILURES)
		watch_notes(wd->w)->share.has_alert =
			alert->reason.unconfirmed ||
			(alert->severity == SEVERITY_CRITICAL && failure_share_applies(wd->w));
	if (kind == ALERT_REGIONAL && alert->reason.unconfirmed)
		shared_fault_restore(wd->w);
	certificates_restore(wd, alert);
	json_t *votes = json_block_load(&alert->votes);
	silent_votes_load(wd, votes);
	pictures_restore(wd, alert, votes);
	json_decref(votes);
	if (kind == ALERT_DOWN)
		wd->state_since_wall_ms = alert->opened_wall_ms;
}

void verdicts_start(struct verdicts *v)
{
	struct probe *probe = NULL;
	struct registered *entry = NULL;
	struct watched_monitor *wd, *next;

	v->hold_from_ms = v->started_at_ms = clock_now_ms();
	ledger_start(v);
	while ((probe = registry_next_probe(v->c->registry, probe)))
		probe_changed(v, probe);
	quarantine_load(v);
	proofs_load(v);
	while ((entry = registry_next_monitor(v->c->registry, entry ? &entry->m.id : NULL))) {
		agreements_update_monitor(v, entry);
		if (!registry_is_checked(entry))
			continue;
		wd = watched_new(v, &entry->m);
		wd->restarted_wall_s = wd->written_from_s;
		wd->missed_windows = true;
		revised_record_edit(wd, &entry->m);
		ancestry_update_monitor(wd);
		mass_flips_add_monitor(wd);
		seating_assign(wd, entry, true);
		verdicts_hold(wd);
		maintenance_now_update(wd, &entry->m);
		baselines_update_monitor(wd);
	}
	agreements_load(v);
	alerts_set_host_outages_callback(v->c->alerts, hosts_report_outages);
	alerts_set_conditions(v->c->alerts, carry_out_get_subject_state, carry_out_refresh_evidence,
		carry_out_recheck, v);
	alerts_each_lasting(v->c->alerts, SUBJECT_MONITOR, restore_alert, v);
	timing_store_load(v);
	probe_health_load(v);
	HASH_ITER (hh, v->watched, wd, next)
		verdicts_evaluate(wd);
	v->started = true;
	forecasts_start(v);
	timer_set(&v->session, SESSION_MS);
}

void verdicts_free(struct verdicts *v)
{
	struct watched_monitor *wd, *next;
	struct probe_record *s, *s_next;

	alerts_set_host_outages_callback(v->c->alerts, NULL);
	alerts_set_conditions(v->c->alerts, NULL, NULL, NULL, NULL);
	ledger_stop(v);
	forecasts_stop(v);
	traces_clear(v);
	agreements_clear(v);
	pictures_clear(v);
	HASH_ITER (hh, v->watched, wd, next)
		watched_free(wd);
	HASH_ITER (hh, v->probes, s, s_next)
		record_free(v, s);
	baselines_stop(v);
	proofs_stop(v);
	json_decref(v->unseen);
	bursts_clear(v);
	mass_flips_clear(v);
	timer_clear(&v->session);
	timer_clear(&v->session_rest);
	timer_clear(&v->reseat);
	walks_stop(v);
	task_stop(&v->placing);
	maintenance_now_stop(v);
	state_since_stop(v);
	backfill_stop(v);
	task_stop(&v->reminders);
	timer_clear(&v->evaluate);
	free(v);
}
