// SPDX-License-Identifier: MIT
/*
 * Evaluates each probe once a second, in a pass that is called a *session*. Counts the monitors on
 * which the probe contradicts the quorum (dissents), and those that are undetermined because of it,
 * and opens or closes its alert. core/probe_health.c decides. A probe with an open alert is marked
 * as a suspect in all watches in which it votes.
 */
#include "coordinator/core/tolerance.h"
#include "coordinator/core/outage/unjudged.h"
#include "coordinator/registry/access/enrolment.h"
#include "coordinator/registry/shown.h"
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/outage/second_opinions.h"

#include "proto/alert_closing.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/text.h"
#include "quorate/minmax.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <string.h>

/*
 * After this time without a message, a probe's seats go to other probes. A shorter time would move
 * seats at each reboot; a longer one leaves monitors short of votes.
 */
#define UNAVAILABLE_AFTER_MS 300000
/* The grace period for probes after startup or a stall. It equals HOLD_MAX_MS in verdicts.c. */
#define GRACE_PERIOD_MS 30000
/* Monitors named in the alert of a probe. The limit keeps notifications small. */
#define LISTED_MAX 100

static void clear_facts(struct verdicts *v, bool held)
{
	struct probe_record *s, *next;

	HASH_ITER (hh, v->probes, s, next) {
		s->gathered = (struct probe_health_facts){.held = held};
		s->gathered_per_1000_s = 0;
		s->participation = (struct participation){0};
		json_decref(s->undetermined);
		s->undetermined = NULL;
	}
	json_decref(v->unseen);
	v->unseen = NULL;
	v->n_unseen = 0;
}

static void add_monitor_name(json_t **names, int *n, const struct monitor *m)
{
	if (!*names)
		*names = json_array();
	if ((*n)++ < LISTED_MAX)
		json_array_append_new(*names, json_string(shown_monitor(m)->name));
}

static void gather_participation(struct probe_record *s, const struct watched_monitor *wd, int i)
{
	int64_t since_ms = s->health.heard_since_ms;

	participation_add(&s->participation, wd->w, i, wd->by_name,
		max_i64(since_ms, wd->seated_at_ms), s->health.heard_at_ms);
}

/* Adds the second opinions on the current outage of WD to their probes' dissent counts. */
static void gather_opinions(const struct watched_monitor *wd)
{
	for (int i = 0; wd->w->opinions && i < wd->w->opinions->n; i++) {
		enum stance stance = second_opinion_stance(wd->w, i, wd->v->session_at_ms);
		struct probe_record *s = verdicts_probe_record(wd->v, wd->w->opinions->item[i].key);
		if (!s || stance == STANCE_NONE)
			continue;
		s->gathered.monitors++;
		s->gathered.dissents += stance == STANCE_DISSENTS;
		if (wd->w->rule.interval_ms > s->gathered.dissent_after_ms)
			s->gathered.dissent_after_ms = wd->w->rule.interval_ms;
	}
}

static void gather_monitor_facts(struct watched_monitor *wd)
{
	const struct registered *entry = wd->entry;
	enum stance stance[VOTERS_MAX];
	struct tally tally;

	unreachable_update(wd, wd->v->session_at_ms);
	proofs_save(wd, wd->v->session_at_ms);
	unproven_gather(wd);
	parents_review_block(wd);
	watch_stances(wd->w, wd->v->session_at_ms, stance, &tally);
	wd->margin = tolerance_margin(&wd->w->rule.quorum, &tally);
	wd->lacks_quorum =
		unjudged_lacks_quorum(wd->w, wd->margin, wd->seated_at_ms, wd->v->session_at_ms);
	counts_update(wd);
	mass_flips_set_undetermined(wd, wd->w->undetermined_since_ms != 0);
	bool has_undetermined_alert = wd->w->slot[ALERT_UNDETERMINED].open,
	     is_due_to_silence = false;
	for (int i = 0; i < wd->w->n_voters; i++) {
		struct probe_record *s = verdicts_probe_record(wd->v, wd->w->voter[i].key);
		if (!s)
			continue;
		s->gathered.monitors++;
		gather_participation(s, wd, i);
		s->gathered_per_1000_s += 1000000 / wd->w->rule.interval_ms;
		s->gathered.dissents += stance[i] == STANCE_DISSENTS;
		if (wd->w->rule.interval_ms > s->gathered.dissent_after_ms)
			s->gathered.dissent_after_ms = wd->w->rule.interval_ms;
		if (has_undetermined_alert && wd->w->voter[i].suspect && !s->in_mass_silence &&
			i < wd->n_seated)
			add_monitor_name(&s->undetermined, &s->gathered.undetermined, &entry->m);
		if (has_undetermined_alert && s->in_mass_silence)
			is_due_to_silence = true;
	}
	gather_opinions(wd);
	quarantine_add_evidence(wd, stance);
	if (is_due_to_silence)
		add_monitor_name(&wd->v->unseen, &wd->v->n_unseen, &entry->m);
}

enum suspect probe_health_suspect_status(const struct verdicts *v, uint32_t key)
{
	const struct probe_record *s = verdicts_probe_record(v, key);

	if (s && probe_health_suspect(&s->health) != SUSPECT_NOT)
		return probe_health_suspect(&s->health);
	return s && s->in_mass_silence ? SUSPECT_SILENT : SUSPECT_NOT;
}

/* Whether the votes of a probe are excluded. When two programs share a token, neither's votes
 * count, because nobody knows which one is right. A revoked probe's votes do not count either. */
enum exclusion probe_health_exclusion(const struct verdicts *v, uint32_t key)
{
	const struct probe_record *s = verdicts_probe_record(v, key);
	const struct probe *probe = registry_probe_by_key(v->c->registry, key);

	if (probe && !probe->token_hash)
		return EXCLUDED_QUARANTINE;
	return s && s->health.fault == FAULT_TWINS ? EXCLUDED_QUARANTINE : EXCLUDED_NOT;
}

bool probe_health_update_watch(struct watched_monitor *wd)
{
	bool has_marked_voter = false;

	for (int i = 0; i < wd->w->n_voters; i++) {
		uint32_t key = wd->w->voter[i].key;
		const struct probe_record *s = verdicts_probe_record(wd->v, key);
		if (!s || s->mark == UNMARKED)
			continue;
		watch_suspect(wd->w, key, probe_health_suspect_status(wd->v, key));
		has_marked_voter = true;
	}
	if (has_marked_voter)
		quarantine_apply(wd);
	return has_marked_voter;
}

static void apply_probe_marks(struct watched_monitor *wd)
{
	if (probe_health_update_watch(wd))
		verdicts_evaluate(wd);
}

/*
 * A mark means that a probe's status must be copied to its watches. This clears the marks, except
 * those that were set during the walk and need another one.
 */
static void finish_marks_walk(struct verdicts *v)
{
	struct probe_record *s, *next;

	HASH_ITER (hh, v->probes, s, next)
		s->mark = s->mark == MARKED_AGAIN ? MARKED : UNMARKED;
}

void probe_health_queue_watch_update(struct verdicts *v, uint32_t key)
{
	verdicts_probe_record(v, key)->mark = v->walk[WALK_MARKS].walks ? MARKED_AGAIN : MARKED;
	walk_start(v, WALK_MARKS, apply_probe_marks, finish_marks_walk);
}

static void describe_probe_fault(const struct verdicts *v, const struct probe_record *s,
	const struct probe *probe, enum probe_fault fault, int64_t now_ms, char *text,
	size_t text_size)
{
	int64_t silent_s = (now_ms - s->health.heard_at_ms) / 1000;
	char where[QUARANTINE_WORDS_SIZE];

	quarantine_scope_text(v, s, where, sizeof(where));
	if (fault == FAULT_LOST)
		snprintf(text, text_size, SAY_PROBE_LOST, probe->name, probe->region,
			(long long)silent_s);
	else if (fault == FAULT_TWINS)
		snprintf(text, text_size,
			SAY_TWINS "both are rejected. 'quorate probe token %s' issues a new token",
			probe->name, probe->region, probe->name);
	else if (fault == FAULT_EXCLUDED)
		snprintf(text, text_size, SAY_PROBE_EXCLUDED, probe->name, probe->region,
			s->last_obstacle == REASON_OK ? SAY_WAS_EXCLUDED
						      : reason_text_en(s->last_obstacle),
			"'quorate-probe doctor' on it");
	else if (fault == FAULT_FLOOD)
		snprintf(text, text_size,
			"probe %s (%s) exceeds its rate limits, and is throttled; 'limits' in the coordinator's configuration sets them",
			probe->name, probe->region);
	else if (s->facts.dissents == 0) /* the probe agrees again, but its alert is open */
		snprintf(text, text_size, SAY_DISSENTED "%s", probe->name, probe->region, where);
	else
		snprintf(text, text_size, SAY_DISSENTS "%s", probe->name, probe->region,
			s->facts.dissents, s->facts.monitors, where);
}

static int64_t fault_started_at_ms(
	const struct probe_health *h, enum probe_fault fault, int64_t now_ms)
{
	if (fault == FAULT_LOST)
		return h->heard_at_ms;
	return fault == FAULT_EXCLUDED && h->excluded_since_ms != 0 ? h->excluded_since_ms : now_ms;
}

/* A dissent ends when the probe agrees again, which is some time before its alert closes. */
static int64_t fault_ended_at_ms(
	const struct probe_health *h, enum probe_fault fault, int64_t now_ms)
{
	return fault == FAULT_DISSENT && h->agree_since_ms != 0 ? h->agree_since_ms : now_ms;
}

static void update_probe_alert(struct verdicts *v, struct probe_record *s,
	const struct probe *probe, const struct probe_health_action *action, int64_t now_ms)
{
	char id[ID_TEXT_SIZE], text[512], code[32];
	json_t *of_probe = json_pack("{s:s, s:s, s:s, s:s}", "id", id_format(&probe->id, id),
		"name", probe->name, "region", probe->region, "fault",
		probe_fault_names[action->fault]);
	struct alert_facts facts = {
		.kind = ALERT_PROBE,
		.severity = action->severity,
		.subject = probe->id,
		.organization = probe->organization,
		.probe = of_probe,
		.reason_code = code,
		.reason_text = text,
		.started_wall_ms =
			clock_to_wall_ms(fault_started_at_ms(&s->health, action->fault, now_ms)),
		.ended_wall_ms =
			clock_to_wall_ms(fault_ended_at_ms(&s->health, action->fault, now_ms)),
		.monitors = s->undetermined,
	};

	snprintf(code, sizeof(code), "probe.%s", probe_fault_names[action->fault]);
	describe_probe_fault(v, s, probe, action->fault, now_ms, text, sizeof(text));
	switch (action->step) {
	case ALERT_STEP_OPEN:
		(void)alerts_raise(v->c->alerts, &facts);
		break;
	case ALERT_STEP_CHANGE:
		alerts_change(v->c->alerts, &facts);
		break;
	case ALERT_STEP_CLOSE:
		if (s->facts.drained)
			alerts_withdraw(
				v->c->alerts, ALERT_PROBE, &probe->id, CLOSED_OUT_OF_SERVICE);
		else
			alerts_resolve(v->c->alerts, &facts);
		break;
	default:
		break;
	}
	json_decref(of_probe);
}

/*
 * An enrolled probe may disappear without notice. That is not a fault, and its seats are reassigned
 * long before it would count as lost.
 */
static bool has_enrolled_probe_left(
	const struct probe_record *s, const struct probe *probe, int64_t now_ms)
{
	return probe->enrolment_key && now_ms - s->health.heard_at_ms >= MASS_SILENCE_SILENT_MS;
}

/*
 * Lets the registry remove an enrolled probe that has been silent for too long. The silence counts
 * only since startup, the last mass silence, or the last stall of the event loop.
 */
static void expire_enrolled_probe(
	struct verdicts *v, const struct probe_record *s, const struct probe *probe, int64_t now_ms)
{
	int64_t since_ms = s->health.heard_at_ms;

	if (s->health.excused_at_ms > since_ms)
		since_ms = s->health.excused_at_ms;
	if (v->hold_from_ms > since_ms)
		since_ms = v->hold_from_ms;
	enrolment_expire(v->c->registry, probe, now_ms - since_ms);
}

/*
 * Marks S as unavailable after a long silence, so that other probes are preferred for its seats.
 * Returns whether this call did so.
 */
static bool update_availability(struct probe_record *s, const struct probe *probe, int64_t now_ms)
{
	bool gone = now_ms - s->health.heard_at_ms > UNAVAILABLE_AFTER_MS ||
		    has_enrolled_probe_left(s, probe, now_ms);

	if (!s->available || !gone)
		return false;
	s->available = false;
	return true;
}

/* Evaluates one probe from the gathered facts. Returns whether seats may change. */
static bool evaluate_probe(struct verdicts *v, struct probe_record *s, int64_t now_ms)
{
	const struct probe *probe = registry_probe_by_key(v->c->registry, s->key);
	enum probe_fault before = s->health.fault;
	enum suspect suspected = probe_health_suspect(&s->health);

	if (!probe)
		return false;
	if (probe->enrolment_key)
		expire_enrolled_probe(v, s, probe, now_ms);
	s->facts.drained = probe->drained || !probe->token_hash || probe->joined_wall_ms == UNSET ||
			   has_enrolled_probe_left(s, probe, now_ms);
	s->facts.quarantined = quarantine_is_active(s);
	s->facts.quarantine_changed = s->quarantine && s->quarantine->changed;
	s->facts.floods = v->hooks.floods(v->hooks.arg, s->key);
	s->obstacle = participation_exclusion_reason(
		&s->participation, s->self_test_failed, s->health.heard_at_ms);
	s->facts.excluded = s->obstacle != REASON_OK;
	if (s->facts.excluded)
		s->last_obstacle = s->obstacle;
	else if (before == FAULT_EXCLUDED)
		/*
		 * Stay excluded until a vote arrives. After a restart, the missing results are not
		 * overdue yet, which must not look like a recovery.
		 */
		s->facts.excluded = s->participation.votes == 0 && s->participation.missing > 0;
	struct probe_health_action action = probe_health_tick(&s->health, &s->facts, now_ms);
	if (action.step != ALERT_STEP_NONE)
		update_probe_alert(v, s, probe, &action, now_ms);
	if (s->health.fault != before || probe_health_suspect(&s->health) != suspected)
		probe_health_queue_watch_update(v, s->key);
	bool reseat = (before == FAULT_TWINS) != (s->health.fault == FAULT_TWINS);
	return update_availability(s, probe, now_ms) || reseat;
}

static bool is_in_grace_period(const struct verdicts *v)
{
	return v->session_at_ms < v->hold_from_ms + GRACE_PERIOD_MS;
}

/* Runs when the facts of all monitors have been gathered. */
static void evaluate_probes(struct verdicts *v)
{
	struct probe_record *s, *next;
	int64_t now_ms = v->session_at_ms;
	bool reseat = quarantine_evaluate(v, now_ms);

	unproven_update_alerts(v, is_in_grace_period(v), now_ms);
	mass_silence_evaluate(v, is_in_grace_period(v), now_ms);
	HASH_ITER (hh, v->probes, s, next)
		if (evaluate_probe(v, s, now_ms))
			reseat = true;
	offline_tick(v, now_ms);
	if (reseat)
		v->reseats_all = true;
	if (reseat && !timer_is_set(&v->reseat))
		timer_set(&v->reseat, 0);
	timer_set(&v->session_rest, 0);
}

static void finish_gathering(struct verdicts *v)
{
	struct probe_record *s, *next;

	HASH_ITER (hh, v->probes, s, next) {
		s->facts = s->gathered;
		s->scheduled_per_1000_s = s->gathered_per_1000_s;
	}
	if (quarantine_open_cases(v, is_in_grace_period(v)))
		walk_start(v, WALK_CASES, quarantine_gather, evaluate_probes);
	else
		evaluate_probes(v);
}

void probe_health_evaluate_all(struct verdicts *v, int64_t now_ms)
{
	v->session_at_ms = now_ms;
	clear_facts(v, is_in_grace_period(v));
	quarantine_reset_evidence(v);
	walk_start(v, WALK_FACTS, gather_monitor_facts, finish_gathering);
}

static enum probe_fault parse_fault(const char *name)
{
	for (enum probe_fault fault = FAULT_LOST; name && probe_fault_names[fault]; fault++) {
		if (strcmp(name, probe_fault_names[fault]) == 0)
			return fault;
	}
	return FAULT_LOST;
}

static void restore_probe_alert(void *arg, const struct alert *alert)
{
	const struct id id = alert->probe.id, *subject = &id;
	const enum severity severity = alert->severity;
	struct verdicts *v = arg;
	struct probe *probe = NULL;
	struct watched_monitor *wd, *next;

	if (unproven_restore(v, alert))
		return;
	if (mass_silence_is_subject(subject)) {
		mass_silence_restore(&v->silence, severity, clock_now_ms());
		return;
	}
	if (text_same(alert->reason.code, "probe.quorum")) { /* from version 0.3 */
		alerts_withdraw(v->c->alerts, ALERT_PROBE, subject, CLOSED_PER_MONITOR);
		return;
	}
	while ((probe = registry_next_probe(v->c->registry, probe)) &&
		!id_equal(&probe->id, subject))
		;
	if (!probe) {
		alerts_withdraw(v->c->alerts, ALERT_PROBE, subject, CLOSED_PROBE_REMOVED);
		return;
	}
	struct probe_record *s = verdicts_probe_record(v, probe->key);
	enum probe_fault fault = parse_fault(alert->probe.fault);
	if (fault == FAULT_QUARANTINE && !quarantine_is_active(s))
		fault = FAULT_DISSENT; /* until the probe is evaluated again */
	probe_health_restore(&s->health, fault, severity, clock_now_ms());
	HASH_ITER (hh, v->watched, wd, next)
		watch_suspect(wd->w, probe->key, probe_health_suspect_status(v, probe->key));
}

void probe_health_load(struct verdicts *v)
{
	alerts_each_lasting(v->c->alerts, SUBJECT_PROBE, restore_probe_alert, v);
}

void probe_health_withdraw_alert(struct verdicts *v, const struct probe *probe)
{
	alerts_withdraw(v->c->alerts, ALERT_PROBE, &probe->id, CLOSED_PROBE_REMOVED);
}
