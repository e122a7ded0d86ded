// SPDX-License-Identifier: MIT
#include "coordinator/alerts/acknowledge.h"

#include "coordinator/alerts/causes.h"
#include "proto/base/task.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <utlist.h>

/*
 * The polling interval while the store has a backlog. A shorter one polls more often in vain; a
 * longer one slows the job.
 */
#define BACKLOG_WAIT_MS 20

/*
 * The phases of a job, in order. Covers (causes.h) are stored before the slow last phases, so that
 * an alert that opens meanwhile is not missed.
 */
enum phase {
	PHASE_NAMES,      /* look up the named alerts */
	PHASE_SELECT,     /* add those that request.selects accepts */
	PHASE_CAUSES,     /* collect the causes and recipients of these chosen alerts */
	PHASE_CLAIM,      /* add the recipients of other alerts with the same causes */
	PHASE_COVER,      /* store a cover for each cause */
	PHASE_APPLY,      /* acknowledge or escalate the chosen alerts */
	PHASE_SAME_CAUSE, /* acknowledge the other alerts with the same causes */
	PHASE_DONE
};

/* Alerts can close between two steps, so a job keeps ids instead of pointers. */
struct id_list {
	struct id *item;
	size_t n, capacity;
};

struct acknowledgement {
	struct alerts *alerts;
	struct acknowledge_request request; /* its strings point to the copies below */
	char *by, *comment, *passed_on_by;
	enum phase phase;
	size_t next;           /* index of the next alert in this phase */
	struct id_list chosen; /* named or selected */
	struct id_list open;   /* all open alerts at the beginning of the phase */
	json_t *causes;        /* the set of cause keys of the chosen alerts */
	/* The claim that is being built (causes.h), and the set of covers stored so far. */
	json_t *claim, *covers;
	size_t n; /* alerts acknowledged or escalated so far */
	struct task task;
	struct timer pause; /* runs while the store has a backlog */
	struct acknowledgement *prev, *next_job;
};

static void add_id(struct id_list *list, const struct id *id)
{
	if (list->n == list->capacity) {
		list->capacity = 2 * list->capacity + 16;
		list->item = mem_resize(list->item, list->capacity, sizeof(*list->item));
	}
	list->item[list->n++] = *id;
}

static void job_free(struct acknowledgement *job)
{
	task_stop(&job->task);
	timer_clear(&job->pause);
	DL_DELETE2(job->alerts->acknowledgements, job, prev, next_job);
	json_decref(job->request.alerts);
	json_decref(job->causes);
	json_decref(job->claim);
	json_decref(job->covers);
	free(job->chosen.item);
	free(job->open.item);
	free(job->by);
	free(job->passed_on_by);
	free(job->comment);
	free(job);
}

/* ---- what a phase does with one alert */

static void collect_causes(struct acknowledgement *job, const struct open_alert *alert)
{
	struct causes c = causes_of(job->alerts, alert);

	for (int type = 0; type < CAUSE_TYPES; type++)
		if (c.key[type])
			json_object_set_new_nocheck(job->causes, c.key[type], json_true());
	causes_clear(&c);
	causes_extend_claim(job->alerts, alert, job->claim);
}

static void store_covers(struct acknowledgement *job, const struct open_alert *alert)
{
	struct causes c = causes_of(job->alerts, alert);

	causes_add_covers(job->alerts, alert, &c, job->claim, job->covers);
	causes_clear(&c);
}

static bool has_same_cause(const struct acknowledgement *job, const struct open_alert *alert)
{
	struct causes c = causes_of(job->alerts, alert);
	bool same = false;

	for (int type = 0; type < CAUSE_TYPES; type++)
		if (c.key[type] && json_object_get(job->causes, c.key[type]))
			same = true;
	causes_clear(&c);
	return same;
}

static size_t count_unacknowledged(const struct acknowledgement *job, const struct id *subject)
{
	size_t n = 0;

	for (int kind = 0; kind < ALERT_KIND_COUNT; kind++) {
		const struct open_alert *one =
			alert_find(job->alerts->open, (enum alert_kind)kind, subject);
		n += one && alert_state_for(&one->doc, job->request.by_customer) == ALERT_OPEN;
	}
	return n;
}

/*
 * NAME is an id or case that resolves to ALERT. If the alert already has COMMENTS_MAX comments, it
 * is acknowledged without COMMENT.
 */
static void acknowledge(struct acknowledgement *job, struct open_alert *alert, const char *name,
	const char *comment)
{
	const struct alert_act act = {VERB_ACKNOWLEDGE, job->by,
		alert->doc.comments.n < COMMENTS_MAX ? comment : NULL, job->request.by_customer};
	char why[ALERT_WHY_SIZE];
	const struct id subject = alert->subject;
	size_t before = count_unacknowledged(job, &subject);
	bool is_open = alert_state_for(&alert->doc, job->request.by_customer) == ALERT_OPEN;

	(void)alerts_apply_action(job->alerts, name, &act, NULL, why, NULL, NULL);
	/* Acknowledging a partial outage also acknowledges the alert of the total outage. */
	size_t after = count_unacknowledged(job, &subject);
	job->n += before > after ? before - after : is_open;
}

static void escalate_alert(struct acknowledgement *job, const struct open_alert *alert)
{
	job->n++;
	alerts_escalate_now(job->alerts, alert->doc.case_id, job->passed_on_by);
}

static void apply_phase(struct acknowledgement *job, struct open_alert *alert)
{
	const struct acknowledge_request *r = &job->request;

	switch (job->phase) {
	case PHASE_NAMES:
		add_id(&job->chosen, &alert->doc.id);
		break;
	case PHASE_SELECT:
		if (r->selects && r->selects(r->arg, &alert->doc))
			add_id(&job->chosen, &alert->doc.id);
		break;
	case PHASE_CAUSES:
		collect_causes(job, alert);
		break;
	case PHASE_CLAIM:
		if (has_same_cause(job, alert))
			causes_extend_claim(job->alerts, alert, job->claim);
		break;
	case PHASE_COVER:
		store_covers(job, alert);
		break;
	case PHASE_APPLY:
		if (job->passed_on_by)
			escalate_alert(job, alert);
		else
			acknowledge(job, alert, alert->doc.case_id, job->comment);
		break;
	default:
		if (alert_state_for(&alert->doc, job->request.by_customer) == ALERT_OPEN &&
			has_same_cause(job, alert) &&
			(!r->only_own || causes_claim_includes(job->alerts, alert, job->claim)))
			acknowledge(job, alert, alert->doc.case_id, NULL);
	}
}

/* ---- the phases */

static const struct id_list *list_of_phase(const struct acknowledgement *job)
{
	return job->phase == PHASE_CAUSES || job->phase == PHASE_COVER || job->phase == PHASE_APPLY
		       ? &job->chosen
		       : &job->open;
}

static size_t length_of_phase(const struct acknowledgement *job)
{
	if (job->phase == PHASE_NAMES)
		return json_array_size(job->request.alerts);
	return (job->phase == PHASE_CAUSES || job->phase == PHASE_COVER) && !job->request.causes
		       ? 0
		       : list_of_phase(job)->n;
}

/* Advances JOB. Returns NULL if the next alert has closed meanwhile. */
static struct open_alert *next_alert_of_phase(struct acknowledgement *job)
{
	size_t i = job->next++;
	struct open_alert *alert = NULL;

	if (job->phase == PHASE_NAMES) {
		const char *name = json_string_value(json_array_get(job->request.alerts, i));
		alert = name ? alert_find_current(job->alerts, name) : NULL;
		if (!alert || alert->doc.case_id)
			return alert;
		/*
		 * Without a case id, this is an incident whose alert has closed (episodes.h). The
		 * later phases could not find it, so acknowledge it now.
		 */
		if (!job->passed_on_by)
			acknowledge(job, alert, name, job->comment);
		return NULL;
	}
	HASH_FIND(hh_id, job->alerts->ids, &list_of_phase(job)->item[i], sizeof(struct id), alert);
	return alert;
}

static bool phase_visits_all_alerts(const struct acknowledgement *job)
{
	bool has_causes = json_object_size(job->causes) > 0;

	switch (job->phase) {
	case PHASE_SELECT:
		return job->request.selects != NULL;
	case PHASE_CLAIM:
		return has_causes && !job->request.only_own;
	case PHASE_SAME_CAUSE:
		return has_causes;
	default:
		return false;
	}
}

static void begin_next_phase(struct acknowledgement *job)
{
	job->phase++;
	job->next = job->open.n = 0;
	if (phase_visits_all_alerts(job))
		for (struct open_alert *alert = job->alerts->open; alert; alert = alert->hh.next)
			add_id(&job->open, &alert->doc.id);
}

static void job_finish(struct acknowledgement *job)
{
	const struct acknowledge_request request = job->request;
	const struct acknowledge_result result = {job->n, json_object_size(job->covers) > 0};

	job_free(job);
	if (request.done)
		request.done(request.arg, &result);
}

static bool job_step(void *arg)
{
	struct acknowledgement *job = arg;

	if (job->request.progress)
		job->request.progress(job->request.arg);
	if (job->next == length_of_phase(job)) {
		begin_next_phase(job);
		if (job->phase != PHASE_DONE)
			return true;
		job_finish(job);
		return false;
	}
	/*
	 * Pause for the store's backlog only in a large job, so that a small one finishes even if
	 * the store is unavailable.
	 */
	if (job->n >= ALERTS_BACKLOG_EVENTS && alerts_has_backlog(job->alerts)) {
		timer_set(&job->pause, BACKLOG_WAIT_MS);
		return false;
	}
	struct open_alert *alert = next_alert_of_phase(job);
	if (alert && !alert->dismissed)
		apply_phase(job, alert);
	return true;
}

static void job_resume(void *arg)
{
	struct acknowledgement *job = arg;

	task_start(&job->task, job->pause.loop, job_step, job);
}

struct acknowledgement *acknowledge_start(
	struct alerts *a, struct loop *loop, const struct acknowledge_request *request)
{
	struct acknowledgement *job = mem_alloc(sizeof(*job));

	job->alerts = a;
	job->request = *request;
	job->request.by = job->by = mem_strdup(request->by);
	job->request.comment = job->comment = mem_strdup(request->comment);
	job->request.passed_on_by = job->passed_on_by = mem_strdup(request->passed_on_by);
	json_incref(job->request.alerts);
	job->causes = json_object();
	job->covers = json_object();
	job->claim = json_pack(
		"{s:s, s:b, s:{}}", "by", job->by, "customer", request->by_customer, "recipients");
	DL_APPEND2(a->acknowledgements, job, prev, next_job);
	timer_init(&job->pause, loop, job_resume, job);
	job_resume(job);
	return job;
}

void acknowledge_detach(struct acknowledgement *job)
{
	if (!job)
		return;
	job->request.selects = NULL;
	job->request.progress = NULL;
	job->request.done = NULL;
}

void acknowledge_cancel_all(struct alerts *a)
{
	struct acknowledgement *job, *next;

	DL_FOREACH_SAFE2 (a->acknowledgements, job, next, next_job)
		job_free(job);
}
