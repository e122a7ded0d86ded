// SPDX-License-Identifier: MIT
/*
 * The targets of monitors, by their form (enum target_form): whether one is well written, and the host
 * and port that it names. Which addresses may be contacted is the probe's policy, not decided here.
 * Spellings of addresses that resolvers and URL parsers read differently (0x7f.1, 2130706433, 127.1)
 * are refused as host names: their last label is a number.
 */
#include "proto/base/calendar_event.h"
#include "proto/base/cron.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/monitor/host_name.h"
#include "proto/monitor/monitor_internal.h"
#include "quorate/duration.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define HOST_MAX_BYTES  253 /* RFC 1035, section 2.3.4, as text */
#define LABEL_MAX_BYTES 63
#define PORT_MAX_DIGITS 5

static bool is_address(int family, const char *text, size_t n)
{
	char copy[INET6_ADDRSTRLEN];
	unsigned char address[16];

	if (n == 0 || n >= sizeof(copy))
		return false;
	memcpy(copy, text, n);
	copy[n] = '\0';
	return inet_pton(family, copy, address) == 1;
}

static bool is_label(const char *s, size_t n)
{
	if (n == 0 || n > LABEL_MAX_BYTES || s[0] == '-' || s[n - 1] == '-')
		return false;
	for (size_t i = 0; i < n; i++)
		if (!isalnum((unsigned char)s[i]) && s[i] != '-' && s[i] != '_')
			return false;
	return true;
}

/* "17", "0x7f": what inet_aton() would take as a part of an address. */
static bool is_number(const char *s, size_t n)
{
	size_t i = 0;

	if (n > 1 && s[0] == '0' && (s[1] == 'x' || s[1] == 'X')) {
		for (i = 2; i < n && isxdigit((unsigned char)s[i]); i++)
			;
		return i == n;
	}
	for (; i < n && isdigit((unsigned char)s[i]); i++)
		;
	return i == n;
}

static bool is_ascii_name(const char *s, size_t n)
{
	const char *label = s, *end;

	if (n > 0 && s[n - 1] == '.') /* fully qualified */
		n--;
	if (n == 0 || n > HOST_MAX_BYTES)
		return false;
	for (end = s + n;;) {
		const char *dot = memchr(label, '.', (size_t)(end - label));
		size_t length = (size_t)((dot == NULL ? end : dot) - label);

		if (!is_label(label, length))
			return false;
		if (dot == NULL)
			return !is_number(label, length);
		label = dot + 1;
	}
}

static bool is_name(const char *s, size_t n)
{
	if (!host_name_is_international(s, n))
		return is_ascii_name(s, n);
	char *ascii = host_name_to_ascii(s, n);
	bool is = ascii != NULL && is_ascii_name(ascii, strlen(ascii));
	free(ascii);
	return is;
}

static bool is_host(const char *s, size_t n)
{
	return is_address(AF_INET, s, n) || is_name(s, n);
}

static const char *host_port_problem(const struct url *url, bool port_needed)
{
	const struct url_part all = url->host_port, host = url->host;

	if (all.n == 0 || *all.at == ':')
		return "has no host";
	if (*all.at == '[') {
		const char *bracket = memchr(all.at, ']', all.n);

		if (bracket == NULL ||
			!is_address(AF_INET6, all.at + 1, (size_t)(bracket - all.at - 1)))
			return "has no valid IPv6 address between [ and ]";
		if (host.at == all.at)
			return "has something other than a port after ]";
	} else if (memchr(host.at, ':', host.n) != NULL) {
		return "has an IPv6 address without [ ]";
	} else if (!is_host(host.at, host.n)) {
		return "has no valid host name or address";
	}
	if (url->port.at == NULL)
		return port_needed ? "has no port" : NULL;
	return url->port.n <= PORT_MAX_DIGITS && url_port(url, 0) != -1 ? NULL
									: "has no valid port";
}

/* Names the part of a URL that a target of a host, or of a host and a port, cannot have. */
static const char *surplus_problem(const struct url *url)
{
	if (url->scheme.at != NULL)
		return "has a scheme, which this type does not take";
	if (url->user.at != NULL)
		return "has a user or password before @, which this type does not take";
	return *url->path.at != '\0'
		       ? "has a path, query or fragment, which this type does not take"
		       : NULL;
}

/* TEXT is "host", "host:port", "[v6]" or "[v6]:port". */
static const char *endpoint_problem(const char *text, bool port_needed)
{
	const struct url url = url_split(text);
	const char *why = surplus_problem(&url);

	return why != NULL ? why : host_port_problem(&url, port_needed);
}

static const char *host_problem(const char *text)
{
	const struct url url = url_split(text);
	const char *why = surplus_problem(&url);
	size_t n = strlen(text);

	if (why != NULL || is_host(text, n) || is_address(AF_INET6, text, n))
		return why;
	return "is not a host name or address";
}

static const char *url_problem(const char *text)
{
	const struct url url = url_split(text);

	if (!url_is_http(text))
		return "does not begin with http:// or https://";
	if (strlen(text) > URL_MAX_BYTES)
		return "is too long";
	for (const unsigned char *c = (const unsigned char *)text; *c != '\0'; c++)
		if (*c <= ' ' || *c == 0x7f || *c == '\\')
			return "contains a space, a control character or a backslash";
	if (url.fragment.at != NULL)
		return "has a #fragment, which is never sent to a server";
	if (url.user.at != NULL)
		return "has a user or password before @: use the header Authorization instead";
	return host_port_problem(&url, false);
}

/* A name to ask for: also "_dmarc.example.com", "*.example.com", "0/25.2.0.192.in-addr.arpa" and the
 * root. Escapes are not needed for what people watch. */
static bool is_dns_name(const char *s, size_t n)
{
	if (n == 1 && *s == '.')
		return true;
	if (n > 0 && s[n - 1] == '.')
		n--;
	if (n == 0 || n > HOST_MAX_BYTES)
		return false;
	for (size_t i = 0, label = 0; i <= n; i++) {
		if (i < n && s[i] != '.') {
			if (s[i] <= ' ' || s[i] >= 0x7f || strchr("\\\"@:;()$", s[i]) != NULL)
				return false;
			label++;
			continue;
		}
		if (label == 0 || label > LABEL_MAX_BYTES)
			return false;
		label = 0;
	}
	return true;
}

static const char *dns_problem(const char *target)
{
	size_t n = strlen(target);

	if (is_address(AF_INET6, target, n)) /* for PTR */
		return NULL;
	char *ascii = host_name_to_ascii(target, n);
	bool is = ascii != NULL && is_dns_name(ascii, strlen(ascii));
	free(ascii);
	return is ? NULL : "is not a DNS name";
}

/* Decides whose error is reported: a calendar event has four words at most. */
static bool resembles_cron(const char *target)
{
	int words = 0;

	for (const char *at = target; *(at += strspn(at, " \t")); at += strcspn(at, " \t"))
		words++;
	return target[0] == '@' || words > 4;
}

static const char *schedule_problem(const char *target)
{
	const char *why;
	struct calendar_event event;
	struct cron cron;
	int64_t ms;

	if (duration_parse(target, &ms) == 0)
		return ms >= INTERVAL_MIN_MS && ms <= SCHEDULE_MAX_MS
			       ? NULL
			       : "is not between 1s and 366d";
	if (resembles_cron(target))
		return cron_parse(target, &cron, &why) == 0 ? NULL : why;
	return calendar_event_parse(target, &event, &why) == 0 ? NULL : why;
}

bool program_name_is(const char *name)
{
	size_t n = strlen(name);

	return n >= 1 && n <= PROGRAM_NAME_MAX_BYTES && isalnum((unsigned char)name[0]) &&
	       strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-") ==
		       n;
}

const char *target_problem(enum target_form form, int default_port, const char *target)
{
	switch (form) {
	case TARGET_HOST:
		return host_problem(target);
	case TARGET_HOST_PORT:
		return endpoint_problem(target, default_port == 0);
	case TARGET_URL:
		return url_problem(target);
	case TARGET_NAME:
		return dns_problem(target);
	case TARGET_SCHEDULE:
		return schedule_problem(target);
	case TARGET_PROGRAM:
		return program_name_is(target) ? NULL : "is not a program name";
	case TARGET_ANY: /* the wrong type is told already */
		break;
	}
	return NULL;
}

int url_check(const void *value, const char **why)
{
	*why = "an absolute http:// or https:// URL without user, password, #fragment or spaces";
	return url_problem(*(char *const *)value) == NULL ? 0 : -1;
}

enum address_family address_family_of(const char *text)
{
	size_t n = strlen(text);

	if (n > 2 && text[0] == '[' && text[n - 1] == ']')
		return is_address(AF_INET6, text + 1, n - 2) ? FAMILY_IPV6 : FAMILY_AUTO;
	if (is_address(AF_INET, text, n))
		return FAMILY_IPV4;
	return is_address(AF_INET6, text, n) ? FAMILY_IPV6 : FAMILY_AUTO;
}

int source_check(const void *value, const char **why)
{
	const char *text = *(char *const *)value;

	*why = "an IPv4 or IPv6 address, for example 192.0.2.10";
	return *text != '[' && address_family_of(text) != FAMILY_AUTO ? 0 : -1;
}

enum address_family monitor_family(const struct monitor *m)
{
	if (m->request->family > FAMILY_AUTO)
		return (enum address_family)m->request->family;
	return m->request->source != NULL ? address_family_of(m->request->source) : FAMILY_AUTO;
}

int host_check(const void *value, const char **why)
{
	const char *host = *(char *const *)value;

	*why = "a host name, for example www.example.com";
	return is_name(host, strlen(host)) ? 0 : -1;
}

int target_host_check(const void *value, const char **why)
{
	*why = "a host name or an IPv4 or IPv6 address, for example db.example.com";
	return target_problem(TARGET_HOST, 0, *(char *const *)value) == NULL ? 0 : -1;
}

int server_check(const void *value, const char **why)
{
	const char *server = *(char *const *)value;

	*why = "host, host:port or [IPv6 address]:port of a name server, for example "
	       "ns1.example.net";
	if (url_is_https(server))
		return url_check(value, why);
	return is_address(AF_INET6, server, strlen(server)) ||
			       endpoint_problem(server, false) == NULL
		       ? 0
		       : -1;
}

/* TEXT is a URL, "host:port" or a host. *PORT stays if neither TEXT nor its scheme has a port. */
static void split(const char *text, char host[MONITOR_HOST_SIZE], int *port)
{
	const struct url url = url_split(text);

	snprintf(host, MONITOR_HOST_SIZE, "%.*s", URL_PART(url.host));
	*port = url_port(&url, *port);
}

void monitor_named_host(const struct monitor *m, char host[MONITOR_HOST_SIZE], int *port)
{
	const struct check_traits *traits = check_traits(m->type);

	*port = traits->default_port;
	host[0] = '\0';
	switch (traits->target) {
	case TARGET_HOST:
	case TARGET_HOST_PORT:
	case TARGET_URL:
	case TARGET_ANY:
		split(m->target, host, port);
		break;
	case TARGET_NAME:
		if (monitor_uses_tls(m) && m->type == CHECK_DNS)
			*port = m->request->transport == TRANSPORT_TLS ? 853 : 443;
		if (m->request->server != NULL)
			split(m->request->server, host, port);
		else
			*port = 0;
		break;
	case TARGET_PROGRAM:
		snprintf(host, MONITOR_HOST_SIZE, "%s",
			m->request->host != NULL ? m->request->host : "");
		break;
	case TARGET_SCHEDULE: /* nothing is contacted */
		break;
	}
}

void monitor_destination(const struct monitor *m, char host[MONITOR_HOST_SIZE], int *port)
{
	const char *instead = m->request->connect_to;

	if (instead == NULL) {
		monitor_named_host(m, host, port);
		return;
	}
	*port = 0;
	split(instead, host, port);
}

/* ---- international names */

/* *TEXT is "host", "host:port", a URL, or NULL. */
static void host_to_ascii(char **text)
{
	if (*text == NULL)
		return;
	const struct url_part host = url_split(*text).host;
	char *ascii = host_name_is_international(host.at, host.n)
			      ? host_name_to_ascii(host.at, host.n)
			      : NULL;

	if (ascii == NULL)
		return;
	char *whole =
		mem_printf("%.*s%s%s", (int)(host.at - *text), *text, ascii, host.at + host.n);
	free(*text);
	*text = whole;
	free(ascii);
}

void monitor_hosts_to_ascii(struct monitor *m)
{
	struct expected_hop *hops = m->expect->hops.item;

	host_to_ascii(&m->target);
	host_to_ascii(&m->request->host);
	host_to_ascii(&m->request->connect_to);
	host_to_ascii(&m->request->server);
	host_to_ascii(&m->request->server_name);
	host_to_ascii(&m->expect->final_url);
	for (size_t i = 0; i < m->expect->hops.n; i++)
		host_to_ascii(&hops[i].location);
	for (size_t i = 0; i < m->request->credential_hosts.n; i++)
		host_to_ascii(&m->request->credential_hosts.item[i]);
	for (size_t i = 0; i < m->request->other_hosts.n; i++)
		host_to_ascii(&m->request->other_hosts.item[i]);
	for (size_t i = 0; i < m->expect->foreign_hosts.n; i++)
		host_to_ascii(&m->expect->foreign_hosts.item[i]);
}
