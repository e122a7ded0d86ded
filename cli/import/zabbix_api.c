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
				"{'output':['itemid','hostid','type','name','key_','status'],'filter':{'type':[0,7]},"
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
		s->version >= 700 ? "'proxyid','proxy_groupid','assigned_proxyid'"
				  : "'proxy_hostid'",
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

	for (int depth = 0; depth < ZABBIX_LEVELS_MAX && json_array_size(level) > 0; depth++) {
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
	for (int depth = 0; depth < ZABBIX_LEVELS_MAX; depth++) {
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

#define TIMEOUTS "'timeout_simple_check','timeout_http_agent'"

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
			zabbix_rpc_parameters(
				s->version >= 700
					? "{'output':['proxyid','name','custom_timeouts'," TIMEOUTS
					  "]}"
					: "{'output':['proxyid','host']}")));
	if (s->version >= 700)
		zabbix_rpc_keep(s, "proxy_groups",
			zabbix_rpc_call(s, "proxygroup.get",
				zabbix_rpc_parameters("{'output':['proxy_groupid','name']}")));
	json_object_set(count, "hostids", (json_t *)(uintptr_t)host_ids);
	json_object_set_new(s->out, "item_count", zabbix_rpc_call(s, "item.get", count));
	free(maintenance);
}

/* ---- what the import can do without */

static void read_timeouts(struct zabbix_rpc *s, const json_t *host_ids UNUSED)
{
	json_object_set_new(s->out, "timeouts",
		zabbix_rpc_call(
			s, "settings.get", zabbix_rpc_parameters("{'output':[" TIMEOUTS "]}")));
}

static void read_actions(struct zabbix_rpc *s, const json_t *host_ids UNUSED)
{
	static const char *const lists[][3] = {
		{"all_groups", "hostgroup.get", "{'output':['groupid','name']}"},
		{"users", "user.get",
			"{'output':['userid'],'selectUsrgrps':['usrgrpid'],'selectMedias':['mediatypeid','active','severity']}"},
		/* The sources are triggers and services. */
		{"actions", "action.get",
			"{'output':['actionid','eventsource','status'],'filter':{'eventsource':[0,4],'status':0},"
			"'selectFilter':'extend','selectOperations':'extend','selectRecoveryOperations':'extend'}"}};

	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		zabbix_rpc_keep(s, lists[i][0],
			zabbix_rpc_call(s, lists[i][1], zabbix_rpc_parameters(lists[i][2])));
}

/* A hundred hosts can have too many triggers for one response, so their ids are read first. */
static void read_host_triggers(struct zabbix_rpc *s, const json_t *host_ids)
{
	static const struct zabbix_query
		of_hosts = {"trigger.get", "{'output':['triggerid'],'monitored':true}", "hostids",
			false},
		by_ids = {"trigger.get",
			"{'output':['triggerid','description','priority','recovery_expression'],"
			"'selectItems':['itemid','hostid','key_'],'selectTags':['tag','value']}",
			"triggerids", false};
	json_t *found = zabbix_rpc_get(s, &of_hosts, host_ids), *seen = json_object(),
	       *ids = add_ids(json_array(), found, "triggerid", seen);

	json_decref(found);
	json_decref(seen);
	zabbix_rpc_keep(s, "host_triggers", zabbix_rpc_get(s, &by_ids, ids));
	json_decref(ids);
}

static bool has_tag_condition(const json_t *actions)
{
	const json_t *action, *condition;
	size_t i, k;

	json_array_foreach (actions, i, action)
		json_array_foreach (value_at(action, "filter.conditions"), k, condition)
			if (zabbix_is_tag_condition(condition))
				return true;
	return false;
}

/* The items of all triggers, and the items of templates that these are inherited from. */
static void read_tagged_items(struct zabbix_rpc *s, const json_t *host_ids UNUSED)
{
	static const struct zabbix_query items = {"item.get",
		"{'output':['itemid','hostid','templateid','flags'],'webitems':true,'selectTags':['tag','value']}",
		"itemids", false};
	static const char *const lists[] = {"triggers", "host_triggers"};
	json_t *seen = json_pack("{s:n}", "0"), *ids = json_array(), *trigger;
	size_t i;

	for (size_t k = 0; k < ARRAY_LEN(lists); k++)
		json_array_foreach (json_object_get(s->out, lists[k]), i, trigger)
			add_ids(ids, json_object_get(trigger, "items"), "itemid", seen);
	for (int depth = 0; depth < ZABBIX_LEVELS_MAX; depth++) {
		json_t *level = zabbix_rpc_get(s, &items, ids);

		json_array_clear(ids);
		add_ids(ids, level, "templateid", seen);
		zabbix_rpc_keep(s, "tagged_items", level);
	}
	json_decref(seen);
	json_decref(ids);
}

/* A role may be denied single methods. If READ_PART fails, its error replaces the list NAME. */
static void read_optional(struct zabbix_rpc *s, const char *name,
	void (*read_part)(struct zabbix_rpc *, const json_t *), const json_t *host_ids)
{
	if (s->error)
		return;
	read_part(s, host_ids);
	if (!s->error)
		return;
	char *safe = import_without_keys(s->error);

	json_object_del(s->out, name);
	json_object_set_new(
		member_or_add(s->out, "unread", json_object), name, json_string_nocheck(safe));
	mem_set(&s->error, NULL);
	free(safe);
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
	if (s.version >= 700)
		read_optional(&s, "timeouts", read_timeouts, host_ids);
	read_optional(&s, "actions", read_actions, host_ids);
	read_optional(&s, "host_triggers", read_host_triggers, host_ids);
	if (has_tag_condition(json_object_get(s.out, "actions")))
		read_optional(&s, "tagged_items", read_tagged_items, host_ids);
	json_decref(host_ids);
	json_t *responses = zabbix_rpc_close(&s, err);

	return responses ? json_pack("{s:o}", "zabbix_api", responses) : NULL;
}
