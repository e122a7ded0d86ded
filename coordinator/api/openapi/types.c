// SPDX-License-Identifier: MIT
/*
 * JSON Schemas from the short words of openapi.h. Names of enums come from the arrays that the
 * server itself writes and reads them by.
 */
#include "coordinator/api/actions.h"
#include "coordinator/api/handlers.h"
#include "coordinator/api/ledger.h"
#include "coordinator/api/openapi/openapi.h"

#include "coordinator/api/first_report.h"
#include "coordinator/cluster/failover_warnings.h"
#include "coordinator/core/views/label.h"
#include "coordinator/core/views/outlook.h"
#include "coordinator/core/quorum.h"
#include "coordinator/core/refresh_outcome.h"
#include "coordinator/core/outage/second_opinion.h"
#include "coordinator/explain/paths.h"
#include "coordinator/explain/region_trouble.h"
#include "coordinator/registry/names/choices.h"
#include "coordinator/registry/reporting/objectives.h"
#include "proto/base/mem.h"
#include "proto/messages.h"
#include "coordinator/jobs/job.h"
#include "coordinator/registry/status_pages/status_notice.h"
#include "quorate/check_kind.h"
#include "quorate/reason.h"
#include "quorate/trace.h"

#include <stdlib.h>
#include <string.h>

#define TYPE_MAX_BYTES 64

static const struct {
	const char *word, *schema;
} basics[] = {
	{"text", "{\"type\": \"string\"}"},
	{"integer", "{\"type\": \"integer\"}"},
	{"number", "{\"type\": \"number\"}"},
	{"boolean", "{\"type\": \"boolean\"}"},
	{"time", "{\"type\": \"string\", \"format\": \"date-time\"}"},
	{"id", "{\"type\": \"string\", \"format\": \"uuid\"}"},
	{"any", "{}"},
	{"any object", "{\"type\": \"object\", \"additionalProperties\": true}"},
	{"count", "{\"type\": \"integer\", \"minimum\": 0}"},
	{"flag", "{\"type\": \"boolean\", \"default\": false}"},
	{"limit", "{\"type\": \"integer\", \"minimum\": 1, \"maximum\": 500, \"default\": 100}"},
};
static_assert(PAGE_MAX == 500 && PAGE_DEFAULT == 100, "the row 'limit' says so");

static const struct {
	const char *word;
	const char *const *names;
} enums[] = {
	{"action_name", action_names},
	{"alert_choice", alert_choice_names},
	{"alert_kind", alert_kind_names},
	{"alert_state", alert_state_names},
	{"answer", answer_names},
	{"audience", audience_names},
	{"availability_by", availability_by_names},
	{"check_kind", check_kind_names},
	{"choice_type", choice_type_names},
	{"decision", decision_names},
	{"failure_domain", failure_domain_names},
	{"fate", fate_names},
	{"history_phase", history_phase_names},
	{"job_state", job_state_names},
	{"language", language_names},
	{"first_result", first_result_names},
	{"ledger_state", ledger_state_names},
	{"failover_risk", failover_risk_names},
	{"monitor_label", monitor_label_names},
	{"region_speed", region_speed_names},
	{"region_trouble", region_trouble_names},
	{"monitor_state", monitor_state_names},
	{"opinion_state", opinion_state_names},
	{"path_finding", path_finding_names},
	{"trace_outcome", trace_outcome_names},
	{"objective_range", objective_range_names},
	{"plan_kind", plan_kind_names},
	{"reason_class", reason_class_names},
	{"refresh_outcome", refresh_outcome_names},
	{"role", role_names},
	{"self_test", self_test_names},
	{"severity", severity_names},
	{"standing", standing_names},
	{"status_stage", status_stage_names},
	{"verdict", verdict_names},
};

static json_t *enum_type(const char *word)
{
	json_t *names;

	for (size_t i = 0; i < ARRAY_LEN(enums); i++) {
		if (strcmp(enums[i].word, word) != 0)
			continue;
		names = json_array();
		for (size_t k = 0; enums[i].names[k]; k++)
			json_array_append_new(names, json_string(enums[i].names[k]));
		return json_pack("{s:s, s:o}", "type", "string", "enum", names);
	}
	return NULL;
}

static json_t *basic_type(const char *word)
{
	for (size_t i = 0; i < ARRAY_LEN(basics); i++)
		if (strcmp(basics[i].word, word) == 0)
			return json_loads(basics[i].schema, 0, NULL);
	return NULL;
}

static json_t *reference(const char *schema)
{
	return json_pack("{s:o}", "$ref", json_sprintf("#/components/schemas/%s", schema));
}

/* An enum without null among its names would refuse null whatever the type says. */
static json_t *or_null(json_t *schema)
{
	const char *type = json_string_value(json_object_get(schema, "type"));
	json_t *names = json_object_get(schema, "enum");

	ensure(type); /* a reference has no room for it */
	json_object_set_new(schema, "type", json_pack("[s, s]", type, "null"));
	if (names)
		json_array_append_new(names, json_null());
	return schema;
}

/* "[X]" and "{X}" */
static json_t *collection(const json_t *schemas, const char *type)
{
	char inner[TYPE_MAX_BYTES];

	snprintf(inner, sizeof(inner), "%.*s", (int)strlen(type) - 2, type + 1);
	return json_pack("{s:s, s:o}", "type", type[0] == '[' ? "array" : "object",
		type[0] == '[' ? "items" : "additionalProperties", openapi_type(schemas, inner));
}

json_t *openapi_type(const json_t *schemas, const char *type)
{
	size_t n = strlen(type);
	char word[TYPE_MAX_BYTES];
	json_t *out;

	if (n > 5 && strcmp(type + n - 5, "|null") == 0) {
		snprintf(word, sizeof(word), "%.*s", (int)n - 5, type);
		return or_null(openapi_type(schemas, word));
	}
	if (type[0] == '[' || type[0] == '{')
		return collection(schemas, type);
	if (type[0] == '&')
		return reference(type + 1);
	if (strncmp(type, "object&", 7) == 0) {
		out = reference(type + 7);
		json_object_set_new(out, "type", json_string("object"));
		return out;
	}
	out = basic_type(type);
	if (!out)
		out = enum_type(type);
	if (!out && openapi_find_object(type))
		out = openapi_object(schemas, openapi_find_object(type));
	ensure(out); /* otherwise a table has a mistake */
	return out;
}

/* ---- members */

/* A copy of what results have under this name. */
static json_t *of_result(const json_t *schemas, const char *name)
{
	const json_t *properties =
		json_object_get(json_object_get(schemas, "result"), "properties");
	json_t *out = json_deep_copy(json_object_get(properties, name));

	ensure(out);
	json_object_del(out, "default");
	return out;
}

static json_t *member_type(const json_t *schemas, const struct openapi_member *m, const char *name)
{
	json_t *out;

	if (strcmp(m->type, "result") == 0)
		out = of_result(schemas, name);
	else if (strcmp(m->type, "result|null") == 0)
		out = or_null(of_result(schemas, name));
	else
		out = openapi_type(schemas, m->type);
	if (m->doc)
		json_object_set_new(out, "description", json_string(m->doc));
	return out;
}

/* Adds M to PROPERTIES, and its name to REQUIRED unless it may be absent. */
static void add_member(
	const json_t *schemas, const struct openapi_member *m, json_t *properties, json_t *required)
{
	size_t n = strcspn(m->name, "?");
	char *name = mem_printf("%.*s", (int)n, m->name);

	json_object_set_new(properties, name, member_type(schemas, m, name));
	if (!m->name[n])
		json_array_append_new(required, json_string(name));
	free(name);
}

json_t *openapi_object(const json_t *schemas, const struct object *object)
{
	json_t *properties = json_object(), *required = json_array();
	json_t *out = basic_type("any object");

	for (const struct openapi_member *m = object->members; m->name; m++)
		add_member(schemas, m, properties, required);
	if (object->members->name) {
		json_object_del(out, "additionalProperties");
		json_object_set(out, "properties", properties);
	}
	if (json_array_size(required) > 0)
		json_object_set(out, "required", required);
	if (object->doc)
		json_object_set_new(out, "description", json_string(object->doc));
	json_decref(properties);
	json_decref(required);
	return out;
}

void openapi_extend(json_t *schemas, const char *name, const struct openapi_member *members)
{
	json_t *properties = json_object_get(json_object_get(schemas, name), "properties");
	json_t *ignored = json_array(); /* requests need none of them */

	ensure(properties);
	for (const struct openapi_member *m = members; m->name; m++) {
		add_member(schemas, m, properties, ignored);
		char *plain = mem_printf("%.*s", (int)strcspn(m->name, "?"), m->name);
		json_object_set_new(json_object_get(properties, plain), "readOnly", json_true());
		free(plain);
	}
	json_decref(ignored);
}
