// SPDX-License-Identifier: MIT
/* Gatus: the endpoints of config.yaml. */
#include "cli/import/gatus_internal.h"

#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "quorate/limits.h"

#include <stdlib.h>
#include <string.h>

#define LONGEST_SILENCE "30d"

/* ---- fields of an endpoint */

/* Gatus sends a datagram only if there is a body, and waits for a response only then. */
static void allow_udp_silence(struct import *im)
{
	if (!import_is_empty(json_object_get(im->source, "body")))
		return;
	import_set(im, "expect.silence", json_true());
	import_report_field(im, IMPORT_APPROXIMATED, "url", "expect.silence",
		"without a body, Gatus sends nothing and calls every address healthy. An empty "
		"datagram is sent here, and only a refusal is a failure");
}

static bool sends_datagrams(const struct import *im)
{
	return url_scheme_is(value_text(im->source, "url", ""), "udp");
}

static bool is_websocket(const struct import *im)
{
	const char *url = value_text(im->source, "url", "");

	return url_scheme_is(url, "ws") || url_scheme_is(url, "wss");
}

/* BODY is sent literally, so its backslashes must be escaped. */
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

/* Gatus checks the greeting of an SSH server, unless it has credentials. */
static void map_ssh(struct import *im, const char *field, const char *address)
{
	import_map(im, field, "tcp",
		json_sprintf("%s%s", address, url_split(address).port.at ? "" : ":22"));
	import_set(im, "request.dialogue", json_pack("[{s:s}]", "expect_regex", "SSH-"));
}

static void convert_url(struct import *im, const char *field, const json_t *value)
{
	static const struct {
		const char *scheme, *type;
	} schemes[] = {{"tcp", "tcp"}, {"udp", "udp"}, {"grpc", "grpc"}, {"grpcs", "grpc"},
		{"tls", "tls"}, {"starttls", "tls"}, {"icmp", "ping"}};
	const char *url = json_string_value(value) ? json_string_value(value) : "";

	if (!import_is_empty(json_object_get(im->source, "dns"))) {
		import_map(im, field, "request.server",
			json_string(url_scheme_is(url, "dns") ? url_after_scheme(url) : url));
		return;
	}
	if (url_is_http(url) || (im->steps && strncmp(url, "{{", 2) == 0)) {
		import_url(im, field, url);
		return;
	}
	if (is_websocket(im)) {
		import_url_of(im, field, "websocket", url);
		return;
	}
	if (url_scheme_is(url, "ssh")) {
		map_ssh(im, field, url_after_scheme(url));
		return;
	}
	if (url_scheme_is(url, "tls") && !import_is_empty(json_object_get(im->source, "body"))) {
		import_map(im, field, "tcp", json_string(url_after_scheme(url)));
		import_set(im, "request.tls", json_true());
		return;
	}
	for (size_t i = 0; i < ARRAY_LEN(schemes); i++)
		if (url_scheme_is(url, schemes[i].scheme)) {
			import_map(im, field, schemes[i].type, json_string(url_after_scheme(url)));
			if (url_scheme_is(url, "starttls"))
				import_set(im, "request.starttls", json_string("smtp"));
			if (url_scheme_is(url, "grpcs"))
				import_set(im, "request.tls", json_true());
			if (url_scheme_is(url, "udp"))
				allow_udp_silence(im);
			return;
		}
	import_skip(im, field,
		"the monitor is skipped; accepted: http, https, ws, wss, tcp, udp, grpc, tls, starttls, ssh and icmp, and name servers");
}

static const struct import_field dns_fields[] = {
	{.name = "query-name", .to = "dns"}, {.name = "query-type", .to = "request.record"}, {0}};

static void convert_dns(struct import *im, const char *field UNUSED, const json_t *value)
{
	import_fields(im, value, "dns.", dns_fields);
}

/* Gatus sends the body, and waits for a response. */
static void map_dialogue(struct import *im, const char *field, const char *body)
{
	json_t *send = import_names_secret(body) || import_is_secret(body)
			       ? import_secret(im, "body", body)
			       : NULL;

	import_map(im, field, "request.dialogue",
		json_pack("[{s:o}, {s:s}]", "send", send ? send : json_string(body), "expect_regex",
			GATUS_ANY_RESPONSE));
}

/* The body with the values of the placeholders that are the same at each check. The caller frees
 * it. */
static char *filled_body(const struct import *im, const json_t *value)
{
	static const char *const places[][2] = {{"[ENDPOINT_NAME]", "name"},
		{"[ENDPOINT_GROUP]", "group"}, {"[ENDPOINT_URL]", "url"}};
	char *body = mem_strdup(value_text(value, "", ""));

	for (size_t i = 0; i < ARRAY_LEN(places); i++) {
		char *filled = gatus_replaced(
			body, places[i][0], value_text(im->source, places[i][1], ""));
		free(body);
		body = filled;
	}
	return body;
}

static void convert_body(struct import *im, const char *field, const json_t *value)
{
	char *body = filled_body(im, value);
	json_t *query = json_pack("{s:s}", "query", body);
	char *graphql = import_flag(json_object_get(im->source, "graphql")) == 1
				? dump_json(query, JSON_COMPACT)
				: NULL;

	if (strstr(body, "[RANDOM_STRING") || strstr(body, "[LOCAL_"))
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"[RANDOM_STRING_N] and [LOCAL_ADDRESS] are sent as they are written");
	if (!*body)
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else if (url_scheme_is(value_text(im->source, "url", ""), "ssh"))
		import_report_field(
			im, IMPORT_IMPOSSIBLE, field, NULL, "no command is run over SSH");
	else if (sends_datagrams(im))
		map_datagram(im, field, body);
	else if (is_websocket(im))
		import_map(im, field, "request.send", json_string(body));
	else if (import_get(im, "tcp"))
		map_dialogue(im, field, body);
	else
		(im->steps ? import_step_body : import_body)(im, field, graphql ? graphql : body);
	free(graphql);
	free(body);
	json_decref(query);
}

static void convert_graphql(struct import *im, const char *field, const json_t *value)
{
	if (import_flag(value) == 1)
		import_default_header(im, field, "Content-Type", "application/json");
	import_handled_elsewhere(im, field, value);
}

static void convert_alerts(
	struct import *im UNUSED, const char *field UNUSED, const json_t *value UNUSED)
{
	import_report_field(im, IMPORT_MAPPED, field, NULL, "%s", "the policy of alerts");
}

static void convert_network(struct import *im, const char *field, const json_t *value)
{
	const char *network = json_string_value(value) ? json_string_value(value) : "";

	if (!import_get(im, "ping"))
		import_report_field(
			im, IMPORT_MAPPED, field, NULL, "Gatus applies it only to icmp://");
	else if (strcmp(network, "ip4") == 0 || strcmp(network, "ip6") == 0)
		import_map(im, field, "request.family", json_sprintf("ipv%s", network + 2));
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, "either family");
}

static void convert_proxy(struct import *im, const char *field, const json_t *value)
{
	import_proxy(im, field, value_text(value, "", ""));
}

static const struct import_field oauth_fields[] = {IMPORT_ELSEWHERE("token-url"),
	IMPORT_ELSEWHERE("client-id"), IMPORT_ELSEWHERE("client-secret"),
	IMPORT_ELSEWHERE("scopes"), {0}};

static void convert_oauth(struct import *im, const char *field, const json_t *value)
{
	char *scope = value_join(json_object_get(value, "scopes"), " ");

	import_oauth(im, field, value_text(value, "token-url", ""),
		value_text(value, "client-id", ""), value_text(value, "client-secret", ""), scope);
	import_fields(im, value, "client.oauth2.", oauth_fields);
	free(scope);
}

static const struct import_field tls_fields[] = {IMPORT_ELSEWHERE("certificate-file"),
	IMPORT_ELSEWHERE("private-key-file"),
	{.name = "renegotiation", .why = "there is no such option; OpenSSL's default applies"},
	{0}};

static void convert_tls(struct import *im, const char *field, const json_t *value)
{
	import_certificate_files(im, field, value_text(value, "certificate-file", ""),
		value_text(value, "private-key-file", ""));
	import_fields(im, value, "client.tls.", tls_fields);
}

static void convert_cookies(struct import *im, const char *field, const json_t *value)
{
	if (import_flag(value) != 1) {
		import_report_field(im, IMPORT_MAPPED, field, NULL, "false: cookies are not kept");
		return;
	}
	import_set(im, "request.cookies", json_true());
	import_report_field(im, IMPORT_APPROXIMATED, field, "request.cookies",
		"Gatus keeps cookies from one check to the next; here each check begins without any");
}

static const struct import_field client_fields[] = {
	{.name = "timeout", .to = "timeout"},
	{.name = "insecure", .convert = import_insecure},
	{.name = "ignore-redirect",
		.fate = IMPORT_MAPPED,
		.note = "redirects are followed, or not, as before"},
	{.name = "store-cookies", .convert = convert_cookies},
	{.name = "network", .convert = convert_network},
	{.name = "proxy-url", .convert = convert_proxy},
	{.name = "dns-resolver", .why = "a check uses the name servers of its probe"},
	{.name = "oauth2", .convert = convert_oauth},
	{.name = "identity-aware-proxy",
		.why = "Google's credentials are not used; request.auth.token can be a secret"},
	{.name = "tls", .convert = convert_tls},
	{.name = "tunnel", .why = "there are no tunnels: a probe in that network can check"},
	{0},
};

static void convert_ssh(struct import *im, const char *field, const json_t *value)
{
	if (*value_text(value, "username", "") || *value_text(value, "password", "") ||
		*value_text(value, "private-key", ""))
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"the check does not log in; it expects the server's greeting");
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
}

static void convert_client(struct import *im, const char *field, const json_t *value)
{
	if (import_is_empty(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	import_fields(im, value, "client.", client_fields);
}

static void convert_labels(struct import *im, const char *field, const json_t *value)
{
	json_t *labels = json_object(), *text;
	const char *name;

	json_object_foreach ((json_t *)(uintptr_t)value, name, text)
		json_object_set_new(labels, name,
			json_string(json_is_boolean(text) ? json_is_true(text) ? "true" : "false"
							  : value_text(text, "", "")));
	import_map(im, field, "labels", labels);
}

static const struct import_field endpoint_fields[] = {
	{.name = "enabled", .to = "enabled", .as = AS_FLAG},
	{.name = "name", .to = "name"},
	{.name = "group", .to = "service"},
	{.name = "url", .convert = convert_url},
	{.name = "method", .convert = import_method},
	{.name = "body", .convert = convert_body},
	{.name = "graphql", .convert = convert_graphql},
	{.name = "headers", .convert = import_headers},
	{.name = "extra-labels", .convert = convert_labels},
	{.name = "interval", .to = "interval"},
	{.name = "conditions", .convert = gatus_conditions},
	{.name = "alerts", .convert = convert_alerts},
	{.name = "maintenance-windows", .convert = import_handled_elsewhere},
	{.name = "dns", .convert = convert_dns},
	{.name = "ssh", .convert = convert_ssh},
	{.name = "client", .convert = convert_client},
	IMPORT_IGNORED("ui"),
	{.name = "store", .convert = gatus_store},
	{.name = "always-run", .why = "a journey ends at the first step that fails"},
	{0},
};

/* Gatus reads fields in any order, but here the conversion of each depends on those before it in
 * this list. */
static json_t *in_order(const json_t *endpoint)
{
	static const char *const first[] = {"url", "dns", "headers", "graphql", "body"};
	json_t *ordered = json_object(), *value;

	for (size_t i = 0; i < ARRAY_LEN(first); i++)
		if ((value = json_object_get(endpoint, first[i])))
			json_object_set(ordered, first[i], value);
	json_object_update_missing(ordered, (json_t *)(uintptr_t)endpoint);
	return ordered;
}

/* Gatus ignores options that mean nothing for the type of an endpoint. */
static void drop_unused(struct import *im)
{
	bool tls = import_get(im, "request.tls") || import_get(im, "tls") ||
		   import_get(im, "websocket");

	if (!import_get(im, "http") && !tls)
		json_decref(import_remove(im, "request.verify"));
	if (!import_get(im, "http"))
		json_decref(import_remove(im, "request.cookies"));
}

void gatus_endpoint_fields(struct import *im)
{
	json_t *ordered = in_order(im->source);

	import_fields(im, ordered, "", endpoint_fields);
	json_decref(ordered);
	drop_unused(im);
	if (!import_get(im, "http") ||
		import_flag(value_at(im->source, "client.ignore-redirect")) == 1)
		return;
	import_set(im, "expect.follow", json_integer(HOPS_MAX));
	import_report_field(im, IMPORT_APPROXIMATED, "redirects", "expect.follow",
		"Gatus follows redirects until its timeout; quorate follows at most %d", HOPS_MAX);
}

/* Ends the monitor. Its windows come afterwards, since it may have got another name. */
static void end_endpoint(struct import *im, const json_t *endpoint)
{
	size_t at = json_array_size(im->monitors), i;
	bool refused = im->refused != NULL;
	const json_t *window;

	import_end(im);
	const char *name =
		refused ? NULL : value_text(json_array_get(im->monitors, at), "name", NULL);
	json_array_foreach (
		name ? json_object_get(endpoint, "maintenance-windows") : NULL, i, window) {
		import_begin(im, window, name);
		gatus_window(im, "maintenance-windows", window, name);
		import_end_other(im);
	}
}

static void convert_endpoint(struct import *im, const json_t *endpoint, const json_t *alerting)
{
	import_begin(im, endpoint, value_text(endpoint, "name", "?"));
	gatus_endpoint_fields(im);
	gatus_alerts(im, "alerts", json_object_get(endpoint, "alerts"), alerting);
	import_no_certificate_days(im, "[CERTIFICATE_EXPIRATION]");
	end_endpoint(im, endpoint);
}

/* ---- external endpoints: another program pushes their results */

static const struct import_field external_fields[] = {
	{.name = "enabled", .to = "enabled", .as = AS_FLAG},
	{.name = "name", .to = "name"},
	{.name = "group", .to = "service"},
	IMPORT_IGNORED("token"),
	IMPORT_ELSEWHERE("heartbeat"),
	{.name = "alerts", .convert = convert_alerts},
	IMPORT_ELSEWHERE("maintenance-windows"),
	{0},
};

static void convert_external(struct import *im, const json_t *endpoint, const json_t *alerting)
{
	const char *interval = value_text(endpoint, "heartbeat.interval", "0");
	bool timed = interval[strspn(interval, "0smh")] != '\0';

	import_begin(im, endpoint, value_text(endpoint, "name", "?"));
	import_fields(im, endpoint, "external-endpoints.", external_fields);
	import_heartbeat(im, "external-endpoints", json_string(timed ? interval : LONGEST_SILENCE));
	if (!timed)
		import_report_field(im, IMPORT_APPROXIMATED, "external-endpoints.heartbeat",
			"heartbeat",
			"not set: Gatus accepts any silence. Here a report is expected every " LONGEST_SILENCE);
	gatus_alerts(im, "alerts", json_object_get(endpoint, "alerts"), alerting);
	end_endpoint(im, endpoint);
}

/* ---- the whole file */

#define SEPARATELY "each separately"

static void convert_window(struct import *im, const char *field, const json_t *value)
{
	gatus_window(im, field, value, NULL);
}

static const struct import_field root_fields[] = {
	{.name = "endpoints", .fate = IMPORT_MAPPED, .note = SEPARATELY},
	{.name = "services",
		.fate = IMPORT_MAPPED,
		.note = SEPARATELY}, /* the name of endpoints before version 3.3 */
	{.name = "external-endpoints", .fate = IMPORT_MAPPED, .note = SEPARATELY},
	{.name = "suites", .fate = IMPORT_MAPPED, .note = SEPARATELY},
	{.name = "maintenance", .convert = convert_window},
	{.name = "alerting", .why = IMPORT_CHANNELS},
	{.name = "security",
		.why = "access is controlled by the roles of API keys: quorate key add"},
	{.name = "connectivity", .why = "a probe tests its own network: anchors in probe.yml"},
	{.name = "remote", .why = "pass the other instance's configuration on the command line"},
	{.name = "tunneling", .why = "there are no tunnels: a probe in that network can check"},
	IMPORT_IGNORED("debug"),
	IMPORT_IGNORED("metrics"),
	IMPORT_IGNORED("skip-invalid-config-update"),
	IMPORT_IGNORED("disable-monitoring-lock"),
	IMPORT_IGNORED("concurrency"),
	IMPORT_IGNORED("storage"),
	IMPORT_IGNORED("web"),
	IMPORT_IGNORED("ui"),
	IMPORT_IGNORED("announcements"),
	{0},
};

/* Gatus merges the files of a folder, so a file may have no endpoints at all. */
static const char *recognize(const json_t *root)
{
	static const char *const lists[] = {
		"endpoints", "services", "external-endpoints", "suites"};
	static const char *const parts[] = {"storage", "ui", "web", "maintenance", "security"};

	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		if (json_is_array(json_object_get(root, lists[i])))
			return "config";
	if (json_object_get(root, "scrape_configs")) /* Prometheus has alerting and storage, too */
		return NULL;
	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		if (json_is_object(json_object_get(root, parts[i])))
			return "config";
	return json_is_object(json_object_get(root, "alerting")) ? "config" : NULL;
}

/* WRITTEN with the values of its variables, and without the blocks that exist only for their
 * anchors; a new reference. UNSET gets the variables of the parts that are converted. */
static json_t *expand_file(const struct import *im, const json_t *written, json_t *unset)
{
	json_t *root = json_object(), *value;
	const char *name;

	json_object_foreach ((json_t *)(uintptr_t)written, name, value) {
		const struct import_field *row = root_fields;

		while (row->name && strcmp(row->name, name) != 0)
			row++;
		bool is_converted = row->note || row->convert == convert_window;

		if (row->name || !json_object_get(im->anchored, name))
			json_object_set_new(
				root, name, gatus_expand(value, is_converted ? unset : NULL));
	}
	return root;
}

static void convert_file(
	struct import *im, const json_t *written, const json_t *alerting, json_t *unset)
{
	json_t *root = expand_file(im, written, unset), *one;
	size_t i;

	import_begin(im, root, "the configuration");
	import_fields(im, root, "", root_fields);
	import_end_other(im);
	json_array_foreach (json_object_get(root, "endpoints"), i, one)
		convert_endpoint(im, one, alerting);
	json_array_foreach (json_object_get(root, "services"), i, one)
		convert_endpoint(im, one, alerting);
	json_array_foreach (json_object_get(root, "external-endpoints"), i, one)
		convert_external(im, one, alerting);
	json_array_foreach (json_object_get(root, "suites"), i, one)
		gatus_suite(im, one, alerting);
	json_decref(root);
}

static const char *convert(struct import *im)
{
	json_t *alerting = json_object(), *unset = json_object();
	const json_t *root;
	size_t at = 0;

	while ((root = import_document(im, &at, "config")))
		json_object_update(alerting, json_object_get(root, "alerting"));
	for (at = 0; (root = import_document(im, &at, "config"));)
		convert_file(im, root, alerting, unset);
	gatus_report_unset(im, unset);
	json_decref(unset);
	json_decref(alerting);
	return im->n_found > 0 ? NULL : "no endpoint was found; accepted: config.yaml of Gatus";
}

const struct import_format import_gatus = {
	.name = "gatus",
	.title = "Gatus",
	.reads = "config.yaml with endpoints; several files are one configuration",
	.recognize = recognize,
	.convert = convert,
	.redirects = REDIRECTS_LOGIN_TO_SUBDOMAINS,
	/* Go turns HTTP/2 off for a transport with TLS settings of its own, which Gatus always
	 * has. */
	.client = {.agent = "Gatus",
		.only_http1 = true,
		.compresses = true,
		.redirects_to_get = true},
};
