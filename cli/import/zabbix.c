// SPDX-License-Identifier: MIT
/*
 * Zabbix: hosts with their web scenarios and simple checks, from its API or from an export. An
 * export of hosts does not have what comes from templates, so templates may be given, too.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

/* ---- templates */

static void report_missing_template(struct import *im, const char *name)
{
	import_report_field(im, IMPORT_IMPOSSIBLE, "hosts.templates", NULL,
		"the template '%s' is in none of the files. If it has checks, export it, and name that file too",
		name);
	if (!json_object_get(zabbix_of(im)->templates, name))
		import_lose(im, "missing template", name);
	json_object_set_new(zabbix_of(im)->templates, name, json_null());
}

/* Adds the templates that those of LEVEL are linked to, and that are new, to z->owners. Returns
 * them as a new reference. */
static json_t *next_level(struct import *im, const json_t *level)
{
	struct zabbix *z = zabbix_of(im);
	json_t *next = json_array(), *owner, *link;
	size_t i, k;

	json_array_foreach (level, i, owner)
		json_array_foreach (json_object_get(owner, "templates"), k, link) {
			const char *name = value_text(link, "name", "?");
			json_t *template = json_object_get(z->templates, name);

			if (!json_is_object(template)) {
				report_missing_template(im, name);
			} else if (!json_object_get(z->owners, name)) {
				json_object_set(z->owners, name, template);
				json_array_append(next, template);
			}
		}
	return next;
}

/* Makes z->owners. Returns the levels of HOST's templates, a new reference. */
static json_t *find_templates(struct import *im, json_t *host)
{
	json_t *levels = json_pack("[[O]]", host);

	json_object_clear(zabbix_of(im)->owners);
	json_object_set(zabbix_of(im)->owners, value_text(host, "host", "?"), host);
	for (size_t i = 0; json_array_size(json_array_get(levels, i)) > 0; i++)
		json_array_append_new(levels, next_level(im, json_array_get(levels, i)));
	json_array_remove(levels, 0);
	return levels;
}

/* ---- a host */

#define NO_DISCOVERY "an export lacks what discovery has created; an import from the API has it"

static const struct import_field host_fields[] = {
	IMPORT_ELSEWHERE("host"),
	IMPORT_ELSEWHERE("name"),
	IMPORT_ELSEWHERE("interfaces"),
	IMPORT_ELSEWHERE("macros"),
	IMPORT_ELSEWHERE("templates"),
	IMPORT_ELSEWHERE("inherited"),
	IMPORT_ELSEWHERE("discovered"),
	IMPORT_ELSEWHERE("items"),
	IMPORT_ELSEWHERE("httptests"),
	IMPORT_ELSEWHERE("status"),
	{.name = "discovery_rules", .why = NO_DISCOVERY},
	IMPORT_ELSEWHERE("proxy"),
	IMPORT_ELSEWHERE("proxy_group"),
	IMPORT_ELSEWHERE("monitored_by"),
	IMPORT_IGNORED("description"),
	{.name = "groups", .fate = IMPORT_MAPPED, .note = "labels zabbix-group-NAME: member"},
	{.name = "tags", .fate = IMPORT_MAPPED, .note = "labels zabbix-tag-NAME: VALUE"},
	IMPORT_IGNORED("inventory_mode"),
	IMPORT_IGNORED("inventory"),
	IMPORT_IGNORED("valuemaps"),
	{0},
};

/* The objects that have the checks of the current host, a new reference. Their order decides on the
 * numbers of equal names, so it is the same for the API and for an export. */
static json_t *holders_of_checks(const struct zabbix *z)
{
	const json_t *inherited = json_object_get(z->host, "inherited");
	json_t *holders = json_array(), *owner;
	const char *name;

	json_object_foreach (z->owners, name, owner)
		json_array_append(holders,
			inherited && owner != z->host ? json_object_get(inherited, name) : owner);
	json_array_append(holders, json_object_get(z->host, "discovered"));
	return holders;
}

static void convert_checks(struct import *im, const char *host)
{
	json_t *holders = holders_of_checks(zabbix_of(im)), *groups = json_array(), *holder, *one;
	size_t i, k;

	json_array_foreach (holders, i, holder)
		json_array_append_new(
			groups, json_is_array(json_object_get(holder, "items"))
					? json_incref(json_object_get(holder, "items"))
					: json_array());
	zabbix_index_checks(im, groups);
	json_array_foreach (holders, i, holder) {
		json_array_foreach (json_object_get(holder, "httptests"), k, one)
			zabbix_scenario(im, host, one);
		json_array_foreach (json_array_get(groups, i), k, one)
			zabbix_item(im, host, i, one);
	}
	json_decref(groups);
	json_decref(holders);
}

static void report_unmonitored_host(struct import *im, const json_t *host, const char *name)
{
	import_begin(im, host, name);
	import_report_field(im, IMPORT_IMPOSSIBLE, "hosts", NULL,
		"the host has no check that can be imported, so nothing watches it. Add a ping or tcp "
		"monitor, or a heartbeat that the host sends");
	import_lose(im, "unmonitored host", json_string_value(im->item));
	import_end_other(im);
}

/* Adds the names of its templates to USED. */
static void convert_host(struct import *im, json_t *host, json_t *used)
{
	char *name = mem_strdup(value_text(host, "name", value_text(host, "host", "?")));
	struct zabbix *z = zabbix_of(im);
	const char *owner_name;
	json_t *owner;

	z->host = host;
	import_begin(im, host, name);
	import_fields(im, host, "hosts.", host_fields);
	json_t *levels = find_templates(im, host);

	json_object_foreach (z->owners, owner_name, owner)
		if (owner != host && json_object_get(owner, "discovery_rules"))
			import_report_field(im, IMPORT_IMPOSSIBLE, "templates.discovery_rules",
				NULL, "'%s': " NO_DISCOVERY, owner_name);
	import_end_other(im);
	json_object_update(used, z->owners);
	zabbix_set_macros(im, host, levels);
	size_t before = json_array_size(im->monitors);

	convert_checks(im, name);
	if (json_array_size(im->monitors) == before && !zabbix_is_disabled(host))
		report_unmonitored_host(im, host, name);
	json_decref(levels);
	free(name);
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
	IMPORT_ELSEWHERE("triggers"),
	{.name = "media_types", .why = IMPORT_CHANNELS},
	{0},
};

static const char *recognize(const json_t *root)
{
	return json_is_object(json_object_get(root, "zabbix_export")) ? "zabbix_export"
	       : json_is_object(json_object_get(root, "zabbix_api"))  ? "zabbix_api"
								      : NULL;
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

/* Triggers that belong to no monitor. Those of metrics are many, so they are only counted. */
static void report_other_triggers(struct import *im, const json_t *export)
{
	const json_t *trigger;
	size_t i;

	json_array_foreach (json_object_get(export, "triggers"), i, trigger) {
		const char *text = member_text_or_empty(trigger, "expression");

		if (zabbix_is_disabled(trigger) || zabbix_trigger_is_met(zabbix_of(im), trigger))
			continue;
		if (!strstr(text, "web.test.") && !strstr(text, "icmpping") &&
			!strstr(text, "net.tcp.service")) {
			zabbix_of(im)->n_metric_triggers++;
			continue;
		}
		zabbix_set_place(zabbix_of(im), "the export", true);
		zabbix_lose_trigger(zabbix_of(im), trigger,
			"no imported monitor has its check, or its syntax is older than version 5.4");
	}
}

static void report_export(struct import *im, const json_t *export, const json_t *used)
{
	const json_t *template;
	size_t i;

	import_begin(im, export, "the export");
	import_fields(im, export, "", root_fields);
	import_end_other(im);
	json_array_foreach (json_object_get(export, "templates"), i, template)
		report_template(im, template, used);
	report_other_triggers(im, export);
	import_remark(im,
		"An export lacks maintenance, actions, global macros and timeouts, discovered items, and what a host has "
		"disabled or changed in its inherited checks and triggers. An import from the API has them.");
}

static void report_api(struct import *im, const json_t *export)
{
	static const char *const parts[][2] = {
		{"actions", "Actions could not be read, so every check with a trigger notifies"},
		{"timeouts",
			"The global timeouts could not be read, so no inherited timeout is converted"},
		{"host_triggers",
			"The triggers of metrics could not be read, so they are not named"},
		{"tagged_items",
			"The tags of items could not be read, so more monitors may notify"}};
	const json_t *unread = json_object_get(export, "unread");

	zabbix_maintenance(im, export);
	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		if (member_text(unread, parts[i][0]))
			import_remark(
				im, "%s (%s).", parts[i][1], member_text(unread, parts[i][0]));
	if (!zabbix_of(im)->has_actions && !member_text(unread, "actions"))
		import_remark(im,
			"No enabled action reaches anybody in Zabbix. Here every check with a trigger notifies.");
}

/* All input in the form of exports, a new reference. */
static json_t *exports_of(struct import *im)
{
	json_t *exports = json_array();
	const json_t *root;
	size_t at = 0;

	while ((root = import_document(im, &at, "zabbix_export")))
		json_array_append(exports, json_object_get(root, "zabbix_export"));
	zabbix_of(im)->is_complete = json_array_size(exports) == 0;
	at = 0;
	if (zabbix_of(im)->is_complete && (root = import_document(im, &at, "zabbix_api"))) {
		const json_t *responses = json_object_get(root, "zabbix_api");

		zabbix_of(im)->has_actions = zabbix_judge_triggers(responses);
		zabbix_resolve_timeouts(responses);
		json_array_append_new(exports, zabbix_translate(responses));
	}
	return exports;
}

static void convert_exports(struct import *im, const json_t *exports)
{
	struct zabbix *z = zabbix_of(im);
	json_t *used = json_object(), *export, *one;
	size_t i, k;

	json_array_foreach (exports, i, export) {
		zabbix_index(z, export);
		json_array_foreach (json_object_get(export, "templates"), k, one)
			if (!json_object_get(z->templates, value_text(one, "template", "?")))
				json_object_set(
					z->templates, value_text(one, "template", "?"), one);
	}
	json_array_foreach (exports, i, export)
		json_array_foreach (json_object_get(export, "hosts"), k, one)
			convert_host(im, one, used);
	zabbix_set_parents(im);
	json_array_foreach (exports, i, export)
		if (z->is_complete)
			report_api(im, export);
		else
			report_export(im, export, used);
	zabbix_report_lost(
		im, z->is_complete ? json_object_get(json_array_get(exports, 0), "host_triggers")
				   : NULL);
	json_decref(used);
}

static const char *convert(struct import *im)
{
	struct zabbix z = {.templates = json_object(),
		.triggers = json_object(),
		.derived = json_object(),
		.triggers_met = json_object(),
		.macro_users = json_object(),
		.made = json_array(),
		.lost = json_array(),
		.parts = json_object(),
		.owners = json_object(),
		.checks = json_object()};

	im->context = &z;
	json_t *exports = exports_of(im);
	const json_t *first = json_array_get(exports, 0);

	z.global_macros = z.is_complete ? json_object_get(first, "macros") : NULL;
	convert_exports(im, exports);
	if (value_int(first, "metrics", 0) > 0)
		import_remark(im,
			"Items that read metrics (%s) and their triggers are not imported.",
			value_text(first, "metrics", "0"));
	else if (z.n_metric_triggers > 0)
		import_remark(im, "Triggers of several metrics (%zu) are not imported.",
			z.n_metric_triggers);
	json_t *const owned[] = {z.templates, z.triggers, z.derived, z.triggers_met, z.macro_users,
		z.made, z.lost, z.parts, z.owners, z.checks, z.place, exports};

	for (size_t i = 0; i < ARRAY_LEN(owned); i++)
		json_decref(owned[i]);
	im->context = NULL;
	if (im->n_found > 0)
		return NULL;
	return z.is_complete
		       ? "these hosts have no web scenario, simple check or HTTP agent"
		       : "no check of a host was found; accepted: an export of hosts, and of the templates that they use";
}

const struct import_format import_zabbix = {
	.name = "zabbix",
	.title = "Zabbix",
	.reads = "its URL, or hosts exported as YAML or JSON with the templates that they use",
	.fetch = zabbix_fetch,
	.recognize = recognize,
	.convert = convert,
	.redirects = REDIRECTS_LOGIN_TO_HOST,
	.client = {.agent = "Zabbix", .compresses = true},
};
