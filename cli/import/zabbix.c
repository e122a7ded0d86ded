// SPDX-License-Identifier: MIT
/*
 * Zabbix: hosts with their web scenarios and simple checks, exported as YAML or JSON. An export of
 * hosts does not have what comes from templates, so templates may be given, too.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/member.h"
#include "proto/base/text.h"

static json_t *find_template(const struct import *im, const char *name)
{
	const json_t *root;
	json_t *template = NULL;
	size_t at = 0;

	while (!template && (root = import_document(im, &at, "zabbix_export")))
		template = item_with(value_at(root, "zabbix_export.templates"), "template", name);
	return template;
}

/* The templates that HOST is linked to, and then those that these are linked to; a new reference.
 * *MISSING counts those that are in none of the files. */
static json_t *templates_of(const struct import *im, const json_t *host, size_t *missing)
{
	json_t *found = json_array(), *seen = json_object(), *template;
	const json_t *link;
	size_t i, next = 0;

	*missing = 0;
	for (const json_t *of = host; of; of = json_array_get(found, next++))
		json_array_foreach (json_object_get(of, "templates"), i, link) {
			const char *name = value_text(link, "name", "?");
			if (json_object_get(seen, name))
				continue;
			json_object_set_new(seen, name, json_null());
			if ((template = find_template(im, name)))
				json_array_append(found, template);
			else
				++*missing;
		}
	json_decref(seen);
	return found;
}

static void convert_checks(struct import *im, const char *host, const json_t *of)
{
	const json_t *one;
	size_t i;

	json_array_foreach (json_object_get(of, "httptests"), i, one)
		zabbix_scenario(im, host, one);
	json_array_foreach (json_object_get(of, "items"), i, one)
		zabbix_item(im, host, json_object_get(of, "items"), one);
}

/* ---- fields of a host */

static void convert_templates(struct import *im, const char *field, const json_t *value UNUSED)
{
	size_t missing;

	json_decref(templates_of(im, im->source, &missing));
	if (missing == 0)
		import_report_field(im, IMPORT_MAPPED, field, NULL,
			"the checks of its templates are the host's");
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"templates that are in none of the files: %zu. Export them as YAML, and "
			"name that file, too",
			missing);
}

static const struct import_field host_fields[] = {
	IMPORT_ELSEWHERE("host"),
	IMPORT_ELSEWHERE("name"),
	IMPORT_ELSEWHERE("interfaces"),
	IMPORT_ELSEWHERE("macros"),
	{.name = "templates", .convert = convert_templates},
	IMPORT_ELSEWHERE("items"),
	IMPORT_ELSEWHERE("httptests"),
	IMPORT_ELSEWHERE("status"),
	{.name = "discovery_rules",
		.why = "monitors are defined in files, which a program can generate"},
	{.name = "proxy", .why = "regions determine where a monitor is checked from"},
	IMPORT_IGNORED("description"),
	IMPORT_IGNORED("groups"),
	IMPORT_IGNORED("tags"),
	IMPORT_IGNORED("inventory_mode"),
	IMPORT_IGNORED("inventory"),
	IMPORT_IGNORED("valuemaps"),
	{0},
};

/* Adds the names of its templates to USED. */
static void convert_host(struct import *im, const json_t *host, json_t *used)
{
	const char *name = value_text(host, "name", value_text(host, "host", "?"));
	size_t missing;
	json_t *templates = templates_of(im, host, &missing);
	const json_t *template;
	size_t i, before = json_array_size(im->monitors);

	import_begin(im, host, name);
	import_fields(im, host, "hosts.", host_fields);
	import_end_other(im);
	json_array_foreach (templates, i, template)
		json_object_set_new(used, value_text(template, "template", "?"), json_true());
	zabbix_set_macros(im, host, templates);
	convert_checks(im, name, host);
	json_array_foreach (templates, i, template)
		convert_checks(im, name, template);
	json_decref(templates);
	if (zabbix_is_disabled(host))
		for (i = before; i < json_array_size(im->monitors); i++)
			json_object_set_new(
				json_array_get(im->monitors, i), "enabled", json_false());
}

/* ---- the whole file */

static const struct import_field root_fields[] = {
	IMPORT_IGNORED("version"),
	IMPORT_IGNORED("date"),
	IMPORT_IGNORED("groups"),
	IMPORT_IGNORED("host_groups"),
	IMPORT_IGNORED("template_groups"),
	IMPORT_IGNORED("graphs"),
	IMPORT_IGNORED("images"),
	IMPORT_IGNORED("maps"),
	IMPORT_IGNORED("dashboards"),
	IMPORT_ELSEWHERE("hosts"),
	IMPORT_ELSEWHERE("templates"),
	{.name = "triggers",
		.why = "an alert opens when the quorum votes down; thresholds are in expect"},
	{.name = "media_types", .why = IMPORT_CHANNELS},
	{0},
};

static const char *recognize(const json_t *root)
{
	return json_is_object(json_object_get(root, "zabbix_export")) ? "zabbix_export" : NULL;
}

/* Checks of templates are those of the hosts that use them. */
static void report_template(struct import *im, const json_t *template, const json_t *used)
{
	const char *name = value_text(template, "template", "?");

	import_begin(im, template, name);
	if (!json_object_get(used, name))
		import_report_field(im, IMPORT_IMPOSSIBLE, "templates", NULL,
			"no host in these files uses this template: export hosts, too");
	import_end_other(im);
}

static const char *convert(struct import *im)
{
	const json_t *root, *host, *template;
	json_t *used = json_object();
	size_t at = 0, i;

	while ((root = import_document(im, &at, "zabbix_export"))) {
		const json_t *export = json_object_get(root, "zabbix_export");
		import_begin(im, export, "the export");
		import_fields(im, export, "", root_fields);
		import_end_other(im);
		json_array_foreach (json_object_get(export, "hosts"), i, host)
			convert_host(im, host, used);
	}
	for (at = 0; (root = import_document(im, &at, "zabbix_export"));)
		json_array_foreach (value_at(root, "zabbix_export.templates"), i, template)
			report_template(im, template, used);
	json_decref(used);
	return im->n_found > 0
		       ? NULL
		       : "no check of a host was found; accepted: an export of hosts, and of the templates that they use";
}

const struct import_format import_zabbix = {
	.name = "zabbix",
	.title = "Zabbix",
	.reads = "hosts exported as YAML or JSON, with the templates that they use",
	.recognize = recognize,
	.convert = convert,
	.redirects = REDIRECTS_LOGIN_TO_HOST,
	.client = {.agent = "Zabbix", .compresses = true},
};
