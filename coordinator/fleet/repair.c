// SPDX-License-Identifier: MIT
/*
 * Repairs a report that has invalid results. After the receipt "invalid", a probe would search for
 * such a result by halving its reports, which delays the votes of all its monitors.
 */
#include "coordinator/fleet/internal.h"

#include "coordinator/registry/shown.h"
#include "proto/base/log.h"
#include "proto/base/member.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor.h"
#include "quorate/limits.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LOG_EVERY_MS 10000

static bool is_impossible_duration(const struct field *f, const json_t *value)
{
	const char *unit = strrchr(f->name, '_');

	return unit && strcmp(unit, "_us") == 0 && json_is_integer(value) &&
	       (json_integer_value(value) < f->min || json_integer_value(value) > f->max);
}

/* Such a duration is only evidence, so the verdict stands without it. */
static void remove_impossible_durations(const struct schema *schema, json_t *object)
{
	for (const struct field *f = schema->fields; f < schema->fields + schema->n_fields; f++) {
		json_t *value = json_object_get(object, f->name);

		if (!value)
			continue;
		if (f->type == FIELD_OBJECT)
			remove_impossible_durations(f->sub, value);
		else if (f->type == FIELD_LIST)
			for (size_t i = 0; i < json_array_size(value); i++)
				remove_impossible_durations(f->sub, json_array_get(value, i));
		else if (is_impossible_duration(f, value))
			json_object_del(object, f->name);
	}
}

static bool is_valid(const json_t *result, struct problems *problems)
{
	struct result r;
	int rc = schema_decode(&result_schema, SCHEMA_WIRE, result, &r, problems);

	result_clear(&r);
	return rc == 0;
}

/* A result without a vote, whose detail is WHY. NULL: the identity of REJECTED is invalid too. */
static json_t *replacement_of(const json_t *rejected, const char *why)
{
	static const char *const kept[] = {"monitor", "monitor_revision", "assignment", "round",
		"sequence", "boot", "started_at", "age_ms"};
	struct problems problems = {0};
	char *detail = utf8_clean(why, strlen(why), RESULT_DETAIL_MAX_BYTES);
	json_t *out = json_pack("{s:i, s:s, s:s, s:s}", "duration_ms", 0, "verdict",
		verdict_names[VERDICT_NONE], "reason", reason_code(REASON_INTERNAL_ERROR), "detail",
		detail);

	free(detail);
	for (size_t i = 0; i < ARRAY_LEN(kept); i++)
		if (json_object_get(rejected, kept[i]))
			json_object_set(out, kept[i], json_object_get(rejected, kept[i]));
	if (is_valid(out, &problems))
		return out;
	json_decref(out);
	return NULL;
}

static const char *monitor_name(const struct fleet *f, const json_t *result)
{
	const char *text = member_text(result, "monitor");
	const struct registered *found = NULL;
	struct id id;

	if (text && id_parse(text, &id) == 0)
		found = registry_monitor(f->c->registry, &id);
	return found ? shown_monitor(&found->m)->name : NULL;
}

/* Returns RESULT or its replacement, a new reference. NULL: it is dropped. PROBE may be NULL. */
static json_t *repair_result(
	const struct fleet *f, const struct probe *probe, json_t *result, bool *is_rejected)
{
	struct problems problems = {0};
	const struct problem *first = &problems.item[0];
	char why[2 * sizeof(*first)];

	remove_impossible_durations(&result_schema, result);
	if (is_valid(result, &problems))
		return json_incref(result);
	*is_rejected = true;
	const char *name = monitor_name(f, result);
	snprintf(why, sizeof(why), "the coordinator rejected the result of %.80s: %s%s%s",
		name ? name : "this check", first->path, first->path[0] ? ": " : "",
		first->message);
	if (probe && log_ratelimit("result.invalid", LOG_EVERY_MS) >= 0)
		log_warning("result.invalid probe=%s detail=%s", log_quote(probe->name),
			log_quote(why));
	return replacement_of(result, why);
}

void repair_report(void *fleet, json_t *report)
{
	struct fleet *f = fleet;
	const char *session = member_text(report, "session");
	const struct connected_probe *m = session ? session_find_probe(f, session) : NULL;
	const struct probe *probe = m ? registry_probe_by_key(f->c->registry, m->key) : NULL;
	json_t *results = json_object_get(report, "results"), *repaired, *result;
	bool has_rejected = false;
	size_t i;

	if (json_array_size(results) == 0 || json_array_size(results) > RESULTS_PER_REPORT_MAX)
		return;
	repaired = json_array();
	json_array_foreach (results, i, result)
		if ((result = repair_result(f, probe, result, &has_rejected)))
			json_array_append_new(repaired, result);
	json_object_set_new(report, "results", repaired);
	f->counts.invalid_messages += has_rejected;
}
