// SPDX-License-Identifier: MIT
/*
 * Describes quarantines for users, and stores them across restarts, so that a probe stays
 * quarantined until it agrees again. Only active quarantines are stored, with their evidence.
 */
#include "coordinator/explain/json.h"
#include "coordinator/verdicts/internal.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"
#include "quorate/sentence.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NAMED_MAX    3  /* organizations named in an alert, to keep it short */
#define NETWORK_SIZE 17 /* 64 bits in hexadecimal, and a terminator */

/* ---- descriptions */

bool verdicts_quarantined(const struct verdicts *v, uint32_t probe_key)
{
	const struct probe_record *s = verdicts_probe_record(v, probe_key);

	return s && s->quarantine && s->quarantine->everywhere_since_ms != 0;
}

bool quarantine_is_active(const struct probe_record *s)
{
	const struct quarantine_case *q = s->quarantine;

	for (size_t i = 0; q && i < q->n; i++)
		if (q->cases[i].own_since_ms)
			return true;
	return q && q->everywhere_since_ms;
}

void quarantine_scope_text(
	const struct verdicts *v, const struct probe_record *s, char *text, size_t text_size)
{
	static const char end[] = " until it agrees again (where there are four seats or more)";
	const struct quarantine_case *q = s->quarantine;
	int named = 0;
	size_t used;

	text[0] = '\0';
	if (!quarantine_is_active(s))
		return;
	used = (size_t)snprintf(text, text_size, SAY_QUARANTINED);
	for (size_t i = 0; !q->everywhere_since_ms && i < q->n; i++) {
		const char *name = quarantine_organization_name(v, q->cases[i].organization);
		if (!q->cases[i].own_since_ms || named > NAMED_MAX || used >= text_size)
			continue;
		used += (size_t)snprintf(text + used, text_size - used, "%s%s",
			named == 0 ? " for monitors of " : ", ",
			named == NAMED_MAX ? "others"
			: name             ? name
					   : "?");
		named++;
	}
	if (used < text_size)
		snprintf(text + used, text_size - used, "%s", end);
}

/* Describes how the quarantine of voter I affects this monitor. */
static const char *quarantine_effect_text(const struct watched_monitor *wd, int i)
{
	switch (wd->w->voter[i].excluded) {
	case EXCLUDED_REPLACED:
		return "its votes do not count until it agrees again, and another probe has its seat meanwhile";
	case EXCLUDED_QUARANTINE:
		return "its votes do not count until it agrees again";
	default:
		return wd->n_seats < 4
			       ? "its votes still count here: with fewer than four seats, none can be excluded"
			       : "its votes still count here: only one seat is excluded at a time";
	}
}

/* Describes one voter in quarantine. The numbers in the probe's alert are left out here, because
 * they include other organizations. */
static json_t *explain_quarantined_voter(const struct watched_monitor *wd, int i,
	const struct probe *probe, const struct probe_record *s, int64_t since_ms)
{
	enum exclusion excluded = wd->w->voter[i].excluded;
	const char *what = s->facts.dissents > 0 ? "contradicts the quorum"
						 : "recently contradicted the quorum";

	return json_pack("{s:s, s:s, s:o, s:b, s:b, s:o}", "probe", probe->name, "region",
		probe->region, "since", json_time(clock_to_wall_ms(since_ms)), "set_aside",
		excluded != EXCLUDED_NOT, "replaced", excluded == EXCLUDED_REPLACED, "words",
		json_sprintf("%s (%s) %s: %s", probe->name, probe->region, what,
			quarantine_effect_text(wd, i)));
}

json_t *quarantine_explain(const struct watched_monitor *wd)
{
	const struct monitor *m = &registry_monitor(wd->v->c->registry, &wd->id)->m;
	json_t *out = json_array();

	for (int i = 0; i < wd->w->n_voters; i++) {
		uint32_t key = wd->w->voter[i].key;
		const struct probe *probe = registry_probe_by_key(wd->v->c->registry, key);
		const struct probe_record *s = verdicts_probe_record(wd->v, key);
		int64_t since_ms = quarantine_since(s, m);
		if (probe && since_ms != 0 && probe_health_exclusion(wd->v, key) == EXCLUDED_NOT)
			json_array_append_new(
				out, explain_quarantined_voter(wd, i, probe, s, since_ms));
	}
	return out;
}

/* ---- storage */

static json_t *since_json(int64_t at_ms)
{
	return at_ms ? json_time(clock_to_wall_ms(at_ms)) : json_null();
}

static json_t *case_json(const struct organization_case *c, const char *organization)
{
	char network[NETWORK_SIZE];

	snprintf(network, sizeof(network), "%016" PRIx64, c->network);
	return json_pack("{s:s, s:s, s:b, s:b, s:o}", "organization", organization, "network",
		network, "accuses", c->disputes.on, "wide", c->wide.on, "own_since",
		since_json(c->own_since_ms));
}

static json_t *quarantine_json(const struct verdicts *v, const struct quarantine_case *q)
{
	json_t *cases = json_array();

	for (size_t i = 0; i < q->n; i++) {
		const char *name = quarantine_organization_name(v, q->cases[i].organization);
		if (name)
			json_array_append_new(cases, case_json(&q->cases[i], name));
	}
	return json_pack("{s:o, s:o}", "everywhere_since", since_json(q->everywhere_since_ms),
		"charges", cases);
}

static void submit_quarantine_batch(const struct verdicts *v, struct store_batch *b)
{
	store_submit(v->c->store, b, STORE_EVENTUALLY, NULL, NULL);
}

void quarantine_delete_stored(const struct verdicts *v, const struct probe *probe)
{
	struct store_batch *b = store_batch_new(v->c->store);

	store_remove(b, STORE_QUARANTINE, &probe->id);
	submit_quarantine_batch(v, b);
}

void quarantine_save(const struct verdicts *v, const struct probe_record *s, bool was_quarantined)
{
	const struct probe *probe = registry_probe_by_key(v->c->registry, s->key);
	struct store_batch *b;
	json_t *document;

	if (!probe || (!was_quarantined && !quarantine_is_active(s)))
		return;
	if (!quarantine_is_active(s)) {
		quarantine_delete_stored(v, probe);
		return;
	}
	b = store_batch_new(v->c->store);
	document = quarantine_json(v, s->quarantine);
	store_put(b, STORE_QUARANTINE, &probe->id, probe->name, document);
	json_decref(document);
	submit_quarantine_batch(v, b);
}

/*
 * Converts a time in DOCUMENT to the monotonic clock; 0 for null. A time before the machine booted
 * is negative.
 */
static int64_t read_monotonic_ms(const json_t *document, const char *member)
{
	const char *text = json_string_value(json_object_get(document, member));
	int64_t wall_ms, at_ms;

	if (!text || time_parse(text, &wall_ms) == -1)
		return 0;
	at_ms = clock_from_wall_ms(wall_ms);
	return at_ms ? at_ms : -1;
}

static void load_case(struct quarantine_case *q, const json_t *document)
{
	const char *organization = json_string_value(json_object_get(document, "organization"));
	const char *network = json_string_value(json_object_get(document, "network"));
	struct organization_case *c;

	if (!organization || !network)
		return;
	q->cases = mem_resize(q->cases, q->n + 1, sizeof(*q->cases));
	c = &q->cases[q->n++];
	*c = (struct organization_case){
		.organization = quarantine_organization_hash(organization),
		.network = strtoull(network, NULL, 16),
		.disputes.on = json_is_true(json_object_get(document, "accuses")),
		.wide.on = json_is_true(json_object_get(document, "wide")),
		.own_since_ms = read_monotonic_ms(document, "own_since"),
		.heard_ms = clock_now_ms(),
	};
}

static void load_quarantine(void *arg, const struct id *id, const json_t *document)
{
	struct verdicts *v = arg;
	const struct probe *probe = NULL;
	struct quarantine_case *q;
	const json_t *one;
	size_t i;

	while ((probe = registry_next_probe(v->c->registry, (struct probe *)(uintptr_t)probe)) &&
		!id_equal(&probe->id, id))
		;
	if (!probe) /* the coordinator was stopped between the two commits that removed the probe */
		return;
	struct probe_record *s = verdicts_probe_record(v, probe->key);
	q = s->quarantine = mem_alloc(sizeof(*q));
	q->everywhere_since_ms = read_monotonic_ms(document, "everywhere_since");
	json_array_foreach (json_object_get(document, "charges"), i, one)
		load_case(q, one);
	log_info("probe.quarantine name=%s detail=\"as before the restart\"",
		log_quote(probe->name));
}

void quarantine_load(struct verdicts *v)
{
	if (store_each(v->c->store, STORE_QUARANTINE, load_quarantine, v) == -1)
		log_error(
			"quarantine.load detail=\"the quarantines from before the start cannot be read\"");
}
