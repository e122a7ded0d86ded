// SPDX-License-Identifier: MIT
/* The probers http and websocket of blackbox_exporter. */
#include "cli/import/blackbox_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define REDIRECTS 10

#define FOLLOWED "at most 10 redirects, if they are followed"

static void convert_versions(struct import *im, const char *field, const json_t *value)
{
	bool one = false, two = false, three = false;
	const json_t *version;
	size_t i;

	json_array_foreach (value, i, version) {
		one |= strcmp(value_text(version, "", ""), "HTTP/1.1") == 0;
		two |= strcmp(value_text(version, "", ""), "HTTP/2.0") == 0;
		three |= strcmp(value_text(version, "", ""), "HTTP/3.0") == 0;
	}
	if (three && !one && !two) /* the exporter accepts it only with enable_http3 */
		import_map(im, field, "request.http_version", json_string("3"));
	else if (import_is_empty(value) || (one && two))
		import_report_field(
			im, IMPORT_MAPPED, field, NULL, "any version of HTTP is accepted");
	else if (one || two)
		import_map(im, field, "expect.http_version", json_string(one ? "1.1" : "2"));
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"accepted: HTTP/1.1, HTTP/2.0 or HTTP/3.0");
}

static void convert_body_rules(struct import *im, const char *field, const json_t *value)
{
	const char *to =
		strstr(field, "not_matches") ? "expect.body_regex" : "expect.body_not_regex";
	const json_t *regex;
	size_t i;

	if (import_is_empty(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	json_array_foreach (value, i, regex) {
		import_append(im, to, blackbox_regex(im, field, value_text(regex, "", ""), true));
		import_report_field(im, IMPORT_MAPPED, field, to, "%s", "");
	}
}

static void convert_status(struct import *im, const char *field, const json_t *value)
{
	if (import_is_empty(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: 2xx");
	else
		import_map(im, field, "expect.status", json_incref((json_t *)(uintptr_t)value));
}

/* {values, secrets, files} for each name */
static void convert_http_headers(struct import *im, const char *field, const json_t *value)
{
	const char *name;
	json_t *header;

	json_object_foreach ((json_t *)(uintptr_t)value, name, header) {
		json_t *values = json_array();
		json_array_extend(values, json_object_get(header, "values"));
		json_array_extend(values, json_object_get(header, "secrets"));
		if (json_array_size(values) > 0)
			blackbox_header(im, field, name, values);
		json_decref(values);
		if (json_object_get(header, "files"))
			import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
				"%s: " BLACKBOX_OWN_FILE
				"; set a secret, and name it in request.headers",
				name);
	}
	if (json_object_size(value) == 0)
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
}

static void convert_header_rules(struct import *im, const char *field, const json_t *value)
{
	bool must_match = strstr(field, "not_matches") != NULL;
	const json_t *rule;
	size_t i;

	if (import_is_empty(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	json_array_foreach (value, i, rule) {
		const char *name = value_text(rule, "header", ""),
			   *regex = value_text(rule, "regexp", "");
		bool may_miss = import_flag(json_object_get(rule, "allow_missing")) == 1;
		bool any = !*regex || strcmp(regex, ".*") == 0 || strcmp(regex, ".+") == 0;
		if (must_match && !may_miss)
			import_append(im, "expect.headers",
				json_pack("{s:s, s:s}", "name", name, "matches", regex));
		else if (!must_match && may_miss && any)
			import_append(im, "expect.headers",
				json_pack("{s:s, s:b}", "name", name, "absent", 1));
		else if (!must_match && !may_miss && !any)
			import_append(im, "expect.headers",
				json_pack("{s:s, s:o}", "name", name, "matches",
					json_sprintf("^(?!.*(?:%s))", regex)));
		else {
			import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
				"%s: a header that may be missing cannot have a rule about its "
				"value",
				name);
			continue;
		}
		if (must_match || any)
			import_report_field(im, IMPORT_MAPPED, field, "expect.headers", "%s", "");
		else
			import_report_field(im, IMPORT_APPROXIMATED, field, "expect.headers",
				"%s: if the header is repeated, the check fails only when all its values match",
				name);
	}
}

/* Sets request.auth to AUTH, with the content of FILE as its MEMBER. Takes ownership of AUTH. */
static void auth_from_file(
	struct import *im, const char *field, json_t *auth, const char *member, const char *file)
{
	json_object_set_new(auth, member, import_secret_in_files(im, member, file, ""));
	import_set(im, "request.auth", auth);
	import_report_field(im, IMPORT_MAPPED, field, "request.auth",
		"the script of --secrets reads the file %s, so run it where that is", file);
}

static void convert_login(struct import *im, const char *field, const json_t *value)
{
	const char *user = value_text(value, "username", ""),
		   *file = value_text(value, "password_file", "");

	if (json_object_get(value, "username_file"))
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			BLACKBOX_OWN_FILE "; write the user into request.auth");
	else if (*file)
		auth_from_file(im, field, json_pack("{s:s}", "user", user), "password", file);
	else
		import_login(im, field, user, value_text(value, "password", ""));
}

static void convert_authorization(struct import *im, const char *field, const json_t *value)
{
	const char *credentials = value_text(value, "credentials", ""),
		   *file = value_text(value, "credentials_file", ""),
		   *type = value_text(value, "type", "Bearer");
	char *header = mem_printf("%s %s", type, credentials);

	if (*credentials)
		import_header(im, field, "Authorization", header);
	else if (!*file)
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else if (strcasecmp(type, "Bearer") == 0)
		auth_from_file(im, field, json_object(), "token", file);
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			BLACKBOX_OWN_FILE "; set a secret, and name it in request.headers");
	free(header);
}

static void convert_token(struct import *im, const char *field, const json_t *value)
{
	json_t *pair = json_pack(
		"{s:O}", strstr(field, "_file") ? "credentials_file" : "credentials", value);

	convert_authorization(im, field, pair);
	json_decref(pair);
}

static const struct import_field parameter_fields[] = {
	{.name = "audience", .to = "request.auth.audience"},
	{.name = "resource", .to = "request.auth.resource"},
	{0},
};

static const struct import_field oauth_fields[] = {
	IMPORT_ELSEWHERE("client_id"),
	IMPORT_ELSEWHERE("client_secret"),
	IMPORT_ELSEWHERE("client_secret_file"),
	IMPORT_ELSEWHERE("token_url"),
	IMPORT_ELSEWHERE("scopes"),
	{.name = "endpoint_params", .inner = parameter_fields},
	{.name = "tls_config", .why = "the token is requested with the TLS options of the monitor"},
	{0},
};

static void convert_oauth(struct import *im, const char *field, const json_t *value)
{
	const char *file = value_text(value, "client_secret_file", ""),
		   *url = value_text(value, "token_url", ""),
		   *client = value_text(value, "client_id", "");
	char *scopes = value_join(json_object_get(value, "scopes"), " ");

	if (*file)
		auth_from_file(im, field,
			json_pack("{s:s, s:s, s:s*}", "token_url", url, "user", client, "scope",
				*scopes ? scopes : NULL),
			"password", file);
	if (*file || import_is_empty(value) ||
		import_oauth(
			im, field, url, client, value_text(value, "client_secret", ""), scopes))
		import_inner(im, field, value, oauth_fields);
	free(scopes);
}

static void convert_proxy(struct import *im, const char *field, const json_t *value)
{
	import_proxy(im, field, value_text(value, "", ""));
}

static void convert_body(struct import *im, const char *field, const json_t *value)
{
	if (import_is_empty(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else if (json_is_string(value))
		import_body(im, field, json_string_value(value));
}

static bool uses_http3(const struct import *im)
{
	return text_same(json_string_value(import_get(im, "request.http_version")), "3");
}

static void convert_http3(struct import *im, const char *field, const json_t *value)
{
	if (import_flag(value) == 1)
		import_map(im, field, "request.http_version", json_string("3"));
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, "false: checks use TCP");
}

/* The exporter needs `false` here beside enable_http3. */
static void convert_http2(struct import *im, const char *field, const json_t *value)
{
	if (uses_http3(im))
		import_report_field(
			im, IMPORT_MAPPED, field, NULL, "enable_http3 sets the version");
	else if (import_flag(value) == 0)
		import_map(im, field, "request.http_version", json_string("1.1"));
	else
		import_report_field(
			im, IMPORT_MAPPED, field, NULL, "true: HTTP/2 if TLS negotiates it");
}

static void convert_compression(struct import *im, const char *field, const json_t *value)
{
	const char *name = json_string_value(value);

	if (name && (strcmp(name, "gzip") == 0 || strcmp(name, "deflate") == 0))
		import_map(im, field, "request.compression", json_true());
	else
		import_report_field(im, import_is_empty(value) ? IMPORT_MAPPED : IMPORT_IMPOSSIBLE,
			field, NULL, "accepted: gzip and deflate");
}

static bool follows(const json_t *options)
{
	return import_flag(json_object_get(options, "follow_redirects")) != 0 &&
	       import_flag(json_object_get(options, "no_follow_redirects")) != 1;
}

/* The exporter checks only the last response. */
static void require_tls(struct import *im, const char *field)
{
	import_map(im, field, "expect.tls_version.min",
		json_string(value_text(im->monitor, "expect.tls_version.min", "TLSv1")));
	if (!follows(im->source))
		return;
	import_set(im, "expect.allow_downgrade", json_false());
	import_report_field(im, IMPORT_APPROXIMATED, field, "expect.allow_downgrade",
		"a redirect to http is a failure, even if a later one leads back to https");
}

/* Converts fail_if_ssl and fail_if_not_ssl. False, the default, needs no option. */
static void convert_ssl(struct import *im, const char *field, const json_t *value)
{
	bool https = url_is_https(value_text(im->monitor, "http", ""));

	if (import_flag(value) != 1)
		import_report_field(im, IMPORT_MAPPED, field, NULL, "false: not requested");
	else if (!https && !strstr(field, "not_ssl") && !follows(im->source))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "an http:// target has no TLS");
	else if (https && strstr(field, "not_ssl"))
		require_tls(im, field);
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"to check whether an http:// target ends with TLS, use a monitor of the type redirect with final_url");
}

#define CEL_WHY "CEL is not supported; expect.json evaluates single values"

static const struct import_field http_fields[] = {
	{.name = "valid_status_codes", .convert = convert_status},
	{.name = "valid_http_versions", .convert = convert_versions},
	{.name = "method", .convert = import_method},
	{.name = "headers", .convert = import_headers},
	{.name = "http_headers", .convert = convert_http_headers},
	{.name = "body_size_limit", .why = "the probes' configuration limits the size of bodies"},
	{.name = "compression", .convert = convert_compression},
	{.name = "follow_redirects", .fate = IMPORT_MAPPED, .note = FOLLOWED},
	{.name = "no_follow_redirects", .fate = IMPORT_MAPPED, .note = FOLLOWED},
	{.name = "fail_if_ssl", .convert = convert_ssl},
	{.name = "fail_if_not_ssl", .convert = convert_ssl},
	{.name = "fail_if_body_json_matches_cel", .why = CEL_WHY},
	{.name = "fail_if_body_json_not_matches_cel", .why = CEL_WHY},
	{.name = "fail_if_body_matches_regexp", .convert = convert_body_rules},
	{.name = "fail_if_body_not_matches_regexp", .convert = convert_body_rules},
	{.name = "fail_if_header_matches", .convert = convert_header_rules},
	{.name = "fail_if_header_not_matches", .convert = convert_header_rules},
	{.name = "tls_config", .convert = blackbox_tls_config},
	{.name = "basic_auth", .convert = convert_login},
	{.name = "authorization", .convert = convert_authorization},
	{.name = "bearer_token", .convert = convert_token},
	{.name = "bearer_token_file", .convert = convert_token},
	{.name = "proxy_url", .convert = convert_proxy},
	{.name = "no_proxy", .why = "proxies are in the probes' configuration"},
	{.name = "proxy_from_environment", .why = "proxies are in the probes' configuration"},
	{.name = "proxy_connect_header", .why = "proxies are in the probes' configuration"},
	IMPORT_IGNORED("skip_resolve_phase_with_proxy"),
	{.name = "oauth2", .convert = convert_oauth},
	{.name = "enable_http2", .convert = convert_http2},
	{.name = "enable_http3", .convert = convert_http3},
	BLACKBOX_FAMILY,
	{.name = "body", .convert = convert_body},
	{.name = "body_file", .why = BLACKBOX_OWN_FILE "; write the body into request.body"},
	{0},
};

void blackbox_http(struct import *im, const json_t *options, const char *target)
{
	char *url = url_is_http(target) ? mem_strdup(target) : mem_printf("http://%s", target);

	if (import_flag(json_object_get(options, "enable_http3")) == 1) {
		char *secure = mem_printf("https://%s", url_after_scheme(url));

		if (!url_is_https(url))
			import_report_field(im, IMPORT_APPROXIMATED, "target", NULL,
				"with enable_http3, the exporter changes http:// to https://, and so does the import");
		free(url);
		url = secure;
		import_set(im, "request.http_version", json_string("3"));
	}
	import_url(im, "target", url);
	free(url);
	import_fields(im, options, "http.", http_fields);
	if (follows(options)) {
		import_set(im, "expect.follow", json_integer(REDIRECTS));
		import_set(im, "request.cookies", json_true());
	} else if (!import_get(im, "expect.status")) {
		import_set(im, "expect.status", json_pack("[s]", "2xx"));
	}
}

/* ---- the name that TLS verifies */

static const char *host_header(const struct import *im)
{
	const char *name;
	json_t *value;

	json_object_foreach (import_get(im, "request.headers"), name, value)
		if (strcasecmp(name, "Host") == 0)
			return json_string_value(value);
	return NULL;
}

/* The exporter connects to the target, and verifies server_name or else the Host header. A check
 * verifies the host of its URL, so that name goes there, and the target into connect_to. */
void blackbox_http_host(struct import *im, const json_t *options, const char *hostname)
{
	const char *url = value_text(im->monitor, "http", ""),
		   *wanted = value_text(options, "tls_config.server_name", "");

	if (*hostname)
		import_header(im, "hostname", "Host", hostname);
	if (!url_is_https(url) || (!*wanted && !host_header(im)))
		return;
	const struct url parts = url_split(url);
	char *name = import_host(*wanted ? wanted : host_header(im)),
	     *authority = mem_strndup(parts.host_port.at, parts.host_port.n);
	if (!url_part_is(parts.host, name)) {
		import_default_header(im, "target", "Host", authority);
		import_map(im, "target", "request.connect_to",
			json_sprintf("%s%s", authority, parts.port.at ? "" : ":443"));
		import_set(im, "http",
			json_sprintf("https://%s%s", name,
				parts.written_host.at + parts.written_host.n));
	}
	free(name);
	free(authority);
}

/* ---- websocket */

/* A check sends one message, and then waits for one. */
static void convert_messages(struct import *im, const char *field, const json_t *value)
{
	const json_t *row;
	size_t i;

	json_array_foreach (value, i, row) {
		const char *expect = value_text(row, "expect", ""),
			   *send = value_text(row, "send", "");
		bool waited = import_get(im, "expect.body_regex") != NULL;
		if (*expect && !waited)
			import_map(im, field, "expect.body_regex",
				json_pack("[o]", blackbox_regex(im, field, expect, true)));
		if (waited || (*send && (*expect || import_get(im, "request.send")))) {
			import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
				"the dialogue ends in row %zu: a check sends one message, and then waits for one",
				i + 1);
			return;
		}
		if (*send)
			import_map(im, field, "request.send", json_string(send));
	}
}

static const struct import_field websocket_fields[] = {
	BLACKBOX_FAMILY,
	{.name = "http_config", .inner = http_fields},
	{.name = "headers", .convert = convert_http_headers},
	{.name = "query_response", .convert = convert_messages},
	{0},
};

void blackbox_websocket(struct import *im, const json_t *options, const char *target)
{
	import_url_of(im, "target", "websocket", target);
	import_fields(im, options, "websocket.", websocket_fields);
}
