// SPDX-License-Identifier: MIT
/* URLs, headers, bodies and log-ins of HTTP requests, with their credentials extracted. */
#include "cli/import/import_internal.h"

#include "proto/base/dump.h"
#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"
#include "proto/percent.h"
#include "quorate/limits.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define IN_PLACE_OF_KEY "PUT-THE-KEY-HERE"

/* ---- log-in */

static bool has_login(const struct import *im)
{
	const char *name;
	json_t *value;

	json_object_foreach (import_get(im, "request.headers"), name, value)
		if (strcasecmp(name, "Authorization") == 0)
			return true;
	return import_get(im, "request.auth") != NULL;
}

/* As a header, which also suits passwords that are too short for a secret of their own, and keys
 * that stand in place of the user. */
static void login_by_header(
	struct import *im, const char *field, const char *user, const char *password)
{
	char *pair = mem_printf("%s:%s", user, password),
	     *code = mem_alloc(BASE64_SIZE(strlen(pair)));

	base64_encode(code, pair, strlen(pair));
	char *value = mem_printf("Basic %s", code);
	import_header(im, field, "Authorization", value);
	free(pair);
	free(code);
	free(value);
}

/* Whether USER can be used in request.auth: a short line without a colon that is no key itself. */
static bool is_user(const char *user)
{
	return *user && strlen(user) <= AUTH_USER_MAX_BYTES && !strchr(user, ':') &&
	       !utf8_has_control(user) && utf8_is_text(user, strlen(user)) &&
	       !import_is_secret(user);
}

void import_login(struct import *im, const char *field, const char *user, const char *password)
{
	json_t *secret = NULL;

	if (!*user && !*password) {
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
		return;
	}
	if (has_login(im)) {
		import_report_field(
			im, IMPORT_IMPOSSIBLE, field, NULL, "there is another login already");
		return;
	}
	if (is_user(user) && utf8_is_text(password, strlen(password)))
		secret = import_secret(im, "password", password);
	if (!secret)
		login_by_header(im, field, user, password);
	else
		import_map(im, field, "request.auth",
			json_pack("{s:s, s:o}", "user", user, "password", secret));
}

/* ---- URLs */

char *import_unescaped(const char *text, size_t n)
{
	size_t size_bytes;
	char *out = percent_decode(text, n, &size_bytes), *to = out;

	/* A NUL would cut off the rest. */
	for (size_t i = 0; i < size_bytes; i++)
		if (out[i] != '\0')
			*to++ = out[i];
	*to = '\0';
	return out;
}

/* Converts "user:password@" of a URL, the N bytes at TEXT, to a login. */
static void convert_userinfo(struct import *im, const char *field, const char *text, size_t n)
{
	const char *colon = memchr(text, ':', n);
	size_t user_bytes = colon ? (size_t)(colon - text) : n;
	char *user = import_unescaped(text, user_bytes),
	     *password = colon ? import_unescaped(colon + 1, n - user_bytes - 1) : mem_strdup("");

	import_login(im, field, user, password);
	free(user);
	free(password);
}

/*
 * Copies the parameters of a URL, which end at END, and replaces credentials with a placeholder.
 * Returns the end of what was written, and in *HIDDEN the name of such a parameter; the caller
 * frees it.
 */
static char *copy_query(char *to, const char *query, const char *end, char **hidden)
{
	while (query < end) {
		size_t left = (size_t)(end - query), n = strcspn(query + 1, "&#") + 1,
		       name = strcspn(query, "=");

		n = n < left ? n : left;
		char *key = name < n ? import_unescaped(query + 1, name - 1) : NULL,
		     *value = name < n ? import_unescaped(query + name + 1, n - name - 1) : NULL;
		if (*query != '#' && value && import_is_credential(key, value, true)) {
			to = mempcpy(to, query, name + 1);
			to = stpcpy(to, IN_PLACE_OF_KEY);
			free(*hidden);
			*hidden = mem_strdup(key);
		} else {
			to = mempcpy(to, query, n);
		}
		free(key);
		free(value);
		query += n;
	}
	*to = '\0';
	return to;
}

/* Allocates a buffer for a copy of TEXT with placeholders for its credentials. */
static char *alloc_for_copy(const char *text)
{
	size_t n = 1;

	for (const char *c = text; *c; c++)
		n += *c == '&' || *c == '?';
	return mem_alloc(strlen(text) + n * sizeof(IN_PLACE_OF_KEY) + 1);
}

char *import_without_keys(const char *text)
{
	char *out = alloc_for_copy(text), *to = out, *hidden = NULL;

	for (const char *host; (host = url_find_authority(text, SIZE_MAX));) {
		const char *end = host + strcspn(host, " \t\r\n\"'<>");
		const char *path = host + strcspn(host, "/?# \t\r\n\"'<>"),
			   *at = memrchr(host, '@', (size_t)(path - host));
		const char *query = memchr(path, '?', (size_t)(end - path));
		to = mempcpy(to, text, (size_t)(host - text));
		host = at ? at + 1 : host;
		query = query ? query : end;
		to = mempcpy(to, host, (size_t)(query - host));
		to = copy_query(to, query, end, &hidden);
		text = end;
	}
	strcpy(to, text);
	free(hidden);
	return out;
}

void import_url(struct import *im, const char *field, const char *url)
{
	import_url_of(im, field, "http", url);
}

void import_url_of(struct import *im, const char *field, const char *type, const char *url)
{
	/* The scheme may be a macro of the other system, which url_split() does not accept. */
	const char *authority = url_find_authority(url, SIZE_MAX),
		   *host = authority ? authority : url;
	size_t host_bytes = strcspn(host, "/?#");
	const char *at = memrchr(host, '@', host_bytes), *query;
	char *clean, *to, *hidden = NULL;

	to = clean = alloc_for_copy(url);
	to = mempcpy(to, url, (size_t)(host - url));
	if (at) {
		convert_userinfo(im, field, host, (size_t)(at - host));
		host = at + 1;
	}
	query = host + strcspn(host, "?#");
	to = mempcpy(to, host, (size_t)(query - host));
	/* what follows is never sent */
	copy_query(to, query, query + strcspn(query, "#"), &hidden);
	import_map(im, field, type, json_string(clean));
	if (hidden) {
		import_set(im, "enabled", json_false());
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"the parameter '%s' is a credential, and a URL cannot name a secret. The "
			"monitor is paused (enabled: false), with " IN_PLACE_OF_KEY
			" in its URL: send the key "
			"in a header if the site accepts that",
			hidden);
	}
	free(hidden);
	free(clean);
}

bool import_may_use_tls(const struct import *im)
{
	static const char *const options[] = {
		"tls", "journey", "expect.follow", "request.starttls"};
	const json_t *step;
	size_t i;

	for (i = 0; i < ARRAY_LEN(options); i++)
		if (import_get(im, options[i]))
			return true;
	json_array_foreach (import_get(im, "request.dialogue"), i, step)
		if (json_object_get(step, "starttls"))
			return true;
	return json_is_true(import_get(im, "request.tls")) ||
	       strcmp(value_text(im->monitor, "request.transport", ""), "tls") == 0 ||
	       url_is_https(value_text(im->monitor, "http", "")) ||
	       url_scheme_is(value_text(im->monitor, "websocket", ""), "wss");
}

void import_no_certificate_days(struct import *im, const char *field)
{
	if (!import_may_use_tls(im) || import_get(im, "expect.certificate_days"))
		return;
	import_set(im, "expect.certificate_days", json_object());
	import_report_field(im, IMPORT_MAPPED, field, "expect.certificate_days",
		"not set: {}, no alert before a certificate expires. Without this line quorate warns 21 and 7 days before");
}

void import_insecure(struct import *im, const char *field, const json_t *value)
{
	if (import_flag(value) == 1)
		import_map(im, field, "request.verify", json_false());
	else
		import_report_field(
			im, IMPORT_MAPPED, field, NULL, "false: certificates are verified");
}

/* ---- method, headers and body */

void import_method(struct import *im, const char *field, const json_t *value)
{
	char method[16];
	size_t n = 0;

	for (const char *c = json_string_value(value); c && *c && n + 1 < sizeof(method); c++)
		method[n++] = (char)toupper((unsigned char)*c);
	method[n] = '\0';
	if (n == 0 || strcmp(method, "GET") == 0)
		import_report_field(im, IMPORT_MAPPED, field, NULL, "GET, as without the option");
	else
		import_map(im, field, "request.method", json_string(method));
}

/* Why quorate cannot send this header, or NULL. */
static const char *header_problem(const json_t *headers, const char *name, const char *value)
{
	static const char *const own[] = {"Connection", "Content-Length", "Transfer-Encoding"};
	static const char token[] = "!#$%&'*+-.^_`|~0123456789"
				    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
	const char *other;
	json_t *unused;

	for (size_t i = 0; i < ARRAY_LEN(own); i++)
		if (strcasecmp(name, own[i]) == 0)
			return "the check sets this header itself";
	if (!*name || name[strspn(name, token)] || utf8_has_control(value))
		return "not a header: a name of letters, digits and -, and a value of one line";
	json_object_foreach ((json_t *)(uintptr_t)headers, other, unused)
		if (strcasecmp(name, other) == 0)
			return "a header with the same name already exists; quorate sends each only once";
	return NULL;
}

bool import_is_plain_header(const char *name)
{
	static const char *const plain[] = {"Accept", "Accept-Charset", "Accept-Encoding",
		"Accept-Language", "Cache-Control", "Content-Type", "Host", "Origin", "Pragma",
		"Range", "Referer", "User-Agent", "X-Forwarded-For", "X-Forwarded-Host",
		"X-Forwarded-Proto"};

	for (size_t i = 0; i < ARRAY_LEN(plain); i++)
		if (strcasecmp(name, plain[i]) == 0)
			return true;
	return false;
}

static bool is_secret_header(const char *name, const char *value)
{
	return !import_is_plain_header(name) && import_is_credential(name, value, false);
}

void import_header(struct import *im, const char *field, const char *name, const char *value)
{
	json_t *headers = import_get(im, "request.headers"), *to;
	const char *problem = header_problem(headers, name, value);

	if (!problem && strcasecmp(name, "Authorization") == 0 && has_login(im))
		problem = "there is another login already";

	if (problem) {
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL, "%s: %s", name, problem);
		return;
	}
	to = is_secret_header(name, value) ? import_secret(im, name, value) : json_string(value);
	if (!to) {
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"%s: a credential, which can be a secret of %d to %d bytes only", name,
			SECRET_VALUE_MIN_BYTES, SECRET_VALUE_MAX_BYTES);
		return;
	}
	if (im->steps && !json_is_string(to) && strstr(value, "{{"))
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"%s: a credential, and saved values are not put into a secret", name);
	if (!headers) {
		headers = json_object();
		import_set(im, "request.headers", headers);
	}
	json_object_set_new(headers, name, to);
	import_report_field(im, IMPORT_MAPPED, field, "request.headers", "%s", "");
}

void import_default_header(
	struct import *im, const char *field, const char *name, const char *value)
{
	if (!header_problem(import_get(im, "request.headers"), name, value))
		import_header(im, field, name, value);
}

void import_headers(struct import *im, const char *field, const json_t *value)
{
	const char *name;
	json_t *text;

	if (import_is_empty(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else if (!json_is_object(value))
		import_report_field(
			im, IMPORT_IMPOSSIBLE, field, NULL, "expected: names and their values");
	json_object_foreach ((json_t *)(uintptr_t)value, name, text) {
		char *words = json_is_string(text) ? NULL
			      : json_is_null(text) ? mem_strdup("")
						   : dump_json(text, JSON_ENCODE_ANY);
		import_header(im, field, name, words ? words : json_string_value(text));
		free(words);
	}
}

void import_body(struct import *im, const char *field, const char *body)
{
	bool secret = import_names_secret(body) || import_is_secret(body);
	json_t *to = secret ? import_secret(im, "body", body) : json_string(body);

	if (to)
		import_map(im, field, "request.body", to);
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"the body has a credential, and a secret has %d to %d bytes",
			SECRET_VALUE_MIN_BYTES, SECRET_VALUE_MAX_BYTES);
}
