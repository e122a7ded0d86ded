// SPDX-License-Identifier: MIT
/* What an import reads from a running Zabbix, with methods that change nothing. */
#include "cli/import/zabbix_internal.h"

#include "cli/import/zabbix_rpc.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/nearest.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define LEVELS_MAX 16 /* of templates, and of dependent items */

/* Appends the member NAME of each of OBJECTS to IDS, unless SEEN has it. SEEN may be NULL. */
static json_t *add_ids(json_t *ids, const json_t *objects, const char *name, json_t *seen)
{
	const json_t *one;
	size_t i;

	json_array_foreach (objects, i, one) {
		const char *id = member_text_or_empty(one, name);

		if (!json_object_get(seen, id))
			json_array_append_new(ids, json_string(id));
		json_object_set_new(seen, id, json_null());
	}
	return ids;
}

/* ---- hosts */

static void reject_group(struct zabbix_rpc *s, const char *name, const json_t *groups)
{
	size_t n = json_array_size(groups);
	const char **names = mem_array(n + 1, sizeof(*names));
	char hint[HINT_SIZE];

	for (size_t i = 0; i < n; i++)
		names[i] = member_text_or_empty(json_array_get(groups, i), "name");
	zabbix_rpc_fail(s, "--group: there is no host group '%s'%s", name,
		nearest_hint(nearest_name(name, names, n), hint));
	free(names);
}

/* The ids of the selected groups and of those nested in them, a new reference. */
static json_t *selected_groups(struct zabbix_rpc *s)
{
	json_t *groups = zabbix_rpc_call(
		       s, "hostgroup.get", zabbix_rpc_parameters("{'output':['groupid','name']}")),
	       *ids = json_array(), *wanted, *group;
	size_t i, k;

	json_array_foreach (s->server->groups, i, wanted) {
		size_t before = json_array_size(ids);

		json_array_foreach (groups, k, group)
			if (zabbix_is_in_group(
				    member_text_or_empty(group, "name"), json_string_value(wanted)))
				json_array_append(ids, json_object_get(group, "groupid"));
		if (json_array_size(ids) == before)
			reject_group(s, json_string_value(wanted), groups);
	}
	json_decref(groups);
	return ids;
}

/* Returns the ids of the hosts to import, a new reference. */
static json_t *select_hosts(struct zabbix_rpc *s)
{
	json_t *parameters = zabbix_rpc_parameters("{'output':['hostid']}");

	if (json_array_size(s->server->groups) > 0)
		json_object_set_new(parameters, "groupids", selected_groups(s));
	json_t *hosts = zabbix_rpc_call(s, "host.get", parameters),
	       *ids = add_ids(json_array(), hosts, "hostid", NULL);

	json_decref(hosts);
	return ids;
}

#define LINKS                                                                                      \
	"'selectMacros':'extend','selectTags':['tag','value'],'selectParentTemplates':['templateid','host']"
#define CHECKS "'filter':{'type':[3,19]}"

static void read_hosts(struct zabbix_rpc *s, const json_t *ids)
{
	static const struct {
		const char *name;
		struct zabbix_query query;
	} lists[] = {
		{"items",
			{"item.get",
				"{'output':'extend','selectPreprocessing':'extend','selectTags':['tag','value']," CHECKS
				"}",
				"hostids", false}},
		/* The report names the checks that agents run, since they are lost. */
		{"items",
			{"item.get",
				"{'output':['itemid','hostid','type','name','key_'],'filter':{'type':[0,7]},"
				"'search':{'key_':['web.','net.tcp.service','net.tcp.port','net.dns']},"
				"'startSearch':true,'searchByAny':true}",
				"hostids", false}},
		{"web_items",
			{"item.get",
				"{'output':['itemid','key_'],'webitems':true,'filter':{'type':9}}",
				"hostids", false}},
		{"httptests",
			{"httptest.get",
				"{'output':'extend','selectSteps':'extend','selectTags':['tag','value']}",
				"hostids", false}},
	};
	char *host = mem_printf(
		"{'output':['hostid','host','name','status',%s],'selectInterfaces':'extend','%s':['name']," LINKS
		"}",
		s->version >= 700 ? "'proxyid','proxy_groupid'" : "'proxy_hostid'",
		s->version >= 602 ? "selectHostGroups" : "selectGroups");

	zabbix_rpc_keep(s, "hosts",
		zabbix_rpc_get(s, &(struct zabbix_query){"host.get", host, "hostids", false}, ids));
	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		zabbix_rpc_keep(s, lists[i].name, zabbix_rpc_get(s, &lists[i].query, ids));
	free(host);
}

/* The checks of templates only show which template an inherited check comes from. */
static void read_templates(struct zabbix_rpc *s)
{
	static const struct zabbix_query
		templates = {"template.get", "{'output':['templateid','host']," LINKS "}",
			"templateids", false},
		items = {"item.get", "{'output':['itemid','hostid','templateid']," CHECKS "}",
			"hostids", false},
		httptests = {"httptest.get", "{'output':['httptestid','hostid','templateid']}",
			"hostids", false};
	json_t *seen = json_object(), *level = json_incref(json_object_get(s->out, "hosts")), *one;
	size_t i;

	for (int depth = 0; depth < LEVELS_MAX && json_array_size(level) > 0; depth++) {
		json_t *ids = json_array();

		json_array_foreach (level, i, one)
			add_ids(ids, json_object_get(one, "parentTemplates"), "templateid", seen);
		json_decref(level);
		level = zabbix_rpc_get(s, &templates, ids);
		zabbix_rpc_keep(s, "templates", json_incref(level));
		zabbix_rpc_keep(s, "template_items", zabbix_rpc_get(s, &items, ids));
		zabbix_rpc_keep(s, "template_httptests", zabbix_rpc_get(s, &httptests, ids));
		json_decref(ids);
	}
	json_decref(level);
	json_decref(seen);
}

/* An item of any host may be calculated from a selected check, so those of all hosts are read. */
static void read_derived(struct zabbix_rpc *s)
{
#define DERIVED "{'output':['itemid','hostid','type','key_','status','params','master_itemid']"
	static const struct zabbix_query calculated = {"item.get", DERIVED ",'filter':{'type':15}}",
						 "hostids", false},
					 dependent = {"item.get",
						 DERIVED ",'selectPreprocessing':'extend'}",
						 "master_itemid", true};
	json_t *hosts = add_ids(json_array(), json_object_get(s->out, "all_hosts"), "hostid", NULL),
	       *level = zabbix_rpc_get(s, &calculated, hosts),
	       *ids = add_ids(json_array(), json_object_get(s->out, "items"), "itemid", NULL);

	add_ids(ids, json_object_get(s->out, "web_items"), "itemid", NULL);
	for (int depth = 0; depth < LEVELS_MAX; depth++) {
		add_ids(ids, level, "itemid", NULL);
		zabbix_rpc_keep(s, "derived", level);
		level = zabbix_rpc_get(s, &dependent, ids);
		json_array_clear(ids);
	}
	json_decref(level);
	json_decref(ids);
	json_decref(hosts);
}

static void read_triggers(struct zabbix_rpc *s)
{
#define TRIGGER                                                                                             \
	"{'output':['triggerid','description','expression','recovery_expression','priority','status'],"     \
	"'selectFunctions':'extend','selectItems':['itemid','hostid','key_'],'selectTags':['tag','value']," \
	"'selectDependencies':['triggerid']}"
	static const char *const lists[] = {"items", "web_items", "derived"};
	json_t *ids = json_array(), *seen = json_object(), *trigger;
	size_t i;

	for (i = 0; i < ARRAY_LEN(lists); i++)
		add_ids(ids, json_object_get(s->out, lists[i]), "itemid", NULL);
	zabbix_rpc_keep(s, "triggers",
		zabbix_rpc_get(
			s, &(struct zabbix_query){"trigger.get", TRIGGER, "itemids", false}, ids));
	add_ids(ids, json_object_get(s->out, "triggers"), "triggerid", seen);
	json_array_clear(ids);
	json_array_foreach (json_object_get(s->out, "triggers"), i, trigger)
		add_ids(ids, json_object_get(trigger, "dependencies"), "triggerid", seen);
	zabbix_rpc_keep(s, "other_triggers",
		zabbix_rpc_get(s,
			&(struct zabbix_query){"trigger.get", TRIGGER, "triggerids", false}, ids));
	json_decref(ids);
	json_decref(seen);
}

static void read_settings(struct zabbix_rpc *s, const json_t *host_ids)
{
	char *maintenance = mem_printf(
		"{'output':'extend','selectHosts':['host'],'%s':['name'],'selectTimeperiods':'extend','selectTags':'extend'}",
		s->version >= 602 ? "selectHostGroups" : "selectGroups");
	json_t *count = zabbix_rpc_parameters("{'countOutput':true}");

	zabbix_rpc_keep(s, "macros",
		zabbix_rpc_call(s, "usermacro.get",
			zabbix_rpc_parameters("{'output':'extend','globalmacro':true}")));
	zabbix_rpc_keep(s, "maintenances",
		zabbix_rpc_call(s, "maintenance.get", zabbix_rpc_parameters(maintenance)));
	zabbix_rpc_keep(s, "proxies",
		zabbix_rpc_call(s, "proxy.get",
			zabbix_rpc_parameters(s->version >= 700
						      ? "{'output':['proxyid','name']}"
						      : "{'output':['proxyid','host']}")));
	if (s->version >= 700)
		zabbix_rpc_keep(s, "proxy_groups",
			zabbix_rpc_call(s, "proxygroup.get",
				zabbix_rpc_parameters("{'output':['proxy_groupid','name']}")));
	json_object_set(count, "hostids", (json_t *)(uintptr_t)host_ids);
	json_object_set_new(s->out, "item_count", zabbix_rpc_call(s, "item.get", count));
	free(maintenance);
}

json_t *zabbix_fetch(const struct import_server *server, FILE *err)
{
	struct zabbix_rpc s;

	zabbix_rpc_open(&s, server);
	json_t *host_ids = select_hosts(&s);

	zabbix_rpc_keep(&s, "all_hosts",
		zabbix_rpc_call(
			&s, "host.get", zabbix_rpc_parameters("{'output':['hostid','host']}")));
	read_hosts(&s, host_ids);
	read_templates(&s);
	read_derived(&s);
	read_triggers(&s);
	read_settings(&s, host_ids);
	json_decref(host_ids);
	json_t *responses = zabbix_rpc_close(&s, err);

	return responses ? json_pack("{s:o}", "zabbix_api", responses) : NULL;
}
