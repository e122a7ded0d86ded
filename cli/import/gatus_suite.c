// SPDX-License-Identifier: MIT
/* Suites of Gatus become journeys. Their endpoints pass values on through [CONTEXT]. */
#include "cli/import/gatus_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define CONTEXT        "[CONTEXT]."
#define TEXT_MAX_BYTES 131072

/* TEXT with the suite's own values, and {{NAME}} for those that steps store. The caller frees
 * it. */
static char *with_context(const char *text, const json_t *context)
{
	char *out = mem_strdup("");

	for (const char *at; (at = strstr(text, CONTEXT)) && strlen(out) < TEXT_MAX_BYTES;) {
		const char *name = at + strlen(CONTEXT);
		size_t n = 0;
		while (isalnum((unsigned char)name[n]) || (name[n] && strchr("_.-", name[n])))
			n++;
		char *path = mem_strndup(name, n), *saved = import_saved_name(name, n);
		const json_t *own = n > 0 ? value_at(context, path) : NULL;
		char *value = own ? value_words(own) : mem_printf("{{%s}}", saved);
		mem_append(&out, "%.*s%s", (int)(at - text), text, value);
		free(path);
		free(saved);
		free(value);
		text = name + n;
	}
	mem_append(&out, "%s", text);
	return out;
}

/* Replaces [CONTEXT] in all texts below VALUE. */
static void fill(json_t *value, const json_t *context)
{
	const char *name;
	json_t *inner;
	size_t i;

	json_object_foreach (value, name, inner)
		fill(inner, context);
	json_array_foreach (value, i, inner)
		fill(inner, context);
	if (json_is_string(value)) {
		char *text = with_context(json_string_value(value), context);
		json_string_set(value, text);
		free(text);
	}
}

void gatus_store(struct import *im, const char *field, const json_t *value)
{
	const char *name;
	json_t *place;

	if (!im->steps || import_is_empty(value)) {
		import_ignored(im, field, value);
		return;
	}
	json_object_foreach ((json_t *)(uintptr_t)value, name, place) {
		const char *text = value_text(place, "", "");
		char *pointer = strncasecmp(text, "[BODY]", 6) == 0
					? import_pointer(text + 6, strlen(text + 6))
					: NULL,
		     *saved = import_saved_name(name, strlen(name));
		if (pointer)
			import_append(im, "save",
				json_pack("{s:s, s:s}", "name", saved, *pointer ? "json" : "regex",
					*pointer ? pointer : "(?s)\\S(?:.*\\S)?"));
		import_report_field(im, pointer ? IMPORT_MAPPED : IMPORT_IMPOSSIBLE, field,
			pointer ? "save" : NULL, "%s",
			pointer ? "" : "accepted: [BODY], or a value in it");
		free(pointer);
		free(saved);
	}
}

/* The options of `client` apply to all steps of a journey, so they must be the same for all. */
static void report_clients(struct import *im, const json_t *endpoints)
{
	static const char *const shared[] = {
		"client.insecure", "client.oauth2", "client.tls", "client.proxy-url"};
	const json_t *endpoint;
	size_t i;

	for (size_t k = 0; k < ARRAY_LEN(shared); k++) {
		const json_t *first = value_at(json_array_get(endpoints, 0), shared[k]);
		bool same = true;
		json_array_foreach (endpoints, i, endpoint)
			same &= value_at(endpoint, shared[k]) == first ||
				json_equal(value_at(endpoint, shared[k]), first);
		if (!same)
			import_report_field(im, IMPORT_APPROXIMATED, shared[k], NULL,
				"the endpoints of the suite differ in this; one setting applies to all steps");
	}
}

static void convert_step(struct import *im, const json_t *written, const json_t *context)
{
	/* Gatus takes these from the suite. */
	static const char *const unused[] = {
		"name", "group", "interval", "enabled", "alerts", "maintenance-windows"};
	json_t *endpoint = json_deep_copy(written);

	fill(endpoint, context);
	for (size_t i = 0; i < ARRAY_LEN(unused); i++)
		json_object_del(endpoint, unused[i]);
	if (json_object_get(written, "maintenance-windows"))
		import_report_field(im, IMPORT_IMPOSSIBLE, "suites.endpoints.maintenance-windows",
			NULL, "a step has no maintenance of its own");
	im->source = endpoint;
	gatus_endpoint_fields(im);
	import_end_step(im, value_text(written, "name", ""));
	json_decref(endpoint);
}

static const struct import_field suite_fields[] = {
	{.name = "name", .to = "name"},
	{.name = "group", .to = "service"},
	{.name = "enabled", .to = "enabled", .as = AS_FLAG},
	{.name = "interval", .to = "interval"},
	{.name = "timeout", .to = "timeout"},
	IMPORT_ELSEWHERE("context"),
	IMPORT_ELSEWHERE("endpoints"),
	{0},
};

void gatus_suite(struct import *im, const json_t *suite, const json_t *alerting)
{
	const json_t *endpoints = json_object_get(suite, "endpoints"), *endpoint;
	json_t *alerts = json_array();
	size_t i;

	import_begin(im, suite, value_text(suite, "name", "?"));
	import_begin_steps(im);
	json_array_foreach (endpoints, i, endpoint) {
		convert_step(im, endpoint, json_object_get(suite, "context"));
		json_array_extend(alerts, json_object_get(endpoint, "alerts"));
	}
	import_end_steps(im);
	im->source = suite;
	import_set(im, "interval", json_string("10m")); /* the defaults of Gatus */
	import_set(im, "timeout", json_string("5m"));
	import_fields(im, suite, "suites.", suite_fields);
	report_clients(im, endpoints);
	import_report_field(im, IMPORT_APPROXIMATED, "suites.endpoints", NULL,
		"the steps of a journey share their cookies; the endpoints of a suite do not");
	gatus_alerts(im, "alerts", alerts, alerting);
	import_no_certificate_days(im, "[CERTIFICATE_EXPIRATION]");
	import_end(im);
	json_decref(alerts);
}
