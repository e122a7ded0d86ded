// SPDX-License-Identifier: MIT
/* The complaints about files of monitors, with their places, and the checks over all of them. */
#include "proto/monitor/files_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

#define SHOWN_MAX 50

struct files *files_new(void)
{
	struct files *f = mem_alloc(sizeof(*f));

	f->monitors = json_array();
	f->objects = json_object();
	f->positions = json_object();
	return f;
}

void files_free(struct files *f)
{
	for (size_t i = 0; i < f->n; i++)
		yaml_doc_free(f->doc[i]);
	for (size_t i = 0; i < f->n_origins; i++)
		free(f->origin[i].base);
	for (size_t i = 0; i < f->n_complaints; i++) {
		free(f->complaint[i].name);
		free(f->complaint[i].path);
		free(f->complaint[i].message);
		free(f->complaint[i].about);
	}
	json_decref(f->monitors);
	json_decref(f->objects);
	json_decref(f->positions);
	free(f->doc);
	free(f->origin);
	free(f->complaint);
	free(f->organization);
	free(f);
}

json_t *files_monitors(const struct files *f)
{
	return f->monitors;
}

bool files_list_monitors(const struct files *f)
{
	return f->lists_monitors || f->n_origins > 0 || json_object_size(f->objects) == 0;
}

size_t files_complaints(const struct files *f)
{
	return f->n_complaints;
}

/* ---- complaints and their places */

/* Returns NULL when the same complaint was made already. */
struct complaint *files_complain_of(struct files *f, size_t file, const char *name, int line,
	int column, const char *path, const char *message)
{
	struct complaint *c;

	for (c = f->complaint; c < f->complaint + f->n_complaints; c++)
		if (c->file == file && c->line == line && c->column == column &&
			strcmp(c->message, message) == 0)
			/* A wrong default is one mistake, however many monitors use it. */
			return NULL;
	f->complaint = mem_resize(f->complaint, f->n_complaints + 1, sizeof(*f->complaint));
	c = &f->complaint[f->n_complaints++];
	*c = (struct complaint){.file = file, .line = line, .column = column};
	c->name = mem_strdup(name);
	c->path = mem_strdup(path);
	c->message = mem_strdup(message);
	return c;
}

struct complaint *files_complain_at(
	struct files *f, size_t file, const char *path, const char *message)
{
	int line = 0, column = 0;

	if (f->from_peer && f->n_complaints >= SHOWN_MAX)
		return NULL;
	yaml_position(f->doc[file], path, &line, &column);
	return files_complain_of(f, file, yaml_name(f->doc[file]), line, column, path, message);
}

/* How many of PATH's steps exist under VALUE. */
static int steps_in(const json_t *value, const char *path)
{
	int steps = 0;

	while (value && *path) {
		size_t length;
		if (*path == '[') {
			char *end;
			value = json_array_get(value, strtoul(path + 1, &end, 10));
			length = (size_t)(end - path) + (*end == ']');
		} else {
			char key[160];
			path += *path == '.';
			length = strcspn(path, ".[");
			snprintf(key, sizeof(key), "%.*s", (int)length, path);
			value = json_object_get(value, key);
		}
		path += length;
		steps += value != NULL;
	}
	return steps;
}

const char *files_short_form(const json_t *monitor)
{
	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++)
		if (json_object_get(monitor, check_kind_names[kind]))
			return check_kind_names[kind];
	return NULL;
}

/*
 * Finds where a person wrote what the complaint about REST ("expect.status") of monitor INDEX
 * means: in the monitor itself, or in the defaults.
 */
static void complain_about(struct files *f, size_t index, const char *rest, const char *message)
{
	const struct origin *o = &f->origin[index];
	json_t *root = yaml_root(f->doc[o->file]);
	bool by_default =
		steps_in(json_object_get(root, "defaults"), rest) > steps_in(o->written, rest);
	const char *base = by_default ? "defaults" : o->base;
	struct complaint *complaint;
	char *path;

	if (!by_default && (strcmp(rest, "target") == 0 || strcmp(rest, "type") == 0) &&
		!json_object_get(o->written, rest) && files_short_form(o->written))
		rest = files_short_form(o->written);
	if (strcmp(rest, "organization") == 0 && !json_object_get(o->written, rest) &&
		json_object_get(root, rest))
		base = ""; /* it is the whole file's */
	path = mem_printf("%s%s%s", base, *base && *rest && *rest != '[' ? "." : "", rest);
	complaint = files_complain_at(f, o->file, path, message);
	if (complaint && by_default)
		complaint->about =
			mem_strdup(value_text(json_array_get(f->monitors, index), "name", NULL));
	free(path);
}

void files_complain(struct files *f, const char *path, const char *message)
{
	size_t index = 0;
	char *rest = NULL;

	if (strncmp(path, "monitors[", 9) == 0)
		index = strtoul(path + 9, &rest, 10);
	if (rest && *rest == ']' && index < f->n_origins) {
		rest++;
		complain_about(f, index, *rest == '.' ? rest + 1 : rest, message);
	} else if (f->one && f->n_origins == 1) {
		complain_about(f, 0, path, message);
	} else if (!files_complain_object(f, path, message)) {
		files_complain_of(f, 0, "", 0, 0, path, message);
	}
}

static int compare(const void *a, const void *b)
{
	const struct complaint *x = a, *y = b;

	if (x->file != y->file)
		return x->file < y->file ? -1 : 1;
	return x->line != y->line ? x->line - y->line : x->column - y->column;
}

static void sort_complaints(struct files *f)
{
	if (f->n_complaints > 0)
		qsort(f->complaint, f->n_complaints, sizeof(*f->complaint), compare);
}

void files_each_complaint(struct files *f, files_complaint_fn fn, void *arg)
{
	sort_complaints(f);
	for (size_t i = 0; i < f->n_complaints; i++) {
		const struct complaint *c = &f->complaint[i];
		fn(arg, c->line, c->column, c->path, c->message);
	}
}

void files_print_complaints(struct files *f, FILE *err)
{
	sort_complaints(f);
	for (size_t i = 0; i < f->n_complaints && i < SHOWN_MAX; i++) {
		const struct complaint *c = &f->complaint[i];
		text_print(err, *c->name ? c->name : "quorate");
		if (c->line > 0)
			fprintf(err, ":%d:%d", c->line, c->column);
		fputs(": ", err);
		text_print(err, c->path);
		fputs(*c->path ? ": " : "", err);
		text_print(err, c->message);
		if (c->about) {
			fputs(" (in monitor '", err);
			text_print(err, c->about);
			fputs("')", err);
		}
		fputc('\n', err);
	}
	if (f->n_complaints > SHOWN_MAX)
		fprintf(err, "… and %zu more\n", f->n_complaints - SHOWN_MAX);
}

/* ---- checking */

/* SEEN has the index of each monitor by its organization and MEMBER. */
static void check_unique(struct files *f, json_t *seen, size_t index, const char *member)
{
	const json_t *monitor = json_array_get(f->monitors, index), *other;
	const char *text = json_string_value(json_object_get(monitor, member));
	const char *organization = json_string_value(json_object_get(monitor, "organization"));
	const struct origin *first;
	int line = 0, column = 0;
	char *key, *path, *message;

	if (!text)
		return;
	key = mem_printf("%s/%s", organization ? organization : ORGANIZATION_DEFAULT, text);
	other = json_object_get(seen, key);
	if (!other)
		json_object_set_new(seen, key, json_integer((json_int_t)index));
	free(key);
	if (!other)
		return;
	first = &f->origin[json_integer_value(other)];
	path = mem_printf("%s.%s", first->base, member);
	yaml_position(f->doc[first->file], path, &line, &column);
	message = mem_printf("'%s' is used already, at %s:%d:%d; accepted: one monitor per %s",
		text, yaml_name(f->doc[first->file]), line, column, member);
	complain_about(f, index, member, message);
	free(path);
	free(message);
}

/* A document's organization is that of its monitors. Beside the file of a customer, one without
 * could be meant for either, and the wrong guess would move its monitors. */
static void set_organization(struct files *f, size_t index, json_t *monitor)
{
	size_t file = f->origin[index].file;
	const char *own = value_text(yaml_root(f->doc[file]), "organization", NULL);

	if (json_object_get(monitor, "organization") || (!own && !f->organization))
		return;
	if (own || strcmp(f->organization, ORGANIZATION_DEFAULT) == 0) {
		json_object_set_new(
			monitor, "organization", json_string(own ? own : ORGANIZATION_DEFAULT));
		return;
	}
	char *message = mem_printf(
		"'organization' is missing, and another file names '%s'; add the line "
		"'organization: default', or 'organization: %s' if these monitors belong there",
		f->organization, f->organization);

	files_complain_at(f, file, "", message);
	free(message);
}

void files_set_organizations(struct files *f)
{
	json_t *monitor;
	size_t i;

	json_array_foreach (f->monitors, i, monitor)
		set_organization(f, i, monitor);
}

static void drop_nulls(json_t *object)
{
	const char *name;
	json_t *value;
	void *next;

	json_object_foreach_safe (object, next, name, value)
		if (json_is_null(value))
			json_object_del(object, name);
		else
			drop_nulls(value);
}

static bool may_be_valid_with_defaults(const json_t *monitor)
{
	json_t *copy = json_deep_copy(monitor);
	struct problems ignored = {0};
	struct monitor m;
	bool valid;

	drop_nulls(copy);
	valid = monitor_decode(copy, SCHEMA_STRICT, "", &m, &ignored) == 0;
	monitor_clear(&m);
	json_decref(copy);
	return valid;
}

static void check(struct files *f, bool has_defaults)
{
	json_t *names = json_object(), *external_ids = json_object(), *monitor;
	size_t i;

	files_set_organizations(f);
	json_array_foreach (f->monitors, i, monitor) {
		struct problems problems = {0};
		struct monitor m;
		if (monitor_decode(monitor, SCHEMA_STRICT, "", &m, &problems) == -1 &&
			!(has_defaults && may_be_valid_with_defaults(monitor)))
			for (size_t p = 0; p < problems.n; p++)
				complain_about(
					f, i, problems.item[p].path, problems.item[p].message);
		monitor_clear(&m);
		check_unique(f, names, i, "name");
		check_unique(f, external_ids, i, "external_id");
	}
	json_decref(names);
	json_decref(external_ids);
}

void files_check(struct files *f)
{
	check(f, false);
}

void files_check_for_apply(struct files *f)
{
	check(f, true);
}
