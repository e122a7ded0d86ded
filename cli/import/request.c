// SPDX-License-Identifier: MIT
/* URLs, headers, bodies and log-ins of HTTP requests, with their credentials extracted. */
#include "cli/import/import_internal.h"

#include "proto/base/dump.h"
#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/base/url_keys.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor_keys.h"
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

/* A shorter key cannot be a secret, and stays in its URL. */
static bool next_key(const char *url, struct url_key *key)
{
	while (url_keys_next(url, key))
		if (key->value.n >= SECRET_VALUE_MIN_BYTES)
			return true;
	return false;
}

static void append_without_keys(char **out, const char *url)
{
	const char *rest = url;

	for (struct url_key key = {}; next_key(url, &key); rest = key.value.at + key.value.n)
		mem_append(out, "%.*s" IN_PLACE_OF_KEY, (int)(key.hidden.at - rest), rest);
	mem_append(out, "%s", rest);
}

static char *copy_without_logins(const char *text, bool keeps_keys)
{
	char *out = mem_strdup("");

	for (const char *host; (host = url_find_authority(text, SIZE_MAX));) {
		const char *end = host + strcspn(host, " \t\r\n\"'<>");
		const char *path = host + strcspn(host, "/?# \t\r\n\"'<>"),
			   *at = memrchr(host, '@', (size_t)(path - host));

		mem_append(&out, "%.*s", (int)(host - text), text);
		host = at ? at + 1 : host;
		mem_append(&out, "%.*s", (int)(path - host), host);
		char *rest = mem_copy(path, (size_t)(end - path));

		if (keeps_keys || end - path > URL_MAX_BYTES)
			mem_append(&out, "%s", keeps_keys ? rest : "/…");
		else
			append_without_keys(&out, rest);
		free(rest);
		text = end;
	}
	mem_append(&out, "%s", text);
	return out;
}

char *import_without_keys(const char *text)
{
	return copy_without_logins(text, false);
}

char *import_without_own_keys(const struct import *im, const char *text)
{
	char *out = copy_without_logins(text, true);
	const char *target =
		strstr(out, IN_PLACE_OF_KEY) ? "" : value_text(im->monitor, "http", "");
	char *hidden = url_keys_redact_queries_of(out, target);

	if (hidden)
		mem_set(&out, hidden);
	free(hidden);
	if ((hidden = needles_hide(&im->url_keys, out)))
		mem_set(&out, hidden);
	free(hidden);
	return out;
}

/* Appends the placeholder of a secret that makes a probe send what KEY has. */
static void append_secret(struct import *im, char **out, const struct url_key *key)
{
	char *name = key->name.at ? mem_copy(key->name.at, key->name.n) : mem_strdup("key"),
	     *written = mem_copy(key->value.at, key->value.n), *sent = percent_encode_once(written);
	char *value = strcmp(sent, written) == 0 ? mem_strdup(written)
						 : import_unescaped(written, strlen(written));
	json_t *secret = import_secret(im, name, value);

	monitor_add_url_key(&im->url_keys, key->value.at, key->value.n,
		key->value.n - key->hidden.n, KEYS_IN_WRITING);
	if (secret)
		mem_append(out, "{{secret:%s}}", member_text(secret, "secret"));
	else
		mem_append(out, "%s", written);
	json_decref(secret);
	free(name);
	mem_free_secret(written);
	mem_free_secret(sent);
	mem_free_secret(value);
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
	const char *at = memrchr(host, '@', host_bytes), *path = host + host_bytes;
	char *clean = mem_copy(url, (size_t)(host - url));

	if (at) {
		convert_userinfo(im, field, host, (size_t)(at - host));
		host = at + 1;
	}
	mem_append(&clean, "%.*s", (int)(path - host), host);
	char *sent = mem_copy(path, strcspn(path, "#"));
	const char *rest = sent;

	/* The schema rejects a longer URL. */
	for (struct url_key key = {}; strlen(sent) <= URL_MAX_BYTES && next_key(sent, &key);
		rest = key.value.at + key.value.n) {
		mem_append(&clean, "%.*s", (int)(key.value.at - rest), rest);
		append_secret(im, &clean, &key);
	}
	mem_append(&clean, "%s", rest);
	import_map(im, field, type, json_string(clean));
	mem_free_secret(sent);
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
	return !import_is_plain_header(name) && import_is_credential(name, value);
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
