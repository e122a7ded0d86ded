// SPDX-License-Identifier: MIT
#include "proto/monitor/monitor_warnings.h"

#include "proto/base/url.h"
#include "proto/monitor/domain.h"
#include "proto/monitor/host_list.h"
#include "proto/monitor/login_services.h"
#include "proto/monitor/monitor_internal.h"
#include "quorate/duration.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

/* Such a body fits into one packet with the headers, so no response can precede it. */
#define SMALL_BODY_BYTES 1000

static void warn_of_family(const struct monitor *m, const char *path, struct problems *warnings)
{
	char host[MONITOR_HOST_SIZE];
	int port;

	monitor_destination(m, host, &port);
	int family = (int)address_family_of(host);
	if (family != FAMILY_AUTO && m->request->family > FAMILY_AUTO &&
		m->request->family != family)
		problems_add_at(warnings, path, "request.family",
			"%.60s is not an address of the family '%s', so every check fails", host,
			address_family_names[m->request->family]);
}

static void warn_of_url(const struct monitor *m, const char *path, struct problems *warnings)
{
	const struct request *r = m->request;
	char host[MONITOR_HOST_SIZE];
	int port;

	monitor_named_host(m, host, &port);
	if (url_scheme_is(m->target, "http") && port == 443)
		problems_add_at(warnings, path, "target",
			"port 443 normally expects TLS; begin the target with https://");
	for (size_t i = 0; i < r->headers.n; i++)
		if (strcasecmp(r->headers.item[i].name, "Host") == 0 && url_is_https(m->target) &&
			r->verify && address_family_of(host) != FAMILY_AUTO)
			problems_add_at(warnings, path, "request.headers",
				"the Host header does not change the name in the TLS handshake, or the name that the certificate must have; put the name into the target, and the address into request.connect_to");
}

/* A check that loses all packets is down, so a threshold has to be reached with fewer. */
static void warn_of_loss(const struct monitor *m, const char *path, struct problems *warnings)
{
	const struct threshold_percent *t = &m->expect->loss;
	double lowest = t->warning >= 0 ? t->warning : t->critical;
	double packets = (double)m->request->packets;

	if (lowest >= 0 && (m->request->packets == 1 || lowest > 100 * (packets - 1) / packets))
		problems_add_at(warnings, path, "expect.loss",
			"is reached only when all packets are lost, which is down; raise request.packets");
}

static void warn_of_early(const struct monitor *m, const char *path, struct problems *warnings)
{
	int64_t every_ms;

	if (m->expect->early_ms != UNSET && duration_parse(m->target, &every_ms) == 0)
		problems_add_at(warnings, path, "expect.early",
			"has no effect, because the schedule is a duration, which accepts a report at any time");
}

/* Whether a step with this URL may request the path or query of the target, which are REST. */
static bool step_uses_path(const char *url, const char *rest)
{
	if (url == NULL || (*url != '/' && !url_has_scheme(url)))
		return true;
	return strcmp(url_split(url).path.at, rest) == 0;
}

/* A journey requests its target only in steps without a URL of their own. */
static void warn_of_unused_path(
	const struct monitor *m, const char *path, struct problems *warnings)
{
	const struct journey_step *steps = m->steps.item;
	const char *rest = url_split(m->target).path.at;

	if (*rest == '\0' || strcmp(rest, "/") == 0)
		return;
	for (size_t i = 0; i < m->steps.n; i++)
		if (step_uses_path(steps[i].url, rest))
			return;
	problems_add_at(warnings, path, "target",
		"its path and query are never requested, because every step has another URL; add a step without url");
}

/* Unlike the datagram of a udp monitor, the strings of a dialogue have no escapes of their own. */
static bool has_escaped_line_end(const char *text)
{
	return text != NULL && strpbrk(text, "\r\n") == NULL &&
	       (strstr(text, "\\r") != NULL || strstr(text, "\\n") != NULL);
}

void monitor_warn_of_dialogue(const struct monitor *m, const char *path, struct problems *warnings)
{
	const struct dialogue_step *steps = m->request->dialogue.item;
	char at[64];

	for (size_t i = 0; i < m->request->dialogue.n; i++) {
		bool sends =
			steps[i].send.secret == NULL && has_escaped_line_end(steps[i].send.value);
		if (!sends && !has_escaped_line_end(steps[i].expect))
			continue;
		snprintf(at, sizeof(at), "request.dialogue[%zu].%s", i, sends ? "send" : "expect");
		problems_add_at(warnings, path, at,
			"has a backslash and a letter, not a line break; in YAML, write the string in double quotes");
	}
}

static bool may_log_in(const struct request *r)
{
	const struct dialogue_step *steps = r->dialogue.item;

	for (size_t i = 0; i < r->dialogue.n; i++)
		if (steps[i].send.value != NULL || steps[i].send.secret != NULL)
			return true;
	return false;
}

/* Only a plain port check can be hidden from a service that counts connections without a login. */
static void warn_of_ban(const struct monitor *m, const char *path, struct problems *warnings)
{
	const struct request *r = m->request;

	if (m->type == CHECK_TCP && !r->tls && r->starttls < 0 && r->dialogue.n == 0)
		return;
	enum login_service service = login_service_of_monitor(m);
	if (r->starttls == STARTTLS_MYSQL)
		problems_add_at(warnings, path, "request.starttls",
			"each check is a denied login; if MySQL has the plugin connection_control, set connection_control_max_connection_delay to 1000, or the checks use up its connections");
	else if (service == LOGIN_SERVICE_MYSQL)
		problems_add_at(warnings, path, "target",
			"MySQL and MariaDB block the probe's address after max_connect_errors such checks; use plain tcp or request.starttls: mysql, or run the server with skip_name_resolve");
	else if (service == LOGIN_SERVICE_SSH)
		problems_add_at(warnings, path, "target",
			"fail2ban's modes ddos and aggressive ban the probe for such checks of SSH; add the probes to ignoreip, or use plain tcp, which misses a frozen server");
	else if (service == LOGIN_SERVICE_VNC)
		problems_add_at(warnings, path, "target",
			"TigerVNC blocks the probe's address after five such checks; set UseBlacklist=0, which permits password guessing, or use plain tcp, which misses a frozen server");
	else if ((service == LOGIN_SERVICE_IMAP || service == LOGIN_SERVICE_POP3) && !may_log_in(r))
		problems_add_at(warnings, path, "target",
			"if the server is Dovecot, fail2ban's mode aggressive bans the probe for checks without a login; in that mode, add the probes to ignoreip");
}

static void note_secret(void *arg, const struct credential_place *at)
{
	*(bool *)arg |= at->secret != NULL;
}

static bool uses_secrets(const struct monitor *m)
{
	bool any = false;

	monitor_each_credential(m, "", note_secret, &any);
	return any;
}

const char *monitor_second_opinion_obstacle(const struct monitor *m)
{
	if (m->quorum.rounds == 0)
		return "quorum.rounds is 0, which allows no extra checks";
	return uses_secrets(m) ? "secrets are sent only to probes with a seat" : NULL;
}

/* This is no error, so that the option can be a default for monitors of all kinds. */
static void warn_of_second_opinion(
	const struct monitor *m, const char *path, struct problems *warnings)
{
	if (m->quorum.rounds == 0)
		problems_add_at(warnings, path, "quorum.second_opinion",
			"has no effect, because quorum.rounds is 0, which allows no extra checks; set it to false here");
	else if (uses_secrets(m))
		problems_add_at(warnings, path, "quorum.second_opinion",
			"has no effect, because secrets are sent only to probes with a seat; set it to false here");
}

/* The size of a secret is not known here. */
static bool may_be_large(const struct credential *body)
{
	return body->secret || (body->value && strlen(body->value) > SMALL_BODY_BYTES);
}

/* Approximate: it omits escapes, and the values of secrets and variables. */
static size_t fields_size_bytes(const struct journey_step *step)
{
	size_t size_bytes = step->json ? strlen(step->json) : 0;

	for (size_t i = 0; i < step->form.n; i++) {
		const struct pair *field = &step->form.item[i];
		size_bytes += strlen(field->name) + (field->value ? strlen(field->value) : 0);
	}
	return size_bytes;
}

static bool may_send_large_body(const struct monitor *m)
{
	const struct journey_step *steps = m->steps.item;

	for (size_t i = 0; i < m->steps.n; i++)
		if (may_be_large(&steps[i].body) || fields_size_bytes(&steps[i]) > SMALL_BODY_BYTES)
			return true;
	return may_be_large(&m->request->body);
}

void monitor_warn_of_new(const struct monitor *m, const char *path, struct problems *warnings)
{
	if (m->request->http_version > HTTP_ANY || m->expect->http_version > HTTP_ANY)
		return;
	if (may_send_large_body(m) && url_is_https(m->target) && !monitor_may_repeat_request(m))
		problems_add_at(warnings, path, "request.http_version",
			"if the server responds before it reads a large body, a check over HTTP/2 can fail with libcurl 7.88 (Debian 12); 1.1 avoids that");
}

void monitor_warn_of_check(const struct monitor *m, const char *path, struct problems *warnings)
{
	struct one_host room;

	if (m->target == NULL)
		return;
	for (int i = 0; i < monitor_count_hosts(m); i++)
		warn_of_family(monitor_at_host(m, i, &room), path, warnings);
	if (check_traits(m->type)->target == TARGET_URL)
		warn_of_url(m, path, warnings);
	if (m->quorum.second_opinion == OPTION_TRUE)
		warn_of_second_opinion(m, path, warnings);
	if (m->type == CHECK_TCP)
		monitor_warn_of_dialogue(m, path, warnings);
	if (m->type == CHECK_TCP || m->type == CHECK_TLS)
		warn_of_ban(m, path, warnings);
	if (m->type == CHECK_PING)
		warn_of_loss(m, path, warnings);
	if (m->type == CHECK_HEARTBEAT)
		warn_of_early(m, path, warnings);
	if (m->type == CHECK_JOURNEY)
		warn_of_unused_path(m, path, warnings);
	if (m->type == CHECK_REGISTRATION)
		domain_warn(m, path, warnings);
}
