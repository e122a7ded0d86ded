// SPDX-License-Identifier: MIT
/* Monitors of Uptime Kuma that make an HTTP request: http, keyword, json-query and
 * websocket-upgrade. */
#include "cli/import/kuma_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "quorate/limits.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define REDIRECTS_MAX    20
#define HEADERS_READ_MAX 1000 /* far more than a monitor accepts */

/* ---- the request */

static void convert_url(struct import *im, const char *field, const json_t *value)
{
	import_url_of(im, field, kuma_is_type(im, "websocket-upgrade") ? "websocket" : "http",
		value_text(value, "", ""));
}

static void convert_headers(struct import *im, const char *field, const json_t *value)
{
	json_t *headers = json_string_value(value) ? json_loads(json_string_value(value), 0, NULL)
						   : json_incref((json_t *)(uintptr_t)value);

	if (json_object_size(headers) > HEADERS_READ_MAX)
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"accepted: at most %d headers", HEADERS_MAX);
	else if (headers || import_is_empty(value))
		import_headers(im, field, headers);
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL, "expected: a JSON object");
	json_decref(headers);
}

static void convert_body(struct import *im, const char *field, const json_t *value)
{
	const char *encoding = value_text(im->source, "httpBodyEncoding", "json");
	const char *body = json_string_value(value);

	if (!body || !body[strspn(body, " \t\r\n")]) {
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
		return;
	}
	import_body(im, field, body);
	import_default_header(im, "httpBodyEncoding", "Content-Type",
		strcmp(encoding, "form") == 0  ? "application/x-www-form-urlencoded"
		: strcmp(encoding, "xml") == 0 ? "text/xml; charset=utf-8"
					       : "application/json");
}

static void convert_oauth(struct import *im, const char *field)
{
	const json_t *m = im->source;

	if (!import_oauth(im, field, value_text(m, "oauth_token_url", ""),
		    value_text(m, "oauth_client_id", ""), value_text(m, "oauth_client_secret", ""),
		    value_text(m, "oauth_scopes", "")))
		return;
	if (*value_text(m, "oauth_audience", ""))
		import_map(im, "oauth_audience", "request.auth.audience",
			json_string(value_text(m, "oauth_audience", "")));
	if (strcmp(value_text(m, "oauth_auth_method", ""), "client_secret_post") == 0)
		import_map(im, "oauth_auth_method", "request.auth.credentials_in",
			json_string("body"));
}

static void convert_certificate(struct import *im, const char *field)
{
	import_certificate(im, field, value_text(im->source, "tlsCert", ""),
		value_text(im->source, "tlsKey", ""));
	if (*value_text(im->source, "tlsCa", ""))
		import_report_field(im, IMPORT_IMPOSSIBLE, "tlsCa", NULL,
			"a monitor has no CA of its own; the probes have to trust this one");
}

static void convert_login(struct import *im, const char *field, const json_t *value)
{
	const char *method = json_string_value(value) ? json_string_value(value) : "";
	char *bearer = mem_printf("Bearer %s", value_text(im->source, "bearer_token", ""));

	if (!*method)
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else if (strcmp(method, "basic") == 0)
		import_login(im, field, value_text(im->source, "basic_auth_user", ""),
			value_text(im->source, "basic_auth_pass", ""));
	else if (strcmp(method, "bearer") == 0)
		import_header(im, field, "Authorization", bearer);
	else if (strcmp(method, "oauth2-cc") == 0)
		convert_oauth(im, field);
	else if (strcmp(method, "mtls") == 0)
		convert_certificate(im, field);
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"accepted: basic, bearer, oauth2-cc and mtls");
	free(bearer);
}

static void convert_proxy(struct import *im, const char *field, const json_t *value)
{
	const json_t *proxy = kuma_find(im, "proxyList", value);
	char *url = mem_printf("%s://%s%s:%s", value_text(proxy, "protocol", "http"),
		import_flag(json_object_get(proxy, "auth")) == 1 ? "user@" : "",
		value_text(proxy, "host", ""), value_text(proxy, "port", ""));

	if (!(json_number_value(value) > 0) || import_flag(json_object_get(proxy, "active")) == 0)
		import_report_field(im, IMPORT_MAPPED, field, NULL, "not set");
	else if (proxy)
		import_proxy(im, field, url);
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"this proxy is not in the file; proxies are in the probes' configuration, and request.proxy names one");
	free(url);
}

static void convert_cache_bust(struct import *im, const char *field, const json_t *value)
{
	const char *url = value_text(im->monitor, "http", "");

	if (!json_is_true(value)) {
		import_report_field(im, IMPORT_MAPPED, field, NULL, "not set");
		return;
	}
	import_set(im, "http",
		json_sprintf(
			"%s%cuptime_kuma_cachebuster={{now}}", url, strchr(url, '?') ? '&' : '?'));
	import_report_field(im, IMPORT_APPROXIMATED, field, "http",
		"the parameter has the time in seconds instead of a random text");
}

static void convert_redirects(struct import *im, const char *field, const json_t *value)
{
	json_int_t n = json_integer_value(value);

	if (n <= 0) {
		import_report_field(
			im, IMPORT_MAPPED, field, NULL, "0: redirects are not followed");
		return;
	}
	import_map(im, field, "expect.follow", json_integer(n < REDIRECTS_MAX ? n : REDIRECTS_MAX));
	if (n > REDIRECTS_MAX)
		import_report_field(im, IMPORT_APPROXIMATED, field, "expect.follow",
			"at most %d redirects are followed", REDIRECTS_MAX);
	import_set(im, "request.cookies", json_true());
	if (!url_is_https(value_text(im->source, "url", "")))
		import_report_field(im, IMPORT_APPROXIMATED, field, "request.cookies",
			"Uptime Kuma keeps cookies only over https; quorate keeps them over http too");
}

/* ---- the response */

/* Uptime Kuma serializes a JSON body again, without white space, before it searches for the
 * keyword. Returns the regular expression that finds KEYWORD in the original body. */
static json_t *spaced(const char *keyword)
{
	char *quoted = import_regex_quote(keyword, strlen(keyword)),
	     *regex = mem_alloc(7 * strlen(quoted) + 1), *to = regex;

	for (const char *c = quoted; *c; c++) {
		if ((*c == ':' && c > quoted && c[-1] == '"') ||
			(*c == '\\' && c[1] && strchr("}]", c[1])))
			to = stpcpy(to, "\\s*");
		*to++ = *c;
		if (c[1] && (strchr(",{[", *c) || (*c == ':' && c > quoted && c[-1] == '"')))
			to = stpcpy(to, "\\s*");
	}
	json_t *out = json_pack("[s]", regex);
	free(quoted);
	free(regex);
	return out;
}

static void convert_keyword(struct import *im, const char *field, const json_t *value)
{
	const char *keyword = value_text(value, "", "");
	bool inverted = kuma_is_set(im, "invertKeyword");

	if (!kuma_is_type(im, "keyword") || !*keyword) {
		import_ignored(im, field, value);
		return;
	}
	if (strstr(keyword, "\":"))
		import_map(im, field, inverted ? "expect.body_not_regex" : "expect.body_regex",
			spaced(keyword));
	else
		import_map(im, field,
			inverted ? "expect.body_not_contains" : "expect.body_contains",
			json_pack("[s]", keyword));
}

/* Returns whether there is such a comparison here. Uptime Kuma converts both sides to text. */
static bool compare(
	struct import *im, const char *pointer, const char *operator, const json_t * expected)
{
	char *text = import_is_empty(expected) ? mem_strdup("") : value_words(expected),
	     *quoted = import_regex_quote(text, strlen(text));
	bool known = true;

	if (strcmp(operator, "==") == 0 || strcmp(operator, "!=") == 0)
		import_json_text(im, pointer, text, operator[0] == '=');
	else if (strcmp(operator, "contains") == 0)
		import_append(im, "expect.json",
			json_pack("{s:s, s:s}", "pointer", pointer, "matches",
				*quoted ? quoted : "^"));
	else if ((operator[0] == '<' || operator[0] == '>') && !isnan(import_number(expected)))
		import_json_bound(im, pointer, operator, import_number(expected));
	else
		known = false;
	free(text);
	free(quoted);
	return known;
}

/* A simple path of JSONata ("$.data[0].status") is a JSON Pointer with other punctuation. */
static void convert_json_path(struct import *im, const char *field, const json_t *value)
{
	const char *path = value_text(value, "", "");
	bool quoted = strpbrk(path, "`\"'") != NULL;
	char *pointer =
		quoted || (!strpbrk(path, " +-/%^~@#") && (path[0] != '$' || strchr(".[", path[1])))
			? import_pointer(path, strlen(path))
			: NULL;

	if (!kuma_is_type(im, "json-query"))
		import_ignored(im, field, value);
	else if (pointer && compare(im, pointer, value_text(im->source, "jsonPathOperator", "=="),
				    json_object_get(im->source, "expectedValue")))
		import_report_field(im, *pointer ? IMPORT_MAPPED : IMPORT_APPROXIMATED, field,
			"expect.json", "%s",
			*pointer ? "compared as text; a list in the path needs its index"
				 : "the whole body is compared, and must be JSON");
	else
		import_skip(im, field,
			"the monitor is skipped: JSONata is not supported; expect.json evaluates single values");
	free(pointer);
}

static void convert_retry_only(struct import *im, const char *field, const json_t *value)
{
	if (json_is_true(value) && kuma_is_type(im, "json-query"))
		import_report_field(im, IMPORT_APPROXIMATED, field, NULL,
			"alert.after applies to every kind of failure");
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, "not set");
}

/* ---- websocket-upgrade */

static void convert_subprotocol(struct import *im, const char *field, const json_t *value)
{
	if (import_is_empty(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else
		import_header(im, field, "Sec-WebSocket-Protocol", value_text(value, "", ""));
}

static void convert_handshake(struct import *im, const char *field, const json_t *value)
{
	if (json_is_true(value))
		import_report_field(
			im, IMPORT_IMPOSSIBLE, field, NULL, "the handshake must be valid");
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, "not set");
}

/* ---- the tables. Fields are converted in this order. */

#define LOGIN_FIELDS                                                                               \
	{.name = "authMethod", .convert = convert_login}, IMPORT_ELSEWHERE("basic_auth_user"),     \
		IMPORT_ELSEWHERE("basic_auth_pass"), IMPORT_ELSEWHERE("bearer_token"),             \
		IMPORT_ELSEWHERE("oauth_client_id"), IMPORT_ELSEWHERE("oauth_client_secret"),      \
		IMPORT_ELSEWHERE("oauth_token_url"), IMPORT_ELSEWHERE("oauth_scopes"),             \
		IMPORT_ELSEWHERE("oauth_audience"), IMPORT_ELSEWHERE("oauth_auth_method"),         \
		IMPORT_ELSEWHERE("tlsCert"), IMPORT_ELSEWHERE("tlsKey"), IMPORT_ELSEWHERE("tlsCa")

const struct import_field kuma_http_fields[] = {
	{.name = "url", .convert = convert_url},
	{.name = "cacheBust", .convert = convert_cache_bust},
	{.name = "method", .convert = import_method},
	{.name = "headers", .convert = convert_headers},
	{.name = "body", .convert = convert_body},
	IMPORT_ELSEWHERE("httpBodyEncoding"),
	LOGIN_FIELDS,
	{.name = "ignoreTls", .convert = import_insecure},
	{.name = "accepted_statuscodes", .to = "expect.status", .as = AS_TEXTS},
	{.name = "maxredirects", .convert = convert_redirects},
	{.name = "keyword", .convert = convert_keyword},
	IMPORT_ELSEWHERE("invertKeyword"),
	{.name = "jsonPath", .convert = convert_json_path},
	IMPORT_ELSEWHERE("jsonPathOperator"),
	IMPORT_ELSEWHERE("expectedValue"),
	{.name = "retryOnlyOnStatusCodeFailure", .convert = convert_retry_only},
	{.name = "expiryNotification", .convert = kuma_expiry},
	{.name = "proxyId", .convert = convert_proxy},
	{.name = "ipFamily", .to = "request.family"},
	{0},
};

const struct import_field kuma_websocket_fields[] = {
	{.name = "url", .convert = convert_url},
	{.name = "headers", .convert = convert_headers},
	{.name = "wsSubprotocol", .convert = convert_subprotocol},
	{.name = "wsIgnoreSecWebsocketAcceptHeader", .convert = convert_handshake},
	{.name = "accepted_statuscodes",
		.fate = IMPORT_APPROXIMATED,
		.note = "the handshake is evaluated, and not the code with which the server closes"},
	LOGIN_FIELDS,
	{.name = "ignoreTls", .convert = import_insecure},
	{.name = "expiryNotification", .convert = kuma_no_expiry},
	{0},
};
