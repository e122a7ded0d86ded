// SPDX-License-Identifier: MIT
/* Rules about redirects that hold for the monitors of every system, and for each step of a
 * journey. */
#include "cli/import/import_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/monitor/domain.h"
#include "quorate/monitor.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ---- whether redirects are followed */

static void add_statuses(struct status_set *set, const json_t *value)
{
	const json_t *item;
	size_t i;

	json_array_foreach (value, i, item)
		add_statuses(set, item);
	if (json_is_string(value) || json_is_integer(value)) {
		char *text = value_words(value);
		(void)status_set_add(set, text); /* the schema reports an invalid one later */
		free(text);
	}
}

/* Whether STATUSES, the value of expect.status, accepts a redirect and nothing outside of 3xx. */
static bool accepts_only_redirects(const json_t *statuses)
{
	static const int followed[] = {301, 302, 303, 307, 308};
	struct status_set set = {0};
	bool redirect = false, other = false;

	add_statuses(&set, statuses);
	for (int status = STATUS_MIN; status <= STATUS_MAX; status++)
		other |= status / 100 != 3 && status_set_has(&set, status);
	for (size_t i = 0; i < ARRAY_LEN(followed); i++)
		redirect |= status_set_has(&set, followed[i]);
	free(set.bit);
	return redirect && !other;
}

void import_finalize_redirects(struct import *im)
{
	if (!import_get(im, "expect.follow"))
		return;
	if (accepts_only_redirects(import_get(im, "expect.status"))) {
		import_withdraw(im, "redirects", "expect.follow",
			"redirects are not followed: only the status of a redirect is accepted, and "
			"the last response never has one");
	} else if (im->format->redirects != REDIRECTS_UNKNOWN &&
		   !import_get(im, "expect.allow_downgrade")) {
		import_set(im, "expect.allow_downgrade", json_true());
		import_report_field(im, IMPORT_MAPPED, "redirects", "expect.allow_downgrade",
			"a redirect from https to http is followed, too. Without this line it is a "
			"failure");
	}
}

/* ---- which hosts get credentials after a redirect */

/* What the requests of a monitor send, and whether any of them follows redirects. */
struct sent {
	bool follows;
	bool login; /* what HTTP clients withhold from other hosts */
	bool other; /* what quorate withholds, although those clients send it everywhere */
};

static void note_headers(struct sent *sent, json_t *headers)
{
	const char *name;
	json_t *value;

	json_object_foreach (headers, name, value)
		if (strcasecmp(name, "Authorization") == 0 || strcasecmp(name, "Cookie") == 0)
			sent->login = true;
		else
			sent->other |= !import_is_plain_header(name);
}

static struct sent sent_by_monitor(const struct import *im)
{
	struct sent sent = {
		.follows = import_get(im, "expect.follow") != NULL,
		.login = import_get(im, "request.auth") != NULL,
		.other = import_get(im, "request.client_certificate") != NULL,
	};
	json_t *step;
	size_t i;

	note_headers(&sent, import_get(im, "request.headers"));
	json_array_foreach (import_get(im, "steps"), i, step) {
		sent.follows |= json_integer_value(value_at(step, "expect.follow")) > 0;
		note_headers(&sent, json_object_get(step, "headers"));
	}
	return sent;
}

/*
 * The host to which HOST usually redirects: "www.example.com" for "example.com", and the reverse.
 * NULL if there is none, or if the other system would not send it everything in SENT. The caller
 * frees it.
 */
static char *usual_redirect(const char *host, enum import_redirects rule, struct sent sent)
{
	const char *domain = domain_registrable(host);

	if (!domain || rule == REDIRECTS_UNKNOWN)
		return NULL;
	if (domain == host)
		return !sent.login || rule == REDIRECTS_LOGIN_TO_SUBDOMAINS
			       ? mem_printf("www.%s", host)
			       : NULL;
	return domain == host + strlen("www.") && strncmp(host, "www.", strlen("www.")) == 0 &&
			       !sent.login
		       ? mem_strdup(domain)
		       : NULL;
}

void import_credential_host(struct import *im, const char *host)
{
	const json_t *named;
	size_t i;

	json_array_foreach (import_get(im, "request.credential_hosts"), i, named)
		if (strcmp(json_string_value(named), host) == 0)
			return;
	import_append(im, "request.credential_hosts", json_string(host));
}

void import_finalize_credential_hosts(struct import *im)
{
	struct sent sent = sent_by_monitor(im);
	char host[URL_HOST_SIZE], name[DOMAIN_SIZE];

	if (!sent.follows || !(sent.login || sent.other))
		return;
	url_host(value_text(im->monitor, import_get(im, "steps") ? "journey" : "http", ""), host);
	char *usual = strlen(host) < DOMAIN_SIZE && domain_normalize(host, name)
			      ? usual_redirect(name, im->format->redirects, sent)
			      : NULL;
	if (usual)
		import_credential_host(im, usual);
	import_report_field(im, IMPORT_APPROXIMATED, "redirects", "request.credential_hosts",
		"after a redirect, only the target's origin and the hosts in this list get headers "
		"and credentials. Add any other host that needs them");
	free(usual);
}
