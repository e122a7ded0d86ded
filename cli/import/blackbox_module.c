// SPDX-License-Identifier: MIT
/*
 * A module of blackbox_exporter. The exporter only measures, and the rules of Prometheus decide what
 * is an alert. Here a check that the exporter would call failed is a vote for "down".
 */
#include "cli/import/blackbox_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define REDIRECTS 10

/* ---- what several probers have */

static void take_server_name(struct import *im, const char *field, const json_t *value)
{
	if (json_is_string(value) && import_get(im, "tcp"))
		import_map(
			im, field, "request.server_name", json_incref((json_t *)(uintptr_t)value));
	else
		import_say(im, IMPORT_IMPOSSIBLE, field, NULL,
			"https asks for the name in the URL; request.connect_to checks another "
			"address");
}

/* TLS12 -> TLSv1.2 */
static void take_version(struct import *im, const char *field, const json_t *value)
{
	const char *version = json_string_value(value);
	bool min = strstr(field, "min_version") != NULL;

	if (!version || strlen(version) != 5 || strncmp(version, "TLS1", 4) != 0)
		import_say(im, IMPORT_IMPOSSIBLE, field, NULL, "expected: TLS10 to TLS13");
	else
		import_map(im, field, min ? "expect.tls_version.min" : "expect.tls_version.max",
			version[4] == '0' ? json_string("TLSv1")
					  : json_sprintf("TLSv1.%c", version[4]));
}

#define OWN_FILES "it names a file of the exporter's machine"

static const struct import_field tls_fields[] = {
	{.name = "insecure_skip_verify", .take = import_insecure},
	{.name = "ca_file",
		.why = OWN_FILES
		": let the probes trust this authority (SSL_CERT_FILE, /etc/ssl/certs)"},
	{.name = "cert_file", .why = "checks have no client certificate"},
	{.name = "key_file", .why = "checks have no client certificate"},
	{.name = "server_name", .take = take_server_name},
	{.name = "min_version", .take = take_version},
	{.name = "max_version", .take = take_version},
	{0},
};

/* "http.tls_config" -> the fields inside, with their whole names. */
static void take_inner(
	struct import *im, const char *field, const json_t *value, const struct import_field *table)
{
	char *prefix = mem_printf("%s.", field);

	if (import_is_empty(value))
		import_say(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else
		import_fields(im, value, prefix, table);
	free(prefix);
}

static void take_tls_config(struct import *im, const char *field, const json_t *value)
{
	take_inner(im, field, value, tls_fields);
}

/* One family only, or a preference between two that both work. */
static void take_family(struct import *im, const char *field, const json_t *value)
{
	const char *family = json_string_value(value);
	const json_t *fallback = json_object_get(im->source, "ip_protocol_fallback");

	if (json_is_false(fallback) && family && strncmp(family, "ip", 2) == 0)
		import_map(im, field, "request.family", json_sprintf("ipv%s", family + 2));
	else
		import_say(im, IMPORT_APPROXIMATED, field, NULL,
			"a preference: a check tries the addresses of both families");
}

static void take_fallback(struct import *im, const char *field, const json_t *value UNUSED)
{
	import_say(im, IMPORT_MAPPED, field, NULL, "it belongs to preferred_ip_protocol");
}

/* ---- http */

static void take_follow(struct import *im, const char *field, const json_t *value UNUSED)
{
	import_say(im, IMPORT_MAPPED, field, NULL, "at most 10 redirects, if they are followed");
}

static void take_versions(struct import *im, const char *field, const json_t *value)
{
	const char *only = json_string_value(json_array_get(value, 0));

	if (json_array_size(value) == 1 && only && strncmp(only, "HTTP/2", 6) == 0)
		import_map(im, field, "expect.http_version", json_string("2"));
	else if (json_array_size(value) == 1 && only && strcmp(only, "HTTP/1.1") == 0)
		import_map(im, field, "expect.http_version", json_string("1.1"));
	else if (json_array_size(value) == 1)
		import_say(im, IMPORT_IMPOSSIBLE, field, NULL, "accepted: 1.1 or 2");
	else
		import_say(im, IMPORT_MAPPED, field, NULL, "any version of HTTP is accepted");
}

static void take_status(struct import *im, const char *field, const json_t *value)
{
	if (import_is_empty(value))
		import_say(im, IMPORT_MAPPED, field, NULL, "empty: 2xx");
	else
		import_map(im, field, "expect.status", json_incref((json_t *)(uintptr_t)value));
}

/* {values, secrets, files} for each name */
static void take_http_headers(struct import *im, const char *field, const json_t *value)
{
	static const char *const kinds[] = {"values", "secrets"};
	const char *name;
	json_t *header;

	json_object_foreach ((json_t *)(uintptr_t)value, name, header) {
		for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
			const json_t *text = json_array_get(json_object_get(header, kinds[i]), 0);
			if (json_is_string(text))
				import_header(im, field, name, json_string_value(text));
		}
		if (json_object_get(header, "files"))
			import_say(im, IMPORT_IMPOSSIBLE, field, NULL,
				"%s: " OWN_FILES "; set a secret, and name it in request.headers",
				name);
	}
	if (json_object_size(value) == 0)
		import_say(im, IMPORT_MAPPED, field, NULL, "empty: not set");
}

/* Adds a rule about a header of the answer. */
static void add_rule(struct import *im, json_t *rule)
{
	json_t *rules = import_get(im, "expect.headers");

	if (!rules) {
		rules = json_array();
		import_set(im, "expect.headers", rules);
	}
	json_array_append_new(rules, rule);
}

static void take_header_rules(struct import *im, const char *field, const json_t *value)
{
	bool must_match = strstr(field, "not_matches") != NULL;
	const json_t *rule;
	size_t i;

	if (import_is_empty(value))
		import_say(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	json_array_foreach (value, i, rule) {
		const char *name = value_text(rule, "header", ""),
			   *regex = value_text(rule, "regexp", "");
		bool may_miss = json_is_true(json_object_get(rule, "allow_missing"));
		bool any = !*regex || strcmp(regex, ".*") == 0 || strcmp(regex, ".+") == 0;
		if (must_match && !may_miss)
			add_rule(im, json_pack("{s:s, s:s}", "name", name, "matches", regex));
		else if (!must_match && may_miss && any)
			add_rule(im, json_pack("{s:s, s:b}", "name", name, "absent", 1));
		else if (!must_match && !may_miss && !any)
			add_rule(im, json_pack("{s:s, s:o}", "name", name, "matches",
					     json_sprintf("^(?!.*(?:%s))", regex)));
		else {
			import_say(im, IMPORT_IMPOSSIBLE, field, NULL,
				"%s: a header that may be missing cannot have a rule about its "
				"value",
				name);
			continue;
		}
		import_say(im, IMPORT_MAPPED, field, "expect.headers", "%s", "");
	}
}

static void take_login(struct import *im, const char *field, const json_t *value)
{
	if (json_object_get(value, "username_file") || json_object_get(value, "password_file"))
		import_say(im, IMPORT_IMPOSSIBLE, field, NULL,
			OWN_FILES "; set a secret, and name it in request.auth");
	else
		import_login(im, field, value_text(value, "username", ""),
			value_text(value, "password", ""));
}

static void take_authorization(struct import *im, const char *field, const json_t *value)
{
	const char *credentials = value_text(value, "credentials", NULL);
	char *header = mem_printf(
		"%s %s", value_text(value, "type", "Bearer"), credentials ? credentials : "");

	if (credentials)
		import_header(im, field, "Authorization", header);
	else
		import_say(im, IMPORT_IMPOSSIBLE, field, NULL,
			OWN_FILES "; set a secret, and name it in request.headers");
	free(header);
}

static void take_token(struct import *im, const char *field, const json_t *value)
{
	json_t *pair = json_pack("{s:O}", "credentials", value);

	take_authorization(im, field, pair);
	json_decref(pair);
}

static void take_body(struct import *im, const char *field, const json_t *value)
{
	if (json_is_string(value) && *json_string_value(value))
		import_body(im, field, json_string_value(value));
	else
		import_say(im, IMPORT_MAPPED, field, NULL, "empty: not set");
}

static void take_http2(struct import *im, const char *field, const json_t *value)
{
	if (json_is_false(value))
		import_map(im, field, "request.http_version", json_string("1.1"));
	else
		import_say(im, IMPORT_MAPPED, field, NULL, "true: HTTP/2 where TLS settles on it");
}

static void take_compression(struct import *im, const char *field, const json_t *value)
{
	const char *name = json_string_value(value);

	if (name && (strcmp(name, "gzip") == 0 || strcmp(name, "deflate") == 0))
		import_map(im, field, "request.compression", json_true());
	else
		import_say(im, import_is_empty(value) ? IMPORT_MAPPED : IMPORT_IMPOSSIBLE, field,
			NULL, "accepted: gzip and deflate");
}

/* Says that false, the default, needs nothing. */
static void take_ssl(struct import *im, const char *field, const json_t *value)
{
	bool https = strncasecmp(value_text(im->monitor, "http", ""), "https://", 8) == 0;

	if (!json_is_true(value))
		import_say(im, IMPORT_MAPPED, field, NULL, "false: not asked for");
	else if (https && strstr(field, "not_ssl"))
		import_map(im, field, "expect.tls_version.min",
			json_string(value_text(im->monitor, "expect.tls_version.min", "TLSv1")));
	else
		import_say(im, IMPORT_IMPOSSIBLE, field, NULL,
			"whether an http:// target ends with TLS is what a monitor of the type "
			"redirect says: final_url");
}

#define CEL_WHY "CEL is not known here; expect.json judges single values"

static const struct import_field http_fields[] = {
	{.name = "valid_status_codes", .take = take_status},
	{.name = "valid_http_versions", .take = take_versions},
	{.name = "method", .take = import_method},
	{.name = "headers", .take = import_headers},
	{.name = "http_headers", .take = take_http_headers},
	{.name = "body_size_limit", .why = "the probes' own files limit bodies"},
	{.name = "compression", .take = take_compression},
	{.name = "follow_redirects", .take = take_follow},
	{.name = "no_follow_redirects", .take = take_follow},
	{.name = "fail_if_ssl", .take = take_ssl},
	{.name = "fail_if_not_ssl", .take = take_ssl},
	{.name = "fail_if_body_json_matches_cel", .why = CEL_WHY},
	{.name = "fail_if_body_json_not_matches_cel", .why = CEL_WHY},
	{.name = "fail_if_body_matches_regexp", .to = "expect.body_not_regex", .as = AS_TEXTS},
	{.name = "fail_if_body_not_matches_regexp", .to = "expect.body_regex", .as = AS_TEXTS},
	{.name = "fail_if_header_matches", .take = take_header_rules},
	{.name = "fail_if_header_not_matches", .take = take_header_rules},
	{.name = "tls_config", .take = take_tls_config},
	{.name = "basic_auth", .take = take_login},
	{.name = "authorization", .take = take_authorization},
	{.name = "bearer_token", .take = take_token},
	{.name = "bearer_token_file",
		.why = OWN_FILES "; set a secret, and name it in request.headers"},
	{.name = "proxy_url",
		.why = "proxies are in the probes' own files; request.proxy names one"},
	{.name = "no_proxy", .why = "proxies are in the probes' own files"},
	{.name = "proxy_from_environment", .why = "proxies are in the probes' own files"},
	{.name = "proxy_connect_header", .why = "proxies are in the probes' own files"},
	IMPORT_NEEDLESS("skip_resolve_phase_with_proxy"),
	{.name = "oauth2", .why = "a check gets no token by itself; set one as a secret"},
	{.name = "enable_http2", .take = take_http2},
	{.name = "enable_http3", .why = "checks speak HTTP/1.1 and HTTP/2"},
	{.name = "preferred_ip_protocol", .take = take_family},
	{.name = "ip_protocol_fallback", .take = take_fallback},
	{.name = "body", .take = take_body},
	{.name = "body_file", .why = OWN_FILES "; write the body into request.body"},
	{0},
};

static void make_http(struct import *im, const json_t *options, const char *target)
{
	bool follow = !json_is_false(json_object_get(options, "follow_redirects")) &&
		      !json_is_true(json_object_get(options, "no_follow_redirects"));
	char *url =
		strncasecmp(target, "http://", 7) == 0 || strncasecmp(target, "https://", 8) == 0
			? mem_strdup(target)
			: mem_printf("http://%s", target);

	import_url(im, "target", url);
	free(url);
	import_fields(im, options, "http.", http_fields);
	if (follow) {
		import_set(im, "expect.follow", json_integer(REDIRECTS));
		import_set(im, "request.cookies", json_true());
	} else if (!import_get(im, "expect.status")) {
		import_set(im, "expect.status", json_pack("[s]", "2xx"));
	}
}

/* ---- tcp */

static void take_dialogue(struct import *im, const char *field, const json_t *value)
{
	json_t *steps = json_array();
	const json_t *row;
	size_t i;

	json_array_foreach (value, i, row) {
		const char *expect = value_text(row, "expect", ""),
			   *send = value_text(row, "send", "");
		if (*expect)
			json_array_append_new(steps, json_pack("{s:s}", "expect_regex", expect));
		if (json_object_get(row, "expect_bytes"))
			json_array_append_new(steps,
				json_pack("{s:s}", "expect", value_text(row, "expect_bytes", "")));
		if (strstr(send, "${"))
			import_say(im, IMPORT_IMPOSSIBLE, field, NULL,
				"a text that is sent cannot repeat what came before (${1})");
		else if (*send) /* the exporter ends each text with a newline */
			json_array_append_new(
				steps, json_pack("{s:o}", "send", json_sprintf("%s\n", send)));
		if (json_is_true(json_object_get(row, "starttls")))
			json_array_append_new(steps, json_pack("{s:b}", "starttls", 1));
	}
	import_map(im, field, "request.dialogue", steps);
}

static const struct import_field tcp_fields[] = {
	{.name = "preferred_ip_protocol", .take = take_family},
	{.name = "ip_protocol_fallback", .take = take_fallback},
	{.name = "source_ip_address", .to = "request.source"},
	{.name = "query_response", .take = take_dialogue},
	{.name = "tls", .to = "request.tls", .as = AS_FLAG},
	{.name = "tls_config", .take = take_tls_config},
	{0},
};

static void make_tcp(struct import *im, const json_t *options, const char *target)
{
	import_map(im, "target", "tcp", json_string(target));
	import_fields(im, options, "tcp.", tcp_fields);
}

/* ---- icmp */

static void take_ttl(struct import *im, const char *field, const json_t *value)
{
	import_map(im, field, "request.ttl", json_incref((json_t *)(uintptr_t)value));
}

static const struct import_field icmp_fields[] = {
	{.name = "preferred_ip_protocol", .take = take_family},
	{.name = "ip_protocol_fallback", .take = take_fallback},
	{.name = "source_ip_address", .to = "request.source"},
	{.name = "dont_fragment", .to = "request.df", .as = AS_FLAG},
	{.name = "payload_size", .to = "request.size", .as = AS_NUMBER},
	{.name = "ttl", .take = take_ttl},
	{0},
};

static void make_ping(struct import *im, const json_t *options, const char *target)
{
	import_map(im, "target", "ping", json_string(target));
	import_fields(im, options, "icmp.", icmp_fields);
}

/* ---- grpc */

static const struct import_field grpc_fields[] = {
	{.name = "preferred_ip_protocol", .take = take_family},
	{.name = "ip_protocol_fallback", .take = take_fallback},
	{.name = "service", .to = "request.grpc_service"},
	{.name = "tls", .to = "request.tls", .as = AS_FLAG},
	{.name = "tls_config", .take = take_tls_config},
	{0},
};

static void make_grpc(struct import *im, const json_t *options, const char *target)
{
	import_map(im, "target", "grpc", json_string(target));
	import_fields(im, options, "grpc.", grpc_fields);
}

/* ---- dns: the target is the name server */

#define NO_RULE "expect.answers judges the records: all, any, none or exactly"

static const struct import_field dns_fields[] = {
	{.name = "preferred_ip_protocol", .take = take_family},
	{.name = "ip_protocol_fallback", .take = take_fallback},
	{.name = "source_ip_address", .to = "request.source"},
	{.name = "transport_protocol", .to = "request.transport"},
	{.name = "dns_over_tls", .why = "name servers are asked over UDP and TCP"},
	{.name = "tls_config", .why = "name servers are asked over UDP and TCP"},
	{.name = "query_name", .to = "dns"},
	{.name = "query_type", .to = "request.record"},
	{.name = "query_class", .why = "records are those of the class IN"},
	{.name = "recursion_desired", .to = "request.recursion", .as = AS_FLAG},
	{.name = "valid_rcodes", .to = "expect.rcode", .as = AS_TEXTS},
	{.name = "validate_answer_rrs", .why = NO_RULE},
	{.name = "validate_authority_rrs", .why = NO_RULE},
	{.name = "validate_additional_rrs", .why = NO_RULE},
	{0},
};

static void make_dns(struct import *im, const json_t *options, const char *target)
{
	import_map(im, "target", "request.server", json_string(target));
	import_fields(im, options, "dns.", dns_fields);
	if (!json_object_get(options, "query_type"))
		import_say(im, IMPORT_APPROXIMATED, "dns.query_type", NULL,
			"not set, which means ANY: name servers seldom answer that, so A is asked "
			"for");
	if (!import_get(im, "dns"))
		import_refuse(im, "dns.query_name",
			"the monitor is left out: there is no name to ask for");
}

/* ---- any module */

static const struct {
	const char *prober;
	void (*make)(struct import *im, const json_t *options, const char *target);
} probers[] = {{"http", make_http}, {"tcp", make_tcp}, {"icmp", make_ping}, {"dns", make_dns},
	{"grpc", make_grpc}};

void blackbox_module(struct import *im, const json_t *module, const char *target)
{
	const char *prober = value_text(module, "prober", "");
	const json_t *options = json_object_get(module, prober);

	im->source = options; /* what the fields that depend on each other look into */
	for (size_t i = 0; i < ARRAY_LEN(probers); i++)
		if (strcmp(prober, probers[i].prober) == 0) {
			probers[i].make(im, options, target);
			return;
		}
	import_refuse(
		im, "prober", "the monitor is left out; accepted: http, tcp, icmp, dns and grpc");
}
