// SPDX-License-Identifier: MIT
#include "cli/discover/template.h"

#include "proto/base/dump.h"
#include "proto/base/nearest.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/monitor/monitor.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TEXT_MAX_BYTES (1 << 20)

static const char *const placeholders[] = {"{address}", "{host}", "{port}", "{label NAME}"};

/* A placeholder in a text: "{address}" has a word only, "{label team}" also a name. */
struct placeholder {
	const char *word, *name;
	int word_bytes, name_bytes;
	size_t size_bytes; /* with the braces */
};

/* Whether a placeholder, known or not, begins at TEXT. Its "{" is followed by lowercase letters,
 * which distinguishes it from the braces of JSON and of regular expressions. */
static bool find_placeholder(const char *text, struct placeholder *out)
{
	const char *end = text + 1;

	if (*text != '{')
		return false;
	while (islower((unsigned char)*end))
		end++;
	*out = (struct placeholder){.word = text + 1, .word_bytes = (int)(end - text - 1)};
	if (*end == ' ') {
		out->name = end + 1;
		end += strcspn(end, "{}\"\n");
		out->name_bytes = (int)(end - out->name);
	}
	out->size_bytes = (size_t)(end - text) + 1;
	return *end == '}' && out->word_bytes > 0;
}

static bool placeholder_is(const struct placeholder *p, const char *word)
{
	return (size_t)p->word_bytes == strlen(word) && memcmp(p->word, word, strlen(word)) == 0 &&
	       (p->name_bytes > 0) == (strcmp(word, "label") == 0);
}

static bool is_known(const struct placeholder *p)
{
	return placeholder_is(p, "address") || placeholder_is(p, "host") ||
	       placeholder_is(p, "port") || placeholder_is(p, "label");
}

/* ---- what a placeholder stands for */

static void add(struct buf *out, const char *text, size_t size_bytes)
{
	if (buf_add(out, text, size_bytes) == -1)
		buf_reset(out); /* a string over 1 MiB is useless, so discard its content */
}

static void add_label(
	struct buf *out, const struct discovered_target *target, const struct placeholder *p)
{
	char *name = mem_strndup(p->name, (size_t)p->name_bytes), *text = NULL;
	const json_t *value = json_object_get(target->labels, name);

	if (json_is_string(value))
		add(out, json_string_value(value), json_string_length(value));
	else if (value && !json_is_null(value))
		text = dump_json(value, JSON_ENCODE_ANY);
	if (text)
		add(out, text, strlen(text));
	free(text);
	free(name);
}

static void add_value(
	struct buf *out, const struct discovered_target *target, const struct placeholder *p)
{
	const struct url url = url_split(target->address);

	if (placeholder_is(p, "label"))
		add_label(out, target, p);
	else if (placeholder_is(p, "host"))
		add(out, url.written_host.at, url.written_host.n);
	else if (placeholder_is(p, "port"))
		add(out, url.port.at ? url.port.at : "", url.port.n);
	else
		add(out, target->address, strlen(target->address));
}

/* ---- filling */

static json_t *fill_text(const char *text, const struct discovered_target *target)
{
	struct placeholder p;
	struct buf out;
	json_t *filled;

	buf_init(&out, TEXT_MAX_BYTES);
	while (*text) {
		if (find_placeholder(text, &p) && is_known(&p)) {
			add_value(&out, target, &p);
			text += p.size_bytes;
		} else {
			add(&out, text++, 1);
		}
	}
	filled = json_string(buf_text(&out));
	buf_clear(&out);
	return filled ? filled : json_string("");
}

static bool has_become_empty(const json_t *before, const json_t *after)
{
	return json_is_string(before) && json_string_length(before) > 0 &&
	       json_string_length(after) == 0;
}

json_t *template_fill(const json_t *template, const struct discovered_target *target)
{
	json_t *out, *value, *filled;
	const char *name;
	size_t i;

	if (json_is_string(template))
		return fill_text(json_string_value(template), target);
	if (!json_is_object(template) && !json_is_array(template))
		return json_incref((json_t *)(uintptr_t) template);
	out = json_is_object(template) ? json_object() : json_array();
	json_object_foreach ((json_t *)(uintptr_t) template, name, value) {
		filled = template_fill(value, target);
		if (has_become_empty(value, filled))
			json_decref(filled);
		else
			json_object_set_new(out, name, filled);
	}
	json_array_foreach (template, i, value) {
		filled = template_fill(value, target);
		if (has_become_empty(value, filled))
			json_decref(filled);
		else
			json_array_append_new(out, filled);
	}
	return out;
}

/* ---- checking */

struct template_check {
	struct problems *problems;
	json_t *labels; /* those that the template uses, each with a sample value */
};

static void check_text(const struct template_check *c, const char *text, const char *path)
{
	char found[64], hint[HINT_SIZE];
	struct placeholder p;

	for (; *text; text++) {
		if (!find_placeholder(text, &p))
			continue;
		if (placeholder_is(&p, "label")) {
			snprintf(found, sizeof(found), "%.*s", p.name_bytes, p.name);
			json_object_set_new(c->labels, found, json_string("sample"));
		} else if (!is_known(&p)) {
			snprintf(found, sizeof(found), "%.*s", (int)p.size_bytes, text);
			problems_add(c->problems, path,
				"there is no placeholder '%s'%s; accepted: {address}, {host}, "
				"{port}, {label NAME}",
				found,
				nearest_hint(
					nearest_name(found, placeholders, ARRAY_LEN(placeholders)),
					hint));
		}
	}
}

static void check_placeholders(
	const struct template_check *c, const json_t *value, const char *path)
{
	char inner[160];
	const char *name;
	json_t *member;
	size_t i;

	if (json_is_string(value))
		check_text(c, json_string_value(value), path);
	json_object_foreach ((json_t *)(uintptr_t)value, name, member) {
		snprintf(inner, sizeof(inner), "%s%s%s", path, *path ? "." : "", name);
		check_placeholders(c, member, inner);
	}
	json_array_foreach (value, i, member) {
		snprintf(inner, sizeof(inner), "%s[%zu]", path, i);
		check_placeholders(c, member, inner);
	}
}

/* The value at PATH ("expect.hops[1].status") in TEMPLATE; NULL: there is none. */
static const json_t *value_in(const json_t *template, const char *path)
{
	while (template && *path) {
		size_t n = strcspn(path, ".[");
		char *name = mem_strndup(path, n);

		template = *path == '[' ? json_array_get(template, strtoul(path + 1, NULL, 10))
					: json_object_get(template, name);
		path += *path == '[' ? strcspn(path, "]") + 1 : n;
		path += *path == '.';
		free(name);
	}
	return template;
}

/* Whether VALUE is the same for every target. */
static bool is_fixed(const json_t *value, const struct discovered_target *sample)
{
	json_t *filled = value ? template_fill(value, sample) : NULL;
	bool fixed = !value || json_equal(value, filled);

	json_decref(filled);
	return fixed;
}

/* Reports the problems of the monitor for a sample target, except in values that come from the
 * target. */
static void check_monitor(const json_t *template, const struct discovered_target *sample,
	const char *path, struct problems *problems)
{
	json_t *monitor = template_fill(template, sample);
	struct problems found = {0};
	struct monitor m;

	if (!json_object_get(monitor, "name"))
		json_object_set_new(monitor, "name", json_string(sample->address));
	(void)monitor_decode(monitor, SCHEMA_STRICT, path, &m, &found);
	monitor_clear(&m);
	for (size_t i = 0; i < found.n; i++) {
		const char *inner = found.item[i].path + strlen(path);

		if (found.item[i].kind == PROBLEM_UNKNOWN_OPTION ||
			is_fixed(value_in(template, inner + (*inner == '.')), sample))
			problems_add(problems, found.item[i].path, "%s", found.item[i].message);
	}
	json_decref(monitor);
}

void template_check(const json_t *template, const char *path, struct problems *problems)
{
	const struct template_check c = {problems, json_object()};
	const struct discovered_target sample = {"host.example:443", c.labels};
	size_t before = problems->total;

	check_placeholders(&c, template, path);
	if (json_object_get(template, "organization"))
		problems_add_at(problems, path, "organization",
			"accepted: next to the template, for the whole source");
	if (problems->total == before)
		check_monitor(template, &sample, path, problems);
	json_decref(c.labels);
}
