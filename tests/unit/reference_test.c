// SPDX-License-Identifier: MIT
/*
 * The pages in docs/reference are generated from the tables in the code: `make pages` (PAGES=write)
 * writes them, and any other run compares. Run from the top of the repository.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "cli/commands/cli.h"
#include "coordinator/api/metrics/catalog.h"
#include "coordinator/api/openapi/openapi.h"
#include "coordinator/conf.h"
#include "probe/conf/conf.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor_internal.h"
#include "tests/unit/generate_kit.h"
#include "tests/unit/reason_remedies.h"

#include <ctype.h>

/* ---- Markdown */

/* Plain TEXT on one line, in a form that is also valid in a table cell. Code spans are kept. */
static void escaped(struct buf *page, const char *text)
{
	bool code = false;
	for (; text && *text; text++) {
		code ^= *text == '`';
		if (*text == '|' || (!code && strchr("\\<*~", *text)))
			say(page, "\\");
		say(page, "%c", *text == '\n' ? ' ' : *text);
	}
}

static void text_cell(struct buf *page, const char *text)
{
	escaped(page, text);
	say(page, " | ");
}

static void last_cell(struct buf *page, const char *text)
{
	escaped(page, text);
	say(page, " |\n");
}

/* ---- options and configuration keys */

static bool is_written_by_users(const struct field *f)
{
	return !(f->flags & (FIELD_READONLY | FIELD_WIRE));
}

static void key_row(struct buf *page, const struct field *f, const char *path, uint32_t variants)
{
	bool most = __builtin_popcount(variants) > CHECK_KIND_COUNT * 2 / 3;
	char *accepts = accepted(f), *kinds = kinds_of(most ? ~variants : variants);
	say(page, "| `%s` | ", path);
	text_cell(page, accepts);
	if (f->fallback) {
		char *fallback =
			without_quotes(f->input_fallback ? f->input_fallback : f->fallback);
		say(page, "`%s`", *fallback ? fallback : f->fallback);
		free(fallback);
	}
	say(page, "%s | ", !f->fallback && f->flags & FIELD_REQUIRED ? "required" : "");
	if (*kinds)
		say(page, "*%s %s.* ", most ? "Not for" : "Only for", kinds);
	last_cell(page, f->doc);
	free(accepts);
	free(kinds);
}

/* At the top level (PREFIX is empty), keys that have keys of their own are left to key_sections(). */
static void key_rows(
	struct buf *page, const struct schema *schema, const char *prefix, uint32_t variants)
{
	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];
		if (!is_written_by_users(f) || (!*prefix && f->sub))
			continue;
		uint32_t own = f->variants ? f->variants : variants;
		char *path = mem_printf("%s%s", prefix, f->name);
		char *inner = mem_printf("%s%s.", path, f->type == FIELD_LIST ? "[]" : "");
		key_row(page, f, path, own);
		if (f->sub)
			key_rows(page, f->sub, inner, own);
		free(inner);
		free(path);
	}
}

static void key_table(
	struct buf *page, const struct schema *schema, const char *prefix, uint32_t variants)
{
	say(page, "| Key | Value | Default | Description |\n|---|---|---|---|\n");
	key_rows(page, schema, prefix, variants);
	say(page, "\n");
}

static void key_sections(struct buf *page, const struct schema *schema)
{
	say(page, "## Top-level keys\n\n");
	key_table(page, schema, "", 0);
	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];
		const struct schema *form;
		if (!f->sub || !is_written_by_users(f))
			continue;
		char *prefix = mem_printf("%s%s.", f->name, f->type == FIELD_LIST ? "[]" : "");
		say(page, "## %s\n\n", f->name);
		escaped(page, f->doc);
		if (f->type == FIELD_LIST)
			say(page, " A list of at most %zu items.", field_max(f));
		say(page, "\n\n");
		key_table(page, f->sub, prefix, f->variants);
		for (size_t k = 0; f->sub->form && (form = f->sub->form(k)); k++) {
			say(page, "### %s: %s\n\n", f->name, form->name);
			key_table(page, form, prefix, 0);
		}
		free(prefix);
	}
}

static void monitor_options_page(struct buf *page)
{
	say(page, "## Targets\n\n| Check type | Target |\n|---|---|\n");
	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++) {
		say(page, "| `%s` | ", check_kind_names[kind]);
		last_cell(page, check_traits(kind)->accepts);
	}
	say(page, "\n");
	key_sections(page, &monitor_schema);
}

/* Each code has a heading, so that a search finds it. */
static void reasons_page(struct buf *page)
{
	static const char *const titles[] = {[REASON_CLASS_DOWN] = "The target fails",
		[REASON_CLASS_WARNING] = "A threshold is crossed",
		[REASON_CLASS_INTERNAL] = "The probe cannot check"};

	for (size_t class = REASON_CLASS_DOWN; class < ARRAY_LEN(titles); class ++) {
		say(page, "## %s\n\n", titles[class]);
		for (enum reason r = 0; r < REASON_COUNT; r++) {
			if (reason_class(r) != class)
				continue;
			say(page, "### %s\n\n%c", reason_code(r), toupper(*reason_text_en(r)));
			escaped(page, reason_text_en(r) + 1);
			say(page, ".%s", reason_remedies[r] ? " " : "");
			escaped(page, reason_remedies[r]);
			say(page, "%s\n\n", reason_remedies[r] ? "." : "");
		}
	}
}

static void coordinator_page(struct buf *page)
{
	key_sections(page, &coordinator_conf_schema);
}

static void probe_page(struct buf *page)
{
	key_sections(page, &probe_conf_schema);
}

/* ---- metrics */

static void metric_table(
	struct buf *page, const char *title, const struct metric *metrics, size_t n)
{
	say(page, "## %s\n\n| Metric | Type | Labels | Description |\n|---|---|---|---|\n", title);
	for (const struct metric *m = metrics; m < metrics + n; m++) {
		say(page, "| `%s` | %s | ", m->name, m->type);
		for (const char *p = m->labels; *p; p += strcspn(p, " "), p += strspn(p, " "))
			say(page, "%s`%.*s`", p == m->labels ? "" : ", ", (int)strcspn(p, " "), p);
		say(page, " | ");
		last_cell(page, m->help);
	}
	say(page, "\n");
}

static void metrics_page(struct buf *page)
{
	size_t n = 0;
	while (coordinator_metrics[n].name)
		n++;
	metric_table(page, "Monitors and checks", metric_families, FAMILY_COUNT);
	metric_table(page, "Coordinator and probes", coordinator_metrics, n);
}

/* ---- the command line */

static void option_table(struct buf *page, const struct cli_option *o)
{
	say(page, "| Option | Description |\n|---|---|\n");
	for (; o->name; o++) {
		char *form = mem_printf(
			"`--%s%s%s`", o->name, o->value ? " " : "", o->value ? o->value : "");
		say(page, o->letter ? "| `-%c`, " : "| ", o->letter);
		text_cell(page, form);
		last_cell(page, o->help);
		free(form);
	}
	say(page, "\n");
}

/* Each line is a paragraph, except that indented lines are examples. */
static void command_details(struct buf *page, const char *text)
{
	for (size_t n; text && *text; text += n + (text[n] == '\n')) {
		n = strcspn(text, "\n");
		char *line = mem_strndup(text, n);
		if (*line == ' ') {
			say(page, "    %s\n%s", line, text[n] && text[n + 1] == ' ' ? "" : "\n");
		} else if (*line) {
			escaped(page, line);
			say(page, "\n\n");
		}
		free(line);
	}
}

static void command_section(struct buf *page, const struct command *c)
{
	const char *space = c->verb ? " " : "", *verb = c->verb ? c->verb : "";
	if (c->verb)
		say(page, "### quorate %s %s\n\n", c->noun, verb);
	say(page, "`quorate %s%s%s%s%s%s`\n\n", c->noun, space, verb, c->operands ? " " : "",
		c->operands ? c->operands : "", c->options ? " [options]" : "");
	escaped(page, c->summary);
	say(page, ".\n\n");
	command_details(page, c->details);
	if (c->options)
		option_table(page, c->options);
}

static void cli_page(struct buf *page)
{
	monitor_add_prepare();
	say(page, "| Topic | Command | Purpose |\n|---|---|---|\n");
	for (const struct noun *noun = cli_nouns; noun->name; noun++) {
		say(page, "| %s | [`%s`](#quorate-%s) | ", noun->topic ? noun->topic : "",
			noun->name, noun->name);
		last_cell(page, noun->summary);
	}
	say(page, "\n## Global options\n\n");
	option_table(page, global_options);
	for (const struct noun *noun = cli_nouns; noun->name; noun++) {
		say(page, "## quorate %s\n\n", noun->name);
		for (const struct command *c = cli_commands(); c->noun; c++)
			if (strcmp(c->noun, noun->name) == 0)
				command_section(page, c);
	}
}

/* ---- the API, from openapi.json */

static void json_value(struct buf *page, const char *before, const json_t *value)
{
	if (!value)
		return;
	char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT);
	say(page, "%s`%s`", before, json_is_string(value) ? json_string_value(value) : text);
	free(text);
}

/* The length of a schema's NAME without "_answer": such a companion has the same fields. */
static size_t base_length(const char *name)
{
	const char *suffix = strrchr(name, '_');
	return text_same(suffix, "_answer") ? (size_t)(suffix - name) : strlen(name);
}

static void api_type(struct buf *page, const json_t *schema)
{
	const char *ref = value_text(schema, "$ref", NULL);
	json_t *type = json_object_get(schema, "type"), *items = json_object_get(schema, "items"),
	       *one;
	json_t *page_items = json_object_get(json_object_get(schema, "properties"), "items");
	size_t i;

	if (ref) {
		const char *name = strrchr(ref, '/') + 1;
		int n = (int)base_length(name);
		say(page, "[%.*s](#schema-%.*s)", n, name, n, name);
	} else if (json_object_get(schema, "enum")) {
		json_array_foreach (json_object_get(schema, "enum"), i, one)
			json_value(page, i ? ", " : "", one);
	} else if (json_object_get(schema, "oneOf")) {
		json_array_foreach (json_object_get(schema, "oneOf"), i, one) {
			say(page, "%s", i ? " or " : "");
			api_type(page, one);
		}
	} else if (json_object_get(json_object_get(schema, "properties"), "next_cursor") &&
		   page_items) {
		say(page, "[page](#pagination) of ");
		api_type(page, json_object_get(page_items, "items"));
	} else if (items) {
		say(page, "array%s of ", json_is_array(type) ? " (or null)" : "");
		api_type(page, items);
	} else if (json_is_array(type)) {
		json_array_foreach (type, i, one)
			say(page, "%s%s", i ? " or " : "", json_string_value(one));
	} else {
		say(page, "%s", value_text(schema, "format", value_text(schema, "type", "any")));
	}
	json_value(page, ", min ", json_object_get(schema, "minimum"));
	json_value(page, ", max ", json_object_get(schema, "maximum"));
	json_value(page, "; default ", json_object_get(schema, "default"));
}

static void api_content(struct buf *page, const json_t *holder)
{
	const char *media, *separator = " ";
	json_t *one;
	json_object_foreach (json_object_get(holder, "content"), media, one) {
		say(page, "%s", separator);
		if (strcmp(media, "application/json") == 0)
			api_type(page, json_object_get(one, "schema"));
		else
			say(page, "`%s`", media);
		separator = " or ";
	}
}

static void api_responses(struct buf *page, json_t *responses)
{
	const char *status, *separator = "- Errors: ";
	json_t *one;
	json_object_foreach (responses, status, one)
		if (*status < '4') {
			say(page, "- Response: %s", status);
			api_content(page, one);
			say(page, "\n");
		}
	for (int code = 400; code < 600; code++) {
		char text[12];
		snprintf(text, sizeof(text), "%d", code);
		if (json_object_get(responses, text)) {
			say(page, "%s%s", separator, text);
			separator = ", ";
		}
	}
	say(page, "\n\n");
}

static void api_operation(
	struct buf *page, const char *method, const char *path, const json_t *operation)
{
	json_t *body = json_object_get(operation, "requestBody"), *one;
	json_t *parameters = json_object_get(operation, "parameters");
	size_t i;

	say(page, "### %s\n\n`", value_text(operation, "operationId", ""));
	for (; *method; method++)
		say(page, "%c", toupper((unsigned char)*method));
	say(page, " %s`\n\n", path);
	escaped(page, value_text(operation, "summary", ""));
	say(page, "\n\n- Role: %s%s\n", value_text(operation, "x-quorate-role", "no key needed"),
		json_object_get(operation, "x-quorate-role") &&
				!json_object_get(operation, "x-quorate-by-organization")
			? ", with a key for all organizations"
			: "");
	if (body) {
		say(page, "- Body%s:",
			json_is_true(json_object_get(body, "required")) ? "" : " (optional)");
		api_content(page, body);
		say(page, "\n");
	}
	api_responses(page, json_object_get(operation, "responses"));
	if (json_array_size(parameters) == 0)
		return;
	say(page, "| Parameter | In | Type | Description |\n|---|---|---|---|\n");
	json_array_foreach (parameters, i, one) {
		say(page, "| `%s` | %s | ", value_text(one, "name", ""), value_text(one, "in", ""));
		api_type(page, json_object_get(one, "schema"));
		say(page, " | ");
		last_cell(page, value_text(one, "description", ""));
	}
	say(page, "\n");
}

static void api_tag(struct buf *page, json_t *paths, const json_t *tag)
{
	const char *name = value_text(tag, "name", ""), *path, *method;
	json_t *methods, *operation;

	say(page, "## %s\n\n%s\n\n", name, value_text(tag, "description", ""));
	json_object_foreach (paths, path, methods)
		json_object_foreach (methods, method, operation)
			if (text_same(json_string_value(json_array_get(
					      json_object_get(operation, "tags"), 0)),
				    name))
				api_operation(page, method, path, operation);
}

static bool is_required(const json_t *schema, const char *name)
{
	const json_t *required = json_object_get(schema, "required");
	for (size_t i = 0; i < json_array_size(required); i++)
		if (text_same(json_string_value(json_array_get(required, i)), name))
			return true;
	return false;
}

/* SEEN maps nested objects to the place where their fields are listed, so that each is listed once. */
static void api_fields(
	struct buf *page, const char *owner, const json_t *schema, const char *prefix, json_t *seen)
{
	const char *name;
	json_t *field;
	json_object_foreach (json_object_get(schema, "properties"), name, field) {
		json_t *items = json_object_get(field, "items"), *object = items ? items : field;
		char *inner = mem_printf("%s%s%s.", prefix, name, items ? "[]" : "");
		char *key = json_dumps(json_object_get(object, "properties"), JSON_COMPACT);
		const char *first = json_string_value(json_object_get(seen, key));

		say(page, "| `%s%s` | ", prefix, name);
		api_type(page, field);
		say(page, "%s%s%s | ", first ? first : "",
			is_required(schema, name) ? "; required" : "",
			json_object_get(field, "readOnly") ? "; read-only" : "");
		last_cell(page, value_text(field, "description", ""));
		if (key && !first) {
			json_object_set_new(seen, key,
				json_sprintf(", like `%s%s` of [%s](#schema-%s)", prefix, name,
					owner, owner));
			api_fields(page, owner, object, inner, seen);
		}
		free(key);
		free(inner);
	}
}

static void api_page(struct buf *page)
{
	json_t *document = openapi_document(), *tags = json_object_get(document, "tags"), *one;
	json_t *schemas = json_object_get(json_object_get(document, "components"), "schemas"),
	       *seen = json_object();
	const char *name;
	size_t i;

	json_array_foreach (tags, i, one)
		say(page, "[%s](#%s), ", value_text(one, "name", ""), value_text(one, "name", ""));
	say(page, "and the [schemas](#schemas) of bodies.\n\n");
	json_array_foreach (tags, i, one)
		api_tag(page, json_object_get(document, "paths"), one);
	say(page, "## Schemas\n\n");
	json_object_foreach (schemas, name, one) {
		if (name[base_length(name)])
			continue;
		say(page, "### Schema: %s\n\n", name);
		if (json_object_get(one, "description")) {
			escaped(page, value_text(one, "description", ""));
			say(page, "\n\n");
		}
		if (json_object_get(one, "properties")) {
			say(page, "| Field | Type | Description |\n|---|---|---|\n");
			api_fields(page, name, one, "", seen);
		} else {
			say(page, "Type: ");
			api_type(page, one);
			say(page, "\n");
		}
		say(page, "\n");
	}
	json_decref(seen);
	json_decref(document);
}

/* Each field of a schema and each part of an operation has one line, which keeps differences short. */
static void json_lines(struct buf *page, json_t *value, int depth)
{
	char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT);
	const char *name, *separator = "{";
	json_t *member;

	if (!json_is_object(value) || strlen(text) < 200 ||
		(depth > 3 && !strstr(text, "\"properties\":"))) {
		say(page, "%s", text);
	} else {
		json_object_foreach (value, name, member) {
			say(page, "%s\n%*s\"%s\":", separator, depth + 1, "", name);
			json_lines(page, member, depth + 1);
			separator = ",";
		}
		say(page, "\n%*s}", depth, "");
	}
	free(text);
}

// clang-format off
#define REFERENCE(name, make) {"docs/reference/" name, "<!-- generated by `make pages` -->\n", "<!-- end -->\n", make}
// clang-format on

static void the_references_are_current(void **state UNUSED)
{
	static const struct part parts[] = {
		REFERENCE("monitor-options.md", monitor_options_page),
		REFERENCE("reasons.md", reasons_page),
		REFERENCE("coordinator-config.md", coordinator_page),
		REFERENCE("probe-config.md", probe_page),
		REFERENCE("metrics.md", metrics_page),
		REFERENCE("cli.md", cli_page),
		REFERENCE("api.md", api_page),
	};
	generate_parts(parts, ARRAY_LEN(parts));
}

/*
 * The dashboard's types are generated from this copy, since the dashboard is checked without a
 * coordinator. It has no version, so that only a change of the API changes it.
 */
static void the_copy_of_openapi_json_is_current(void **state UNUSED)
{
	static const struct part copy = {.page = "docs/reference/openapi.json"};
	json_t *document = openapi_document();
	struct buf text;

	json_object_set_new(json_object_get(document, "info"), "version", json_string("1"));
	buf_init(&text, PART_MAX_BYTES);
	json_lines(&text, document, 0);
	say(&text, "\n");
	if (writes_pages())
		write_page(copy.page, buf_text(&text));
	char *stored = read_page(copy.page);
	compare(&copy, stored, strlen(stored), buf_text(&text));
	free(stored);
	buf_clear(&text);
	json_decref(document);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_references_are_current),
		cmocka_unit_test(the_copy_of_openapi_json_is_current),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
