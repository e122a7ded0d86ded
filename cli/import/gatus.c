// SPDX-License-Identifier: MIT
/*
 * Gatus: the endpoints of config.yaml. Environment variables in the file are replaced by their values,
 * as Gatus does it; one that is not set here stays as it is written.
 */
#include "cli/import/gatus_internal.h"

#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define REDIRECTS 10 /* what the HTTP client of Go follows */

/* ---- environment variables */

/* Copies the name of the variable at TEXT ("$NAME" or "${NAME}"). Returns the length of the whole. */
static size_t variable(const char *text, char name[128])
{
	bool braces = text[1] == '{';
	const char *from = text + 1 + braces;
	size_t n = 0;

	while (isalnum((unsigned char)from[n]) || from[n] == '_')
		n++;
	snprintf(name, 128, "%.*s", (int)n, from);
	return n == 0 || (braces && from[n] != '}') ? 0 : n + 1 + (braces ? 2 : 0);
}

/* The caller frees the result. *MISSING: a variable was not set. */
static char *expanded(const char *text, bool *missing)
{
	char *out = mem_strdup(""), *longer, name[128];

	while (*text) {
		size_t plain = strcspn(text, "$"),
		       n = text[plain] ? variable(text + plain, name) : 0;
		const char *value = n > 0 ? getenv(name) : NULL;
		*missing |= n > 0 && !value;
		if (text[plain] == '$' && text[plain + 1] == '$') /* an escaped one */
			n = 2, value = "$";
		if (!value) /* not set, or no variable */
			n = text[plain] ? (n > 0 ? n : 1) : 0;
		longer = mem_printf("%s%.*s%.*s", out, (int)plain, text,
			value ? (int)strlen(value) : (int)n, value ? value : text + plain);
		free(out);
		out = longer;
		text += plain + n;
	}
	return out;
}

/* A copy of VALUE with the variables in all its texts replaced. */
static json_t *expand(const json_t *value, bool *missing)
{
	json_t *out, *inner;
	const char *name;
	size_t i;

	if (json_is_object(value)) {
		out = json_object();
		json_object_foreach ((json_t *)(uintptr_t)value, name, inner)
			json_object_set_new(out, name, expand(inner, missing));
		return out;
	}
	if (json_is_array(value)) {
		out = json_array();
		json_array_foreach (value, i, inner)
			json_array_append_new(out, expand(inner, missing));
		return out;
	}
	if (!json_is_string(value) || !strchr(json_string_value(value), '$'))
		return json_incref((json_t *)(uintptr_t)value);
	char *text = expanded(json_string_value(value), missing);
	out = json_string(text);
	free(text);
	return out ? out : json_string("");
}

/* ---- fields of an endpoint */

/* Gatus sends a datagram only if there is a body, and waits for an answer only then. */
static void expect_answer(struct import *im)
{
	if (!import_is_empty(json_object_get(im->source, "body")))
		return;
	import_set(im, "expect.silence", json_true());
	import_say(im, IMPORT_APPROXIMATED, "url", "expect.silence",
		"without a body, Gatus sends nothing and calls every address healthy. An empty "
		"datagram is sent here, and only a refusal is a failure");
}

static bool sends_datagrams(const struct import *im)
{
	return strncmp(value_text(im->source, "url", ""), "udp://", 6) == 0;
}

static bool is_websocket(const struct import *im)
{
	const char *url = value_text(im->source, "url", "");

	return strncmp(url, "ws://", 5) == 0 || strncmp(url, "wss://", 6) == 0;
}

/* BODY is sent as it stands, so its backslashes are no escapes. */
static void map_datagram(struct import *im, const char *field, const char *body)
{
	char *send = mem_array(2 * strlen(body) + 1, 1), *out = send;

	for (const char *c = body; *c; c++) {
		if (*c == '\\')
			*out++ = '\\';
		*out++ = *c;
	}
	import_map(im, field, "request.send", json_string(send));
	free(send);
}

static void take_url(struct import *im, const char *field, const json_t *value)
{
	static const struct {
		const char *scheme, *type;
	} schemes[] = {{"tcp://", "tcp"}, {"udp://", "udp"}, {"grpc://", "grpc"},
		{"grpcs://", "grpc"}, {"tls://", "tls"}, {"starttls://", "tls"},
		{"icmp://", "ping"}};
	const char *url = json_string_value(value) ? json_string_value(value) : "";
	const json_t *dns = json_object_get(im->source, "dns");

	if (dns) {
		import_map(im, field, "request.server", json_string(url));
		return;
	}
	if (strncasecmp(url, "http://", 7) == 0 || strncasecmp(url, "https://", 8) == 0) {
		import_url(im, field, url);
		return;
	}
	if (is_websocket(im)) {
		import_map(im, field, "websocket", json_string(url));
		return;
	}
	for (size_t i = 0; i < ARRAY_LEN(schemes); i++)
		if (strncmp(url, schemes[i].scheme, strlen(schemes[i].scheme)) == 0) {
			import_map(im, field, schemes[i].type,
				json_string(url + strlen(schemes[i].scheme)));
			if (strcmp(schemes[i].scheme, "starttls://") == 0)
				import_set(im, "request.starttls", json_string("smtp"));
			if (strcmp(schemes[i].scheme, "grpcs://") == 0)
				import_set(im, "request.tls", json_true());
			if (strcmp(schemes[i].scheme, "udp://") == 0)
				expect_answer(im);
			return;
		}
	import_refuse(im, field,
		"the monitor is left out; accepted: http, https, ws, wss, tcp, udp, grpc, tls, "
		"starttls and icmp, and name servers");
}

static const struct import_field dns_fields[] = {
	{.name = "query-name", .to = "dns"}, {.name = "query-type", .to = "request.record"}, {0}};

static void take_dns(struct import *im, const char *field UNUSED, const json_t *value)
{
	import_fields(im, value, "dns.", dns_fields);
}

static void take_body(struct import *im, const char *field, const json_t *value)
{
	const char *body = json_string_value(value) ? json_string_value(value) : "";
	json_t *query = json_pack("{s:s}", "query", body);
	char *graphql = json_is_true(json_object_get(im->source, "graphql"))
				? dump_json(query, JSON_COMPACT)
				: NULL;

	if (!*body)
		import_say(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else if (strstr(body, "[ENDPOINT_") || strstr(body, "[RANDOM_STRING") ||
		 strstr(body, "[LOCAL_"))
		import_say(im, IMPORT_IMPOSSIBLE, field, NULL,
			"a body is sent as it stands, without [...]");
	else if (sends_datagrams(im))
		map_datagram(im, field, body);
	else if (is_websocket(im))
		import_map(im, field, "request.send", json_string(body));
	else
		import_body(im, field, graphql ? graphql : body);
	free(graphql);
	json_decref(query);
}

static void take_graphql(struct import *im, const char *field, const json_t *value)
{
	if (json_is_true(value))
		import_header(im, field, "Content-Type", "application/json");
	else
		import_say(im, IMPORT_MAPPED, field, NULL, "false: the body is sent as it stands");
}

static void take_alerts(
	struct import *im UNUSED, const char *field UNUSED, const json_t *value UNUSED)
{
	import_say(im, IMPORT_MAPPED, field, NULL, "%s", "the policy of alerts");
}

static void take_windows(struct import *im, const char *field, const json_t *value)
{
	const json_t *window;
	size_t i;

	json_array_foreach (value, i, window)
		gatus_window(im, field, window, value_text(im->source, "name", "?"));
	if (json_array_size(value) == 0)
		import_say(im, IMPORT_MAPPED, field, NULL, "empty: not set");
}

static void take_redirects(struct import *im, const char *field, const json_t *value UNUSED)
{
	import_say(im, IMPORT_MAPPED, field, NULL, "redirects are followed, or not, as before");
}

static void take_network(struct import *im, const char *field, const json_t *value)
{
	const char *network = json_string_value(value) ? json_string_value(value) : "";

	if (strcmp(network, "ip4") == 0 || strcmp(network, "ip6") == 0)
		import_map(im, field, "request.family", json_sprintf("ipv%s", network + 2));
	else
		import_say(im, IMPORT_MAPPED, field, NULL, "either family");
}

static const struct import_field client_fields[] = {
	{.name = "timeout", .to = "timeout"},
	{.name = "insecure", .take = import_insecure},
	{.name = "ignore-redirect", .take = take_redirects},
	{.name = "store-cookies", .to = "request.cookies", .as = AS_FLAG},
	{.name = "network", .take = take_network},
	{.name = "proxy-url",
		.why = "proxies are in the probes' own files; request.proxy names one"},
	{.name = "dns-resolver", .why = "a check asks the name servers of its probe"},
	{.name = "oauth2", .why = "a check gets no token by itself; set one as a secret"},
	{.name = "identity-aware-proxy",
		.why = "a check gets no token by itself; set one as a secret"},
	{.name = "tls", .why = "checks have no client certificate"},
	{.name = "tunnel", .why = "there are no tunnels: a probe in that network can check"},
	{0},
};

static void take_client(struct import *im, const char *field, const json_t *value)
{
	if (import_is_empty(value))
		import_say(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	import_fields(im, value, "client.", client_fields);
}

static void take_labels(struct import *im, const char *field, const json_t *value)
{
	import_map(im, field, "labels", json_incref((json_t *)(uintptr_t)value));
}

static const struct import_field endpoint_fields[] = {
	{.name = "enabled", .to = "enabled", .as = AS_FLAG},
	{.name = "name", .to = "name"},
	{.name = "group", .to = "service"},
	{.name = "url", .take = take_url},
	{.name = "method", .take = import_method},
	{.name = "body", .take = take_body},
	{.name = "graphql", .take = take_graphql},
	{.name = "headers", .take = import_headers},
	{.name = "extra-labels", .take = take_labels},
	{.name = "interval", .to = "interval"},
	{.name = "conditions", .take = gatus_conditions},
	{.name = "alerts", .take = take_alerts},
	{.name = "maintenance-windows", .take = take_windows},
	{.name = "dns", .take = take_dns},
	{.name = "ssh", .why = "there is no check of the type ssh; tcp looks at the port"},
	{.name = "client", .take = take_client},
	IMPORT_NEEDLESS("ui"),
	{.name = "store", .why = "checks know nothing of each other's answers"},
	{.name = "always-run", .why = "checks know nothing of each other's answers"},
	{0},
};

static void convert_endpoint(struct import *im, const json_t *root, const json_t *endpoint)
{
	const json_t *client = json_object_get(endpoint, "client");

	import_begin(im, endpoint, value_text(endpoint, "name", "?"));
	import_fields(im, endpoint, "", endpoint_fields);
	gatus_alerts(im, "alerts", json_object_get(endpoint, "alerts"),
		json_object_get(root, "alerting"));
	if (import_get(im, "http") && !json_is_true(json_object_get(client, "ignore-redirect")))
		import_set(im, "expect.follow", json_integer(REDIRECTS));
	if (!import_get(im, "ping") && !import_get(im, "tcp") && !import_get(im, "dns"))
		import_no_certificate_days(im, "[CERTIFICATE_EXPIRATION]");
	import_end(im);
}

/* ---- the whole file */

static void refuse_all(struct import *im, const json_t *list, const char *field, const char *why)
{
	const json_t *one;
	size_t i;

	json_array_foreach (list, i, one) {
		import_begin(im, one, value_text(one, "name", "?"));
		import_refuse(im, field, why);
		import_end(im);
	}
}

static void take_lists(struct import *im, const char *field, const json_t *value UNUSED)
{
	import_say(im, IMPORT_MAPPED, field, NULL, "each by itself");
}

static void take_window(struct import *im, const char *field, const json_t *value)
{
	gatus_window(im, field, value, NULL);
}

static const struct import_field root_fields[] = {
	{.name = "endpoints", .take = take_lists},
	{.name = "external-endpoints", .take = take_lists},
	{.name = "suites", .take = take_lists},
	{.name = "maintenance", .take = take_window},
	{.name = "alerting", .why = "channels are webhooks in coordinator.yml"},
	{.name = "security",
		.why = "who may see what is in the roles of API keys: quorate key add"},
	{.name = "connectivity",
		.why = "a probe looks after its own network: anchors in probe.yml"},
	{.name = "remote", .why = "name the other instance's configuration on the command line"},
	{.name = "tunneling", .why = "there are no tunnels: a probe in that network can check"},
	IMPORT_NEEDLESS("debug"),
	IMPORT_NEEDLESS("metrics"),
	IMPORT_NEEDLESS("skip-invalid-config-update"),
	IMPORT_NEEDLESS("disable-monitoring-lock"),
	IMPORT_NEEDLESS("concurrency"),
	IMPORT_NEEDLESS("storage"),
	IMPORT_NEEDLESS("web"),
	IMPORT_NEEDLESS("ui"),
	IMPORT_NEEDLESS("announcements"),
	{0},
};

static const char *recognize(const json_t *root)
{
	return json_is_array(json_object_get(root, "endpoints")) ||
			       json_is_array(json_object_get(root, "external-endpoints")) ||
			       json_is_array(json_object_get(root, "suites"))
		       ? "config"
		       : NULL;
}

static void convert_file(struct import *im, const json_t *written)
{
	bool missing = false;
	json_t *root = expand(written, &missing), *endpoint;
	size_t i;

	import_begin(im, root, "the configuration");
	import_fields(im, root, "", root_fields);
	if (missing)
		import_say(im, IMPORT_IMPOSSIBLE, "$...", NULL,
			"environment variables that are not set here stay as they are written; run "
			"the import where Gatus has them");
	import_end_other(im);
	json_array_foreach (json_object_get(root, "endpoints"), i, endpoint)
		convert_endpoint(im, root, endpoint);
	refuse_all(im, json_object_get(root, "external-endpoints"), "external-endpoints",
		"its results are pushed by another program; quorate checks by itself");
	refuse_all(im, json_object_get(root, "suites"), "suites",
		"its steps need each other's answers; each check of quorate is alone");
	json_decref(root);
}

static const char *convert(struct import *im)
{
	const json_t *root;
	size_t at = 0;

	while ((root = import_document(im, &at, "config")))
		convert_file(im, root);
	return im->n_found > 0 ? NULL : "no endpoint is here; accepted: config.yaml of Gatus";
}

const struct import_format import_gatus = {
	.name = "gatus",
	.title = "Gatus",
	.reads = "config.yaml with endpoints; several files are one configuration",
	.recognize = recognize,
	.convert = convert,
};
