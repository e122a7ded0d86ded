// SPDX-License-Identifier: MIT
/*
 * Web scenarios of Zabbix. A scenario goes through its steps with the cookies and variables of those
 * before. Each step becomes a monitor with one request; what a journey would need is left to people.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define REDIRECTS 10

static bool says(const json_t *object, const char *name, const char *wanted, const char *otherwise)
{
	return strcmp(value_text(object, name, otherwise), wanted) == 0;
}

/* ---- names and values: query_fields, and posts of a form */

/* Adds TEXT as it stands in a URL. */
static void add_escaped(char **out, const char *text)
{
	char *escaped = mem_alloc(3 * strlen(text) + 1), *to = escaped, *longer;

	for (; *text; text++)
		if (isalnum((unsigned char)*text) || strchr("-_.~", *text))
			*to++ = *text;
		else
			to += sprintf(to, "%%%02X", (unsigned char)*text);
	longer = mem_printf("%s%s", *out, escaped);
	free(escaped);
	free(*out);
	*out = longer;
}

/* [{name: a, value: b}] as "a=b". The caller frees it. */
static char *form_of(struct import *im, const json_t *pairs)
{
	char *out = mem_strdup(""), *longer, *value;
	const json_t *pair;
	size_t i;

	json_array_foreach (pairs, i, pair) {
		if (i > 0) {
			longer = mem_printf("%s&", out);
			free(out);
			out = longer;
		}
		add_escaped(&out, value_text(pair, "name", ""));
		longer = mem_printf("%s=", out);
		free(out);
		out = longer;
		value = zabbix_expand(im, value_text(pair, "value", ""));
		add_escaped(&out, value);
		free(value);
	}
	return out;
}

/* ---- fields of a step */

static void take_url(struct import *im, const char *field, const json_t *value)
{
	char *url = zabbix_expand(im, json_string_value(value) ? json_string_value(value) : ""),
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

static void take_posts(struct import *im, const char *field, const json_t *value)
{
	char *body = json_is_array(value)
			     ? form_of(im, value)
			     : zabbix_expand(im,
				       json_string_value(value) ? json_string_value(value) : "");

	if (*body) {
		import_set(im, "request.method", json_string("POST"));
		import_body(im, field, body);
		import_header(im, field, "Content-Type", "application/x-www-form-urlencoded");
	} else {
		import_say(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	}
	free(body);
}

static void take_headers(struct import *im, const char *field, const json_t *value)
{
	const json_t *header;
	size_t i;

	json_array_foreach (value, i, header) {
		char *text = zabbix_expand(im, value_text(header, "value", ""));
		import_header(im, field, value_text(header, "name", ""), text);
		free(text);
	}
	if (json_array_size(value) == 0)
		import_say(im, IMPORT_MAPPED, field, NULL, "empty: not set");
}

static void take_codes(struct import *im, const char *field, const json_t *value)
{
	const char *codes = json_is_string(value) ? json_string_value(value)
						  : value_text(im->source, "status_codes", "");
	json_t *list = json_array();

	for (size_t n; *codes; codes += n, codes += strspn(codes, ", ")) {
		n = strcspn(codes, ", ");
		json_array_append_new(list, json_stringn(codes, n));
	}
	if (json_array_size(list) > 0) {
		import_map(im, field, "expect.status", list);
		return;
	}
	json_decref(list);
	import_say(im, IMPORT_MAPPED, field, NULL, "empty: any status");
}

static void take_required(struct import *im, const char *field, const json_t *value)
{
	char *regex = zabbix_expand(im, json_string_value(value) ? json_string_value(value) : "");

	if (*regex)
		import_map(im, field, "expect.body_regex", json_pack("[s]", regex));
	else
		import_say(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	free(regex);
}

static void take_mode(struct import *im, const char *field, const json_t *value)
{
	if (json_is_string(value) && strcmp(json_string_value(value), "HEADERS") == 0)
		import_map(im, field, "request.method", json_string("HEAD"));
	else
		import_say(im, IMPORT_MAPPED, field, NULL, "the body is read");
}

#define VARIABLES                                                                                  \
	"each step becomes a monitor by itself; one of type journey can save values for later "    \
	"steps"

static const struct import_field step_fields[] = {
	IMPORT_BESIDE("name"),
	{.name = "url", .take = take_url},
	IMPORT_BESIDE("query_fields"),
	{.name = "posts", .take = take_posts},
	{.name = "variables", .why = VARIABLES},
	{.name = "headers", .take = take_headers},
	IMPORT_BESIDE("follow_redirects"),
	{.name = "retrieve_mode", .take = take_mode},
	{.name = "timeout", .to = "timeout"},
	{.name = "required", .take = take_required},
	{.name = "status_codes", .take = take_codes},
	{0},
};

/* ---- fields of the scenario, for each of its steps */

static void take_agent(struct import *im, const char *field, const json_t *value)
{
	if (json_is_string(value) && strcmp(json_string_value(value), "Zabbix") != 0)
		import_header(im, field, "User-Agent", json_string_value(value));
	else
		import_say(im, IMPORT_MAPPED, field, NULL, "quorate has its own name");
}

static void take_attempts(struct import *im, const char *field, const json_t *value UNUSED)
{
	import_say(im, IMPORT_MAPPED, field, NULL,
		"Zabbix tries again at once; here several places confirm an outage within seconds");
}

static void take_login(struct import *im, const char *field, const json_t *value)
{
	const char *scheme = json_string_value(value) ? json_string_value(value) : "NONE";
	char *user = zabbix_expand(im, value_text(im->source, "http_user", "")),
	     *password = zabbix_expand(im, value_text(im->source, "http_password", ""));

	if (strcmp(scheme, "NONE") == 0)
		import_say(im, IMPORT_MAPPED, field, NULL, "none");
	else if (strcmp(scheme, "BASIC") == 0)
		import_login(im, field, user, password);
	else
		import_say(im, IMPORT_IMPOSSIBLE, field, NULL, "accepted: BASIC");
	free(user);
	free(password);
}

static const struct import_field scenario_fields[] = {
	IMPORT_NEEDLESS("uuid"),
	IMPORT_NEEDLESS("application"),
	IMPORT_NEEDLESS("tags"),
	IMPORT_BESIDE("name"),
	{.name = "delay", .take = zabbix_delay},
	{.name = "attempts", .take = take_attempts},
	{.name = "agent", .take = take_agent},
	{.name = "http_proxy",
		.why = "proxies are in the probes' own files; request.proxy names one"},
	{.name = "variables", .why = VARIABLES},
	{.name = "headers", .take = take_headers},
	{.name = "status", .take = zabbix_status},
	{.name = "authentication", .take = take_login},
	IMPORT_BESIDE("http_user"),
	IMPORT_BESIDE("http_password"),
	IMPORT_BESIDE("verify_peer"),
	IMPORT_BESIDE("verify_host"),
	{.name = "ssl_cert_file", .why = "checks have no client certificate"},
	{.name = "ssl_key_file", .why = "checks have no client certificate"},
	{.name = "ssl_key_password", .why = "checks have no client certificate"},
	IMPORT_BESIDE("steps"),
	{0},
};

/* What Zabbix does without being told. */
static void settle(struct import *im, const json_t *scenario, const json_t *step)
{
	bool https = strncasecmp(value_text(im->monitor, "http", ""), "https://", 8) == 0;

	if (says(step, "follow_redirects", "YES", "YES")) {
		import_set(im, "expect.follow", json_integer(REDIRECTS));
		import_set(im, "request.cookies", json_true());
	}
	if (!import_get(im, "expect.status"))
		import_set(im, "expect.status", json_pack("[s]", "100-999"));
	if (!json_object_get(step, "timeout"))
		import_set(im, "timeout", json_string("15s"));
	if (https && !says(scenario, "verify_peer", "YES", "NO")) {
		import_set(im, "request.verify", json_false());
		import_say(im, IMPORT_MAPPED, "httptests.verify_peer", "request.verify",
			"not set: certificates are not verified. Without this line quorate "
			"verifies them");
	}
	import_no_certificate_days(im, "httptests");
}

static void convert_step(
	struct import *im, const char *host, const json_t *scenario, const json_t *step)
{
	const char *name = value_text(scenario, "name", "?");
	bool several = json_array_size(json_object_get(scenario, "steps")) > 1;
	char *whole = several ? mem_printf("%s: %s: %s", host, name, value_text(step, "name", "?"))
			      : mem_printf("%s: %s", host, name);

	import_begin(im, step, whole);
	import_set(im, "name", json_string(whole));
	import_set(im, "service", json_string(host));
	import_fields(im, step, "httptests.steps.", step_fields);
	im->source = scenario;
	import_fields(im, scenario, "httptests.", scenario_fields);
	settle(im, scenario, step);
	if (several)
		import_say(im, IMPORT_APPROXIMATED, "httptests.steps", NULL,
			"each step is a monitor by itself, without the cookies and variables of "
			"the steps before; a monitor of type journey can have them all");
	zabbix_report_macros(im);
	import_end(im);
	free(whole);
}

void zabbix_scenario(struct import *im, const char *host, const json_t *scenario)
{
	const json_t *step;
	size_t i;

	json_array_foreach (json_object_get(scenario, "steps"), i, step)
		convert_step(im, host, scenario, step);
}
