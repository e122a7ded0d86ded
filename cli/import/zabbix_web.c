// SPDX-License-Identifier: MIT
/*
 * Web scenarios of Zabbix. A scenario goes through its steps with the cookies and variables of
 * those before, as a journey does. An item of the type HTTP_AGENT has nearly the fields of one
 * step.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "quorate/duration.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define REDIRECTS 10
#define FORM      "application/x-www-form-urlencoded"

/* ---- variables: im->notes has the value of {name} beside those of the macros */

/* Sets the variables of a scenario or of a step. One that is read from the response is saved. */
static void set_variables(struct import *im, const char *field, const json_t *variables)
{
	const json_t *variable;
	size_t i;

	json_array_foreach (variables, i, variable) {
		const char *name = value_text(variable, "name", ""),
			   *written = value_text(variable, "value", "");
		bool regex = strncmp(written, "regex:", 6) == 0,
		     json = strncmp(written, "jsonpath:", 9) == 0;
		char *value = zabbix_expand(im, written),
		     *saved = import_saved_name(
			     name + (*name == '{'), strcspn(name + (*name == '{'), "}")),
		     *place = regex  ? mem_strdup(value + 6)
			      : json ? import_pointer(value + 9, strlen(value + 9))
				     : NULL;
		if (place && im->steps)
			import_append(im, "save",
				json_pack("{s:s, s:s}", "name", saved, regex ? "regex" : "json",
					place));
		else if (place && regex) /* nothing uses the value, but the step fails without it */
			import_append(im, "expect.body_regex", json_string(place));
		else if (place)
			import_append(im, "expect.json", json_pack("{s:s}", "pointer", place));
		else if (json || strncmp(written, "xmlxpath:", 9) == 0)
			import_skip(im, field,
				"the monitor is skipped; accepted: a text, regex:, or jsonpath: with names and indexes");
		json_object_set_new(im->notes, name,
			place ? json_sprintf("{{%s}}", saved) : json_string(value));
		free(value);
		free(saved);
		free(place);
	}
}

/* ---- names and values: query_fields, and posts of a form */

/* Appends TEXT with percent-encoding. A macro and a saved value's placeholder stay recognizable. */
static void add_escaped(char **out, const char *text)
{
	char *escaped = mem_alloc(3 * strlen(text) + 1), *to = escaped;

	for (bool slot = strstr(text, "{{") || zabbix_has_macro(text); *text; text++)
		if (isalnum((unsigned char)*text) || strchr(slot ? "-_.~{$}" : "-_.~", *text))
			*to++ = *text;
		else
			to += sprintf(to, "%%%02X", (unsigned char)*text);
	mem_append(out, "%s", escaped);
	free(escaped);
}

/* [{name: a, value: b}] as "a=b". The caller frees it. */
static char *form_of(struct import *im, const json_t *pairs)
{
	char *out = mem_strdup(""), *value;
	const json_t *pair;
	size_t i;

	json_array_foreach (pairs, i, pair) {
		if (i > 0)
			mem_append(&out, "&");
		add_escaped(&out, value_text(pair, "name", ""));
		mem_append(&out, "=");
		value = zabbix_expand(im, value_text(pair, "value", ""));
		add_escaped(&out, value);
		free(value);
	}
	return out;
}

/* ---- fields of a step */

/* TEXT with its macros replaced. If one is left in the scheme, host or port, the URL gets a valid
 * origin, so that there is a monitor to correct. The caller frees it. */
static char *expand_url(struct import *im, const char *text)
{
	char *url = zabbix_expand(im, text);
	const char *authority = url_find_authority(url, SIZE_MAX);
	const struct url parts = url_split(authority ? authority : url);
	char *origin = mem_printf(
		"%.*s%.*s", authority ? (int)(authority - url) : 0, url, URL_PART(parts.host_port));

	if (zabbix_pause_for_macro(im, origin)) {
		char *valid = mem_printf("https://%.*s%s" ZABBIX_UNKNOWN_HOST "%s",
			URL_PART(parts.user), parts.user.at ? "@" : "", parts.path.at);

		free(url);
		url = valid;
	}
	free(origin);
	return url;
}

static void convert_url(struct import *im, const char *field, const json_t *value)
{
	char *url = expand_url(im, json_string_value(value) ? json_string_value(value) : ""),
	     *query = form_of(im, json_object_get(im->source, "query_fields")),
	     *whole = mem_printf("%s%s%s", url,
		     !*query            ? ""
		     : strchr(url, '?') ? "&"
					: "?",
		     query);

	import_url(im, field, whole);
	free(url);
	free(query);
	free(whole);
}

static void convert_form(struct import *im, const char *field, const json_t *pairs)
{
	const json_t *pair;
	size_t i;

	json_array_foreach (pairs, i, pair) {
		char *name = zabbix_expand(im, value_text(pair, "name", "")),
		     *value = zabbix_expand(im, value_text(pair, "value", ""));
		import_step_field(im, field, name, value);
		free(name);
		free(value);
	}
}

static void convert_posts(struct import *im, const char *field, const json_t *value)
{
	char *body = json_is_array(value) ? form_of(im, value)
					  : zabbix_expand(im, value_text(value, "", ""));

	if (!*body)
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else if (im->steps && json_is_array(value))
		convert_form(im, field, value);
	else
		(im->steps ? import_step_body : import_body)(im, field, body);
	if (*body)
		import_set(im, "request.method", json_string("POST"));
	free(body);
}

static void convert_headers(struct import *im, const char *field, const json_t *value)
{
	const json_t *header;
	size_t i;

	json_array_foreach (value, i, header) {
		char *text = zabbix_expand(im, value_text(header, "value", ""));
		import_header(im, field, value_text(header, "name", ""), text);
		free(text);
	}
	if (json_array_size(value) == 0)
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
}

static void convert_codes(struct import *im, const char *field, const json_t *value)
{
	char *all = zabbix_expand(im, value_text(value, "", ""));
	const char *codes = all + strspn(all, ", ");
	json_t *list = json_array();

	if (zabbix_pause_for_macro(im, codes))
		codes = "200";
	for (size_t n; *codes; codes += n, codes += strspn(codes, ", ")) {
		n = strcspn(codes, ", ");
		json_array_append_new(list, json_stringn(codes, n));
	}
	free(all);
	if (json_array_size(list) > 0) {
		import_map(im, field, "expect.status", list);
		return;
	}
	json_decref(list);
	import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: any status");
}

static const char *mode_of(const json_t *step)
{
	const char *mode = value_text(step, "retrieve_mode", "BODY");

	return text_same(mode, "1") ? "HEADERS" : text_same(mode, "2") ? "BOTH" : mode;
}

/* In Zabbix, ^ and $ match at each line. */
static void convert_required(struct import *im, const char *field, const json_t *value)
{
	char *regex = zabbix_expand(im, value_text(value, "", ""));

	if (!*regex) {
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	} else if (text_same(mode_of(im->source), "HEADERS")) {
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"the headers are not searched as one text; expect.headers evaluates individual ones");
	} else {
		import_append(im, "expect.body_regex",
			json_sprintf("%s%s", strpbrk(regex, "^$") ? "(?m)" : "", regex));
		import_report_field(im, IMPORT_MAPPED, field, "expect.body_regex", "%s", "");
	}
	free(regex);
}

static void convert_mode(struct import *im, const char *field, const json_t *value UNUSED)
{
	if (text_same(mode_of(im->source), "HEADERS"))
		import_map(im, field, "request.method", json_string("HEAD"));
	else if (text_same(mode_of(im->source), "BOTH"))
		import_report_field(im, IMPORT_APPROXIMATED, field, NULL,
			"only the body is searched, and not the headers");
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, "the body is read");
}

static const struct import_field step_fields[] = {
	IMPORT_ELSEWHERE("name"),
	{.name = "url", .convert = convert_url},
	IMPORT_ELSEWHERE("query_fields"),
	{.name = "posts", .convert = convert_posts},
	IMPORT_ELSEWHERE("variables"),
	{.name = "headers", .convert = convert_headers},
	IMPORT_ELSEWHERE("follow_redirects"),
	{.name = "retrieve_mode", .convert = convert_mode},
	IMPORT_ELSEWHERE("timeout"),
	{.name = "required", .convert = convert_required},
	{.name = "status_codes", .convert = convert_codes},
	{0},
};

/* ---- fields of the scenario */

static void convert_agent(struct import *im, const char *field, const json_t *value)
{
	char *agent = zabbix_expand(im, value_text(value, "", ""));

	if (*agent && strcmp(agent, "Zabbix") != 0)
		import_header(im, field, "User-Agent", agent);
	else
		import_report_field(
			im, IMPORT_APPROXIMATED, field, NULL, "quorate has its own name");
	free(agent);
}

static void convert_login(struct import *im, const char *field, const json_t *value)
{
	const char *scheme = value_text(value, "", "NONE");
	bool digest = text_same(scheme, "DIGEST"),
	     agent = json_object_get(im->source, "url") != NULL;
	char *user = zabbix_expand(
		     im, value_text(im->source, agent ? "username" : "http_user", "")),
	     *password = zabbix_expand(
		     im, value_text(im->source, agent ? "password" : "http_password", ""));
	json_t *secret = digest ? import_secret(im, "password", password) : NULL;

	if (text_same(scheme, "NONE") || text_same(scheme, "0"))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "none");
	else if (text_same(scheme, "BASIC") || text_same(scheme, "1"))
		import_login(im, field, user, password);
	else if (secret)
		import_map(im, field, "request.auth",
			json_pack("{s:s, s:s, s:o}", "scheme", "digest", "user", user, "password",
				secret));
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"accepted: BASIC, and DIGEST with a password that can be a secret");
	if (*user && !*password && !text_same(scheme, "NONE") && !zabbix_of(im)->is_complete) {
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"the login has no password. Debian's Zabbix 7.0 omits passwords from an export: "
			"set request.auth, or import from the API");
		import_remark(im, "Some logins have no password in the export, and may fail.");
	}
	if (import_get(im, "request.headers.Authorization") && !import_get(im, "request.auth"))
		zabbix_pause_for_macro(im, password); /* the header has it encoded */
	free(user);
	free(password);
}

static void convert_proxy(struct import *im, const char *field, const json_t *value)
{
	char *url = zabbix_expand(im, value_text(value, "", ""));

	import_proxy(im, field, url);
	free(url);
}

static void convert_certificate(struct import *im, const char *field, const json_t *value)
{
	char *certificate = zabbix_expand(im, value_text(value, "", "")),
	     *key = zabbix_expand(im, value_text(im->source, "ssl_key_file", ""));

	if (*certificate)
		import_certificate_files(im, field, certificate, key);
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	free(certificate);
	free(key);
}

#define CONNECTION_FIELDS                                                                          \
	{.name = "http_proxy", .convert = convert_proxy}, IMPORT_ELSEWHERE("verify_peer"),         \
		IMPORT_ELSEWHERE("verify_host"),                                                   \
		{.name = "ssl_cert_file", .convert = convert_certificate},                         \
		IMPORT_ELSEWHERE("ssl_key_file"),                                                  \
	{                                                                                          \
		.name = "ssl_key_password",                                                        \
		.why = "the secret needs the key without its password: openssl pkey -in FILE"      \
	}

static const struct import_field scenario_fields[] = {
	IMPORT_IGNORED("uuid"),
	IMPORT_IGNORED("application"),
	IMPORT_ELSEWHERE("tags"),
	IMPORT_ELSEWHERE("name"),
	{.name = "delay", .convert = zabbix_delay},
	{.name = "attempts",
		.fate = IMPORT_MAPPED,
		.note = "Zabbix retries immediately; here several regions confirm an outage within seconds"},
	{.name = "agent", .convert = convert_agent},
	IMPORT_ELSEWHERE("variables"),
	IMPORT_ELSEWHERE("headers"),
	{.name = "status", .convert = zabbix_status},
	{.name = "authentication", .convert = convert_login},
	IMPORT_ELSEWHERE("http_user"),
	IMPORT_ELSEWHERE("http_password"),
	IMPORT_ELSEWHERE("steps"),
	CONNECTION_FIELDS,
	{0},
};

/* ---- the implicit behaviour of Zabbix */

static void finalize_request(struct import *im, const json_t *step, const char *type_of_body)
{
	if (import_get(im, "request.body"))
		import_default_header(im, "posts", "Content-Type", type_of_body);
	if (zabbix_flag(step, "follow_redirects", true)) {
		import_set(im, "expect.follow", json_integer(REDIRECTS));
		import_set(im, "request.cookies", json_true());
	}
	if (!import_get(im, "expect.status"))
		import_set(im, "expect.status", json_pack("[s]", "100-999"));
}

static void finalize_certificates(struct import *im, const json_t *source)
{
	bool peer = zabbix_flag(source, "verify_peer", false),
	     host = zabbix_flag(source, "verify_host", false);

	if (url_scheme_is(value_text(im->monitor, "http", ""), "http") &&
		!import_get(im, "expect.follow"))
		return; /* a redirect may lead to https */
	if (!peer)
		import_set(im, "request.verify", json_false());
	if (peer != host)
		import_report_field(im, IMPORT_APPROXIMATED, "verify_host", NULL,
			"issuer and name of a certificate are verified together; verify_peer decides on both");
	else if (!peer)
		import_report_field(im, IMPORT_MAPPED, "verify_peer", "request.verify",
			"not set: certificates are not verified. Without this line quorate verifies them");
	import_no_certificate_days(im, "httptests");
}

/* Returns the step's timeout in milliseconds. */
static int64_t convert_step(struct import *im, const json_t *scenario, const json_t *step)
{
	int64_t timeout_ms = zabbix_duration_ms(im, value_text(step, "timeout", "15s"));

	im->source = step;
	import_fields(im, step, "httptests.steps.", step_fields);
	if (import_is_empty(json_object_get(step, "headers")) &&
		json_object_get(scenario, "headers"))
		/* A step's own replace them. */
		convert_headers(im, "httptests.headers", json_object_get(scenario, "headers"));
	finalize_request(im, step, FORM);
	set_variables(im, "httptests.steps.variables", json_object_get(step, "variables"));
	if (timeout_ms > 0 && timeout_ms <= DAY_MS)
		return timeout_ms;
	import_report_field(im, IMPORT_IMPOSSIBLE, "httptests.steps.timeout", NULL,
		"15s applies; accepted: a duration");
	return 15000;
}

/* Zabbix logs in at the URL of every step, whatever its host. */
static void name_hosts_of_steps(struct import *im)
{
	char first[URL_HOST_SIZE], host[URL_HOST_SIZE];
	const json_t *step;
	size_t i;

	if (!import_get(im, "request.auth") && !import_get(im, "request.client_certificate"))
		return;
	url_host(value_text(im->monitor, "journey", ""), first);
	json_array_foreach (import_get(im, "steps"), i, step) {
		url_host(value_text(step, "url", ""), host);
		if (!*host || strchr(host, '{') || strcmp(host, first) == 0)
			continue;
		import_credential_host(im, host);
		import_report_field(im, IMPORT_MAPPED, "httptests.authentication",
			"request.credential_hosts", "the hosts of all steps get the login");
	}
}

/* Triggers name a scenario by the items that Zabbix creates for it. */
static void end_scenario(struct import *im, const json_t *scenario)
{
	json_t *item = json_copy((json_t *)(uintptr_t)scenario), *checks = json_pack("[o*]", item);

	json_object_set_new(item, "key",
		json_sprintf(ZABBIX_SCENARIO_KEY "%s", value_text(scenario, "name", "?")));
	zabbix_end_monitor(im, checks);
	json_decref(checks);
}

void zabbix_scenario(struct import *im, const char *host, const json_t *scenario)
{
	const json_t *steps = json_object_get(scenario, "steps"), *step;
	json_t *macros = im->notes;
	int64_t timeout_ms = 0;
	size_t i;

	im->notes = json_copy(macros); /* the variables end with the scenario */
	char *title = zabbix_expand_name(im, value_text(scenario, "name", "?")),
	     *name = mem_printf("%s: %s", host, title), text[DURATION_TEXT_SIZE];

	import_begin(im, scenario, name);
	import_set(im, "name", json_string(name));
	import_set(im, "service", json_string(host));
	if (json_array_size(steps) > 1)
		import_begin_steps(im);
	set_variables(im, "httptests.variables", json_object_get(scenario, "variables"));
	json_array_foreach (steps, i, step) {
		timeout_ms += convert_step(im, scenario, step);
		if (im->steps)
			import_end_step(im, value_text(step, "name", ""));
	}
	if (im->steps) {
		import_end_steps(im);
		import_report_field(im, IMPORT_APPROXIMATED, "httptests.steps.timeout", "timeout",
			"a journey has one timeout: the sum of those of its steps");
	}
	import_set(im, "timeout", json_string(duration_format(timeout_ms, text)));
	im->source = scenario;
	import_fields(im, scenario, "httptests.", scenario_fields);
	finalize_certificates(im, scenario);
	name_hosts_of_steps(im);
	end_scenario(im, scenario);
	json_decref(im->notes);
	im->notes = macros;
	free(name);
	free(title);
}

/* ---- HTTP agents */

static const struct import_field agent_fields[] = {
	{.name = "url", .convert = convert_url},
	IMPORT_ELSEWHERE("query_fields"),
	{.name = "posts", .convert = convert_posts},
	IMPORT_ELSEWHERE("post_type"),
	IMPORT_ELSEWHERE("request_method"),
	{.name = "headers", .convert = convert_headers},
	IMPORT_ELSEWHERE("follow_redirects"),
	{.name = "status_codes", .convert = convert_codes},
	{.name = "authtype", .convert = convert_login},
	IMPORT_ELSEWHERE("username"),
	IMPORT_ELSEWHERE("password"),
	IMPORT_IGNORED("retrieve_mode"),
	IMPORT_IGNORED("output_format"),
	IMPORT_IGNORED("allow_traps"),
	CONNECTION_FIELDS,
	{0},
};

void zabbix_http_agent(struct import *im, json_t *item)
{
	const char *type = value_text(im->source, "post_type", "RAW"),
		   *method = value_text(im->source, "request_method", "GET");
	json_t *used = json_pack("{s:s}", "status_codes", "200"), *value;

	for (const struct import_field *row = agent_fields; row->name; row++)
		if ((value = json_object_get(item, row->name))) {
			json_object_set(used, row->name, value);
			json_object_del(item, row->name);
		}
	import_fields(im, used, "items.", agent_fields);
	json_decref(import_remove(im, "request.method"));
	if (strcmp(method, "GET") != 0)
		import_map(im, "items.request_method", "request.method", json_string(method));
	finalize_request(im, im->source,
		text_same(type, "JSON")  ? "application/json"
		: text_same(type, "XML") ? "application/xml"
					 : FORM);
	finalize_certificates(im, im->source);
	import_report_field(im, IMPORT_APPROXIMATED, "items.type: HTTP_AGENT", NULL,
		"the request must succeed; the response is not kept as a metric");
	json_decref(used);
}
