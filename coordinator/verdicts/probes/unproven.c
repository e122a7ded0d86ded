// SPDX-License-Identifier: MIT
/*
 * Reports monitors with seats that do not count, because they have never reached the target
 * (proofs.h) or their probe's policy rejects it (unreachable.c). One alert lists all such monitors
 * of an organization. It has the kind `probe`, with a synthetic subject.
 */
#include "coordinator/verdicts/internal.h"

#include "coordinator/registry/shown.h"
#include "proto/alert_closing.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LISTED_MAX 100 /* monitors in the alert's list, to keep it small */
#define NAMED_MAX  5   /* monitors in its reason, to keep that one sentence */
#define REMEDY_TEXT                                                                                \
	"'regions' in the monitor, or 'allow' in probe.yml, or admit the probes at the target's firewall"
/*
 * A new region affects many monitors, one after the other. The alert waits until the list has been
 * unchanged for STEADY_MS, but at most WAIT_MAX_MS. Both trade delay against repeated updates.
 */
#define STEADY_MS   10000
#define WAIT_MAX_MS 300000

struct unproven_list {
	/*
	 * Listed monitors, and those whose unproven seats have not failed long enough to be listed.
	 */
	int n, n_pending;
	uint64_t sum;  /* the sum of the monitors' id hashes, to detect changes */
	json_t *names; /* NULL: none */
};

/* Exists while an organization has monitors with unproven seats, or an alert about them. */
struct unproven_report {
	char *organization;
	/* The list being built in this second's pass, and the last complete one. */
	struct unproven_list gathered, listed;
	bool has_alert;
	int n_reported; /* monitors last reported; 0: no report since startup */
	uint64_t reported_sum;
	int64_t changed_at_ms; /* when `listed` last changed */
	/* Since when `listed` has differed from the last report; 0: it does not. */
	int64_t due_since_ms;
	UT_hash_handle hh;
};

/* The synthetic subject of the organization's alert: a UUID that no probe has. */
static struct id subject_of(const char *organization)
{
	struct id id = {{0, 0, 0, 0, 0, 0, 0x70, 0, 0x80}};
	uint64_t hash = hash_text(organization);

	for (int i = 9; i < 16; i++, hash >>= 8)
		id.byte[i] = (uint8_t)hash;
	return id;
}

static struct unproven_report *report_of(struct verdicts *v, const char *organization)
{
	struct unproven_report *r;

	HASH_FIND_STR(v->proofs.reports, organization, r);
	if (r)
		return r;
	r = mem_alloc(sizeof(*r));
	r->organization = mem_strdup(organization);
	HASH_ADD_KEYPTR(hh, v->proofs.reports, r->organization, strlen(r->organization), r);
	return r;
}

static void report_free(struct verdicts *v, struct unproven_report *r)
{
	HASH_DEL(v->proofs.reports, r);
	json_decref(r->gathered.names);
	json_decref(r->listed.names);
	free(r->organization);
	free(r);
}

void unproven_clear(struct verdicts *v)
{
	struct unproven_report *r, *next;

	HASH_ITER (hh, v->proofs.reports, r, next)
		report_free(v, r);
}

bool unproven_restore(struct verdicts *v, const struct alert *alert)
{
	const char *organization = alert->organization ? alert->organization : ORGANIZATION_DEFAULT;

	if (!text_same(alert->reason.code, "probe.unproven"))
		return false;
	struct id subject = subject_of(organization);
	/* The ids differ if the organization was removed, which gives its alerts another owner. */
	if (id_equal(&subject, &alert->probe.id))
		report_of(v, organization)->has_alert = true;
	else
		alerts_withdraw(
			v->c->alerts, ALERT_PROBE, &alert->probe.id, CLOSED_MONITORS_CHANGED);
	return true;
}

int unproven_count(const struct verdicts *v)
{
	int n = 0;

	for (const struct unproven_report *r = v->proofs.reports; r; r = r->hh.next)
		n += r->listed.n;
	return n;
}

/* ---- the list */

/*
 * Returns the probe wd->unreachable[I] if its failure domain has lost its seat because of an
 * address policy; otherwise NULL.
 */
static const struct probe *probe_unseated_by_policy(const struct watched_monitor *wd, size_t i)
{
	const struct probe *probe =
		wd->refusal.is_known ? registry_probe_by_key(wd->v->c->registry, wd->unreachable[i])
				     : NULL;

	return probe && !proofs_has_seat(wd, probe) ? probe : NULL;
}

static bool has_lost_seat_to_policy(const struct watched_monitor *wd)
{
	for (size_t i = 0; i < wd->n_unreachable; i++)
		if (probe_unseated_by_policy(wd, i))
			return true;
	return false;
}

void unproven_gather(const struct watched_monitor *wd)
{
	const struct watch *w = wd->w;
	unsigned unproven = proof_all_seats_count(w) ? 0 : proof_seats_set_aside(w);
	bool is_listed = (unproven & wd->proofs.blocked) || has_lost_seat_to_policy(wd);

	if (!is_listed && (unproven == 0 || w->down))
		return;
	struct unproven_list *list =
		&report_of(wd->v, monitor_organization(&wd->entry->m))->gathered;
	if (!is_listed) {
		list->n_pending++;
		return;
	}
	if (!list->names)
		list->names = json_array();
	if (list->n++ < LISTED_MAX)
		json_array_append_new(list->names, json_string(shown_monitor(&wd->entry->m)->name));
	list->sum += id_hash(&wd->id);
}

/* ---- the alert */

/* Returns the alert's reason text, which the caller frees. */
static char *describe_unproven(const struct unproven_list *list)
{
	char *names = mem_strdup("");

	for (size_t i = 0; i < NAMED_MAX && i < json_array_size(list->names); i++)
		mem_append(&names, "%s%s", i > 0 ? ", " : "",
			json_string_value(json_array_get(list->names, i)));
	if (list->n > NAMED_MAX)
		mem_append(&names, ", ...");
	char *text = mem_printf(
		list->n == 1 ? SAY_UNPROVEN_ONE : SAY_UNPROVEN, list->n, names, REMEDY_TEXT);
	free(names);
	return text;
}

static void update_unproven_alert(struct verdicts *v, struct unproven_report *r)
{
	const struct id subject = subject_of(r->organization);
	int n = r->listed.n;
	char id[ID_TEXT_SIZE], *text = describe_unproven(&r->listed);
	json_t *synthetic_probe = json_pack("{s:s, s:s, s:s, s:s}", "id", id_format(&subject, id),
		"name", "several probes", "region", "*", "fault", "unproven");
	struct alert_facts facts = {
		.kind = ALERT_PROBE,
		.severity = SEVERITY_WARNING,
		.subject = subject,
		.organization =
			text_same(r->organization, ORGANIZATION_DEFAULT) ? NULL : r->organization,
		.probe = synthetic_probe,
		.reason_code = "probe.unproven",
		.reason_text = text,
		.started_wall_ms = r->has_alert ? UNSET : clock_to_wall_ms(r->due_since_ms),
		.monitors = r->listed.names,
	};

	if (n == 0)
		alerts_resolve(v->c->alerts, &facts);
	else if (!r->has_alert)
		(void)alerts_raise(v->c->alerts, &facts);
	else if (r->n_reported > 0 && n >= r->n_reported)
		alerts_change(v->c->alerts, &facts);
	else /* no notification for a shorter list, or for the first one after startup */
		alerts_refresh(v->c->alerts, &facts);
	json_decref(synthetic_probe);
	free(text);
	r->has_alert = n > 0;
	r->n_reported = n;
	r->reported_sum = r->listed.sum;
	r->due_since_ms = 0;
}

static void report_when_stable(
	struct verdicts *v, struct unproven_report *r, bool held, int64_t now_ms)
{
	if (r->gathered.sum != r->listed.sum)
		r->changed_at_ms = now_ms;
	json_decref(r->listed.names);
	r->listed = r->gathered;
	r->gathered = (struct unproven_list){0};
	if (held || (r->listed.n > 0 ? r->listed.sum == r->reported_sum : !r->has_alert)) {
		r->due_since_ms = 0;
		return;
	}
	if (r->due_since_ms == 0)
		r->due_since_ms = now_ms;
	if ((r->listed.n_pending == 0 && now_ms - r->changed_at_ms >= STEADY_MS) ||
		now_ms - r->due_since_ms >= WAIT_MAX_MS)
		update_unproven_alert(v, r);
}

void unproven_update_alerts(struct verdicts *v, bool held, int64_t now_ms)
{
	struct unproven_report *r, *next;

	HASH_ITER (hh, v->proofs.reports, r, next) {
		report_when_stable(v, r, held, now_ms);
		if (r->listed.n == 0 && !r->has_alert)
			report_free(v, r);
	}
}

/* ---- for `explain` */

/* Appends NAME to the list in *TEXT, and to NAMES. */
static void add_name(char **text, json_t *names, const char *name)
{
	char *more = mem_printf("%s%s%s", *text ? *text : "", *text ? ", " : "", name);

	free(*text);
	*text = more;
	json_array_append_new(names, json_string(name));
}

json_t *unproven_explain(const struct watched_monitor *wd)
{
	unsigned unproven = proof_seats_set_aside(wd->w);
	char *failing = NULL, *refusing = NULL;
	json_t *names = json_array(), *out = NULL;
	const struct probe *probe;

	for (int i = 0; i < wd->n_seated; i++)
		if (unproven >> wd->seats[i].seat & 1 &&
			(probe = verdicts_voter(wd->v, wd->seats[i].key)))
			add_name(&failing, names, probe->name);
	for (size_t i = 0; i < wd->n_unreachable; i++)
		if ((probe = probe_unseated_by_policy(wd, i)))
			add_name(&refusing, names, probe->name);
	if (failing || refusing)
		out = json_pack("{s:O, s:o}", "probes", names, "words",
			json_sprintf("%s%s%s%sset " REMEDY_TEXT, failing ? failing : "",
				failing ? ": not counted before a first response of the target; "
					: "",
				refusing ? refusing : "",
				refusing
					? ": no seat, because the probe's policy refuses the target; "
					: ""));
	json_decref(names);
	free(failing);
	free(refusing);
	return out;
}
