// SPDX-License-Identifier: MIT
/* Rules for connections, TLS, dialogues and datagrams (types tcp, tls and udp) that involve several
 * fields. */
#include "proto/base/escape.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor_internal.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#define FINGERPRINT_DIGITS 64 /* SHA-256 */

/* ---- single fields */

int alpn_check(const void *value, const char **why)
{
	const struct strings *names = value;

	*why = "a list of names of application protocols, each of 1 to 64 bytes, for example h2";
	for (size_t i = 0; i < names->n; i++) {
		size_t n = strlen(names->item[i]);

		if (n == 0 || n > ALPN_NAME_MAX_BYTES)
			return -1;
	}
	return 0;
}

int fingerprint_check(const void *value, const char **why)
{
	size_t digits = 0;

	*why = "64 hexadecimal digits, with or without colons, as 'openssl x509 -noout "
	       "-fingerprint -sha256' prints after '='";
	for (const char *c = *(char *const *)value; *c != '\0'; c++) {
		if (!isxdigit((unsigned char)*c) && *c != ':')
			return -1;
		digits += *c != ':';
	}
	return digits == FINGERPRINT_DIGITS ? 0 : -1;
}

/* ---- combinations of fields */

void tls_versions_check(const void *object, const char *path, struct problems *problems)
{
	const struct tls_versions *v = object;

	if (v->min >= 0 && v->max >= 0 && v->min > v->max)
		problems_add_at(problems, path, "min", "%s is newer than max (%s)",
			tls_version_names[v->min], tls_version_names[v->max]);
}

static bool is_send(const struct dialogue_step *step)
{
	return step->send.value != NULL || step->send.secret != NULL;
}

void dialogue_step_check(const void *object, const char *path, struct problems *problems)
{
	const struct dialogue_step *step = object;
	int n = is_send(step) + (step->expect != NULL) + (step->expect_regex != NULL) +
		step->starttls;

	if (n != 1)
		problems_add_at(problems, path, "",
			"a step has %s; accepted: one of expect, expect_regex, send or starttls",
			n == 0 ? "nothing to do" : "several things to do");
}

/* The step of the dialogue that begins TLS; -1 when there is none. */
static int starttls_step(const struct monitor *m)
{
	const struct dialogue_step *steps = m->request->dialogue.item;

	for (size_t i = 0; i < m->request->dialogue.n; i++)
		if (steps[i].starttls)
			return (int)i;
	return -1;
}

bool monitor_uses_tls(const struct monitor *m)
{
	switch (check_traits(m->type)->tls) {
	case TLS_NEVER:
		break;
	case TLS_WHEN_ASKED:
		return m->request->tls || m->request->starttls >= 0 || starttls_step(m) >= 0 ||
		       (m->type == CHECK_DNS && m->request->transport >= TRANSPORT_TLS);
	case TLS_BY_SCHEME:
		return url_is_https(m->target);
	case TLS_ALWAYS:
		return true;
	}
	return false;
}

bool monitor_may_see_certificate(const struct monitor *m)
{
	return monitor_uses_tls(m) || m->type == CHECK_REDIRECT || m->type == CHECK_JOURNEY ||
	       (m->type == CHECK_HTTP && m->expect->follow > 0);
}

json_t *monitor_unused_tls_options(const struct monitor *m)
{
	return monitor_uses_tls(m) ? NULL : schema_marked_values(&monitor_schema, m, FIELD_OF_TLS);
}

static void check_tls_starts_once(
	const struct monitor *m, const char *path, struct problems *problems)
{
	const struct dialogue_step *steps = m->request->dialogue.item;
	bool tls = m->request->tls || m->request->starttls >= 0;
	int first = -1;

	if (m->request->tls && m->request->starttls >= 0)
		problems_add_at(problems, path, "request.starttls",
			"TLS has begun already with request.tls; accepted: only one of the two");
	for (size_t i = 0; i < m->request->dialogue.n; i++) {
		char name[64];

		if (!steps[i].starttls)
			continue;
		snprintf(name, sizeof(name), "request.dialogue[%zu].starttls", i);
		if (tls || first >= 0)
			problems_add_at(problems, path, name,
				"TLS has begun already with %s; accepted: once",
				first >= 0        ? "an earlier step"
				: m->request->tls ? "request.tls"
						  : "request.starttls");
		first = (int)i;
	}
}

/* Reports options that would have no effect in this check. */
static void check_unused_tls_options(
	const struct monitor *m, const char *path, struct problems *problems)
{
	json_t *unused = monitor_unused_tls_options(m), *value;
	const char *name;

	json_object_foreach (unused, name, value)
		problems_add_at(problems, path, name,
			"there is no TLS; accepted with request.tls%s",
			m->type == CHECK_GRPC
				? ""
				: ", request.starttls or a starttls step of the dialogue");
	json_decref(unused);
	if (m->expect->port == PORT_CLOSED && (monitor_uses_tls(m) || m->request->dialogue.n > 0))
		problems_add_at(problems, path, "expect.port",
			"'closed' cannot be combined with TLS or a dialogue; accepted: open, or "
			"no TLS and no dialogue");
}

void connection_check(const struct monitor *m, const char *path, struct problems *problems)
{
	check_tls_starts_once(m, path, problems);
	check_unused_tls_options(m, path, problems);
}

/* ---- datagrams */

/* Whether TEXT has a C1 control character or U+00FF. YAML turns "\xff" in double quotes into
 * such a character, which would be sent as two other bytes. */
static bool has_misquoted_byte(const char *text)
{
	uint32_t c;

	for (; *text != '\0'; text += utf8_decode(text, &c))
		if (utf8_decode(text, &c) > 0 && ((c >= 0x80 && c < 0xa0) || c == 0xff))
			return true;
	return false;
}

void datagram_check(const struct monitor *m, const char *path, struct problems *problems)
{
	const char *send = m->request->send.value,
		   *unknown = send != NULL ? escape_unknown(send) : NULL;

	if (unknown != NULL)
		problems_add_at(problems, path, "request.send",
			"'%.2s' is not an escape sequence; accepted: \\xHH for a byte, \\r, \\n, "
			"\\t, \\0, and \\\\ for a backslash",
			unknown);
	else if (send != NULL && has_misquoted_byte(send))
		problems_add_at(problems, path, "request.send",
			"has a character such as U+00FF; a byte is written in single quotes: "
			"'\\xff'");
}
