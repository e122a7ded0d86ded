// SPDX-License-Identifier: MIT
/* Types and targets by the names that they have elsewhere: "icmp", "mx", "tcp://db:5432", "ping https://…". */
#include "proto/options/habits_internal.h"

#include "proto/base/nearest.h"
#include "proto/base/mem.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ---- types */

static const struct {
	const char *typed;
	int kind;
	const char *option; /* that it stands for, besides; NULL: none */
} names[] = {
	{"icmp", CHECK_PING, NULL},
	{"fping", CHECK_PING, NULL},
	{"ping4", CHECK_PING, "--family=ipv4"},
	{"ping6", CHECK_PING, "--family=ipv6"},
	{"port", CHECK_TCP, NULL},
	{"telnet", CHECK_TCP, NULL},
	{"tcp_connect", CHECK_TCP, NULL},
	{"https", CHECK_HTTP, NULL},
	{"url", CHECK_HTTP, NULL},
	{"curl", CHECK_HTTP, NULL},
	{"http_2xx", CHECK_HTTP, "--status=2xx"},
	{"redirects", CHECK_REDIRECT, NULL},
	{"ssl", CHECK_TLS, NULL},
	{"cert", CHECK_TLS, NULL},
	{"certificate", CHECK_TLS, NULL},
	{"ws", CHECK_WEBSOCKET, NULL},
	{"wss", CHECK_WEBSOCKET, NULL},
	{"dig", CHECK_DNS, NULL},
	{"nslookup", CHECK_DNS, NULL},
	{"host", CHECK_DNS, NULL},
};

static int find_record(const char *word)
{
	for (int i = 0; i < RECORD_COUNT; i++)
		if (strcasecmp(word, dns_record_names[i]) == 0)
			return i;
	return -1;
}

int habits_find_kind(const char *word)
{
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (strcasecmp(word, names[i].typed) == 0)
			return names[i].kind;
	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++)
		if (strcasecmp(word, check_kind_names[kind]) == 0)
			return kind;
	return find_record(word) != -1 ? CHECK_DNS : -1;
}

int habits_take_kind(struct habits *h, const char *word)
{
	int kind = habits_find_kind(word), record = find_record(word);

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (strcasecmp(word, names[i].typed) == 0 && names[i].option != NULL)
			habits_add(&h->options, mem_strdup(names[i].option));
	if (kind == CHECK_DNS && record != -1)
		habits_add(&h->options, mem_printf("--record=%s", dns_record_names[record]));
	if (strcasecmp(word, "https") == 0)
		h->wants_https = true;
	return kind;
}

/* ---- schemes */

/* "tcp" of "tcp://db:5432" into SCHEME; returns what stands behind, or NULL. */
static const char *split_scheme(const char *target, char scheme[32])
{
	const char *end = strstr(target, "://");

	if (end == NULL || end == target || end - target >= 32)
		return NULL;
	snprintf(scheme, 32, "%.*s", (int)(end - target), target);
	return end + 3;
}

int habits_scheme_kind(const char *target)
{
	char scheme[32];

	if (split_scheme(target, scheme) == NULL || strcasecmp(scheme, "http") == 0 ||
		strcasecmp(scheme, "https") == 0)
		return -1;
	return habits_find_kind(scheme);
}

/* "htps://host/", "https:/host", "//host/", "host/path": what WORD should be, or NULL. */
static char *mend_url(const char *word)
{
	static const char *const schemes[] = {"http", "https"};
	char scheme[32];
	const char *rest = split_scheme(word, scheme), *near;

	if (rest != NULL) {
		near = nearest_name(scheme, schemes, ARRAY_LEN(schemes));
		return near != NULL && strcasecmp(near, scheme) != 0
			       ? mem_printf("%s://%s", near, rest)
			       : NULL;
	}
	near = strncasecmp(word, "https", 5) == 0 ? "https" : "http";
	rest = word + strlen(near);
	if (strncasecmp(word, near, strlen(near)) == 0 && (*rest == ':' || *rest == '/'))
		return mem_printf("%s://%s", near, rest + strspn(rest, ":/"));
	rest = word + strspn(word, "/");
	return strchr(rest, '/') != NULL ? mem_printf("https://%s", rest) : NULL;
}

static int refuse_url(struct habits *h, const char *word)
{
	char *mended = mend_url(word);

	if (mended == NULL)
		return 0;
	(void)habits_fail(h, "'%.120s' is no URL; did you mean '%.120s'?", word, mended);
	free(mended);
	return -1;
}

/* ---- targets */

/* Services by name, without /etc/services, which small systems do not have. */
static const struct {
	const char *name;
	int port;
} services[] = {
	{"http", 80},
	{"https", 443},
	{"smtp", 25},
	{"submission", 587},
	{"smtps", 465},
	{"lmtp", 24},
	{"imap", 143},
	{"imaps", 993},
	{"pop3", 110},
	{"pop3s", 995},
	{"sieve", 4190},
	{"ftp", 21},
	{"ssh", 22},
	{"nntp", 119},
	{"ldap", 389},
	{"ldaps", 636},
	{"xmpp", 5222},
	{"xmpp-server", 5269},
	{"mysql", 3306},
	{"postgres", 5432},
	{"postgresql", 5432},
	{"redis", 6379},
	{"rdp", 3389},
};

/* 0: nobody knows it. */
static int port_of(const char *service)
{
	for (size_t i = 0; i < ARRAY_LEN(services); i++)
		if (strcasecmp(service, services[i].name) == 0)
			return services[i].port;
	return 0;
}

/* "smtp mail.example.com": one of the types looks at what speaks it. */
static int refuse_service(struct habits *h, const char *word, const char *host)
{
	int port = port_of(word);

	if (port == 0)
		return 0;
	for (int i = 0; i < STARTTLS_COUNT; i++)
		if (strcasecmp(word, starttls_names[i]) == 0)
			(void)habits_fail(h,
				"'%s' is no type of check; accepted: tcp %.100s:%d, or tls "
				"%.100s:%d --starttls %s",
				word, host, port, host, port, starttls_names[i]);
	(void)habits_fail(h, "'%s' is no type of check; accepted: tcp %.100s:%d", word, host, port);
	return -1;
}

int habits_refuse_word(struct habits *h, size_t at)
{
	const char *word = h->operands.item[at];

	if (refuse_url(h, word) == -1)
		return -1;
	return at + 1 < h->operands.n ? refuse_service(h, word, h->operands.item[at + 1]) : 0;
}

/* Where the port of HOST begins, at its colon; its end: there is none. */
static size_t port_at(const char *host)
{
	const char *bracket = strrchr(host, ']'), *colon = strrchr(host, ':');

	if (colon == NULL || (bracket != NULL && colon < bracket) ||
		(bracket == NULL && strchr(host, ':') != colon)) /* an IPv6 address */
		return strlen(host);
	return (size_t)(colon - host);
}

/* "host:https", or a host from a URL whose scheme has a port. */
static char *fix_host_port(const char *host, const char *scheme)
{
	size_t at = port_at(host);
	int port = 0;

	if (host[at] == '\0')
		port = port_of(scheme);
	else if (!isdigit((unsigned char)host[at + 1]))
		port = port_of(host + at + 1);
	return port != 0 ? mem_printf("%.*s:%d", (int)at, host, port) : mem_strdup(host);
}

/* A host without a port, which pings and names have none of. SCHEME "": it was typed with the host. */
static char *fix_host(struct habits *h, const char *host, const char *scheme)
{
	size_t at = port_at(host);

	if (host[at] != '\0' && *scheme == '\0' && h->kind == CHECK_PING) {
		(void)habits_fail(h, "a ping has no port; accepted: ping %.*s, or tcp %.100s",
			(int)(at > 100 ? 100 : at), host, host);
		return NULL;
	}
	if (h->kind == CHECK_DNS && address_family_of(host) != FAMILY_AUTO &&
		!habits_has(h, "record"))
		habits_add(&h->options, mem_strdup("--record=PTR"));
	return *scheme == '\0' ? mem_strdup(host) : mem_strndup(host, at);
}

/* What stands behind # is for browsers. */
static char *fix_url(struct habits *h, const char *target)
{
	char scheme[32];

	if (split_scheme(target, scheme) != NULL)
		return refuse_url(h, target) == 0 ? mem_strndup(target, strcspn(target, "#"))
						  : NULL;
	if (h->kind == CHECK_JOURNEY) /* the file with its steps */
		return mem_strdup(target);
	if (h->wants_https)
		return mem_printf("https://%s", target);
	(void)habits_fail(h, "'%.80s' is no URL; did you mean 'https://%.80s', or 'http://%.80s'?",
		target, target, target);
	return NULL;
}

char *habits_fix_target(struct habits *h, const char *target)
{
	char scheme[32] = "", *host, *fixed;
	const char *rest;

	if (check_traits(h->kind)->target == TARGET_URL)
		return fix_url(h, target);
	rest = split_scheme(target, scheme);
	if (rest == NULL)
		return check_traits(h->kind)->target == TARGET_HOST_PORT ? fix_host_port(target, "")
									 : fix_host(h, target, "");
	host = mem_strndup(rest, strcspn(rest, "/?#"));
	fixed = check_traits(h->kind)->target == TARGET_HOST_PORT ? fix_host_port(host, scheme)
								  : fix_host(h, host, scheme);
	free(host);
	return fixed;
}
