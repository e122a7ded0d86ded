// SPDX-License-Identifier: MIT
/*
 * Gives the responses of Zabbix's API the form of an export: names in place of ids and numbers, no
 * default values, and the same order. One conversion then serves both, and makes the same names.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* ---- fields */

struct api_field {
	const char *name;
	const char *usual; /* the value that an export leaves out; NULL: "" */
	const char *words; /* "0=NO 1=YES": the export's names of numbers */
	const char *as;    /* the export's name of the field, if it differs */
};

// clang-format off
#define FLAG(name, usual) {name, usual, "0=NO 1=YES", NULL}
#define TEXT(name)        {name, NULL, NULL, NULL}
#define STATUS            {"status", "0", "1=DISABLED", NULL}
#define LOGIN(name)       {name, "0", "1=BASIC 2=NTLM 3=KERBEROS 4=DIGEST", NULL}
#define MODE              {"retrieve_mode", "0", "1=HEADERS 2=BOTH", NULL}
#define CONNECTION        TEXT("http_proxy"), FLAG("verify_peer", "0"), FLAG("verify_host", "0"), \
			  TEXT("ssl_cert_file"), TEXT("ssl_key_file"), TEXT("ssl_key_password")

static const struct api_field
	api_item[] = {TEXT("name"), {"type", NULL, "0=ZABBIX_PASSIVE 3=SIMPLE 7=ZABBIX_ACTIVE 15=CALCULATED 18=DEPENDENT 19=HTTP_AGENT", NULL},
		{"key_", NULL, NULL, "key"}, {"delay", "1m", NULL, NULL}, STATUS, TEXT("params"), TEXT("description"),
		{"timeout", "3s", NULL, NULL}, {"resolved_timeout", NULL, NULL, "timeout"},
		{"interfaceid", "0", NULL, "interface_ref"}, {0}},
	api_agent[] = {LOGIN("authtype"), TEXT("username"), TEXT("password"), TEXT("url"), TEXT("posts"),
		FLAG("follow_redirects", "1"), {"post_type", "0", "2=JSON 3=XML", NULL}, MODE,
		{"request_method", "0", "1=POST 2=PUT 3=HEAD", NULL}, {"output_format", "0", "1=JSON", NULL}, CONNECTION, {0}},
	api_scenario[] = {TEXT("name"), {"delay", "1m", NULL, NULL}, {"retries", "1", NULL, "attempts"},
		{"agent", "Zabbix", NULL, NULL}, STATUS, LOGIN("authentication"), TEXT("http_user"), TEXT("http_password"),
		CONNECTION, {0}},
	api_step[] = {TEXT("name"), TEXT("url"), TEXT("posts"), FLAG("follow_redirects", "1"), MODE,
		{"timeout", "15s", NULL, NULL}, TEXT("required"), TEXT("status_codes"), {0}},
	api_host[] = {TEXT("host"), TEXT("name"), STATUS, {0}},
	api_template[] = {{"host", NULL, NULL, "template"}, TEXT("templateid"), {0}},
	api_interface[] = {{"main", "1", "0=NO", "default"}, {"type", "1", "2=SNMP 3=IPMI 4=JMX", NULL},
		FLAG("useip", "1"), {"ip", "127.0.0.1", NULL, NULL}, TEXT("dns"), {"interfaceid", NULL, NULL, "interface_ref"}, {0}},
	api_macro[] = {TEXT("macro"), {"type", "0", "1=SECRET_TEXT 2=VAULT", NULL}, TEXT("value"), {0}},
	api_link[] = {{"host", NULL, NULL, "name"}, {0}},
	api_preprocessing[] = {{"type", NULL, "1=MULTIPLIER 2=RTRIM 3=LTRIM 4=TRIM 5=REGEX 6=BOOL_TO_DECIMAL 7=OCTAL_TO_DECIMAL 8=HEX_TO_DECIMAL "
		"9=SIMPLE_CHANGE 10=CHANGE_PER_SECOND 11=XMLPATH 12=JSONPATH 13=IN_RANGE 14=MATCHES_REGEX 15=NOT_MATCHES_REGEX "
		"16=CHECK_JSON_ERROR 17=CHECK_XML_ERROR 18=CHECK_REGEX_ERROR 19=DISCARD_UNCHANGED 20=DISCARD_UNCHANGED_HEARTBEAT "
		"21=JAVASCRIPT 22=PROMETHEUS_PATTERN 23=PROMETHEUS_TO_JSON 24=CSV_TO_JSON 25=STR_REPLACE 26=CHECK_NOT_SUPPORTED "
		"27=XML_TO_JSON", NULL}, {0}},
	api_trigger[] = {{"description", NULL, NULL, "name"}, {"priority", "0", NULL, NULL}, STATUS,
		TEXT("recovery_expression"), TEXT("triggerid"), TEXT("notifies"), {0}};
// clang-format on

/* The word for VALUE in WORDS, or else VALUE itself; a new reference. */
static json_t *word_for(const char *words, json_t *value)
{
	const char *text = json_string_value(value);
	size_t n = json_string_length(value);

	for (const char *at = words; text && at; at = strchr(at, ' ')) {
		at += *at == ' ';
		if (strncmp(at, text, n) == 0 && at[n] == '=')
			return json_stringn(at + n + 1, strcspn(at + n + 1, " "));
	}
	return json_incref(value);
}

/* Adds the FIELDS of IN to OUT, and returns OUT. */
static json_t *copy_fields(json_t *out, const json_t *in, const struct api_field *fields)
{
	for (const struct api_field *f = fields; f->name; f++) {
		json_t *value = json_object_get(in, f->name);
		bool is_usual = json_is_string(value)
					? text_same(json_string_value(value), f->usual)
					: import_is_empty(value);

		if (!is_usual)
			json_object_set_new(
				out, f->as ? f->as : f->name, word_for(f->words, value));
	}
	return out;
}

/* Takes ownership of LIST. */
static void set_list(json_t *out, const char *name, json_t *list)
{
	if (json_array_size(list) > 0)
		json_object_set(out, name, list);
	json_decref(list);
}

static json_t *copy_list(const json_t *list, const struct api_field *fields)
{
	json_t *out = json_array(), *one;
	size_t i;

	json_array_foreach (list, i, one)
		json_array_append_new(out, copy_fields(json_object(), one, fields));
	return out;
}

static void add_pairs(json_t *out, json_t *object)
{
	const char *name;
	json_t *value;

	json_object_foreach (object, name, value)
		json_array_append_new(out, json_pack("{s:s, s:O}", "name", name, "value", value));
}

/* Copies a list of {"name", "value"}. Before 7.0, an item has {NAME: VALUE}, or a list of those. */
static void copy_pairs(json_t *out, const json_t *in, const char *name)
{
	json_t *given = json_object_get(in, name), *pairs = json_array(), *one;
	size_t i;

	add_pairs(pairs, given);
	json_array_foreach (given, i, one)
		if (json_object_get(one, "name") && json_object_get(one, "value"))
			json_array_append(pairs, one);
		else
			add_pairs(pairs, one);
	set_list(out, name, pairs);
}

/* ---- order: an export compares as PHP's strnatcasecmp() does */

struct sorted {
	char *key;
	size_t position;
	json_t *value;
};

static int compare_sorted(const void *a, const void *b)
{
	const struct sorted *x = a, *y = b;
	int order = strverscmp(x->key, y->key);

	return order != 0 ? order : (x->position > y->position) - (x->position < y->position);
}

/* LIST in the order of the member NAME, a new reference. */
static json_t *sorted_by(const json_t *list, const char *name)
{
	size_t n = json_array_size(list);
	struct sorted *all = mem_array(n + 1, sizeof(*all));
	json_t *out = json_array();

	for (size_t i = 0; i < n; i++) {
		const char *text = member_text_or_empty(json_array_get(list, i), name);
		char *to = mem_alloc(strlen(text) + 1);

		all[i] = (struct sorted){to, i, json_array_get(list, i)};
		for (; *text; text++)
			if (*text != ' ')
				*to++ = (char)toupper((unsigned char)*text);
	}
	qsort(all, n, sizeof(*all), compare_sorted);
	for (size_t i = 0; i < n; i++) {
		json_array_append(out, all[i].value);
		free(all[i].key);
	}
	free(all);
	return out;
}

static void copy_tags(json_t *out, const json_t *in)
{
	json_t *by_value = sorted_by(json_object_get(in, "tags"), "value");

	set_list(out, "tags", sorted_by(by_value, "tag"));
	json_decref(by_value);
}

/* The object in INDEX whose id is the member NAME of FROM, borrowed, or NULL. */
static json_t *referred(const json_t *index, const json_t *from, const char *name)
{
	return json_object_get(index, member_text_or_empty(from, name));
}

/* ---- checks */

static json_t *translate_item(const json_t *in)
{
	json_t *out = copy_fields(json_object(), in, api_item), *steps = json_array(), *one;
	size_t i;

	if (zabbix_is_type(in, "HTTP_AGENT", "19")) {
		copy_fields(out, in, api_agent);
		json_object_set(out, "status_codes", json_object_get(in, "status_codes"));
		copy_pairs(out, in, "query_fields");
		copy_pairs(out, in, "headers");
	}
	if (text_same(member_text(out, "timeout"), "")) /* since 7.0, the global timeout applies */
		json_object_del(out, "timeout");
	json_array_foreach (json_object_get(in, "preprocessing"), i, one)
		json_array_append_new(steps, copy_fields(json_pack("{s:[O*]}", "parameters",
								 json_object_get(one, "params")),
						     one, api_preprocessing));
	set_list(out, "preprocessing", steps);
	copy_tags(out, in);
	return out;
}

static json_t *translate_scenario(const json_t *in)
{
	json_t *out = copy_fields(json_object(), in, api_scenario), *steps = json_array(),
	       *given = sorted_by(json_object_get(in, "steps"), "no"), *one;
	size_t i;

	copy_pairs(out, in, "variables");
	copy_pairs(out, in, "headers");
	json_array_foreach (given, i, one) {
		json_t *step = copy_fields(json_object(), one, api_step);

		copy_pairs(step, one, "query_fields");
		copy_pairs(step, one, "variables");
		copy_pairs(step, one, "headers");
		json_array_append_new(steps, step);
	}
	set_list(out, "steps", steps);
	copy_tags(out, in);
	json_decref(given);
	return out;
}

struct translation_index {
	json_t *hosts, *templates; /* translated, by their ids */
	json_t *all_hosts;         /* as the API gives them */
};

/* The object of its host that gets CHECK. An inherited check belongs to the template that defines
 * it; ORIGINALS has the checks of templates by their ids. */
static json_t *holder_of(
	const struct translation_index *x, const json_t *check, const json_t *originals)
{
	json_t *host = referred(x->hosts, check, "hostid");
	const json_t *original = check;

	for (int i = 0; i < ZABBIX_LEVELS_MAX && referred(originals, original, "templateid"); i++)
		original = referred(originals, original, "templateid");
	const char *template = member_text(referred(x->templates, original, "hostid"), "template");

	if (host && text_same(member_text(check, "flags"), ZABBIX_DISCOVERED))
		return member_or_add(host, "discovered", json_object);
	return host && template
		       ? member_or_add(json_object_get(host, "inherited"), template, json_object)
		       : host;
}

static void add_checks(const struct translation_index *x, const json_t *responses, bool are_items)
{
	const char *list = are_items ? "items" : "httptests";
	json_t *checks = sorted_by(json_object_get(responses, list), are_items ? "key_" : "name"),
	       *originals = zabbix_index_by(json_object(),
		       json_object_get(
			       responses, are_items ? "template_items" : "template_httptests"),
		       are_items ? "itemid" : "httptestid"),
	       *one;
	size_t i;

	json_array_foreach (checks, i, one) {
		json_t *holder = holder_of(x, one, originals);

		if (holder)
			json_array_append_new(member_or_add(holder, list, json_array),
				are_items ? translate_item(one) : translate_scenario(one));
	}
	json_decref(checks);
	json_decref(originals);
}

/* Each derived item is listed with a host of its own, which is all that the index needs. */
static json_t *translate_derived(const struct translation_index *x, const json_t *responses)
{
	static const char *const lists[] = {"items", "web_items", "derived"};
	json_t *masters = json_object(), *hosts = json_array(), *one;
	size_t i;

	for (i = 0; i < ARRAY_LEN(lists); i++)
		zabbix_index_by(masters, json_object_get(responses, lists[i]), "itemid");
	json_array_foreach (json_object_get(responses, "derived"), i, one) {
		json_t *item = translate_item(one);

		json_object_set_new(item, "master_item",
			json_pack("{s:s}", "key",
				member_text_or_empty(
					referred(masters, one, "master_itemid"), "key_")));
		json_array_append_new(hosts,
			json_pack("{s:s, s:[o]}", "host",
				member_text_or_empty(referred(x->all_hosts, one, "hostid"), "host"),
				"items", item));
	}
	json_decref(masters);
	return hosts;
}

/* ---- triggers */

/* The API writes "{123}=0", and gives each function with "$" in place of its item. */
static json_t *written_expression(const struct translation_index *x, const json_t *trigger)
{
	json_t *functions = zabbix_index_by(
		       json_object(), json_object_get(trigger, "functions"), "functionid"),
	       *items = zabbix_index_by(json_object(), json_object_get(trigger, "items"), "itemid");
	char *out = NULL;
	size_t size;
	FILE *to = open_memstream(&out, &size);

	ensure(to);
	for (const char *at = member_text_or_empty(trigger, "expression"); *at; at++) {
		size_t n = *at == '{' ? strspn(at + 1, "0123456789") : 0;
		const json_t *function = n > 0 && at[n + 1] == '}'
						 ? json_object_getn(functions, at + 1, n)
						 : NULL,
			     *item = referred(items, function, "itemid");
		const char *parameter = member_text_or_empty(function, "parameter");

		if (!function) {
			fputc(*at, to);
			continue;
		}
		fprintf(to, "%s(/%s/%s%s)", member_text_or_empty(function, "function"),
			member_text_or_empty(referred(x->all_hosts, item, "hostid"), "host"),
			member_text_or_empty(item, "key_"), parameter + (*parameter == '$'));
		at += n + 1;
	}
	ensure(fclose(to) == 0);
	json_t *expression = json_string(out);

	free(out);
	json_decref(functions);
	json_decref(items);
	return expression;
}

static json_t *translate_trigger(const struct translation_index *x, const json_t *in)
{
	json_t *out = copy_fields(json_object(), in, api_trigger);

	json_object_set_new(out, "expression", written_expression(x, in));
	copy_tags(out, in);
	return out;
}

static json_t *translate_triggers(const struct translation_index *x, const json_t *responses)
{
	json_t *own = zabbix_index_by(
		       json_object(), json_object_get(responses, "triggers"), "triggerid"),
	       *all = zabbix_index_by(
		       json_copy(own), json_object_get(responses, "other_triggers"), "triggerid"),
	       *out = json_array(), *one, *link;
	const char *id;
	size_t i;

	json_object_foreach (own, id, one) {
		json_t *trigger = translate_trigger(x, one), *dependencies = json_array();

		json_array_foreach (json_object_get(one, "dependencies"), i, link)
			if (!zabbix_is_disabled(referred(all, link, "triggerid")))
				json_array_append_new(dependencies,
					translate_trigger(x, referred(all, link, "triggerid")));
		set_list(trigger, "dependencies", dependencies);
		json_array_append_new(out, trigger);
	}
	json_decref(own);
	json_decref(all);
	return out;
}

/* Those of metrics are read without their expressions. The API gives no order. */
static json_t *translate_host_triggers(const struct translation_index *x, const json_t *responses)
{
	json_t *all = json_array(), *one;
	size_t i;

	json_array_foreach (json_object_get(responses, "host_triggers"), i, one) {
		json_t *items = sorted_by(json_object_get(one, "items"), "key_"),
		       *item = json_array_get(items, 0), *host = referred(x->hosts, item, "hostid");

		host = host ? host : referred(x->all_hosts, item, "hostid");
		json_t *trigger = json_pack("{s:s, s:s}", "key", member_text_or_empty(item, "key_"),
			"host", value_text(host, "name", value_text(host, "host", "?")));

		json_array_append_new(all, copy_fields(trigger, one, api_trigger));
		json_decref(items);
	}
	json_t *out = sorted_by(all, "host");

	json_decref(all);
	return out;
}

/* ---- hosts */

static json_t *translate_owner(const json_t *in, const struct api_field *fields)
{
	json_t *out = copy_fields(json_object(), in, fields),
	       *links = sorted_by(json_object_get(in, "parentTemplates"), "host");

	set_list(out, "templates", copy_list(links, api_link));
	set_list(out, "macros", copy_list(json_object_get(in, "macros"), api_macro));
	set_list(out, "groups", sorted_by(zabbix_groups_of(in), "name"));
	copy_tags(out, in);
	json_decref(links);
	return out;
}

static json_t *translate_host(const json_t *in, const json_t *proxies, const json_t *proxy_groups)
{
	json_t *out = translate_owner(in, api_host);
	const json_t *proxy =
		referred(proxies, in, json_object_get(in, "proxyid") ? "proxyid" : "proxy_hostid");

	proxy = proxy ? proxy : referred(proxy_groups, in, "proxy_groupid");
	if (proxy)
		json_object_set_new(out, "proxy",
			json_pack("{s:s}", "name",
				value_text(proxy, "name", value_text(proxy, "host", "?"))));
	set_list(out, "interfaces", copy_list(json_object_get(in, "interfaces"), api_interface));
	json_object_set_new(out, "inherited", json_object());
	return out;
}

static void translate_owners(
	const struct translation_index *x, const json_t *responses, json_t *out)
{
	json_t *hosts = sorted_by(json_object_get(responses, "hosts"), "host"),
	       *proxies = zabbix_index_by(
		       json_object(), json_object_get(responses, "proxies"), "proxyid"),
	       *groups = zabbix_index_by(
		       json_object(), json_object_get(responses, "proxy_groups"), "proxy_groupid"),
	       *one;
	size_t i;

	json_array_foreach (hosts, i, one) {
		json_t *host = translate_host(one, proxies, groups);

		json_object_set(x->hosts, member_text_or_empty(one, "hostid"), host);
		json_array_append_new(member_or_add(out, "hosts", json_array), host);
	}
	json_array_foreach (json_object_get(responses, "templates"), i, one) {
		json_t *template = translate_owner(one, api_template);

		json_object_set(x->templates, member_text_or_empty(one, "templateid"), template);
		json_array_append_new(member_or_add(out, "templates", json_array), template);
	}
	json_decref(hosts);
	json_decref(proxies);
	json_decref(groups);
}

json_t *zabbix_translate(const json_t *responses)
{
	const struct translation_index x = {json_object(), json_object(),
		zabbix_index_by(json_object(), json_object_get(responses, "all_hosts"), "hostid")};
	json_t *out = json_object(), *one,
	       *maintenances = sorted_by(json_object_get(responses, "maintenances"), "name");
	double metrics = import_number(json_object_get(responses, "item_count")) -
			 (double)json_array_size(json_object_get(responses, "items"));
	size_t i;

	translate_owners(&x, responses, out);
	add_checks(&x, responses, false);
	add_checks(&x, responses, true);
	set_list(out, "derived", translate_derived(&x, responses));
	set_list(out, "triggers", translate_triggers(&x, responses));
	set_list(out, "host_triggers", translate_host_triggers(&x, responses));
	json_object_set(out, "unread", json_object_get(responses, "unread"));
	set_list(out, "macros", copy_list(json_object_get(responses, "macros"), api_macro));
	json_array_foreach (maintenances, i, one)
		json_object_set(one, "groups", zabbix_groups_of(one));
	set_list(out, "maintenances", maintenances);
	json_object_set_new(out, "metrics",
		json_integer(metrics > 0 && metrics < 1e15 ? (json_int_t)metrics : 0));
	json_decref(x.hosts);
	json_decref(x.templates);
	json_decref(x.all_hosts);
	return out;
}
