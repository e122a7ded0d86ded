// SPDX-License-Identifier: MIT
/*
 * Builds one monitor at a time. The lines of the report are held until the monitor is complete,
 * because the schema may still reject an option, which changes its line.
 */
#include "cli/import/import_internal.h"

#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor.h"
#include "proto/monitor/target_defaults.h"
#include "quorate/duration.h"
#include "quorate/limits.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define DROPPED_OPTIONS_MAX 32
/* The default of min_interval in probe.yml. `quorate apply` rejects a monitor that no probe would
 * check often enough. */
#define PROBE_INTERVAL_MS 10000

void import_begin(struct import *im, const json_t *source, const char *item)
{
	char *safe = import_without_keys(*item ? item : "?");

	ensure(!im->monitor && !im->item);
	im->item = json_string(safe);
	free(safe);
	im->source = source;
	im->monitor = json_object();
	im->kind = "monitor";
	im->n_found++;
}

static void end(struct import *im)
{
	for (size_t i = 0; i < im->n_lines; i++) {
		struct import_line *l = &im->line[i];
		import_report_add(im->report, l->fate, l->field, l->to, l->words, im->item);
		free(l->field);
		free(l->to);
		free(l->words);
	}
	im->n_lines = 0;
	json_decref(im->monitor);
	json_decref(im->item);
	json_decref(im->companions);
	im->monitor = im->item = im->companions = NULL;
	im->source = NULL;
	free(im->refused);
	free(im->skip_field);
	im->refused = im->skip_field = NULL;
}

/* ---- options by their paths */

/* Copies the first step of PATH into KEY. Returns what follows it: a path, or "". */
static const char *first_step(const char *path, char key[128])
{
	size_t n = strcspn(path, ".["), kept = n < 127 ? n : 127;

	memcpy(key, path, kept);
	key[kept] = '\0';
	return path + n + (path[n] == '.');
}

/* Takes ownership of HOST. A URL has an IPv6 address in brackets, and the target of a ping has
 * none. */
static json_t *unbracketed(json_t *host)
{
	const char *text = json_string_value(host);
	size_t n = json_string_length(host);

	if (n < 2 || text[0] != '[' || text[n - 1] != ']')
		return host;
	json_t *address = json_stringn(text + 1, n - 2);
	json_decref(host);
	return address;
}

void import_set(struct import *im, const char *path, json_t *value)
{
	json_t *object = im->monitor;
	char key[128];
	const char *rest = first_step(path, key);

	for (; *rest; rest = first_step(rest, key))
		object = member_or_add(object, key, json_object);
	ensure(value);
	json_object_set_new(object, key, strcmp(path, "ping") == 0 ? unbracketed(value) : value);
}

json_t *import_get(const struct import *im, const char *path)
{
	json_t *value = im->monitor;
	char key[128];

	while (value && *path) {
		path = first_step(path, key);
		value = json_object_get(value, key);
	}
	return value;
}

/* Removes the option PATH below OBJECT, and the objects that become empty. If PATH is missing,
 * the nearest object that should contain it is removed, since it makes no sense without it; but
 * never a top-level one, such as `request` or `expect`. For an item of a list, the whole list is
 * removed. Returns false if nothing was removed. */
static bool remove_option(json_t *object, const char *path, int depth)
{
	char key[128];
	const char *rest = first_step(path, key);
	json_t *inner = json_object_get(object, key);

	if (!inner)
		return false;
	if (json_is_object(inner) && *rest && *rest != '[') {
		bool removed = remove_option(inner, rest, depth + 1);
		if (removed ? json_object_size(inner) > 0 : depth == 0)
			return removed;
	}
	json_object_del(object, key);
	return true;
}

void import_append(struct import *im, const char *path, json_t *value)
{
	if (!import_get(im, path))
		import_set(im, path, json_array());
	json_array_append_new(import_get(im, path), value);
}

json_t *import_remove(struct import *im, const char *path)
{
	json_t *value = json_incref(import_get(im, path));

	if (value)
		remove_option(im->monitor, path, 0);
	return value;
}

void import_companion(struct import *im, json_t *monitor)
{
	if (!im->companions)
		im->companions = json_array();
	json_array_append_new(im->companions, monitor);
}

/* ---- the report */

/* Takes ownership of WORDS. */
static void add_line(
	struct import *im, enum import_fate fate, const char *field, const char *to, char *words)
{
	if (im->n_lines == im->lines_room) {
		im->lines_room = im->lines_room * 2 + 32;
		im->line = mem_resize(im->line, im->lines_room, sizeof(*im->line));
	}
	im->line[im->n_lines++] = (struct import_line){
		.fate = fate, .field = mem_strdup(field), .to = mem_strdup(to), .words = words};
}

void import_report_field(struct import *im, enum import_fate fate, const char *field,
	const char *to, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	add_line(im, fate, field, to, mem_vprintf(format, args));
	va_end(args);
}

void import_map(struct import *im, const char *field, const char *path, json_t *value)
{
	import_set(im, path, value);
	add_line(im, IMPORT_MAPPED, field, path, mem_strdup(""));
}

void import_withdraw(struct import *im, const char *field, const char *path, const char *why)
{
	bool reported = false;

	json_decref(import_remove(im, path));
	for (size_t i = 0; i < im->n_lines; i++) {
		struct import_line *line = &im->line[i];
		if (!line->to || strcmp(line->to, path) != 0)
			continue;
		mem_set(&line->words, why);
		line->fate = IMPORT_APPROXIMATED;
		reported = true;
	}
	if (!reported)
		import_report_field(im, IMPORT_APPROXIMATED, field, path, "%s", why);
}

void import_skip(struct import *im, const char *field, const char *why)
{
	if (im->refused)
		return;
	im->refused = mem_strdup(why);
	im->skip_field = mem_strdup(field);
}

void import_command(struct import *im, char *line)
{
	im->command = mem_resize(im->command, im->n_commands + 1, sizeof(*im->command));
	im->command[im->n_commands++] = line;
}

/* ---- the end of a monitor */

/* Replaces all lines by the one that says why there is no monitor. */
static void report_skipped(struct import *im)
{
	for (size_t i = 0; i < im->n_lines; i++) {
		free(im->line[i].field);
		free(im->line[i].to);
		free(im->line[i].words);
	}
	im->n_lines = 0;
	import_report_field(im, IMPORT_IMPOSSIBLE, im->skip_field, NULL, "%s", im->refused);
	import_lose(im, im->kind, json_string_value(im->item));
}

/* Whether the paths are equal, or one is inside the other. */
static bool paths_overlap(const char *a, const char *b)
{
	size_t n = 0;

	while (a[n] && a[n] == b[n])
		n++;
	return (!a[n] && (!b[n] || strchr(".[", b[n]))) || (!b[n] && strchr(".[", a[n]));
}

/* The field that the option PATH came from. */
static struct import_line *line_of(struct import *im, const char *path)
{
	for (size_t i = 0; i < im->n_lines; i++)
		if (im->line[i].to && im->line[i].fate != IMPORT_IMPOSSIBLE &&
			paths_overlap(im->line[i].to, path))
			return &im->line[i];
	return NULL;
}

/* Without its method, a monitor would send a GET and expect the response to another request. */
static bool is_essential(const struct import *im, const char *path)
{
	if (strcmp(path, "request.method") == 0)
		return import_get(im, "http") != NULL;
	return !*path || strcmp(path, "name") == 0 || strcmp(path, "type") == 0 ||
	       strcmp(path, "target") == 0 || strncmp(path, "steps", 5) == 0 ||
	       check_kind_find(path) != -1;
}

/* Reports that the option PATH was removed for the reason MESSAGE: every field whose option no
 * longer exists is marked as impossible. */
static void report_removal(struct import *im, const char *path, const char *message)
{
	bool reported = false;

	for (size_t i = 0; i < im->n_lines; i++) {
		struct import_line *line = &im->line[i];
		if (!line->to || line->fate == IMPORT_IMPOSSIBLE || import_get(im, line->to))
			continue;
		mem_set(&line->words, message);
		line->fate = IMPORT_IMPOSSIBLE;
		reported = true;
	}
	if (!reported)
		import_report_field(im, IMPORT_IMPOSSIBLE, path, path, "%s", message);
}

/* Leaves out the option that P is about, or the whole monitor if it cannot be without it. */
static void drop_option(struct import *im, const struct problem *p)
{
	const struct import_line *line = line_of(im, p->path);
	char *message;

	if (is_essential(im, p->path) || !remove_option(im->monitor, p->path, 0)) {
		message = mem_printf("the monitor is skipped: %s%s%s", p->path,
			*p->path ? ": " : "", p->message);
		import_skip(im, line ? line->field : p->path, message);
		free(message);
	} else {
		report_removal(im, p->path, p->message);
	}
}

/* Removes options until the schema accepts the monitor. */
static void satisfy_schema(struct import *im)
{
	for (int i = 0; !im->refused; i++) {
		json_t *complete = json_copy(im->monitor);
		struct problems problems = {0};
		struct monitor m;
		json_object_update_missing(complete, im->defaults);
		int refused = monitor_decode(complete, SCHEMA_STRICT, "", &m, &problems);
		monitor_clear(&m);
		json_decref(complete);
		if (refused == 0)
			return;
		if (i < DROPPED_OPTIONS_MAX)
			drop_option(im, &problems.item[0]);
		else
			import_skip(im, problems.item[0].path, problems.item[0].message);
	}
}

char *import_line(const char *text, size_t max_bytes)
{
	char *name = mem_strndup(text, max_bytes);

	utf8_trim(name);
	return utf8_replace_controls(name, ' ');
}

char *import_unique(json_t *used, const char *text, size_t max_bytes)
{
	json_t *next = json_object_get(used, text);
	json_int_t n = json_integer_value(next);
	char *name = mem_strdup(text);

	/* USED stores the next number for each text, so that thousands of equal texts need no long
	 * search. */
	while (json_object_get(used, name)) {
		char number[24];
		size_t keep = max_bytes -
			      (size_t)snprintf(number, sizeof(number), "-%lld", (long long)++n);
		free(name);
		name = mem_strndup(text, keep);
		utf8_trim(name);
		mem_append(&name, "%s", number);
	}
	if (next)
		json_object_set_new(used, text, json_integer(n));
	json_object_set_new(used, name, json_integer(1));
	return name;
}

char *import_prefixed(const struct import *im, const char *name)
{
	return im->options.prefix ? mem_printf("%s-%s", im->options.prefix, name)
				  : mem_strdup(name);
}

/* Gives the monitor a name that no other one has. */
static void finalize_name(struct import *im)
{
	const char *own = value_text(im->monitor, "name", "");
	char *given = import_prefixed(im, *own ? own : json_string_value(im->item));
	char *proper = import_line(given, NAME_MAX_BYTES),
	     *name = import_unique(im->names, proper, NAME_MAX_BYTES);
	struct import_line *line = line_of(im, "name");

	if (line && strcmp(name, given) != 0) {
		line->fate = IMPORT_APPROXIMATED;
		mem_set(&line->words,
			strcmp(name, proper) == 0
				? "a name is one line of at most 128 bytes"
				: "another monitor has the same name: a number is appended to this one");
	}
	import_set(im, "name", json_string(name));
	free(given);
	free(proper);
	free(name);
}

/* An external_id names one monitor only. */
static void finalize_external_id(struct import *im)
{
	const char *id = value_text(im->monitor, "external_id", NULL);
	struct import_line *line = line_of(im, "external_id");

	if (!id)
		return;
	if (!json_object_get(im->external_ids, id)) {
		json_object_set_new(im->external_ids, id, json_null());
		return;
	}
	json_object_del(im->monitor, "external_id");
	if (line) {
		line->fate = IMPORT_IMPOSSIBLE;
		mem_set(&line->words, "another monitor in these files has the same one");
	}
}

/* Clamps the duration PATH to the range from LEAST_MS to MOST_MS. Otherwise it would be
 * rejected, and the default would apply, which is further from what was meant. Returns the
 * duration, or -1. */
static int64_t limit_duration(
	struct import *im, const char *path, int64_t least_ms, int64_t most_ms)
{
	struct import_line *line = line_of(im, path);
	char text[DURATION_TEXT_SIZE];
	int64_t ms;

	if (duration_parse(value_text(im->monitor, path, ""), &ms) == -1)
		return -1;
	if (ms == 0 || (ms >= least_ms && ms <= most_ms))
		return ms;
	bool longer = ms < least_ms;
	ms = longer ? least_ms : most_ms;
	import_set(im, path, json_string(duration_format(ms, text)));
	char *words =
		longer ? mem_printf(
				 "raised to %s, which is the minimum unless probe.yml has a lower min_interval",
				 text)
		       : mem_printf("shortened to %s, which is the maximum", text);
	if (line && line->fate == IMPORT_MAPPED) {
		line->fate = IMPORT_APPROXIMATED;
		free(line->words);
		line->words = words;
	} else {
		add_line(im, IMPORT_APPROXIMATED, path, path, words);
	}
	return ms;
}

static void finalize_durations(struct import *im)
{
	int64_t interval_ms = limit_duration(im, "interval", PROBE_INTERVAL_MS, DAY_MS);

	limit_duration(im, "timeout", 0,
		interval_ms > 0 && interval_ms < TIMEOUT_MAX_MS ? interval_ms : TIMEOUT_MAX_MS);
}

/* The monitor as people write it: the name first, then what is checked, then the rest. */
static json_t *in_order(json_t *monitor)
{
	static const char *const first[] = {"external_id", "enabled", "interval", "timeout",
		"service", "labels", "memo", "parents", "alert"};
	json_t *out = json_object(), *value;

	json_object_set(out, "name", json_object_get(monitor, "name"));
	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++)
		if ((value = json_object_get(monitor, check_kind_names[kind])))
			json_object_set(out, check_kind_names[kind], value);
	for (size_t i = 0; i < ARRAY_LEN(first); i++)
		if ((value = json_object_get(monitor, first[i])))
			json_object_set(out, first[i], value);
	json_object_update_missing(out, monitor);
	return out;
}

/* Texts for people may have URLs with a password or a key in them. A name often is such a URL. */
static void remove_keys(const struct import *im, json_t *object)
{
	const char *name;
	json_t *value;
	void *next;

	json_object_foreach_safe (object, next, name, value) {
		const char *text = json_string_value(value);
		bool is_name = object == im->monitor &&
			       (text_same(name, "name") || text_same(name, "external_id"));

		if (!text || !(is_name || object != im->monitor || text_same(name, "memo")))
			continue;
		char *safe = is_name ? import_without_keys(text) : mem_strdup(text),
		     *own = import_without_own_keys(im, safe);

		json_object_set_new(object, name, json_string(own));
		free(own);
		free(safe);
	}
}

/* Takes ownership of COMPANIONS. */
static void add_companions(struct import *im, json_t *companions)
{
	json_t *monitor;
	size_t i;

	json_array_foreach (companions, i, monitor) {
		/* No external_id has a line break, so the table of those in use can have these
		 * keys, too. */
		char *key = dump_json(monitor, JSON_INDENT(1));
		if (!json_object_get(im->external_ids, key)) {
			size_t before = json_array_size(im->monitors);

			json_object_set_new(im->external_ids, key, json_null());
			import_begin(im, monitor, value_text(monitor, "name", "?"));
			json_object_update(im->monitor, monitor);
			import_end(im);
			im->n_found--;
			im->n_companions += json_array_size(im->monitors) - before;
		}
		free(key);
	}
	json_decref(companions);
}

/* The importer has stated it if the other system expects a greeting, follows redirects or asks for
 * compression. */
static void keep_defaults_off(struct import *im)
{
	if (import_get(im, "tcp") || import_get(im, "http"))
		target_defaults_turn_off(im->monitor);
}

void import_end(struct import *im)
{
	bool paused = json_is_false(import_get(im, "enabled"));
	json_t *companions = json_incref(im->companions), *one;
	size_t i;

	json_array_foreach (companions, i, one)
		if (paused)
			json_object_set_new(one, "enabled", json_false());
	remove_keys(im, im->monitor);
	remove_keys(im, json_object_get(im->monitor, "labels"));
	needles_clear(&im->url_keys);
	if (!im->refused) {
		finalize_name(im);
		finalize_external_id(im);
		finalize_durations(im);
		import_finalize_redirects(im);
		import_finalize_client(im);
		import_finalize_credential_hosts(im);
		keep_defaults_off(im);
		satisfy_schema(im);
		keep_defaults_off(im); /* a removed option may have held a default off */
	}
	if (im->refused)
		report_skipped(im);
	else
		json_array_append_new(im->monitors, in_order(im->monitor));
	end(im);
	add_companions(im, companions);
}

void import_add_object(struct import *im, const char *list, json_t *object)
{
	json_array_append_new(member_or_add(im->objects, list, json_array), object);
}

void import_end_other(struct import *im)
{
	im->n_found--;
	end(im);
}
