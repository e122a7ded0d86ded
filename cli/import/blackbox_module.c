// SPDX-License-Identifier: MIT
/*
 * A module of blackbox_exporter. The exporter only measures, and the rules of Prometheus decide
 * what is an alert. Here a check that the exporter would call failed is a vote for "down".
 */
#include "cli/import/blackbox_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "proto/schema/yaml.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ---- what several probers have */

json_t *blackbox_regex(struct import *im, const char *field, const char *regex, bool whole)
{
	char *out = mem_alloc(2 * strlen(regex) + 2), *to = out;
	bool in_class = false;
	json_t *result;

	if (strncmp(regex, "^+", 2) == 0) { /* the stock file has it, and PCRE2 rejects it */
		import_report_field(im, IMPORT_APPROXIMATED, field, NULL,
			"'^+' is read as a plus sign at the beginning; the exporter ignores that sign");
		to = stpcpy(to, "^\\+");
		regex += 2;
	}
	for (const char *c = regex; *c; c++) {
		if (strncmp(c, "(?", 2) == 0 && memchr(c, 'm', 2 + strspn(c + 2, "imsU")))
			whole = false;
		/* That of PCRE2 also matches before a last newline. */
		if (*c == '$' && whole && !in_class) {
			to = stpcpy(to, "\\z");
			continue;
		}
		in_class = *c == '[' || (in_class && (*c != ']' || c[-1] == ':'));
		if (*c == '\\' && c[1])
			*to++ = *c++;
		*to++ = *c;
	}
	result = json_string(out);
	free(out);
	return result;
}

void blackbox_header(struct import *im, const char *field, const char *name, const json_t *values)
{
	char *joined = value_join(values, ", ");

	import_header(im, field, name, joined);
	free(joined);
}

static void convert_server_name(struct import *im, const char *field, const json_t *value)
{
	if (import_is_empty(value) || import_get(im, "http"))
		import_handled_elsewhere(im, field, value); /* blackbox_http_host() */
	else if (json_is_string(value) && import_get(im, "tcp"))
		import_map(im, field, "request.server_name", json_string(json_string_value(value)));
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"the certificate must have the name of the target");
}

/* TLS12 -> TLSv1.2 */
static void convert_min_version(struct import *im, const char *field, const json_t *value)
{
	const char *version = json_string_value(value);

	if (!version || strlen(version) != 5 || strncmp(version, "TLS1", 4) != 0)
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL, "expected: TLS10 to TLS13");
	else
		import_map(im, field, "expect.tls_version.min",
			version[4] == '0' ? json_string("TLSv1")
					  : json_sprintf("TLSv1.%c", version[4]));
}

/* It limits what the exporter offers. As expect.tls_version.max it would fail a server that also
 * has a newer version. */
static void convert_max_version(struct import *im, const char *field, const json_t *value)
{
	if (strcmp(value_text(value, "", ""), "TLS13") == 0)
		import_ignored(im, field, value);
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"a check offers the newer versions of TLS, too");
}

static const struct import_field tls_fields[] = {
	{.name = "insecure_skip_verify", .convert = import_insecure},
	{.name = "ca_file",
		.why = BLACKBOX_OWN_FILE
		": let the probes trust this CA (SSL_CERT_FILE, /etc/ssl/certs)"},
	{.name = "ca", .why = "let the probes trust this CA (SSL_CERT_FILE, /etc/ssl/certs)"},
	IMPORT_ELSEWHERE("cert"),
	IMPORT_ELSEWHERE("key"),
	IMPORT_ELSEWHERE("cert_file"),
	IMPORT_ELSEWHERE("key_file"),
	{.name = "server_name", .convert = convert_server_name},
	{.name = "min_version", .convert = convert_min_version},
	{.name = "max_version", .convert = convert_max_version},
	{0},
};

void blackbox_tls_config(struct import *im, const char *field, const json_t *value)
{
	const char *file = value_text(value, "cert_file", ""),
		   *text = value_text(value, "cert", "");

	import_inner(im, field, value, tls_fields);
	if (*file)
		import_certificate_files(im, field, file, value_text(value, "key_file", ""));
	else if (*text)
		import_certificate(im, field, text, value_text(value, "key", ""));
}

/* Whether the monitor connects to an IPv6 address that is written in its target. */
static bool has_ipv6_literal(const struct import *im)
{
	static const char *const targets[] = {
		"http", "websocket", "tcp", "grpc", "ping", "request.server"};

	for (size_t i = 0; i < ARRAY_LEN(targets); i++) {
		const char *target = value_text(im->monitor, targets[i], "");
		char *host = import_host(target);
		bool literal = address_family_of(target) == FAMILY_IPV6 ||
			       address_family_of(host) == FAMILY_IPV6;
		free(host);
		if (literal)
			return true;
	}
	return false;
}

static void prefer_ipv4(struct import *im, const char *field)
{
	if (has_ipv6_literal(im)) {
		import_report_field(im, IMPORT_MAPPED, field, NULL, "no effect on an IPv6 address");
		return;
	}
	import_set(im, "request.family", json_string("ipv4"));
	import_report_field(im, IMPORT_APPROXIMATED, field, "request.family",
		"only IPv4 is checked. For a name that has only IPv6 addresses, remove this line");
}

/*
 * The exporter checks one address. It takes the other family only if the name has no address of the
 * preferred one, not after a failure. Nearly every name has an IPv4 address, but many lack one of
 * IPv6, the exporter's default.
 */
void blackbox_family(struct import *im, const char *field, const json_t *value)
{
	bool ipv4 = strcmp(value_text(im->source, "preferred_ip_protocol", ""), "ip4") == 0;

	if (import_flag(json_object_get(im->source, "ip_protocol_fallback")) == 0)
		import_map(im, field, "request.family", json_string(ipv4 ? "ipv4" : "ipv6"));
	else if (strstr(field, "fallback"))
		import_handled_elsewhere(im, field, value);
	else if (ipv4)
		prefer_ipv4(im, field);
	else
		import_report_field(im, IMPORT_APPROXIMATED, field, NULL,
			"the target is up if either family works. For a name with an IPv6 address, "
			"request.family: ipv6 checks what the exporter checked");
}

/* ---- tcp */

/* Whether ROWS ask PostgreSQL for TLS, as the stock module "postgresql" does. */
static bool is_postgres(const json_t *rows)
{
	const json_t *request = json_object_get(json_array_get(rows, 0), "send");

	return json_array_size(rows) == 3 &&
	       strcmp(value_text(json_object_get(request, YAML_BINARY), "", ""), "AAAACATSFi8=") ==
		       0 &&
	       import_flag(json_object_get(json_array_get(rows, 2), "starttls")) == 1;
}

/* Why the dialogue has to end before ROW sends, or NULL. */
static const char *send_problem(const json_t *row)
{
	const json_t *send = json_object_get(row, "send");
	const char *dollar = strchr(value_text(send, "", ""), '$');

	if (json_is_object(send) || json_is_object(json_object_get(row, "expect_bytes")))
		return "a dialogue has no binary data";
	if (dollar && dollar[1] && json_object_get(row, "expect"))
		return "a string that is sent cannot repeat what was received (${1})";
	return NULL;
}

/* The exporter ends each string with a newline. */
static json_t *line_to_send(struct import *im, const char *text)
{
	bool login = import_names_secret(text) || import_is_secret(text) ||
		     strncasecmp(text, "PASS ", 5) == 0 || strncasecmp(text, "AUTH ", 5) == 0 ||
		     strcasestr(text, "LOGIN ");
	char *line = mem_printf("%s\n", text);
	json_t *secret = login && strcasecmp(text, "AUTH TLS") != 0
				 ? import_secret(im, "send", line)
				 : NULL,
	       *step = json_pack("{s:o}", "send", secret ? secret : json_string(line));

	free(line);
	return step;
}

static const struct import_field row_fields[] = {
	IMPORT_ELSEWHERE("expect"),
	IMPORT_ELSEWHERE("expect_bytes"),
	IMPORT_ELSEWHERE("send"),
	IMPORT_ELSEWHERE("starttls"),
	{.name = "labels", .why = "parts of a response do not become labels"},
	{0},
};

static void convert_dialogue(struct import *im, const char *field, const json_t *value)
{
	static const char steps[] = "request.dialogue";
	const json_t *row;
	size_t i;

	if (is_postgres(value)) {
		import_map(im, field, "request.starttls", json_string("postgres"));
		return;
	}
	json_array_foreach (value, i, row) {
		const char *expect = value_text(row, "expect", ""),
			   *bytes = value_text(row, "expect_bytes", ""),
			   *send = value_text(row, "send", ""), *problem = send_problem(row);
		import_inner(im, field, row, row_fields);
		if (*expect)
			import_append(im, steps,
				json_pack("{s:o}", "expect_regex",
					blackbox_regex(im, field, expect, false)));
		if (*bytes) {
			import_append(im, steps, json_pack("{s:s}", "expect", bytes));
			import_report_field(im, IMPORT_APPROXIMATED, field, steps,
				"expect_bytes: other data may come before these bytes");
		}
		if (problem) { /* the later steps would wait for a response that never comes */
			import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
				"the dialogue ends in row %zu: %s", i + 1, problem);
			return;
		}
		if (*send)
			import_append(im, steps, line_to_send(im, send));
		if (import_flag(json_object_get(row, "starttls")) == 1)
			import_append(im, steps, json_pack("{s:b}", "starttls", 1));
	}
	if (import_get(im, steps))
		import_report_field(im, IMPORT_MAPPED, field, steps, "%s", "");
	else if (import_is_empty(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
}

static const struct import_field tcp_fields[] = {
	BLACKBOX_FAMILY,
	{.name = "source_ip_address", .to = "request.source"},
	{.name = "query_response", .convert = convert_dialogue},
	{.name = "tls", .to = "request.tls", .as = AS_FLAG},
	{.name = "tls_config", .convert = blackbox_tls_config},
	{0},
};

static void make_tcp(struct import *im, const json_t *options, const char *target)
{
	import_map(im, "target", "tcp", json_string(target));
	import_fields(im, options, "tcp.", tcp_fields);
}

/* ---- icmp */

static const struct import_field icmp_fields[] = {
	BLACKBOX_FAMILY,
	{.name = "source_ip_address", .to = "request.source"},
	{.name = "dont_fragment", .to = "request.df", .as = AS_FLAG},
	{.name = "payload_size", .to = "request.size", .as = AS_NUMBER},
	{.name = "ttl", .to = "request.ttl", .as = AS_NUMBER},
	{0},
};

static void make_ping(struct import *im, const json_t *options, const char *target)
{
	import_map(im, "target", "ping", json_string(target));
	import_fields(im, options, "icmp.", icmp_fields);
}

/* ---- grpc */

static void convert_metadata(struct import *im, const char *field, const json_t *value)
{
	const char *name;
	json_t *values;

	json_object_foreach ((json_t *)(uintptr_t)value, name, values)
		blackbox_header(im, field, name, values);
}

static const struct import_field grpc_fields[] = {
	{.name = "metadata", .convert = convert_metadata},
	BLACKBOX_FAMILY,
	{.name = "service", .to = "request.grpc_service"},
	{.name = "tls", .to = "request.tls", .as = AS_FLAG},
	{.name = "tls_config", .convert = blackbox_tls_config},
	{0},
};

static void make_grpc(struct import *im, const json_t *options, const char *target)
{
	import_map(im, "target", "grpc", json_string(target));
	import_fields(im, options, "grpc.", grpc_fields);
}

/* ---- any module */

static const struct {
	const char *prober;
	void (*make)(struct import *im, const json_t *options, const char *target);
} probers[] = {{"http", blackbox_http}, {"tcp", make_tcp}, {"icmp", make_ping},
	{"dns", blackbox_dns}, {"grpc", make_grpc}, {"websocket", blackbox_websocket}};

/* The exporter reads the options of the module's prober only. */
static const struct import_field module_fields[] = {
	IMPORT_ELSEWHERE("prober"),
	IMPORT_ELSEWHERE("timeout"),
	IMPORT_ELSEWHERE("http"),
	IMPORT_ELSEWHERE("tcp"),
	IMPORT_ELSEWHERE("icmp"),
	IMPORT_ELSEWHERE("dns"),
	IMPORT_ELSEWHERE("grpc"),
	IMPORT_ELSEWHERE("websocket"),
	{0},
};

static void add_hostname(struct import *im, const json_t *options, const char *hostname)
{
	if (import_get(im, "http"))
		blackbox_http_host(im, options, hostname);
	else if (*hostname && import_get(im, "tcp") && !import_get(im, "request.server_name"))
		import_map(im, "hostname", "request.server_name", json_string(hostname));
}

void blackbox_module(
	struct import *im, const json_t *module, const char *target, const char *hostname)
{
	const char *prober = value_text(module, "prober", "");
	const json_t *options = json_object_get(module, prober);

	im->source = options; /* fields that depend on each other read it */
	for (size_t i = 0; i < ARRAY_LEN(probers); i++)
		if (strcmp(prober, probers[i].prober) == 0) {
			import_fields(im, module, "", module_fields);
			probers[i].make(im, options, target);
			add_hostname(im, options, hostname);
			/* An unverified certificate may have expired, which would open an alert. */
			if (json_is_false(import_get(im, "request.verify")))
				import_no_certificate_days(im, "insecure_skip_verify");
			return;
		}
	import_skip(im, "prober",
		"the monitor is skipped; accepted: http, tcp, icmp, dns, grpc and websocket");
}
