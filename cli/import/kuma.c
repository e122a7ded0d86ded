// SPDX-License-Identifier: MIT
/*
 * Uptime Kuma: the backup that versions 1 write (Settings, Backup), {"monitorList": [...]}. Each monitor
 * has the fields of all types, so every type has a table of those that mean something to it. The others
 * come last in each table.
 */
#include "cli/import/import_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"
#include "quorate/limits.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define REDIRECTS_MAX 20

static double number_of(const struct import *im, const char *name)
{
	return json_number_value(json_object_get(im->source, name));
}

static void set_seconds(struct import *im, const char *path, double seconds)
{
	char text[DURATION_TEXT_SIZE];

	import_set(im, path, json_string(duration_format((int64_t)llround(seconds * 1000), text)));
}

/* ---- fields of all types */

static void take_id(struct import *im, const char *field, const json_t *value)
{
	import_map(im, field, "external_id",
		json_sprintf("uptime-kuma-%lld", (long long)json_integer_value(value)));
}

static void take_active(struct import *im, const char *field, const json_t *value)
{
	if (json_is_false(value) || (json_is_integer(value) && json_integer_value(value) == 0))
		import_map(im, field, "enabled", json_false());
	else
		import_say(im, IMPORT_MAPPED, field, NULL, "it is checked");
}

/* The name of the group that a monitor is in. */
static void take_parent(struct import *im, const char *field, const json_t *value)
{
	char id[32];

	snprintf(id, sizeof(id), "%lld", (long long)json_integer_value(value));
	json_t *group = json_object_get(im->notes, id);
	if (group)
		import_map(im, field, "service", json_incref(group));
	else
		import_say(im, IMPORT_MAPPED, field, NULL, "in no group");
}

static void take_timeout(struct import *im, const char *field, const json_t *value)
{
	double seconds = json_number_value(value), interval = number_of(im, "interval"),
	       most = interval > 0 && interval * 1000 < TIMEOUT_MAX_MS ? interval
								       : TIMEOUT_MAX_MS / 1000.0;

	if (!(seconds > 0)) {
		import_say(im, IMPORT_MAPPED, field, NULL, "0: not set");
		return;
	}
	set_seconds(im, "timeout", seconds < most ? seconds : most);
	import_say(im, seconds > most ? IMPORT_APPROXIMATED : IMPORT_MAPPED, field, "timeout", "%s",
		seconds > most ? "at most a minute, and the interval" : "");
}

/* A monitor is pending until it has failed once more than this. */
static void take_retries(struct import *im, const char *field, const json_t *value)
{
	double retries = json_number_value(value), apart = number_of(im, "retryInterval");

	apart = apart > 0 ? apart : number_of(im, "interval");
	if (!(retries > 0) || !(apart > 0) || retries * apart > 7 * 86400) {
		import_say(im, IMPORT_MAPPED, field, NULL,
			"0: an alert opens when the quorum has confirmed the outage, within "
			"seconds");
		return;
	}
	set_seconds(im, "alert.after", retries * apart);
	import_say(im, IMPORT_APPROXIMATED, field, "alert.after",
		"%.0f retries, %.0f s apart: the quorum confirms an outage within seconds, and the "
		"alert opens when it has lasted as long as the retries",
		retries, apart);
}

static void take_resend(struct import *im, const char *field, const json_t *value)
{
	double beats = json_number_value(value);

	if (!(beats > 0) || beats * number_of(im, "interval") > 30 * 86400) {
		import_say(im, IMPORT_MAPPED, field, NULL, "0: no reminders");
		return;
	}
	set_seconds(im, "alert.remind", beats * number_of(im, "interval"));
	import_say(im, IMPORT_MAPPED, field, "alert.remind", "%s", "");
}

static void take_tags(struct import *im, const char *field, const json_t *value)
{
	json_t *labels = json_object(), *tag;
	size_t i;

	json_array_foreach (value, i, tag)
		json_object_set_new(labels, value_text(tag, "name", "?"),
			json_string(value_text(tag, "value", "")));
	if (json_object_size(labels) > 0) {
		import_map(im, field, "labels", labels);
		return;
	}
	json_decref(labels);
	import_say(im, IMPORT_MAPPED, field, NULL, "empty: not set");
}

static void take_notifications(struct import *im, const char *field, const json_t *value)
{
	if (import_is_empty(value))
		import_say(im, IMPORT_APPROXIMATED, field, NULL,
			"none: Uptime Kuma tells nobody. quorate tells every channel, unless the "
			"monitor is in maintenance");
	else
		import_say(im, IMPORT_IMPOSSIBLE, field, NULL,
			"channels are webhooks in coordinator.yml, and get the alerts of all "
			"monitors");
}

static void take_flag(struct import *im, const char *field, const json_t *value)
{
	if (json_is_true(value) || json_integer_value(value) > 0)
		import_say(im, IMPORT_IMPOSSIBLE, field, NULL,
			strcmp(field, "proxyId") == 0
				? "proxies are in the probes' own files; request.proxy names one"
			: strcmp(field, "cacheBust") == 0
				? "no parameter is added to the URL; each request has "
				  "Cache-Control: no-cache"
				: "the end of a domain's registration is not looked up");
	else
		import_say(im, IMPORT_MAPPED, field, NULL, "not set");
}

static void take_upside_down(struct import *im, const char *field, const json_t *value)
{
	if (!json_is_true(value))
		import_say(im, IMPORT_MAPPED, field, NULL, "false: as usual");
	else if (strcmp(value_text(im->source, "type", ""), "port") == 0)
		import_map(im, field, "expect.port", json_string("closed"));
	else
		import_refuse(im, field,
			"the monitor is left out: only a TCP port can be expected to be down "
			"(expect.port: closed)");
}

/* ---- http, keyword, json-query */

static void take_url(struct import *im, const char *field, const json_t *value)
{
	import_url(im, field, json_string_value(value) ? json_string_value(value) : "");
}

static void take_headers(struct import *im, const char *field, const json_t *value)
{
	json_t *headers = json_string_value(value) ? json_loads(json_string_value(value), 0, NULL)
						   : json_incref((json_t *)(uintptr_t)value);

	if (headers || import_is_empty(value))
		import_headers(im, field, headers);
	else
		import_say(im, IMPORT_IMPOSSIBLE, field, NULL, "expected: a JSON object");
	json_decref(headers);
}

static void take_body(struct import *im, const char *field, const json_t *value)
{
	const char *encoding = value_text(im->source, "httpBodyEncoding", "json");

	if (import_is_empty(value) || !json_is_string(value)) {
		import_say(im, IMPORT_MAPPED, field, NULL, "empty: not set");
		return;
	}
	import_body(im, field, json_string_value(value));
	import_header(im, "httpBodyEncoding", "Content-Type",
		strcmp(encoding, "form") == 0  ? "application/x-www-form-urlencoded"
		: strcmp(encoding, "xml") == 0 ? "text/xml; charset=utf-8"
					       : "application/json");
}

static void take_login(struct import *im, const char *field, const json_t *value)
{
	const char *method = json_string_value(value) ? json_string_value(value) : "";
	char *bearer = mem_printf("Bearer %s", value_text(im->source, "bearer_token", ""));

	if (!*method)
		import_say(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else if (strcmp(method, "basic") == 0)
		import_login(im, field, value_text(im->source, "basic_auth_user", ""),
			value_text(im->source, "basic_auth_pass", ""));
	else if (strcmp(method, "bearer") == 0)
		import_header(im, field, "Authorization", bearer);
	else
		import_say(im, IMPORT_IMPOSSIBLE, field, NULL,
			"accepted: basic and bearer; a check has no client certificate and gets no "
			"token by itself");
	free(bearer);
}

static void take_redirects(struct import *im, const char *field, const json_t *value)
{
	json_int_t n = json_integer_value(value);

	if (n <= 0) {
		import_say(im, IMPORT_MAPPED, field, NULL, "0: redirects are not followed");
		return;
	}
	import_map(im, field, "expect.follow", json_integer(n < REDIRECTS_MAX ? n : REDIRECTS_MAX));
	import_set(im, "request.cookies", json_true());
}

static void take_keyword(struct import *im, const char *field, const json_t *value)
{
	bool inverted = json_is_true(json_object_get(im->source, "invertKeyword"));

	if (strcmp(value_text(im->source, "type", ""), "keyword") != 0 || import_is_empty(value))
		import_needless(im, field, value);
	else
		import_map(im, field,
			inverted ? "expect.body_not_contains" : "expect.body_contains",
			json_pack("[O]", value));
}

/* A simple path of JSONata ("$.data.status") is a JSON Pointer with other signs. */
static void take_json_path(struct import *im, const char *field, const json_t *value)
{
	const char *path = json_string_value(value) ? json_string_value(value) : "",
		   *operator= value_text(im->source, "jsonPathOperator", "==");
	char *pointer;

	if (strcmp(value_text(im->source, "type", ""), "json-query") != 0) {
		import_needless(im, field, value);
		return;
	}
	path += strncmp(path, "$.", 2) == 0 ? 2 : 0;
	if (path[strspn(
		    path, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.")] ||
		strcmp(operator, "==") != 0) {
		import_refuse(im, field,
			"the monitor is left out: JSONata is not known here; expect.json judges "
			"single values");
		return;
	}
	pointer = mem_printf("/%s", path);
	for (char *c = pointer; *c; c++)
		*c = *c == '.' ? '/' : *c;
	import_map(im, field, "expect.json",
		json_pack("[{s:s, s:s}]", "pointer", pointer, "equals",
			value_text(im->source, "expectedValue", "")));
	free(pointer);
}

static void take_expiry(struct import *im, const char *field, const json_t *value)
{
	if (json_is_true(value))
		import_say(im, IMPORT_MAPPED, field, NULL,
			"21 and 7 days before, as without the option");
	else
		import_no_certificate_days(im, field);
	if (!json_is_true(value) && !import_get(im, "expect.certificate_days"))
		import_say(im, IMPORT_MAPPED, field, NULL, "false: no certificate is looked at");
}

/* ---- ping, port, dns */

static void take_host(struct import *im, const char *field, const json_t *value)
{
	const char *type = value_text(im->source, "type", ""),
		   *host = json_string_value(value) ? json_string_value(value) : "";

	if (strcmp(type, "ping") == 0)
		import_map(im, field, "ping", json_string(host));
	else if (strcmp(type, "dns") == 0)
		import_map(im, field, "dns", json_string(host));
	else
		import_map(im, field, "tcp",
			json_sprintf(strchr(host, ':') ? "[%s]:%.0f" : "%s:%.0f", host,
				number_of(im, "port")));
}

static void take_server(struct import *im, const char *field, const json_t *value)
{
	const char *server = json_string_value(value);

	if (server && strchr(server, ',')) /* several: the first is asked */
		import_map(im, field, "request.server", json_stringn(server, strcspn(server, ",")));
	else
		import_map(im, field, "request.server", json_string(server ? server : ""));
}

/* ---- grpc-keyword: calls any method, and looks for a text in the answer */

static bool asks_for_health(const json_t *source)
{
	return strcasecmp(value_text(source, "grpcMethod", ""), "check") == 0 &&
	       strcasestr(value_text(source, "grpcServiceName", ""), "health") != NULL;
}

static void take_grpc_url(struct import *im, const char *field, const json_t *value)
{
	if (asks_for_health(im->source))
		import_map(im, field, "grpc", json_incref((json_t *)(uintptr_t)value));
	else
		import_refuse(im, field,
			"the monitor is left out: of gRPC, only the health check can be called "
			"(grpc.health.v1.Health/Check)");
}

/* ---- the tables */

#define COMMON_FIELDS                                                                              \
	{.name = "id", .take = take_id}, {.name = "name", .to = "name"},                           \
		{.name = "description", .to = "memo", .max_bytes = MEMO_MAX_BYTES},                \
		IMPORT_BESIDE("type"), {.name = "active", .take = take_active},                    \
		{.name = "parent", .take = take_parent},                                           \
		{.name = "interval", .to = "interval", .as = AS_SECONDS},                          \
		{.name = "timeout", .take = take_timeout},                                         \
		{.name = "maxretries", .take = take_retries}, IMPORT_BESIDE("retryInterval"),      \
		{.name = "resendInterval", .take = take_resend},                                   \
		{.name = "tags", .take = take_tags},                                               \
		{.name = "notificationIDList", .take = take_notifications},                        \
		{.name = "domainExpiryNotification", .take = take_flag},                           \
		{.name = "conditions", .why = "expect has options for what an answer must have"},  \
		{.name = "upsideDown", .take = take_upside_down},                                  \
	{                                                                                          \
		.name = "ipFamily", .to = "request.family"                                         \
	}

static const struct import_field http_fields[] = {
	{.name = "url", .take = take_url},
	{.name = "method", .take = import_method},
	{.name = "headers", .take = take_headers},
	{.name = "body", .take = take_body},
	IMPORT_BESIDE("httpBodyEncoding"),
	{.name = "authMethod", .take = take_login},
	IMPORT_BESIDE("basic_auth_user"),
	IMPORT_BESIDE("basic_auth_pass"),
	IMPORT_BESIDE("bearer_token"),
	{.name = "ignoreTls", .take = import_insecure},
	{.name = "maxredirects", .take = take_redirects},
	{.name = "accepted_statuscodes", .to = "expect.status", .as = AS_TEXTS},
	{.name = "keyword", .take = take_keyword},
	IMPORT_BESIDE("invertKeyword"),
	{.name = "jsonPath", .take = take_json_path},
	IMPORT_BESIDE("jsonPathOperator"),
	IMPORT_BESIDE("expectedValue"),
	{.name = "expiryNotification", .take = take_expiry},
	{.name = "proxyId", .take = take_flag},
	{.name = "cacheBust", .take = take_flag},
	COMMON_FIELDS,
	{0},
};

static const struct import_field ping_fields[] = {
	{.name = "hostname", .take = take_host},
	{.name = "packetSize", .to = "request.size", .as = AS_NUMBER},
	{.name = "ping_count", .to = "request.packets", .as = AS_NUMBER},
	COMMON_FIELDS,
	{0},
};

static const struct import_field port_fields[] = {
	{.name = "hostname", .take = take_host},
	IMPORT_BESIDE("port"),
	COMMON_FIELDS,
	{0},
};

static const struct import_field grpc_fields[] = {
	{.name = "grpcUrl", .take = take_grpc_url},
	{.name = "grpcEnableTls", .to = "request.tls", .as = AS_FLAG},
	{.name = "grpcBody",
		.why = "the server as a whole is asked; request.grpc_service names a service"},
	{.name = "keyword", .why = "SERVING is what a healthy server answers"},
	IMPORT_BESIDE("grpcServiceName"),
	IMPORT_BESIDE("grpcMethod"),
	COMMON_FIELDS,
	{0},
};

static const struct import_field dns_fields[] = {
	{.name = "hostname", .take = take_host},
	{.name = "dns_resolve_server", .take = take_server},
	{.name = "dns_resolve_type", .to = "request.record"},
	COMMON_FIELDS,
	{0},
};

static const struct {
	const char *type;
	const struct import_field *fields;
} types[] = {{"http", http_fields}, {"keyword", http_fields}, {"json-query", http_fields},
	{"ping", ping_fields}, {"port", port_fields}, {"dns", dns_fields},
	{"grpc-keyword", grpc_fields}};

/* ---- a monitor */

static bool is_unset(const json_t *value)
{
	return import_is_empty(value) || json_is_false(value) ||
	       (json_is_number(value) && json_number_value(value) == 0);
}

/* The fields of SOURCE that monitors of its type use; what is left belongs to other types. */
static void take_fields(struct import *im, const json_t *source, const struct import_field *table)
{
	json_t *used = json_object(), *value;
	const char *name;
	char *rest = mem_strdup(""), *longer;

	json_object_foreach ((json_t *)(uintptr_t)source, name, value) {
		const struct import_field *row = table;
		while (row->name && strcmp(row->name, name) != 0)
			row++;
		if (row->name)
			json_object_set(used, name, value);
		if (row->name || is_unset(value))
			continue;
		longer = mem_printf("%s%s%s", rest, *rest ? ", " : "", name);
		free(rest);
		rest = longer;
	}
	import_fields(im, used, "", table);
	if (*rest)
		import_say(im, IMPORT_MAPPED, "other fields", NULL,
			"used by monitors of other types, or by the pages of Uptime Kuma: %s",
			rest);
	json_decref(used);
	free(rest);
}

static void convert_monitor(struct import *im, const json_t *source)
{
	const char *type = value_text(source, "type", "?");

	import_begin(im, source, value_text(source, "name", "?"));
	if (strcmp(type, "group") == 0) {
		import_say(im, IMPORT_MAPPED, "type: group", "service",
			"the monitors in it have its name");
		import_end_other(im);
		return;
	}
	for (size_t i = 0; i < ARRAY_LEN(types); i++)
		if (strcmp(type, types[i].type) == 0) {
			take_fields(im, source, types[i].fields);
			import_end(im);
			return;
		}
	char *field = mem_printf("type: %s", type);
	import_refuse(im, field,
		"accepted: http, keyword, json-query, ping, port, dns, grpc-keyword and group. A "
		"server can be checked by its port: quorate monitor add NAME --tcp HOST:PORT");
	free(field);
	import_end(im);
}

/* ---- the whole file */

static const struct import_field root_fields[] = {
	{.name = "version", .take = import_needless},
	IMPORT_BESIDE("monitorList"),
	{.name = "notificationList", .why = "channels are webhooks in coordinator.yml"},
	{.name = "proxyList",
		.why = "proxies are in the probes' own files; request.proxy names one"},
	{0},
};

static const char *recognize(const json_t *root)
{
	const json_t *list = json_object_get(root, "monitorList");

	return json_is_array(list) || json_is_object(list) ? "backup" : NULL;
}

/* Remembers the names of groups by their ids. */
static void note_group(struct import *im, const json_t *monitor)
{
	char id[32];

	snprintf(id, sizeof(id), "%lld", (long long)value_int(monitor, "id", 0));
	if (strcmp(value_text(monitor, "type", ""), "group") == 0)
		json_object_set(im->notes, id, json_object_get(monitor, "name"));
}

static const char *convert(struct import *im)
{
	const json_t *root;
	const char *id;
	json_t *monitor;
	size_t at = 0, i;

	while ((root = import_document(im, &at, "backup"))) {
		json_t *given = json_object_get(root, "monitorList"), *list = json_array();
		json_array_extend(list, given);
		json_object_foreach (given, id, monitor) /* as the program itself has them */
			json_array_append(list, monitor);
		import_begin(im, root, "the backup");
		import_fields(im, root, "", root_fields);
		import_end_other(im);
		json_array_foreach (list, i, monitor)
			note_group(im, monitor);
		json_array_foreach (list, i, monitor)
			convert_monitor(im, monitor);
		json_decref(list);
	}
	return im->n_found > 0 ? NULL : "no monitor is here; accepted: the backup of Uptime Kuma 1";
}

const struct import_format import_kuma = {
	.name = "uptime-kuma",
	.title = "Uptime Kuma",
	.reads = "the backup that version 1 writes (Settings, Backup)",
	.recognize = recognize,
	.convert = convert,
};
