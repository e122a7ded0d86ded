// SPDX-License-Identifier: MIT
/*
 * Writes an alert's document, the object that the API, the stream and all channels show, from the
 * facts of a change.
 */
#include "coordinator/alerts/internal.h"

#include "coordinator/alerts/causes.h"
#include "coordinator/explain/alert_paths.h"
#include "coordinator/explain/json.h"
#include "coordinator/messages/outage_facts.h"
#include "coordinator/registry/shown.h"
#include "proto/base/clock.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "quorate/monitor.h"
#include "quorate/reason.h"

#include <stdlib.h>
#include <string.h>

/* The most entries in "superseded" (see identity_of()). The limit keeps notifications small. */
#define SUPERSEDED_MAX 16
/*
 * The smallest difference that counts as a step of the wall clock. A smaller one may be a delay
 * between reading the two clocks.
 */
#define CLOCK_STEP_MS 5000

/* Replaces PART, which SCHEMA describes, unless VALUE is NULL. */
static void set_part(const struct schema *schema, void *part, const json_t *value)
{
	struct problems problems;

	if (!value)
		return;
	problems.n = problems.total = 0;
	schema_release(schema, part);
	ensure(schema_decode(schema, SCHEMA_WIRE, value, part, &problems) == 0);
}

/*
 * Whether OLD, which an earlier release has put into an open alert with a key, is now shown as
 * SHOWN. Such a text stays, because Alertmanager identifies the alert by it.
 */
static bool is_now_shown_as(
	const struct alerts *a, const struct id *id, const char *old, const char *shown)
{
	const struct registered *entry = a->registry ? registry_monitor(a->registry, id) : NULL;

	if (!old || !shown || !entry || !entry->m.shown || strcmp(old, shown) == 0)
		return false;
	char *hidden = shown_finding(a->registry, &entry->m, old);
	bool same = hidden && strncmp(hidden, shown, strlen(hidden)) == 0 &&
		    (!shown[strlen(hidden)] || shown[strlen(hidden)] == ' '); /* before the id */

	free(hidden);
	return same;
}

/* The monitor of F, which may be NULL, for DOC; a new reference. */
static json_t *monitor_of(
	const struct alerts *a, const struct alert *doc, const struct alert_facts *f)
{
	const char *const members[][2] = {
		{"name", doc->monitor.name}, {"target", doc->monitor.target}};
	json_t *out = json_copy((json_t *)(uintptr_t)f->monitor);

	for (size_t i = 0; i < ARRAY_LEN(members); i++)
		if (is_now_shown_as(a, &f->subject, members[i][1], member_text(out, members[i][0])))
			json_object_set_new(out, members[i][0], json_string(members[i][1]));
	return out;
}

static bool part_equals(const struct schema *schema, const void *part, const json_t *value)
{
	json_t *present = schema_encode(schema, SCHEMA_WIRE, part);
	bool same = json_equal(present, value);

	json_decref(present);
	return same;
}

static void set_block(struct json_block *block, const json_t *value)
{
	if (value)
		json_block_set(block, value);
}

static void set_optional_block(struct json_block *block, const json_t *value)
{
	if (value)
		json_block_set(
			block, json_object_size(value) + json_array_size(value) > 0 ? value : NULL);
}

static void set_diagnosis(struct alert *doc, const struct alert_facts *f)
{
	set_optional_block(&doc->regions, f->regions);
	set_optional_block(&doc->changes, f->changes);
}

/* Another error page can have the same status, and so the same reason. NOW may be NULL. */
static void update_page(struct alert *doc, const json_t *now)
{
	static const char *const members[] = {
		"title", "body_excerpt", "excerpt_public", "response_headers"};
	json_t *observed = now ? json_block_load(&doc->observed) : NULL;
	const char *before = member_text_or_empty(observed, "title");

	if (observed && strcmp(before, member_text_or_empty(now, "title")) != 0) {
		for (size_t i = 0; i < ARRAY_LEN(members); i++)
			if (json_object_set(
				    observed, members[i], json_object_get(now, members[i])) != 0)
				json_object_del(observed, members[i]);
		json_block_set(&doc->observed, observed);
	}
	json_decref(observed);
}

static void set_reason(struct alert_reason *out, const char *code, const char *text, bool blocked)
{
	enum reason reason = reason_find(code);
	bool is_check_reason = reason != REASON_COUNT;

	mem_set(&out->code, code);
	mem_set(&out->text, text);
	out->blocked = blocked;
	mem_set(&out->class, is_check_reason ? reason_class_names[reason_class(reason)] : NULL);
	mem_set(&out->ja, is_check_reason ? reason_text_ja(reason) : NULL);
	json_block_set(&out->others, NULL);
}

static void take_reason(struct alert_reason *out, const struct alert_facts *f)
{
	bool has_status = reason_find(f->reason_code) == REASON_HTTP_STATUS;

	set_reason(out, f->reason_code, f->reason_text, f->blocked);
	out->status = has_status ? value_int(f->observed, "status", 0) : 0;
	out->packet_loss = f->packet_loss;
}

static bool has_new_reason(const struct alert *doc, const struct alert_facts *f)
{
	if (!f->reason_code)
		return false;
	return !text_same(f->reason_code, doc->reason.code) ||
	       !text_same(f->reason_text, doc->reason.text) || f->blocked != doc->reason.blocked ||
	       f->unconfirmed != doc->reason.unconfirmed;
}

/* ---- earlier states of the alert */

/* Returns OBJECT, or releases it and returns NULL if it is empty. */
static json_t *null_if_empty(json_t *object)
{
	if (json_object_size(object) > 0)
		return object;
	json_decref(object);
	return NULL;
}

/*
 * The fields of DOC by which a receiver such as Alertmanager may identify the alert; a new
 * reference.
 */
static json_t *identity_of(const struct alert *doc)
{
	const struct alert_monitor *m = &doc->monitor;

	return json_pack("{s:s, s:s, s:s*, s:o?, s:o*, s:o*, s:o*}", "kind",
		alert_kind_names[doc->kind], "severity", severity_names[doc->severity],
		"organization", doc->organization, "labels", json_block_load(&doc->labels),
		"monitor",
		null_if_empty(json_pack("{s:s*, s:s*, s:s*}", "name", m->name, "target", m->target,
			"service", m->service)),
		"probe",
		null_if_empty(json_pack(
			"{s:s*, s:s*}", "name", doc->probe.name, "region", doc->probe.region)),
		"objective", null_if_empty(json_pack("{s:s*}", "name", doc->objective.name)));
}

static bool has_identity(json_t *entry, const json_t *identity)
{
	json_t *own = json_copy(entry);

	json_object_del(own, "until");
	bool same = json_equal(own, identity);
	json_decref(own);
	return same;
}

/* Appends BEFORE to the list "superseded" if DOC has another identity now. */
static void record_superseded(struct alert *doc, json_t *before)
{
	json_t *now = identity_of(doc), *earlier;
	bool same = json_equal(now, before);
	size_t i;

	json_decref(now);
	if (same)
		return;
	json_t *old = json_block_load(&doc->superseded), *list = json_array();
	json_array_foreach (old, i, earlier)
		if (!has_identity(earlier, before))
			json_array_append(list, earlier);
	json_decref(old);
	if (json_array_size(list) >= SUPERSEDED_MAX)
		json_array_remove(list, 0);
	json_object_set_new(before, "until", json_time(clock_wall_ms()));
	json_array_append(list, before);
	json_block_take(&doc->superseded, list);
}

/*
 * Saves the state at the opening in doc->opening, once. The alert's timeline needs only who voted
 * what, so the details of the checks are omitted.
 */
static void record_opening(struct alert *doc)
{
	static const char *const kept[] = {"probe", "region", "seat", "verdict", "reason", "at",
		"age_ms", "fate", "why", "second_opinion", NULL};
	struct alert_opening *o = &doc->opening;
	size_t i;

	if (o->wall_ms != UNSET)
		return;
	o->wall_ms = doc->opened_wall_ms;
	o->kind = doc->kind;
	o->severity = doc->severity;
	if (doc->reason.code)
		set_reason(&o->reason, doc->reason.code, doc->reason.text, doc->reason.blocked);
	o->reason.status = doc->reason.status;
	o->reason.packet_loss = doc->reason.packet_loss;
	o->reason.unconfirmed = doc->reason.unconfirmed;
	mem_set(&o->reason.pattern, doc->reason.pattern);
	json_block_copy(&o->quorum, &doc->quorum);
	json_t *votes = json_block_load(&doc->votes), *trimmed = json_array(), *vote;
	json_array_foreach (votes, i, vote)
		json_array_append_new(trimmed, json_pick(vote, kept));
	json_decref(votes);
	json_block_take(&o->votes, trimmed);
}

/* ---- the current state */

/*
 * Whether F moves the start time of the alert. A new severity does not, and for most kinds neither
 * does a new reason.
 */
static bool resets_start_time(const struct alert *doc, const struct alert_facts *f)
{
	return f->kind != doc->kind || (alert_traits(f->kind)->cause_is_reason && f->reason_code &&
					       !text_same(f->reason_code, doc->reason.code));
}

/*
 * The wall-clock time of the boot. The boot clock, unlike the monotonic clock, runs during a system
 * suspend, so a suspend is not mistaken for a clock step.
 */
static int64_t booted_wall_ms(void)
{
	return clock_wall_ms() - clock_boot_ms();
}

void alert_adjust_for_clock_step(struct open_alert *alert)
{
	struct alert *doc = &alert->doc;
	int64_t *const times[] = {&doc->started_wall_ms, &doc->opened_wall_ms,
		&doc->opening.wall_ms, &doc->down_since_wall_ms};
	int64_t step_ms = booted_wall_ms() - alert->booted_wall_ms;

	if (alert->booted_wall_ms == 0 || llabs(step_ms) < CLOCK_STEP_MS)
		return;
	alert->booted_wall_ms += step_ms;
	for (size_t i = 0; i < ARRAY_LEN(times); i++)
		if (*times[i] != UNSET)
			*times[i] += step_ms;
}

void alert_fill_document(struct alerts *a, struct open_alert *alert, const struct alert_facts *f)
{
	struct alert *doc = &alert->doc;
	json_t *before = doc->opened_wall_ms != UNSET ? identity_of(doc) : NULL;

	alert_adjust_for_clock_step(alert);
	if (f->started_wall_ms != UNSET && (!before || resets_start_time(doc, f)))
		doc->started_wall_ms = f->started_wall_ms;
	doc->severity = f->severity;
	doc->kind = f->kind;
	json_t *monitor = monitor_of(a, doc, f);
	set_part(&alert_monitor_schema, &doc->monitor, monitor);
	json_decref(monitor);
	set_part(&alert_probe_schema, &doc->probe, f->probe);
	set_part(&alert_objective_schema, &doc->objective, f->objective);
	set_part(&alert_certificate_schema, &doc->certificate, f->certificate);
	if (f->reason_code) {
		take_reason(&doc->reason, f);
		doc->reason.unconfirmed = f->unconfirmed;
		mem_set(&doc->reason.pattern, f->pattern);
	}
	if (!before) {
		doc->opened_wall_ms = clock_wall_ms();
		alert->booted_wall_ms = booted_wall_ms();
		doc->held_ms = f->held_ms;
	}
	set_block(&doc->observed, f->observed);
	causes_index_by_host(a, alert);
	set_block(&doc->quorum, f->quorum);
	set_block(&doc->labels, f->labels);
	set_block(&doc->monitors, f->monitors);
	set_block(&doc->votes, f->votes);
	set_diagnosis(doc, f);
	if (doc->paths.text) /* the new reason may name a router */
		(void)json_block_take(&doc->paths, alert_paths_load(doc));
	if (!doc->votes.text) /* an alert about a probe has no votes */
		json_block_take(&doc->votes, json_array());
	free(doc->url);
	doc->url = mem_printf("%s/alerts/%s", a->url, doc->case_id);
	if (before)
		record_superseded(doc, before);
	json_decref(before);
}

/* An outage is critical even while its severity is unknown. */
static bool is_critical(const struct alert *doc)
{
	return doc->severity == SEVERITY_CRITICAL ||
	       alert_traits(doc->kind)->relation == RELATION_OUTAGE;
}

void alert_change_document(struct alerts *a, struct open_alert *alert, const struct alert_facts *f)
{
	struct alert *doc = &alert->doc;
	bool was_critical = is_critical(doc), was_unconfirmed = doc->reason.unconfirmed;

	record_opening(doc);
	doc->changed_wall_ms = clock_wall_ms();
	alert_fill_document(a, alert, f);
	if (is_critical(doc) != was_critical)
		alert->got_worse = !was_critical;
	if (was_unconfirmed && !doc->reason.unconfirmed)
		alert->got_worse = true;
}

void alert_rename_monitor(
	const struct alerts *a, struct open_alert *alert, const struct alert_condition *c)
{
	struct alert *doc = &alert->doc;

	if (!c->name || !doc->monitor.name)
		return;
	mem_set(&doc->monitor.memo, c->memo);
	if (strcmp(doc->monitor.name, c->name) == 0 ||
		is_now_shown_as(a, &alert->subject, doc->monitor.name, c->name))
		return;
	json_t *before = identity_of(doc);

	mem_set(&doc->monitor.name, c->name);
	record_superseded(doc, before);
	json_decref(before);
}

static bool has_same_monitor(
	const struct alerts *a, const struct alert *doc, const struct alert_facts *f)
{
	json_t *monitor = monitor_of(a, doc, f);
	bool same = part_equals(&alert_monitor_schema, &doc->monitor, monitor);

	json_decref(monitor);
	return same;
}

/*
 * Applies F to its open alert if the reason, the monitor or the recheck status has changed. Returns
 * that alert, or NULL if nothing has changed.
 */
static struct open_alert *update_evidence(struct alerts *a, const struct alert_facts *f)
{
	struct open_alert *alert = alert_find(a->open, f->kind, &f->subject);
	bool recheck_timed_out = json_object_get(f->quorum, RECHECK_TIMED_OUT) != NULL;

	/* The next message has to be true, but these members do not make the alert a changed
	 * one. */
	if (alert) {
		set_diagnosis(&alert->doc, f);
		update_page(&alert->doc, f->observed);
	}
	if (!alert || (!has_new_reason(&alert->doc, f) &&
			      recheck_timed_out == outage_facts_is_unchecked(&alert->doc) &&
			      has_same_monitor(a, &alert->doc, f)))
		return NULL;
	alert_change_document(a, alert, f);
	alert->fingerprint = 0; /* force a planner run: routes can match on the reason */
	return alert;
}

void alerts_update_evidence(struct alerts *a, const struct alert_facts *f)
{
	(void)update_evidence(a, f);
}

void alerts_update_evidence_and_save(struct alerts *a, const struct alert_facts *f)
{
	struct open_alert *alert = update_evidence(a, f);

	if (alert)
		alert_save(a, alert);
}

static struct open_alert *find_certificate_alert(const struct alerts *a, const struct id *subject)
{
	struct open_alert *alert = alert_find(a->open, ALERT_CERTIFICATE, subject);

	return alert ? alert : alert_find(a->dismissed, ALERT_CERTIFICATE, subject);
}

const struct alert_certificate *alerts_certificate(const struct alerts *a, const struct id *subject)
{
	const struct open_alert *alert = find_certificate_alert(a, subject);

	return alert ? &alert->doc.certificate : NULL;
}

void alerts_set_certificate(struct alerts *a, const struct id *subject, const json_t *certificate)
{
	struct open_alert *alert = find_certificate_alert(a, subject);

	if (!alert)
		return;
	set_part(&alert_certificate_schema, &alert->doc.certificate, certificate);
	alert_save(a, alert);
}

bool alert_refresh_document(struct open_alert *alert, const struct alert_facts *f)
{
	struct alert *doc = &alert->doc;

	if (!has_new_reason(doc, f) &&
		part_equals(&alert_objective_schema, &doc->objective, f->objective))
		return false;
	record_opening(doc);
	take_reason(&doc->reason, f);
	set_part(&alert_objective_schema, &doc->objective, f->objective);
	set_block(&doc->monitors, f->monitors);
	return true;
}
