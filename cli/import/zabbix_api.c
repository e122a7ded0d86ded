// SPDX-License-Identifier: MIT
/*
 * Reads a running Zabbix through its JSON-RPC API, with methods that change nothing. Objects are
 * requested in batches, because Zabbix's frontend builds each response within PHP's memory limit.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/nearest.h"
#include "proto/base/text.h"
#include "proto/http_request.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define HOSTS_PER_REQUEST 100
#define IDS_PER_REQUEST   1000
#define RESPONSE_MAX_MIB  64
#define TOTAL_MAX_MIB     512
#define TIMEOUT_S         300L
#define CONNECT_TIMEOUT_S 15L
#define LEVELS_MAX        16 /* of templates, and of dependent items */
#define ENDPOINT          "api_jsonrpc.php"

struct session {
	const struct import_server *server;
	char *url;
	CURL *curl;
	int version; /* 600 is 6.0; 0: not known yet */
	size_t total_bytes;
	char *error; /* the first one; no request is made after it */
	json_t *out;
};

/* ---- requests */

PRINTF_LIKE(2, 3) static void fail(struct session *s, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	if (!s->error)
		s->error = mem_vprintf(format, args);
	va_end(args);
}

/* Returns the parsed response, a new reference, or NULL. */
static json_t *post(struct session *s, const char *body, bool has_bearer)
{
	struct curl_slist *headers = curl_slist_append(NULL, "Content-Type: application/json-rpc");
	struct http_response response = {0};
	const char *location = NULL;
	json_t *document = NULL;
	long status = 0;

	buf_init(&response.body, (size_t)RESPONSE_MAX_MIB << 20);
	http_request_reset(s->curl, &(struct http_call){.url = s->url,
					    .ca_file = s->server->ca_file,
					    .trusts_ca_directory = true,
					    .headers = headers,
					    .body = body,
					    .response = &response});
	CURL_SET(s->curl, TIMEOUT, TIMEOUT_S);
	CURL_SET(s->curl, CONNECTTIMEOUT, CONNECT_TIMEOUT_S);
	if (has_bearer) {
		CURL_SET(s->curl, HTTPAUTH, CURLAUTH_BEARER);
		CURL_SET(s->curl, XOAUTH2_BEARER, s->server->token);
	}
	CURLcode code = curl_easy_perform(s->curl);

	curl_easy_getinfo(s->curl, CURLINFO_RESPONSE_CODE, &status);
	curl_easy_getinfo(s->curl, CURLINFO_REDIRECT_URL, &location);
	s->total_bytes += response.body.size_bytes;
	if (code == CURLE_WRITE_ERROR || s->total_bytes > (size_t)TOTAL_MAX_MIB << 20)
		fail(s, "the responses are too large; accepted: %d MiB each and %d MiB in all. --group selects fewer hosts",
			RESPONSE_MAX_MIB, TOTAL_MAX_MIB);
	else if (code != CURLE_OK)
		fail(s, "%s%s", http_response_error(&response, code),
			code == CURLE_PEER_FAILED_VERIFICATION ? "; --ca FILE names a private CA"
							       : "");
	else if (location)
		fail(s, "it redirects to %s; the token is sent only to the URL that you name",
			location);
	else if (status != 200 || !(document = json_loads(buf_text(&response.body), 0, NULL)))
		fail(s, "status %ld without a response of the API; accepted: the URL of Zabbix's frontend, such as https://HOST/zabbix/",
			status);
	buf_clear(&response.body);
	curl_slist_free_all(headers);
	return document;
}

/* Takes ownership of PARAMETERS. Returns the result, a new reference, or NULL. */
static json_t *call(struct session *s, const char *method, json_t *parameters)
{
	/* Apache withholds the header from PHP by default, but version 7.2 has no other way. */
	bool has_bearer = s->version >= 702;
	json_t *request = json_pack("{s:s, s:i, s:s, s:o}", "jsonrpc", "2.0", "id", 1, "method",
		method, "params", parameters);

	if (s->version > 0 && !has_bearer)
		json_object_set_new(request, "auth", json_string(s->server->token));
	char *body = dump_json(request, JSON_COMPACT);
	json_t *response = s->error ? NULL : post(s, body, has_bearer),
	       *result = json_incref(json_object_get(response, "result"));

	if (!result)
		fail(s, "%s: %s", method,
			value_text(response, "error.data", "the response has no result"));
	mem_free_secret(body);
	json_decref(request);
	json_decref(response);
	return result;
}

/* PARAMETERS is JSON, with ' in place of ". Returns a new reference. */
static json_t *parameters_of(const char *parameters)
{
	char *text = mem_strdup(parameters);

	for (char *c = text; (c = strchr(c, '\''));)
		*c = '"';
	json_t *parsed = json_loads(text, 0, NULL);

	ensure(parsed);
	free(text);
	return parsed;
}

/* Appends RESULT to the list NAME of the output. Takes ownership of RESULT. */
static void keep(struct session *s, const char *name, json_t *result)
{
	json_array_extend(member_or_add(s->out, name, json_array), result);
	json_decref(result);
}

struct query {
	const char *method, *parameters;
	const char *selector; /* the parameter for the ids; or, with IS_FILTER, the field */
	bool is_filter;
};

/* The objects that Q gives for IDS, a new reference. */
static json_t *get_by_ids(struct session *s, const struct query *q, const json_t *ids)
{
	size_t step = text_same(q->selector, "hostids") ? HOSTS_PER_REQUEST : IDS_PER_REQUEST;
	json_t *all = json_array();

	for (size_t first = 0; first < json_array_size(ids) && !s->error; first += step) {
		json_t *parameters = parameters_of(q->parameters), *some = json_array();

		for (size_t i = first; i < first + step; i++)
			json_array_append(some, json_array_get(ids, i));
		json_object_set_new(q->is_filter ? member_or_add(parameters, "filter", json_object)
						 : parameters,
			q->selector, some);
		json_t *result = call(s, q->method, parameters);

		json_array_extend(all, result);
		json_decref(result);
	}
	return all;
}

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

/* ---- access */

static void read_version(struct session *s)
{
	json_t *version = call(s, "apiinfo.version", json_object());
	const char *text = value_text(version, "", "");
	char *end;
	long major = strtol(text, &end, 10), minor = *end == '.' ? strtol(end + 1, NULL, 10) : 0;

	if (major < 6 || major > 99 || minor < 0 || minor > 99)
		fail(s, "this is Zabbix %s; accepted: 6.0 or newer. An older version can export its hosts",
			text);
	else
		s->version = (int)(major * 100 + minor);
	json_decref(version);
}

/* Only a Super admin may read the settings of authentication. */
static void require_super_admin(struct session *s)
{
	if (s->error)
		return;
	json_decref(
		call(s, "authentication.get", parameters_of("{'output':['authentication_type']}")));
	if (s->error)
		mem_append(&s->error,
			" The token must be that of a Super admin, because the API omits what others may not see.");
}

/* ---- hosts */

static void reject_group(struct session *s, const char *name, const json_t *groups)
{
	size_t n = json_array_size(groups);
	const char **names = mem_array(n + 1, sizeof(*names));
	char hint[HINT_SIZE];

	for (size_t i = 0; i < n; i++)
		names[i] = member_text_or_empty(json_array_get(groups, i), "name");
	fail(s, "--group: there is no host group '%s'%s", name,
		nearest_hint(nearest_name(name, names, n), hint));
	free(names);
}

/* The ids of the selected groups and of those nested in them, a new reference. */
static json_t *selected_groups(struct session *s)
{
	json_t *groups = call(s, "hostgroup.get", parameters_of("{'output':['groupid','name']}")),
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
static json_t *select_hosts(struct session *s)
{
	json_t *parameters = parameters_of("{'output':['hostid']}");

	if (json_array_size(s->server->groups) > 0)
		json_object_set_new(parameters, "groupids", selected_groups(s));
	json_t *hosts = call(s, "host.get", parameters),
	       *ids = add_ids(json_array(), hosts, "hostid", NULL);

	json_decref(hosts);
	return ids;
}

#define LINKS                                                                                      \
	"'selectMacros':'extend','selectTags':['tag','value'],'selectParentTemplates':['templateid','host']"
#define CHECKS "'filter':{'type':[3,19]}"

static void read_hosts(struct session *s, const json_t *ids)
{
	static const struct {
		const char *name;
		struct query query;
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

	keep(s, "hosts", get_by_ids(s, &(struct query){"host.get", host, "hostids", false}, ids));
	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		keep(s, lists[i].name, get_by_ids(s, &lists[i].query, ids));
	free(host);
}

/* The checks of templates only show which template an inherited check comes from. */
static void read_templates(struct session *s)
{
	static const struct query templates = {"template.get",
					  "{'output':['templateid','host']," LINKS "}",
					  "templateids", false},
				  items = {"item.get",
					  "{'output':['itemid','hostid','templateid']," CHECKS "}",
					  "hostids", false},
				  httptests = {"httptest.get",
					  "{'output':['httptestid','hostid','templateid']}",
					  "hostids", false};
	json_t *seen = json_object(), *level = json_incref(json_object_get(s->out, "hosts")), *one;
	size_t i;

	for (int depth = 0; depth < LEVELS_MAX && json_array_size(level) > 0; depth++) {
		json_t *ids = json_array();

		json_array_foreach (level, i, one)
			add_ids(ids, json_object_get(one, "parentTemplates"), "templateid", seen);
		json_decref(level);
		level = get_by_ids(s, &templates, ids);
		keep(s, "templates", json_incref(level));
		keep(s, "template_items", get_by_ids(s, &items, ids));
		keep(s, "template_httptests", get_by_ids(s, &httptests, ids));
		json_decref(ids);
	}
	json_decref(level);
	json_decref(seen);
}

/* An item of any host may be calculated from a selected check, so those of all hosts are read. */
static void read_derived(struct session *s)
{
#define DERIVED "{'output':['itemid','hostid','type','key_','status','params','master_itemid']"
	static const struct query calculated = {"item.get", DERIVED ",'filter':{'type':15}}",
					  "hostids", false},
				  dependent = {"item.get",
					  DERIVED ",'selectPreprocessing':'extend'}",
					  "master_itemid", true};
	json_t *hosts = add_ids(json_array(), json_object_get(s->out, "all_hosts"), "hostid", NULL),
	       *level = get_by_ids(s, &calculated, hosts),
	       *ids = add_ids(json_array(), json_object_get(s->out, "items"), "itemid", NULL);

	add_ids(ids, json_object_get(s->out, "web_items"), "itemid", NULL);
	for (int depth = 0; depth < LEVELS_MAX; depth++) {
		add_ids(ids, level, "itemid", NULL);
		keep(s, "derived", level);
		level = get_by_ids(s, &dependent, ids);
		json_array_clear(ids);
	}
	json_decref(level);
	json_decref(ids);
	json_decref(hosts);
}

static void read_triggers(struct session *s)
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
	keep(s, "triggers",
		get_by_ids(s, &(struct query){"trigger.get", TRIGGER, "itemids", false}, ids));
	add_ids(ids, json_object_get(s->out, "triggers"), "triggerid", seen);
	json_array_clear(ids);
	json_array_foreach (json_object_get(s->out, "triggers"), i, trigger)
		add_ids(ids, json_object_get(trigger, "dependencies"), "triggerid", seen);
	keep(s, "other_triggers",
		get_by_ids(s, &(struct query){"trigger.get", TRIGGER, "triggerids", false}, ids));
	json_decref(ids);
	json_decref(seen);
}

static void read_settings(struct session *s, const json_t *host_ids)
{
	char *maintenance = mem_printf(
		"{'output':'extend','selectHosts':['host'],'%s':['name'],'selectTimeperiods':'extend','selectTags':'extend'}",
		s->version >= 602 ? "selectHostGroups" : "selectGroups");
	json_t *count = parameters_of("{'countOutput':true}");

	keep(s, "macros",
		call(s, "usermacro.get", parameters_of("{'output':'extend','globalmacro':true}")));
	keep(s, "maintenances", call(s, "maintenance.get", parameters_of(maintenance)));
	keep(s, "proxies",
		call(s, "proxy.get",
			parameters_of(s->version >= 700 ? "{'output':['proxyid','name']}"
							: "{'output':['proxyid','host']}")));
	if (s->version >= 700)
		keep(s, "proxy_groups",
			call(s, "proxygroup.get",
				parameters_of("{'output':['proxy_groupid','name']}")));
	json_object_set(count, "hostids", (json_t *)(uintptr_t)host_ids);
	json_object_set_new(s->out, "item_count", call(s, "item.get", count));
	free(maintenance);
}

/* The frontend's URL, or that of one of its pages, becomes that of the API. The caller frees it. */
static char *endpoint_of(const char *url)
{
	size_t n = strcspn(url, "?#");

	if (n > 4 && strncmp(url + n - 4, ".php", 4) == 0)
		while (url[n - 1] != '/')
			n--;
	return mem_printf("%.*s%s" ENDPOINT, (int)n, url, url[n - 1] == '/' ? "" : "/");
}

json_t *zabbix_fetch(const struct import_server *server, FILE *err)
{
	struct session s = {
		.server = server, .url = endpoint_of(server->url), .out = json_object()};
	json_t *root = json_pack("{s:o}", "zabbix_api", s.out);

	s.curl = http_request_new(&(struct http_call){.url = s.url});
	read_version(&s);
	require_super_admin(&s);
	json_t *host_ids = select_hosts(&s);

	keep(&s, "all_hosts", call(&s, "host.get", parameters_of("{'output':['hostid','host']}")));
	read_hosts(&s, host_ids);
	read_templates(&s);
	read_derived(&s);
	read_triggers(&s);
	read_settings(&s, host_ids);
	if (s.error) {
		char *message = mem_printf("%s: %s", s.url, s.error),
		     *safe = import_without_keys(message);

		text_print(err, safe);
		fputc('\n', err);
		json_decref(root);
		root = NULL;
		free(message);
		free(safe);
	}
	curl_easy_cleanup(s.curl);
	json_decref(host_ids);
	free(s.error);
	free(s.url);
	return root;
}
