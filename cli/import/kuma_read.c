// SPDX-License-Identifier: MIT
/*
 * Gives the two sources of Uptime Kuma one form. Version 1 writes a backup in JSON. Version 2 has
 * none, so its database is read, whose columns are the same fields in another spelling: ignore_tls
 * for ignoreTls.
 */
#include "cli/import/kuma_internal.h"

#include "proto/base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define NAME_READ_MAX_BYTES 4096 /* far more than the forms of Uptime Kuma accept */

#define TABLES                                                                                     \
	"monitor", "tag", "monitor_tag", "monitor_notification", "notification", "proxy",          \
		"maintenance", "monitor_maintenance", "status_page", "setting"
const char *const kuma_tables[] = {TABLES, NULL};
const char *const kuma_all_tables[] = {
	TABLES, "group", "monitor_group", "status_page_cname", "incident", NULL};

static const char *const numbers[] = {"id", "parent", "port", "interval", "retryInterval",
	"resendInterval", "timeout", "maxretries", "maxredirects", "packetSize", "ping_count",
	"ping_per_request_timeout", "proxyId", "ntpStratumThreshold", "ntpTimeOffsetThreshold",
	"ntpRootDispersionThreshold", NULL};
static const char *const flags[] = {"active", "upsideDown", "ignoreTls", "invertKeyword",
	"expiryNotification", "domainExpiryNotification", "cacheBust", "grpcEnableTls",
	"retryOnlyOnStatusCodeFailure", "wsIgnoreSecWebsocketAcceptHeader", NULL};
/* The database has these as JSON in a text. */
static const char *const documents[] = {"accepted_statuscodes", "conditions", NULL};
static const char *const others[] = {"name", "description", "type", "subtype", "url", "method",
	"hostname", "keyword", "headers", "body", "httpBodyEncoding", "jsonPath",
	"jsonPathOperator", "expectedValue", "authMethod", "basic_auth_user", "basic_auth_pass",
	"bearer_token", "oauth_client_id", "oauth_client_secret", "oauth_token_url", "oauth_scopes",
	"oauth_audience", "oauth_auth_method", "authDomain", "authWorkstation", "tlsCa", "tlsCert",
	"tlsKey", "expectedTlsAlert", "smtpSecurity", "ipFamily", "dns_resolve_type",
	"dns_resolve_server", "dns_last_result", "grpcUrl", "grpcProtobuf", "grpcMethod",
	"grpcServiceName", "grpcBody", "grpcMetadata", "wsSubprotocol", "tags",
	"notificationIDList", "pushToken", "ping_numeric", "weight", "path", "pathName",
	"childrenIDs", "forceInactive", "maintenance", "screenshot", "screenshot_delay",
	"remote_browser", "includeSensitiveData", "userId", "createdDate", "customUrl",
	"manualStatus", "location", "protocol", "docker_container", "docker_host", "mqttTopic",
	"mqttSuccessMessage", "mqttCheckType", "mqttUsername", "mqttPassword", "mqttWebsocketPath",
	"databaseQuery", "databaseConnectionString", "radiusUsername", "radiusPassword",
	"radiusSecret", "radiusCalledStationId", "radiusCallingStationId", "game",
	"gamedigGivenPortOnly", "gamedigToken", "system_service_name", "kafkaProducerTopic",
	"kafkaProducerBrokers", "kafkaProducerSsl", "kafkaProducerAllowAutoTopicCreation",
	"kafkaProducerMessage", "kafkaProducerSaslOptions", "snmpOid", "snmpVersion",
	"snmpV3Username", "rabbitmqNodes", "rabbitmqUsername", "rabbitmqPassword", "saveResponse",
	"saveErrorResponse", "responseMaxLength", NULL};

/* Compares without regard to case and underscores. */
static bool same_name(const char *a, const char *b)
{
	for (;; a++, b++) {
		a += strspn(a, "_");
		b += strspn(b, "_");
		if (tolower((unsigned char)*a) != tolower((unsigned char)*b))
			return false;
		if (!*a)
			return true;
	}
}

static const char *find(const char *const *names, const char *name)
{
	while (*names && !same_name(*names, name))
		names++;
	return *names;
}

bool kuma_is_field(const char *name)
{
	return find(numbers, name) || find(flags, name) || find(documents, name) ||
	       find(others, name);
}

static void add_field(json_t *monitor, const char *written, json_t *value)
{
	const char *name = strcmp(written, "accepted_statuscodes_json") == 0
				   ? "accepted_statuscodes"
				   : written,
		   *known;
	json_t *parsed;

	if ((known = find(numbers, name))) {
		json_object_set(monitor, known, value);
		import_unquote(monitor, known);
	} else if ((known = find(flags, name))) {
		json_object_set(monitor, known,
			import_flag(value) == -1 ? value : json_boolean(import_flag(value)));
	} else if ((known = find(documents, name))) {
		parsed = json_loads(value_text(value, "", ""), 0, NULL);
		json_object_set(monitor, known, parsed ? parsed : value);
		json_decref(parsed);
	} else {
		json_object_set(monitor, (known = find(others, name)) ? known : name, value);
	}
}

static json_t *monitor_of(json_t *written)
{
	json_t *monitor = json_object(), *value;
	const char *name;

	json_object_foreach (written, name, value)
		add_field(monitor, name, value);
	return monitor;
}

/* ---- the database */

/* ROWS by their ids. A new reference. */
static json_t *by_id(const json_t *rows)
{
	json_t *index = json_object(), *row;
	size_t i;

	json_array_foreach (rows, i, row)
		json_object_set(index, value_text(row, "id", ""), row);
	return index;
}

/* Gives each monitor its tags and notifications, which are in tables of their own. */
static void join(const json_t *tables, const json_t *list)
{
	json_t *monitors = by_id(list), *tags = by_id(json_object_get(tables, "tag")), *row;
	size_t i;

	json_array_foreach (list, i, row) {
		json_object_set_new(row, "tags", json_array());
		json_object_set_new(row, "notificationIDList", json_object());
	}
	json_array_foreach (json_object_get(tables, "monitor_tag"), i, row)
		json_array_append_new(json_object_get(json_object_get(monitors,
							      value_text(row, "monitor_id", "")),
					      "tags"),
			json_pack("{s:s, s:s}", "name",
				value_text(json_object_get(tags, value_text(row, "tag_id", "")),
					"name", "?"),
				"value", value_text(row, "value", "")));
	json_array_foreach (json_object_get(tables, "monitor_notification"), i, row)
		json_object_set_new(json_object_get(json_object_get(monitors,
							    value_text(row, "monitor_id", "")),
					    "notificationIDList"),
			value_text(row, "notification_id", ""), json_true());
	json_decref(monitors);
	json_decref(tags);
}

static void add_settings(json_t *backup, const json_t *tables)
{
	const json_t *row;
	size_t i;

	json_array_foreach (json_object_get(tables, "setting"), i, row) {
		const char *key = value_text(row, "key", "");
		if (strcmp(key, "tlsExpiryNotifyDays") == 0 ||
			strcmp(key, "domainExpiryNotifyDays") == 0 ||
			strcmp(key, "serverTimezone") == 0)
			json_object_set_new(backup, key,
				json_loads(value_text(row, "value", ""), JSON_DECODE_ANY, NULL));
	}
}

/* Names are searched for credentials wherever they are quoted, which is slow for megabytes. */
static void shorten_names(const json_t *rows)
{
	static const char *const columns[] = {"name", "title"};
	json_t *row;
	size_t i;

	json_array_foreach (rows, i, row)
		for (size_t k = 0; k < ARRAY_LEN(columns); k++) {
			if (json_string_length(json_object_get(row, columns[k])) <=
				NAME_READ_MAX_BYTES)
				continue;
			char *name =
				import_line(value_text(row, columns[k], ""), NAME_READ_MAX_BYTES);

			json_object_set_new(row, columns[k], json_string(name));
			free(name);
		}
}

json_t *kuma_backup(const json_t *root)
{
	const json_t *tables = json_object_get(root, "sqlite");
	json_t *given = json_object_get(tables ? tables : root, tables ? "monitor" : "monitorList"),
	       *list = json_array(), *one;
	json_t *backup = tables ? json_pack("{s:O*, s:O*, s:O*, s:O*}", "notificationList",
					  json_object_get(tables, "notification"), "proxyList",
					  json_object_get(tables, "proxy"), "maintenance",
					  json_object_get(tables, "maintenance"), "status_page",
					  json_object_get(tables, "status_page"))
				: json_copy((json_t *)(uintptr_t)root);
	const char *id;
	size_t i;

	json_array_foreach (given, i, one)
		json_array_append_new(list, monitor_of(one));
	json_object_foreach (given, id, one) /* monitorList may also be an object, keyed by id */
		json_array_append_new(list, monitor_of(one));
	json_object_foreach ((json_t *)(uintptr_t)(tables ? tables : root), id, one)
		shorten_names(one);
	shorten_names(list);
	if (tables) {
		join(tables, list);
		add_settings(backup, tables);
	}
	json_object_set_new(backup, "monitorList", list);
	return backup;
}
