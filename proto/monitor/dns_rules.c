// SPDX-License-Identifier: MIT
/* Rules for dns checks that involve several fields. */
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/pattern.h"
#include "proto/base/url.h"
#include "proto/monitor/dns_record.h"
#include "proto/monitor/monitor_internal.h"
#include "quorate/duration.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int rcode_check(const void *value, const char **why)
{
	static const char *const known[] = {"NOERROR", "NODATA", "FORMERR", "SERVFAIL", "NXDOMAIN",
		"NOTIMP", "REFUSED", "YXDOMAIN", "YXRRSET", "NXRRSET", "NOTAUTH", "NOTZONE"};
	const struct strings *codes = value;

	*why = "one or more of NOERROR, NODATA, NXDOMAIN, SERVFAIL, REFUSED, FORMERR, NOTIMP, "
	       "NOTAUTH, NOTZONE, YXDOMAIN, YXRRSET, NXRRSET";
	for (size_t i = 0; i < codes->n; i++) {
		size_t k = 0;

		while (k < ARRAY_LEN(known) && strcmp(codes->item[i], known[k]) != 0)
			k++;
		if (k == ARRAY_LEN(known))
			return -1;
	}
	return codes->n > 0 ? 0 : -1;
}

void ttl_check(const void *object, const char *path, struct problems *problems)
{
	const struct expected_ttl *t = object;
	char at[sizeof(problems->item[0].path)], min[DURATION_TEXT_SIZE], max[DURATION_TEXT_SIZE];

	snprintf(at, sizeof(at), "%s%smin", path, *path == '\0' ? "" : ".");
	if (t->min_ms != UNSET && t->max_ms != UNSET && t->min_ms > t->max_ms)
		problems_add(problems, at, "%s is longer than max (%s)",
			duration_format(t->min_ms, min), duration_format(t->max_ms, max));
}

/* ---- expected answers */

bool monitor_is_pattern(const char *text)
{
	size_t n = strlen(text);

	return n > 2 && text[0] == '/' && text[n - 1] == '/';
}

static bool is_record(int record, const char *text)
{
	struct buf data;
	bool is = dns_record_read((enum dns_record)record, text, &data);

	buf_clear(&data);
	return is || record == RECORD_TXT; /* a TXT value is also compared literally */
}

static void check_answer(
	int record, const char *text, bool is_input, const char *at, struct problems *problems)
{
	char why[PATTERN_WHY_SIZE];

	if (monitor_is_pattern(text)) {
		char *inner = mem_strndup(text + 1, strlen(text) - 2);
		struct pattern *p = pattern_new(inner, why);

		if (p == NULL)
			problems_add(
				problems, at, "'%.80s' is not a regular expression: %s", text, why);
		pattern_free(p);
		free(inner);
	} else if (is_input && !is_record(record, text)) {
		problems_add(problems, at,
			"'%.80s' is not a valid %s record; accepted: for example %s, or a "
			"pattern such as /^10/. For another type, set request.record",
			text, dns_record_names[record], dns_record_forms[record].example);
	}
}

static void check_answers(
	const struct monitor *m, bool is_input, const char *path, struct problems *problems)
{
	const struct expected_answers *e = &m->expect->answers;
	const struct {
		const char *name;
		const struct strings *list;
	} lists[] = {
		{"all", &e->all}, {"any", &e->any}, {"none", &e->none}, {"exactly", &e->exactly}};
	char at[sizeof(problems->item[0].path)];
	size_t n = 0;

	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		for (size_t k = 0; k < lists[i].list->n; k++, n++) {
			snprintf(at, sizeof(at), "%s%sexpect.answers.%s[%zu]", path,
				*path == '\0' ? "" : ".", lists[i].name, k);
			check_answer(
				m->request->record, lists[i].list->item[k], is_input, at, problems);
		}
	snprintf(at, sizeof(at), "%s%sexpect.answers", path, *path == '\0' ? "" : ".");
	if (n > 0 && !strings_have(&m->expect->rcode, "NOERROR"))
		problems_add(problems, at,
			"exist only with the response code NOERROR, which expect.rcode does not accept");
}

/* ---- the server */

bool dns_asks_for_tls(const json_t *request)
{
	const char *transport = member_text_or_empty(request, "transport");
	const char *server = member_text_or_empty(request, "server");

	return strcmp(transport, "tls") == 0 || strcmp(transport, "https") == 0 ||
	       url_scheme_is(server, "tls") || url_is_https(server);
}

void dns_settle_server(json_t *request)
{
	static const char variable[] = "{?dns}"; /* of a URI template; empty in a POST */
	const char *server = member_text_or_empty(request, "server");
	const char *given = member_text_or_empty(request, "transport");
	bool tls = url_scheme_is(server, "tls");
	const char *transport = tls ? "tls" : "https";
	size_t n = strlen(server);

	if ((!tls && !url_is_https(server)) ||
		(json_object_get(request, "transport") != NULL && strcmp(given, transport) != 0))
		return;
	if (n > strlen(variable) && strcmp(server + n - strlen(variable), variable) == 0)
		n -= strlen(variable);
	size_t from = tls ? (size_t)(url_after_scheme(server) - server) : 0;
	json_object_set_new(request, "server", json_stringn(server + from, n - from));
	json_object_set_new(request, "transport", json_string(transport));
}

static void check_transport(const struct monitor *m, const char *path, struct problems *problems)
{
	const struct request *r = m->request;
	json_t *unused = monitor_unused_tls_options(m), *value;
	const char *name;

	if (monitor_uses_tls(m) && r->server == NULL)
		problems_add_at(problems, path, "request.transport", "%s needs request.server",
			dns_transport_names[r->transport]);
	if (url_is_https(r->server) && r->transport != TRANSPORT_HTTPS)
		problems_add_at(problems, path, "request.server",
			"is a URL; accepted with request.transport https");
	if (r->server_name != NULL && r->transport != TRANSPORT_TLS)
		problems_add_at(problems, path, "request.server_name",
			"has no effect; accepted with request.transport tls");
	json_object_del(unused, "request.server_name");
	json_object_foreach (unused, name, value)
		problems_add_at(problems, path, name,
			"there is no TLS; accepted with request.transport tls or https");
	json_decref(unused);
}

/* ---- the whole monitor */

void dns_check_input(const struct monitor *m, const char *path, struct problems *problems)
{
	const char *slash = strchr(m->target, '/'), *arpa = strcasestr(m->target, ".arpa");

	check_answers(m, true, path, problems);
	/* DNS-SD names may contain any character. */
	if (slash != NULL && arpa == NULL && strstr(slash, "._") == NULL)
		problems_add_at(problems, path, "target",
			"'%.80s' has a path; accepted: a name to look up", m->target);
}

void dns_check(const struct monitor *m, const char *path, struct problems *problems)
{
	char at[sizeof(problems->item[0].path)];

	check_answers(m, false, path, problems);
	check_transport(m, path, problems);
	snprintf(at, sizeof(at), "%s%starget", path, *path == '\0' ? "" : ".");
	if (m->request->record != RECORD_PTR && address_family_of(m->target) != FAMILY_AUTO)
		problems_add(problems, at,
			"'%s' is an address, which only a PTR record belongs to; accepted: a name "
			"to look up, or record: PTR",
			m->target);
}
