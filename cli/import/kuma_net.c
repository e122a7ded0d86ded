// SPDX-License-Identifier: MIT
/* Monitors of Uptime Kuma that name a host: ping, port, smtp, ntp, dns and grpc-keyword. */
#include "cli/import/kuma_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/limits.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* HOST with the monitor's port, or with the port OTHERWISE. A new reference. */
static json_t *with_port(const struct import *im, const char *host, int otherwise)
{
	double port = kuma_number(im, "port");

	return json_sprintf(
		strchr(host, ':') ? "[%s]:%.0f" : "%s:%.0f", host, port > 0 ? port : otherwise);
}

static void convert_hostname(struct import *im, const char *field, const json_t *value)
{
	const char *host = value_text(value, "", "");

	if (kuma_is_type(im, "ping") || kuma_is_type(im, "dns"))
		import_map(im, field, value_text(im->source, "type", ""), json_string(host));
	else if (kuma_is_type(im, "ntp"))
		import_map(im, field, "ntp", with_port(im, host, 123));
	else
		import_map(
			im, field, "tcp", with_port(im, host, kuma_is_type(im, "smtp") ? 25 : 0));
}

/* ---- port and smtp */

/* Uptime Kuma finds the protocol of STARTTLS from the greeting; here the port decides. */
static void set_starttls(struct import *im, const char *field)
{
	double port = kuma_number(im, "port");
	const char *protocol = port == 143 ? "imap" : port == 5222 ? "xmpp" : "smtp";

	import_set(im, "request.starttls", json_string(protocol));
	import_report_field(im, IMPORT_APPROXIMATED, field, "request.starttls",
		"%s, by the number of the port", protocol);
}

static void convert_port_security(struct import *im, const char *field, const json_t *value)
{
	/* A port that is expected to be closed has no handshake. */
	bool uses_tls = kuma_is_set(im, "expiryNotification") && !kuma_is_set(im, "upsideDown");
	const char *security = uses_tls ? value_text(value, "", "") : "";

	if (strcmp(security, "secure") == 0)
		import_map(im, field, "request.tls", json_true());
	else if (strcmp(security, "starttls") == 0)
		set_starttls(im, field);
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, "no TLS");
}

static void convert_alert(struct import *im, const char *field, const json_t *value)
{
	if (import_is_empty(value) || strcmp(value_text(value, "", ""), "none") == 0)
		import_report_field(im, IMPORT_MAPPED, field, NULL, "not set");
	else
		import_skip(im, field,
			"the monitor is skipped: a TLS handshake cannot be expected to fail");
}

static void convert_smtp_host(struct import *im, const char *field, const json_t *value)
{
	const char *security = value_text(im->source, "smtpSecurity", "");

	convert_hostname(im, field, value);
	if (strcmp(security, "starttls") == 0) {
		import_map(im, "smtpSecurity", "request.starttls", json_string("smtp"));
		return;
	}
	if (strcmp(security, "secure") == 0)
		import_map(im, "smtpSecurity", "request.tls", json_true());
	else if (strcmp(security, "nostarttls") != 0)
		import_report_field(im, IMPORT_APPROXIMATED, "smtpSecurity", NULL,
			"not set: STARTTLS is not used, even if the server offers it");
	import_set(im, "request.dialogue",
		json_pack("[{s:s}, {s:s}, {s:s}, {s:s}]", "expect_regex", "(?m)^220 ", "send",
			"EHLO quorate.invalid\r\n", "expect_regex", "(?m)^250 ", "send",
			"QUIT\r\n"));
}

#define NO_THRESHOLD "there is no such threshold; the server must be synchronized"

/* ---- dns */

static void convert_server(struct import *im, const char *field, const json_t *value)
{
	const char *list = value_text(value, "", ""), *first = list + strspn(list, " ,");
	char *server = mem_strndup(first, strcspn(first, " ,"));
	double port = kuma_number(im, "port");

	import_map(im, field, "request.server",
		(port > 0 && port != 53) || strchr(server, ':') ? with_port(im, server, 53)
								: json_string(server));
	if (strchr(first, ','))
		import_report_field(im, IMPORT_APPROXIMATED, field, "request.server",
			"only the first of the name servers is queried");
	free(server);
}

/* A lookahead for one condition on a record. The caller frees it. NULL: there is none here. */
static char *lookahead(const json_t *condition, bool is_name)
{
	static const struct {
		const char *operator, * before, *after;
	} known[] = {{"equals", "=", "$"}, {"not_equals", "!", "$"}, {"contains", "=.*", ""},
		{"not_contains", "!.*", ""}, {"starts_with", "=", ""}, {"not_starts_with", "!", ""},
		{"ends_with", "=.*", "$"}, {"not_ends_with", "!.*", "$"}};
	const char *value = value_text(condition, "value", "");
	char *quoted = import_regex_quote(value, strlen(value)), *out = NULL;

	for (size_t i = 0; i < ARRAY_LEN(known) && !out; i++)
		if (strcmp(value_text(condition, "operator", ""), known[i].operator) == 0)
			out = mem_printf("(?%s%s%s%s)", known[i].before, quoted,
				is_name && *known[i].after ? "\\.?" : "", known[i].after);
	free(quoted);
	return out;
}

/* The conditions of a group, joined from left to right as Uptime Kuma does. The caller frees the
 * result. */
static char *regex_of(const json_t *group, bool is_name)
{
	const json_t *child;
	char *out = NULL;
	size_t i;

	json_array_foreach (group, i, child) {
		const json_t *children = json_object_get(child, "children");
		char *one = children ? regex_of(children, is_name) : lookahead(child, is_name);
		bool either = strcmp(value_text(child, "andOr", "and"), "or") == 0;
		char *joined =
			one ? mem_printf(out && either ? "(?:%s|%s)" : "%s%s", out ? out : "", one)
			    : NULL;
		free(one);
		free(out);
		/* No monitor can have a longer one, so the rest need not be copied. */
		if (!(out = joined) || strlen(out) > MONITOR_MAX_BYTES)
			break;
	}
	return out;
}

/* One record must fulfil all conditions. Of MX, SRV and CAA they see the last part only. */
static void convert_conditions(struct import *im, const char *field, const json_t *value)
{
	const char *type = value_text(im->source, "dns_resolve_type", "A");
	const char *skip = strcmp(type, "MX") == 0    ? "\\d+ "
			   : strcmp(type, "SRV") == 0 ? "\\d+ \\d+ \\d+ "
						      : "";
	bool possible = strcmp(type, "SOA") != 0 && strcmp(type, "CAA") != 0;
	char *regex = possible ? regex_of(value, strcmp(type, "TXT") != 0) : NULL;

	if (import_is_empty(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else if (regex)
		import_map(im, field, "expect.answers.all",
			json_pack("[o]", json_sprintf("/^%s%s/", skip, regex)));
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"accepted: string comparisons, for other records than SOA and CAA");
	free(regex);
}

/* ---- grpc-keyword: calls any method, and searches the response for a string */

static bool asks_for_health(const json_t *source)
{
	return strcasecmp(value_text(source, "grpcMethod", ""), "check") == 0 &&
	       strcasestr(value_text(source, "grpcServiceName", ""), "health") != NULL;
}

static void convert_grpc_url(struct import *im, const char *field, const json_t *value)
{
	if (asks_for_health(im->source))
		import_map(im, field, "grpc", json_incref((json_t *)(uintptr_t)value));
	else
		import_skip(im, field,
			"the monitor is skipped: of gRPC, only the health check can be called (grpc.health.v1.Health/Check)");
}

/* Uptime Kuma does not watch the expiry of a gRPC server's certificate. */
static void convert_grpc_tls(struct import *im, const char *field, const json_t *value)
{
	if (import_flag(value) == 1)
		import_map(im, field, "request.tls", json_true());
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, "no TLS");
	import_no_certificate_days(im, field);
}

static void convert_grpc_body(struct import *im, const char *field, const json_t *value)
{
	json_t *body = json_loads(value_text(value, "", ""), 0, NULL);

	if (*value_text(body, "service", ""))
		import_map(im, field, "request.grpc_service",
			json_string(value_text(body, "service", "")));
	else
		import_report_field(
			im, IMPORT_MAPPED, field, NULL, "no service: the server as a whole");
	json_decref(body);
}

static void convert_grpc_keyword(struct import *im, const char *field, const json_t *value)
{
	bool serving = strstr("{\"status\":\"SERVING\"}", value_text(value, "", "")) != NULL;

	if (serving == kuma_is_set(im, "invertKeyword"))
		import_skip(im, field, "the monitor is skipped: a gRPC check expects SERVING");
	else
		import_report_field(im, IMPORT_APPROXIMATED, field, NULL,
			"the status must be SERVING; NOT_SERVING fails");
}

/* ---- the tables. Fields are converted in this order. */

const struct import_field kuma_ping_fields[] = {
	{.name = "hostname", .convert = convert_hostname},
	{.name = "packetSize", .to = "request.size", .as = AS_NUMBER},
	{.name = "ping_count", .to = "request.packets", .as = AS_NUMBER},
	{0},
};

const struct import_field kuma_port_fields[] = {
	{.name = "hostname", .convert = convert_hostname},
	IMPORT_ELSEWHERE("port"),
	{.name = "smtpSecurity", .convert = convert_port_security},
	{.name = "expiryNotification", .convert = kuma_expiry},
	{.name = "expectedTlsAlert", .convert = convert_alert},
	{0},
};

const struct import_field kuma_smtp_fields[] = {
	{.name = "hostname", .convert = convert_smtp_host},
	IMPORT_ELSEWHERE("port"),
	IMPORT_ELSEWHERE("smtpSecurity"),
	{.name = "expiryNotification", .convert = kuma_no_expiry},
	{0},
};

const struct import_field kuma_ntp_fields[] = {
	{.name = "hostname", .convert = convert_hostname},
	IMPORT_ELSEWHERE("port"),
	{.name = "ntpTimeOffsetThreshold", .to = "expect.clock_offset", .as = AS_MS},
	{.name = "ntpStratumThreshold", .fate = IMPORT_IMPOSSIBLE, .note = NO_THRESHOLD},
	{.name = "ntpRootDispersionThreshold", .fate = IMPORT_IMPOSSIBLE, .note = NO_THRESHOLD},
	KUMA_NO_DOMAIN,
	{0},
};

const struct import_field kuma_dns_fields[] = {
	{.name = "hostname", .convert = convert_hostname},
	{.name = "dns_resolve_server", .convert = convert_server},
	IMPORT_ELSEWHERE("port"),
	{.name = "dns_resolve_type", .to = "request.record"},
	{.name = "conditions", .convert = convert_conditions},
	{0},
};

const struct import_field kuma_grpc_fields[] = {
	{.name = "grpcUrl", .convert = convert_grpc_url},
	{.name = "grpcEnableTls", .convert = convert_grpc_tls},
	{.name = "grpcBody", .convert = convert_grpc_body},
	{.name = "keyword", .convert = convert_grpc_keyword},
	IMPORT_ELSEWHERE("invertKeyword"),
	IMPORT_ELSEWHERE("grpcServiceName"),
	IMPORT_ELSEWHERE("grpcMethod"),
	{0},
};
