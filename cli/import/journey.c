// SPDX-License-Identifier: MIT
/*
 * Makes a journey from the requests of a scenario. An importer converts each request as it would
 * for an http monitor, and import_end_step() moves the options into a step. What remains in the
 * monitor, such as request.verify, applies to all steps.
 */
#include "cli/import/import_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"
#include "quorate/limits.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

char *import_saved_name(const char *name, size_t n)
{
	char *out = mem_strndup(name, n);

	for (char *c = out; *c; c++)
		if (!isalnum((unsigned char)*c) && *c != '-')
			*c = '_';
	return out;
}

void import_begin_steps(struct import *im)
{
	im->steps = json_array();
}

/* ---- bodies. Saved values are not put into a secret, so each credential becomes one by itself. */

/* Returns a new reference. */
static json_t *text_or_secret(struct import *im, const char *name, const char *value)
{
	json_t *secret = import_is_credential(name, value) && !strstr(value, "{{")
				 ? import_secret(im, name, value)
				 : NULL;

	return secret ? secret : json_string(value);
}

/* Returns VALUE, the member NAME of its parent, with secrets for its credentials; a new
 * reference. */
static json_t *with_secrets(struct import *im, const char *name, json_t *value)
{
	const char *key;
	json_t *inner;
	size_t i;

	if (json_is_string(value))
		return text_or_secret(im, name, json_string_value(value));
	json_object_foreach (value, key, inner)
		json_object_set_new(value, key, with_secrets(im, key, inner));
	json_array_foreach (value, i, inner)
		json_array_set_new(value, i, with_secrets(im, name, inner));
	return json_incref(value);
}

void import_step_field(struct import *im, const char *field, const char *name, const char *value)
{
	if (!import_get(im, "form"))
		import_map(im, field, "form", json_object());
	if (json_object_get(import_get(im, "form"), name) ||
		json_object_set_new(
			import_get(im, "form"), name, text_or_secret(im, name, value)) == -1)
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"a field is skipped; accepted: each name once, and text in UTF-8");
}

static void add_fields(struct import *im, const char *field, const char *body)
{
	char *copy = mem_strdup(body), *rest = copy, *pair;

	for (char *c = copy; (c = strchr(c, '+'));)
		*c = ' ';
	while ((pair = strsep(&rest, "&"))) {
		size_t n = strcspn(pair, "=");
		char *name = import_unescaped(pair, n),
		     *value = import_unescaped(
			     pair + n + (pair[n] != '\0'), strlen(pair + n) - (pair[n] != '\0'));
		import_step_field(im, field, name, value);
		free(name);
		free(value);
	}
	free(copy);
}

void import_step_body(struct import *im, const char *field, const char *body)
{
	json_t *json = json_loads(body, 0, NULL);

	if (!strstr(body, "{{") || !(import_names_secret(body) || import_is_secret(body)))
		import_body(im, field, body);
	else if (json)
		import_map(im, field, "json", with_secrets(im, "body", json));
	else if (strchr(body, '=') && !strpbrk(body, " \n<\""))
		add_fields(im, field, body);
	else
		import_skip(im, field,
			"the monitor is skipped: a body with saved values and a credential must be JSON or a form");
	json_decref(json);
}

/* ---- steps */

static const struct {
	const char *from, *to;
	bool expected; /* it goes into the step's `expect` */
} moved[] = {{"http", "url", false}, {"request.method", "method", false},
	{"request.headers", "headers", false}, {"request.body", "body", false},
	{"form", "form", false}, {"json", "json", false}, {"save", "save", false},
	{"expect.status", "status", true}, {"expect.follow", "follow", true},
	{"expect.body_contains", "body_contains", true},
	{"expect.body_not_contains", "body_not_contains", true},
	{"expect.body_regex", "body_regex", true}, {"expect.json", "json", true},
	{"expect.headers", "headers", true}, {"expect.response_time", "response_time", true}};

/* Lets the report name the new place of the option PATH. */
static void move_lines(struct import *im, const char *path)
{
	for (size_t i = 0; i < im->n_lines; i++)
		if (im->line[i].to && strcmp(im->line[i].to, path) == 0) {
			free(im->line[i].to);
			im->line[i].to = mem_strdup("steps");
		}
}

/* A name that no earlier step has. The caller frees it. */
static char *step_name(const struct import *im, const char *name)
{
	char *proper = mem_strndup(*name ? name : "step", JOURNEY_NAME_MAX_BYTES), *unique;
	json_t *used = json_object(), *step;
	size_t i;

	utf8_trim(proper);
	json_array_foreach (im->steps, i, step)
		json_object_set_new(used, value_text(step, "name", ""), json_integer(1));
	unique = import_unique(used, utf8_replace_controls(proper, ' '), JOURNEY_NAME_MAX_BYTES);
	json_decref(used);
	free(proper);
	return unique;
}

void import_end_step(struct import *im, const char *name)
{
	char *unique = step_name(im, name);
	json_t *step = json_pack("{s:s}", "name", unique), *expect = json_object(), *value;

	import_finalize_redirects(im);
	json_decref(import_remove(im, "request.cookies")); /* the steps always share them */
	if ((value = import_remove(im, "expect.response_time.counts_as")))
		import_report_field(im, IMPORT_APPROXIMATED, "response time of a step", NULL,
			"a slow step opens a critical alert, but does not count as downtime");
	json_decref(value);
	for (size_t i = 0; i < ARRAY_LEN(moved); i++) {
		if ((value = import_remove(im, moved[i].from)))
			json_object_set_new(moved[i].expected ? expect : step, moved[i].to, value);
		move_lines(im, moved[i].from);
	}
	move_lines(im, "request.cookies");
	if (!json_object_get(expect, "follow")) /* a step follows redirects by default */
		json_object_set_new(expect, "follow", json_integer(0));
	if (!json_object_get(step, "url"))
		import_skip(
			im, "url", "the monitor is skipped: each step needs an http or https URL");
	json_object_set_new(step, "expect", expect);
	/* One too many is enough for the schema's error. */
	if (json_array_size(im->steps) <= JOURNEY_STEPS_MAX)
		json_array_append(im->steps, step);
	json_decref(step);
	free(unique);
}

void import_end_steps(struct import *im)
{
	import_set(im, "journey", json_string(value_text(json_array_get(im->steps, 0), "url", "")));
	import_set(im, "steps", im->steps);
	im->steps = NULL;
}
