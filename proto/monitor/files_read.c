// SPDX-License-Identifier: MIT
/*
 * Reads directories, files and their documents, and finds the monitors in them: what people write,
 * and what `quorate monitor show` and `quorate monitor list` print as JSON.
 */
#include "proto/monitor/files_internal.h"

#include "proto/base/nearest.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/monitor/monitor.h"
#include "quorate/duration.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

/* ---- monitors and their defaults */

static const struct field *find_field(const struct schema *schema, const char *name)
{
	for (size_t i = 0; schema && i < schema->n_fields; i++)
		if (strcmp(schema->fields[i].name, name) == 0)
			return &schema->fields[i];
	return NULL;
}

/*
 * Merges OWN over DEFAULTS recursively, and returns a new reference. Defaults that this check
 * type does not have are omitted, so a default for certificates does not invalidate a ping. A
 * null removes a default.
 */
static json_t *merge(
	const json_t *defaults, const json_t *own, const struct schema *schema, int kind)
{
	json_t *merged = own ? json_copy((json_t *)(uintptr_t)own) : json_object(), *value;
	const char *name;

	json_object_foreach ((json_t *)(uintptr_t)defaults, name, value) {
		const struct field *field = find_field(schema, name);
		json_t *mine = json_object_get(merged, name);
		if (field && field->variants && kind >= 0 && !(field->variants & 1u << kind))
			continue;
		if (json_is_object(value) && (!mine || json_is_object(mine)))
			json_object_set_new(
				merged, name, merge(value, mine, field ? field->sub : NULL, kind));
		else if (!mine)
			json_object_set(merged, name, value);
		else if (json_is_null(mine))
			json_object_del(merged, name);
	}
	return merged;
}

static int kind_of(const json_t *defaults, const json_t *monitor)
{
	const char *form = files_short_form(monitor);
	const char *type =
		form ? form : value_text(monitor, "type", value_text(defaults, "type", ""));

	return check_kind_find(type);
}

/* Removes the TLS defaults from COMPLETE, an object of SCHEMA in a monitor that does not use TLS.
 * They are meant for other monitors of the file. */
static void drop_tls(const struct schema *schema, json_t *complete, const json_t *own)
{
	for (const struct field *f = schema->fields; f < schema->fields + schema->n_fields; f++)
		if ((f->flags & FIELD_OF_TLS) != 0 && !json_object_get(own, f->name))
			json_object_del(complete, f->name);
		else if (f->type == FIELD_OBJECT && json_object_get(complete, f->name))
			drop_tls(f->sub, json_object_get(complete, f->name),
				json_object_get(own, f->name));
}

static bool names_a_value(const json_t *same)
{
	const char *name;
	json_t *value;

	json_object_foreach ((json_t *)(uintptr_t)same, name, value)
		if (json_is_true(value) ||
			(json_is_string(value) &&
				(strcmp(name, "certificate") != 0 ||
					strcmp(json_string_value(value), "none") != 0)))
			return true;
	return false;
}

/* A redirect may lead from http:// to https://. */
static bool sees_no_certificate(const json_t *complete, int kind)
{
	const char *target = value_text(complete, "http", value_text(complete, "target", ""));
	const json_t *follow = value_at(complete, "expect.follow");

	if (kind == CHECK_HTTP)
		return url_scheme_is(target, "http") && !json_is_true(follow) &&
		       json_integer_value(follow) == 0;
	return kind == CHECK_TCP && !monitor_asks_for_tls(json_object_get(complete, "request"));
}

/*
 * A monitor compares one value, so its own expect.same replaces the default. If it compares
 * none, the defaults of alert.changed and alert.differs_after are removed. Invalid ones stay, so
 * that they are reported.
 */
static void resolve_same_defaults(json_t *complete, const json_t *own, int kind)
{
	json_t *same = json_object_get(json_object_get(own, "expect"), "same");
	json_t *expect = json_object_get(complete, "expect"),
	       *alert = json_object_get(complete, "alert");
	int64_t ms;

	if (names_a_value(same))
		json_object_set(expect, "same", same);
	else if (!json_object_get(same, "certificate") && sees_no_certificate(complete, kind))
		json_object_del(json_object_get(expect, "same"), "certificate");
	if (names_a_value(json_object_get(expect, "same")))
		return;
	if (!value_at(own, "alert.changed") && json_is_boolean(json_object_get(alert, "changed")))
		json_object_del(alert, "changed");
	if (!value_at(own, "alert.differs_after") &&
		duration_parse(value_text(alert, "differs_after", ""), &ms) == 0)
		json_object_del(alert, "differs_after");
}

static void drop_default(json_t *complete, const json_t *own, const char *name)
{
	if (json_object_get(own, name))
		json_object_set(complete, name, json_object_get(own, name));
	else
		json_object_del(complete, name);
}

json_t *files_complete(const json_t *defaults, const json_t *monitor)
{
	int kind = kind_of(defaults, monitor);
	json_t *complete = merge(defaults, monitor, &monitor_schema, kind);

	if (files_short_form(monitor) && !json_object_get(monitor, "type"))
		json_object_del(complete, "type");
	/* A default interval is not meant for queries to registries. */
	if (kind == CHECK_REGISTRATION && !json_object_get(monitor, "interval"))
		json_object_del(complete, "interval");
	/* Nor are general times and headers meant for a browser, unless the defaults are those of
	 * browsers. */
	if (kind == CHECK_BROWSER && kind_of(defaults, NULL) != CHECK_BROWSER) {
		drop_default(complete, monitor, "interval");
		drop_default(complete, monitor, "timeout");
		drop_default(json_object_get(complete, "request"),
			json_object_get(monitor, "request"), "headers");
		drop_default(json_object_get(complete, "expect"),
			json_object_get(monitor, "expect"), "allow_downgrade");
	}
	if (defaults && kind >= 0 && check_traits(kind)->tls == TLS_WHEN_ASKED &&
		!monitor_asks_for_tls(json_object_get(complete, "request")))
		drop_tls(&monitor_schema, complete, monitor);
	if (defaults)
		resolve_same_defaults(complete, monitor, kind);
	return complete;
}

/* BASE is the path of the monitor in the document FILE. */
static void add_monitor(
	struct files *f, size_t file, const char *base, const json_t *defaults, json_t *monitor)
{
	json_t *complete = files_complete(defaults, monitor);

	monitor_drop_report(complete);
	json_array_append_new(f->monitors, complete);
	f->origin = mem_resize(f->origin, f->n_origins + 1, sizeof(*f->origin));
	f->origin[f->n_origins++] =
		(struct origin){.file = file, .base = mem_strdup(base), .written = monitor};
}

static void add_list(
	struct files *f, size_t file, const char *name, const json_t *defaults, const json_t *list)
{
	json_t *monitor;
	size_t i;

	json_array_foreach (list, i, monitor) {
		char base[64];
		snprintf(base, sizeof(base), "%s[%zu]", name, i);
		if (json_is_object(monitor))
			add_monitor(f, file, base, defaults, monitor);
		else
			files_complain_at(f, file, base,
				"accepted: a monitor, an object with 'name' and what is checked "
				"('http: URL')");
	}
}

/* ---- documents */

#define TOP_NAMES_MAX 32

static void reject_top_level_key(struct files *f, size_t file, const char *name)
{
	const char *names[TOP_NAMES_MAX] = {"organization", "defaults", "monitors"}, *near;
	char *message = mem_strdup("unknown option; accepted: organization, defaults, monitors");
	size_t n = 3;

	for (const struct files_list *list = files_lists; list->name; list++) {
		char *longer = mem_printf("%s, %s", message, list->name);

		ensure(n < TOP_NAMES_MAX);
		names[n++] = list->name;
		free(message);
		message = longer;
	}
	near = nearest_name(name, names, n);
	if (near) {
		free(message);
		message = mem_printf("unknown option; did you mean '%s'?", near);
	}
	files_complain_at(f, file, name, message);
	free(message);
}

/* A null is a member whose content is commented out. */
static void check_type(struct files *f, size_t file, const char *name, const json_t *value,
	json_type type, const char *message)
{
	if (!json_is_null(value) && json_typeof(value) != type)
		files_complain_at(f, file, name, message);
}

static void check_top(struct files *f, size_t file, const json_t *root)
{
	const json_t *monitors = json_object_get(root, "monitors");
	const char *name;
	bool has_others = false;
	json_t *value;

	json_object_foreach ((json_t *)(uintptr_t)root, name, value) {
		has_others |= files_find_list(name) != NULL;
		if (strcmp(name, "organization") == 0)
			check_type(f, file, name, value, JSON_STRING, "accepted: a name");
		else if (strcmp(name, "defaults") == 0)
			check_type(f, file, name, value, JSON_OBJECT,
				"accepted: an object of options");
		else if (strcmp(name, "monitors") == 0)
			check_type(
				f, file, name, value, JSON_ARRAY, "accepted: a list of monitors");
		else if (files_find_list(name))
			check_type(f, file, name, value, JSON_ARRAY, "accepted: a list");
		else
			reject_top_level_key(f, file, name);
	}
	f->lists_monitors |= json_is_array(monitors);
	if (!has_others && (!monitors || json_is_null(monitors)))
		files_complain_at(f, file, "", "'monitors' is missing: a list of monitors");
}

static void record_organization(struct files *f, const json_t *root)
{
	const char *organization = value_text(root, "organization", NULL);

	if (organization && (!f->organization || text_same(f->organization, ORGANIZATION_DEFAULT)))
		mem_set(&f->organization, organization);
}

/* Whether ROOT is a monitor by itself, as `quorate monitor show -o json` prints one. */
static bool is_monitor(const struct files *f, const json_t *root)
{
	return !json_object_get(root, "monitors") &&
	       (f->one || json_object_get(root, "name") || json_object_get(root, "target") ||
		       files_short_form(root));
}

static void add_document(void *arg, struct yaml_doc *doc)
{
	struct files *f = arg;
	json_t *root = yaml_root(doc), *items = json_object_get(root, "items");
	size_t file = f->n++;

	f->doc = mem_resize(f->doc, f->n, sizeof(struct yaml_doc *));
	f->doc[file] = doc;
	if (json_is_array(root)) {
		add_list(f, file, "", NULL, root);
	} else if (json_is_array(items) && !json_object_get(root, "monitors")) {
		add_list(f, file, "items", NULL, items); /* quorate monitor list -o json */
	} else if (!json_is_object(root)) {
		files_complain_at(
			f, file, "", "accepted: an object with 'monitors' (and 'defaults') in it");
	} else if (is_monitor(f, root)) {
		add_monitor(f, file, "", NULL, root);
	} else {
		check_top(f, file, root);
		record_organization(f, root);
		files_collect_objects(f, file, root);
		add_list(f, file, "monitors", json_object_get(root, "defaults"),
			json_object_get(root, "monitors"));
	}
}

void files_add_document(struct files *f, struct yaml_doc *take)
{
	f->from_peer = true;
	add_document(f, take);
}

static void add_file(struct files *f, const char *path)
{
	struct yaml_error error;

	if (yaml_load_each(path, add_document, f, &error) == -1)
		files_complain_of(f, f->n, error.file[0] ? error.file : path, error.line,
			error.column, "", error.message);
}

/* ---- directories */

/* Hidden files are not the user's: editors and other systems leave them behind. */
static int is_monitor_file(const struct dirent *entry)
{
	static const char *const ends[] = {".yml", ".yaml", ".json"};
	const char *dot = strrchr(entry->d_name, '.');

	for (size_t i = 0; dot && entry->d_name[0] != '.' && i < ARRAY_LEN(ends); i++)
		if (strcasecmp(dot, ends[i]) == 0)
			return 1;
	return 0;
}

static void add_directory(struct files *f, const char *folder)
{
	size_t length = strlen(folder);
	const char *slash = folder[length - 1] == '/' ? "" : "/";
	struct dirent **entry = NULL;
	int n = scandir(folder, &entry, is_monitor_file, versionsort);

	if (n == -1)
		files_complain_of(f, f->n, folder, 0, 0, "", strerrordesc_np(errno));
	if (n == 0)
		files_complain_of(f, f->n, folder, 0, 0, "",
			"this directory has no file of monitors; accepted: names that end in .yml, .yaml or .json");
	for (int i = 0; i < n; i++) {
		char *path = mem_printf("%s%s%s", folder, slash, entry[i]->d_name);
		add_file(f, path);
		free(path);
		free(entry[i]);
	}
	free(entry);
}

void files_add(struct files *f, const char *path)
{
	struct stat st;

	if (strcmp(path, "-") != 0 && stat(path, &st) == 0 && S_ISDIR(st.st_mode))
		add_directory(f, path);
	else
		add_file(f, path);
}

void files_add_one(struct files *f, const char *path)
{
	char message[128];

	f->one = true;
	files_add(f, path);
	if (f->n_complaints > 0 || f->n_origins == 1)
		return;
	snprintf(message, sizeof(message),
		"%zu monitors were found; accepted: one ('quorate apply -f' registers many)",
		f->n_origins);
	files_complain_of(f, 0, path, 0, 0, "", message);
}
