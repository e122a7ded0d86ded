// SPDX-License-Identifier: MIT
/*
 * The status pages of Uptime Kuma. Its database cannot tell whether a page was public: many
 * installations are behind a firewall or a login. So every page becomes a private one.
 */
#include "cli/import/kuma_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

/* The limits of the coordinator. */
#define PAGES_MAX              20
#define COMPONENTS_MAX         30
#define COMPONENT_MONITORS_MAX 1000
#define TEXT_MAX_BYTES         80

static int compare_weights(const void *a, const void *b)
{
	const json_t *x = *(json_t *const *)a, *y = *(json_t *const *)b;
	const char *key = member_int(x, "weight") != member_int(y, "weight") ? "weight" : "id";

	return (member_int(x, key) > member_int(y, key)) -
	       (member_int(x, key) < member_int(y, key));
}

/* The rows of TABLE whose COLUMN has the id of PARENT, in the order of the page; a new list. */
static json_t *rows_of(
	const struct import *im, const char *table, const char *column, const json_t *parent)
{
	const json_t *all =
		kuma_rows(im, table, json_object_get(json_object_get(im->notes, "tables"), table),
			column, json_object_get(parent, "id"));
	json_t *row, *out = json_array(),
		     **found = mem_array(json_array_size(all) + 1, sizeof(json_t *));
	size_t i, n = 0;

	json_array_foreach (all, i, row)
		found[n++] = row;
	qsort(found, n, sizeof(json_t *), compare_weights);
	for (i = 0; i < n; i++)
		json_array_append(out, found[i]);
	free(found);
	return out;
}

void kuma_note_shown(struct import *im, const json_t *source, const json_t *monitor)
{
	json_t *shown = member_or_add(im->notes, "shown", json_object);

	for (int depth = 0; source && depth <= KUMA_GROUP_DEPTH_MAX; depth++) {
		json_t *names = member_or_add(shown, value_text(source, "id", ""), json_object);

		json_object_set_new(names, member_text(monitor, "name"), json_null());
		source = kuma_find(im, "groups", json_object_get(source, "parent"));
	}
}

/* Text for visitors, as a new string; NULL if nothing is left of it. */
static json_t *heading(const char *text)
{
	char *safe = import_without_keys(text), *line = import_line(safe, TEXT_MAX_BYTES);
	json_t *out = *line ? json_string(line) : NULL;

	free(safe);
	free(line);
	return out;
}

/* Appends a component for the monitors in the set NAMES. GROUP may be NULL. */
static void add_component(
	struct import *im, json_t *list, const char *title, const char *group, json_t *names)
{
	json_t *monitors = json_array(), *name = heading(title), *unused;
	const char *monitor;

	json_object_foreach (names, monitor, unused)
		if (json_array_size(monitors) < COMPONENT_MONITORS_MAX)
			json_array_append_new(monitors, json_string(monitor));
	if (json_object_size(names) > COMPONENT_MONITORS_MAX)
		import_report_field(im, IMPORT_APPROXIMATED, "status page", "components",
			"a component has its first %d monitors", COMPONENT_MONITORS_MAX);
	json_array_append_new(
		list, json_pack("{s:o, s:o*, s:o}", "name", name ? name : json_string("?"), "group",
			      group ? heading(group) : NULL, "monitors", monitors));
}

/* Appends a component for each monitor of GROUP to EACH, and one for all of them to MERGED. */
static void add_group(struct import *im, const json_t *group, json_t *each, json_t *merged)
{
	json_t *rows = rows_of(im, "monitor_group", "group_id", group), *all = json_object(), *row;
	const char *title = member_text_or_empty(group, "name");
	size_t i;

	json_array_foreach (rows, i, row) {
		const json_t *source =
			kuma_find(im, "monitorList", json_object_get(row, "monitor_id"));
		json_t *names = json_object_get(
			json_object_get(im->notes, "shown"), value_text(row, "monitor_id", ""));
		char *name = import_without_keys(value_text(source, "name", "?"));

		if (names) {
			add_component(im, each, name, title, names);
			json_object_update(all, names);
		} else {
			import_report_field(im, IMPORT_IMPOSSIBLE, "status page", "components",
				"'%s' is not shown, because that monitor is not imported", name);
		}
		free(name);
	}
	if (json_object_size(all) > 0)
		add_component(im, merged, title, NULL, all);
	json_decref(rows);
	json_decref(all);
}

/* A new list. */
static json_t *components_of(struct import *im, const json_t *page)
{
	json_t *groups = rows_of(im, "group", "status_page_id", page), *each = json_array(),
	       *merged = json_array(), *group;
	size_t i;

	json_array_foreach (groups, i, group)
		if (import_flag(json_object_get(group, "public")) == 1)
			add_group(im, group, each, merged);
	json_decref(groups);
	if (json_array_size(each) <= COMPONENTS_MAX) {
		json_decref(merged);
		return each;
	}
	json_decref(each);
	import_report_field(im, IMPORT_APPROXIMATED, "status page", "components",
		"a page has at most %d components, so each group becomes one%s", COMPONENTS_MAX,
		json_array_size(merged) > COMPONENTS_MAX ? ", and the last groups are omitted"
							 : "");
	while (json_array_size(merged) > COMPONENTS_MAX)
		json_array_remove(merged, json_array_size(merged) - 1);
	return merged;
}

static void report_rows(struct import *im, const json_t *page, const char *table, const char *why)
{
	json_t *rows = rows_of(im, table, "status_page_id", page);

	if (json_array_size(rows) > 0)
		import_report_field(im, IMPORT_IMPOSSIBLE, table, NULL, "%s", why);
	json_decref(rows);
}

/* Uptime Kuma stores its own icon and an empty style sheet for a page that has none. */
static bool is_default(const json_t *value)
{
	const char *text = json_string_value(value);

	return text_same(text, "/icon.svg") || text_same(text, "body {\n  \n}\n");
}

static void report_rest(struct import *im, const json_t *page)
{
	static const char *const columns[] = {"description", "icon", "footer_text", "custom_css",
		"show_tags", "show_certificate_expiry", "google_analytics_tag_id", "analytics_id",
		"rss_title"};
	bool is_restricted = import_flag(json_object_get(page, "published")) == 0 ||
			     !import_is_empty(json_object_get(page, "password"));

	import_report_field(im, IMPORT_APPROXIMATED, "status page", "private", "%s",
		is_restricted
			? "it was not published, or had a password; now everybody who knows its secret URL can read it"
			: "it has a secret URL, because Uptime Kuma may not have been public; 'private: false' publishes it");
	for (size_t i = 0; i < ARRAY_LEN(columns); i++) {
		const json_t *value = json_object_get(page, columns[i]);

		if (!import_is_empty(value) && import_flag(value) != 0 && !is_default(value))
			import_report_field(im, IMPORT_IMPOSSIBLE, columns[i], NULL,
				"this setting of a status page is not imported");
	}
	report_rows(im, page, "status_page_cname",
		"the domain of a status page is not imported; set 'host' when its DNS name points to the coordinator");
	report_rows(im, page, "incident", "the incidents of a status page are not imported");
}

static void add_page(struct import *im, const json_t *page)
{
	const char *organization = im->options.organization;
	json_t *components = components_of(im, page);

	if (json_array_size(components) == 0) {
		import_report_field(im, IMPORT_IMPOSSIBLE, "status page", NULL,
			"the page is skipped: it shows no imported monitor");
		import_lose(im, "status page", json_string_value(im->item));
		json_decref(components);
		return;
	}
	/* All organizations share the names of pages. */
	char *slug = mem_printf(
		     "%s %s", organization ? organization : "", value_text(page, "slug", "")),
	     *name = kuma_name(im, "status_pages", slug, "page");
	import_add_object(im, "status_pages",
		json_pack("{s:s, s:o*, s:b, s:o}", "name", name, "title",
			heading(value_text(page, "title", "")), "private", true, "components",
			components));
	import_report_field(im, IMPORT_MAPPED, "status page", "status_pages", "%s", "");
	report_rest(im, page);
	free(slug);
	free(name);
}

void kuma_convert_pages(struct import *im)
{
	const json_t *page;
	size_t i;

	if (!json_is_object(json_object_get(im->notes, "tables"))) {
		import_begin(im, im->notes, "the backup");
		import_report_field(im, IMPORT_IMPOSSIBLE, "status page", NULL,
			"a backup has no status pages; import kuma.db to get them");
		import_end_other(im);
		return;
	}
	json_array_foreach (json_object_get(im->notes, "status_page"), i, page) {
		import_begin(im, page, value_text(page, "title", "?"));
		if (json_array_size(json_object_get(im->objects, "status_pages")) < PAGES_MAX)
			add_page(im, page);
		else
			import_report_field(im, IMPORT_IMPOSSIBLE, "status page", NULL,
				"an organization has at most %d pages", PAGES_MAX);
		import_end_other(im);
	}
}
