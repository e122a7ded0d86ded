// SPDX-License-Identifier: MIT
#include "coordinator/jobs/internal.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/registry/reporting/former.h"
#include "coordinator/registry/shown.h"
#include "coordinator/verdicts/heartbeats/dismissal.h"
#include "coordinator/verdicts/heartbeats/job_alert.h"
#include "coordinator/verdicts/verdicts.h"
#include "proto/base/clock.h"
#include "proto/base/leaky_bucket.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/rand.h"
#include "proto/base/tick.h"

#include <stdlib.h>
#include <string.h>

#define SESSION_MS 1000
#define STILL_MS   5000  /* this machine stood still, or its clock was changed */
#define AGAIN_MS   60000 /* as often a probe would look */
#define SPREAD_MS  5000  /* over which all of them are first told after a start */
/* One report a second, and this many at once. */
#define REPORT_MS   1000
#define REPORTS_MAX 30

static struct heartbeat *find(const struct jobs *jobs, const struct id *monitor)
{
	struct heartbeat *h;

	HASH_FIND(hh, jobs->all, monitor, sizeof(*monitor), h);
	return h;
}

/* ---- time */

/* Notices when reports may have been lost. */
static void look_at_ourselves(struct jobs *jobs)
{
	int64_t now_wall_ms = clock_wall_ms(), passed_ms = now_wall_ms - jobs->seen_wall_ms;
	bool blind = verdicts_most_probes_are_silent(jobs->c->verdicts);

	jobs->seen_wall_ms = now_wall_ms;
	if (blind || jobs->blind || passed_ms > STILL_MS || passed_ms < -SESSION_MS)
		jobs->away_wall_ms = now_wall_ms;
	jobs->blind = blind;
}

static void session(void *arg)
{
	struct jobs *jobs = arg;

	look_at_ourselves(jobs);
	tick_set(&jobs->session, SESSION_MS);
}

static void save(struct heartbeat *h, store_done_fn done, void *arg)
{
	struct store_batch *b = store_batch_new(h->jobs->c->store);
	json_t *doc = schema_encode(&stored_job_schema, SCHEMA_WIRE, &h->record);

	store_put_new(b, STORE_JOB, &h->id, "", doc);
	store_submit(h->jobs->c->store, b, STORE_EVENTUALLY, done, arg);
}

/* Sets the timer for the next thing that happens to H without a report, but to MAX_MS at most. */
static void plan(struct heartbeat *h, int64_t max_ms)
{
	const struct heartbeat_job *job = &h->record.job;
	int64_t closed_wall_ms = dismissal_wall_ms(h->jobs->c->alerts, &h->id);

	if (closed_wall_ms == UNSET) /* an open alert may be closed before the timer fires */
		closed_wall_ms = clock_wall_ms();
	int64_t at_wall_ms = job->state > JOB_UP
				     ? job_next_failure(job, &h->schedule, closed_wall_ms)
				     : job_next_change(job, &h->schedule);
	int64_t left_ms = at_wall_ms - clock_wall_ms();

	if (h->news)
		left_ms = 1;
	timer_set(&h->timer, left_ms < 0 ? 0 : left_ms < max_ms ? left_ms : max_ms);
}

/* Closing an alert by hand covers the failures until then, but not the next one. */
static void follow_dismissal(struct heartbeat *h)
{
	int64_t closed_wall_ms = dismissal_wall_ms(h->jobs->c->alerts, &h->id);

	if (closed_wall_ms == UNSET ||
		!job_fail_again(&h->record.job, &h->schedule, closed_wall_ms, clock_wall_ms()))
		return;
	if (h->record.job.state != JOB_FAILED) { /* a reported failure is stored already */
		h->news = true;
		save(h, NULL, NULL);
	}
	dismissal_end(h->jobs->c->verdicts, &h->id);
}

/* Two findings within a millisecond would have no order: the later one waits in plan(). */
static void tell(struct heartbeat *h)
{
	int64_t now_ms = clock_now_ms();

	follow_dismissal(h);
	if (now_ms <= h->said_at_ms)
		return;
	int before = h->record.job.state;
	const struct failure_review review = failures_review(h);
	if (review.changed)
		save(h, NULL, NULL);
	if (h->record.job.state == JOB_NEW)
		return;
	h->news |= h->record.job.state != before;
	h->said_at_ms = now_ms;
	finding_tell(h);
	job_alert_update(
		h->jobs->c->verdicts, &h->id, job_is_excused(&h->record.job), review.informs);
	h->news = false;
}

static void tick(void *arg)
{
	struct heartbeat *h = arg;
	struct jobs *jobs = h->jobs;
	struct heartbeat_job *job = &h->record.job;
	int before = job->state;
	bool changed = false;

	look_at_ourselves(jobs);
	if (h->excused_wall_ms < jobs->away_wall_ms)
		changed = job_resume(job, &h->schedule, jobs->away_wall_ms);
	h->excused_wall_ms = jobs->away_wall_ms;
	changed |= failures_extend_excuse(h);
	changed |= job_tick(job, &h->schedule, clock_wall_ms());
	if (changed)
		save(h, NULL, NULL);
	h->news |= job->state != before;
	tell(h);
	plan(h, AGAIN_MS);
}

/* ---- heartbeats come and go */

static void index_token(struct heartbeat *h)
{
	HASH_ADD_KEYPTR(hh_token, h->jobs->by_token, h->record.token, strlen(h->record.token), h);
}

static char *make_token(void)
{
	char token[JOB_TOKEN_SIZE];

	rand_hex(token, JOB_TOKEN_BYTES);
	return mem_strdup(token);
}

static struct heartbeat *heartbeat_new(struct jobs *jobs, const struct id *monitor)
{
	struct heartbeat *h = mem_alloc(sizeof(*h));

	h->jobs = jobs;
	h->id = *monitor;
	timer_init(&h->timer, jobs->c->loop, tick, h);
	HASH_ADD(hh, jobs->all, id, sizeof(h->id), h);
	return h;
}

static void heartbeat_free(struct heartbeat *h)
{
	HASH_DELETE(hh, h->jobs->all, h);
	HASH_DELETE(hh_token, h->jobs->by_token, h);
	timer_clear(&h->timer);
	schedule_close(&h->schedule);
	schema_clear(&stored_job_schema, &h->record);
	free(h);
}

static void heartbeat_remove(struct heartbeat *h)
{
	struct store_batch *b = store_batch_new(h->jobs->c->store);

	store_remove(b, STORE_JOB, &h->id);
	store_submit(h->jobs->c->store, b, STORE_EVENTUALLY, NULL, NULL);
	heartbeat_free(h);
}

static void set_schedule(struct heartbeat *h, const struct monitor *m)
{
	const struct organization *o = registry_organization(h->jobs->c->registry, m->organization);

	schedule_close(&h->schedule);
	schedule_open(&h->schedule, m, o ? o->time_zone : NULL);
}

/* The job of a moved monitor keeps its URL and its schedule. Its former heartbeat is about to be
 * removed. */
static void follow_move(struct heartbeat *h, const struct registered *entry)
{
	struct heartbeat *from;
	struct id id;

	if (!tenures_former_id(entry, &id) || !(from = find(h->jobs, &id)))
		return;
	char *token = from->record.token;

	HASH_DELETE(hh_token, h->jobs->by_token, from);
	from->record.token = h->record.token;
	index_token(from);
	h->record.token = token;
	h->record.job = from->record.job;
}

static void monitor_changed(struct jobs *jobs, const struct registered *entry)
{
	struct heartbeat *h = find(jobs, &entry->m.id);
	bool checked = registry_is_checked(entry);

	if (!check_traits(entry->m.type)->witnessed) {
		if (h)
			heartbeat_remove(h);
		return;
	}
	if (!h) {
		h = heartbeat_new(jobs, &entry->m.id);
		h->record.token = make_token();
		job_init(&h->record.job, clock_wall_ms());
		h->record.known_failure = h->record.informed_wall_ms = UNSET;
		follow_move(h, entry);
		index_token(h);
		save(h, NULL, NULL);
	}
	set_schedule(h, &entry->m);
	/* While its monitor was paused, the job may have been, too; and a new schedule is not about
	 * the past. */
	if (((checked && !h->checked) || entry->m.revision != h->revision) &&
		job_excuse(&h->record.job, &h->schedule, clock_wall_ms()))
		save(h, NULL, NULL);
	h->revision = entry->m.revision;
	h->checked = checked;
	if (checked)
		timer_set(&h->timer, 0);
	else
		timer_stop(&h->timer);
}

/* The time zone of ORGANIZATION may have changed. A new schedule is not about the past. */
static void organization_changed(struct jobs *jobs, const struct organization *organization)
{
	for (struct heartbeat *h = jobs->all; h; h = h->hh.next) {
		const struct registered *entry = registry_monitor(jobs->c->registry, &h->id);
		if (!entry || strcmp(entry->m.organization, organization->name) != 0)
			continue;
		int64_t due_wall_ms = job_due(&h->record.job, &h->schedule);
		set_schedule(h, &entry->m);
		if (job_due(&h->record.job, &h->schedule) == due_wall_ms)
			continue;
		if (job_excuse(&h->record.job, &h->schedule, clock_wall_ms()))
			save(h, NULL, NULL);
		if (h->checked)
			timer_set(&h->timer, 0);
	}
}

static void on_registry(void *arg, enum registry_change change, void *object)
{
	struct jobs *jobs = arg;
	struct heartbeat *h;

	if (change == CHANGED_MONITOR)
		monitor_changed(jobs, object);
	if (change == CHANGED_ORGANIZATION)
		organization_changed(jobs, object);
	if (change == REMOVED_MONITOR && (h = find(jobs, &((struct registered *)object)->m.id)))
		heartbeat_remove(h);
}

/* ---- start and end */

static void load(void *arg, const struct id *id, const json_t *document)
{
	struct jobs *jobs = arg;
	const struct registered *entry = registry_monitor(jobs->c->registry, id);
	struct problems problems = {0};
	struct stored_job record;
	struct heartbeat *h;

	if (!entry || !check_traits(entry->m.type)->witnessed)
		return;
	if (schema_decode(&stored_job_schema, SCHEMA_WIRE, document, &record, &problems) == -1) {
		log_error("heartbeat.unreadable name=%s member=%s error=%s",
			log_quote(shown_monitor(&entry->m)->name), log_quote(problems.item[0].path),
			log_quote(problems.item[0].message));
		schema_clear(&stored_job_schema, &record);
		return;
	}
	h = heartbeat_new(jobs, id);
	h->record = record;
	h->revision = entry->m.revision;
	h->checked = registry_is_checked(entry);
	index_token(h);
}

/* An outage that was reported from memory has an alert, but the record of its job is from before.
 * Only a report may end it. */
static void follow_alert(struct heartbeat *h)
{
	const struct alerts *alerts = h->jobs->c->alerts;
	const char *case_id = alerts_case(alerts, ALERT_DOWN, &h->id);
	const struct alert *alert = case_id ? alerts_get(alerts, case_id) : NULL;
	struct heartbeat_job *job = &h->record.job;

	if (alert && job->state <= JOB_UP && alert->opened_wall_ms > job->ended_wall_ms) {
		if (text_same(alert->reason.code, reason_code(REASON_HEARTBEAT_FAILED))) {
			job->state = JOB_FAILED;
			job->exit_status = job->ran_ms = UNSET;
		} else {
			job->state = job->running ? JOB_TOO_LONG : JOB_MISSING;
		}
		save(h, NULL, NULL);
	}
}

/* Follows the loading: heartbeats without a record get one. */
static void start_all(struct jobs *jobs)
{
	const struct registered *entry = NULL;
	struct heartbeat *h;

	while ((entry = registry_follow_monitor(jobs->c->registry, entry))) {
		if (!check_traits(entry->m.type)->witnessed)
			continue;
		monitor_changed(jobs, entry);
		h = find(jobs, &entry->m.id);
		if (!h->checked)
			continue;
		follow_alert(h);
		if (job_resume(&h->record.job, &h->schedule, jobs->away_wall_ms))
			save(h, NULL, NULL);
		h->excused_wall_ms = jobs->away_wall_ms;
		plan(h, (int64_t)rand_below(SPREAD_MS));
	}
}

struct jobs *jobs_new(struct coordinator *c)
{
	struct jobs *jobs = mem_alloc(sizeof(*jobs));

	jobs->c = c;
	jobs->boot = id_new();
	jobs->seen_wall_ms = jobs->away_wall_ms = clock_wall_ms();
	timer_init(&jobs->session, c->loop, session, jobs);
	if (store_each(c->store, STORE_JOB, load, jobs) == -1) {
		jobs_free(jobs);
		return NULL;
	}
	start_all(jobs);
	registry_listen(c->registry, on_registry, jobs);
	tick_set(&jobs->session, SESSION_MS);
	return jobs;
}

void jobs_free(struct jobs *jobs)
{
	struct heartbeat *h, *next;

	HASH_ITER (hh, jobs->all, h, next)
		heartbeat_free(h);
	timer_clear(&jobs->session);
	free(jobs);
}

/* ---- reports */

static void take(struct heartbeat *h, const struct job_report *report)
{
	char *output = report->output ? output_keep(report->output, report->output_bytes) : NULL;
	struct heartbeat_job *job = &h->record.job;
	bool ends = !report->output_only && report->event != JOB_STARTED;

	if (output || (ends && !h->fresh_output)) {
		free(h->record.output);
		h->record.output = output;
	}
	h->fresh_output = !ends && (output || h->fresh_output);
	if (!report->output_only)
		job_take(job, &h->schedule, report->event, report->exit_status, clock_wall_ms());
}

enum job_answer jobs_report(
	struct jobs *jobs, const struct job_report *report, store_done_fn done, void *arg)
{
	struct heartbeat *h;

	HASH_FIND(hh_token, jobs->by_token, report->token, strlen(report->token), h);
	if (!h)
		return JOB_UNKNOWN;
	if (!leaky_bucket_admit(
		    report->output_only ? &h->output_allowance_full_ms : &h->allowance_full_ms,
		    clock_now_ms(), REPORTS_MAX, REPORT_MS))
		return JOB_TOO_OFTEN;
	take(h, report);
	save(h, done, arg);
	if (!h->checked)
		return JOB_TAKEN;
	h->news |= !report->output_only && report->event != JOB_STARTED;
	if (h->news)
		tell(h);
	plan(h, AGAIN_MS);
	return JOB_TAKEN;
}

int jobs_renew(struct jobs *jobs, const struct id *monitor, store_done_fn done, void *arg)
{
	struct heartbeat *h = find(jobs, monitor);

	if (!h)
		return -1;
	HASH_DELETE(hh_token, jobs->by_token, h);
	free(h->record.token);
	h->record.token = make_token();
	index_token(h);
	save(h, done, arg);
	return 0;
}
