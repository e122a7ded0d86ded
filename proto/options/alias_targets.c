// SPDX-License-Identifier: MIT
/* The names that other programs use for types and targets: "icmp", "mx", "tcp://db:5432", "ping
 * https://…". */
#include "proto/options/aliases_internal.h"

#include "proto/base/lists.h"
#include "proto/base/nearest.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ---- types */

static const struct {
	const char *typed;
	int kind;
	const char *option; /* an option that the name implies; NULL: none */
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
	{"grpcs", CHECK_GRPC, NULL},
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

int aliases_find_kind(const char *word)
{
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (strcasecmp(word, names[i].typed) == 0)
			return names[i].kind;
	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++)
		if (strcasecmp(word, check_kind_names[kind]) == 0)
			return kind;
	return find_record(word) != -1 ? CHECK_DNS : -1;
}

/* In `monitor add`, --tls is the type. */
static char *tls_option(const struct aliases *h)
{
	return mem_strdup(h->program == ALIASES_OF_ADD ? "--use-tls" : "--tls");
}

/* The option that WORD, the name of a type, implies. The caller frees it; NULL: none. */
static char *option_of_kind(const struct aliases *h, const char *word)
{
	int record = find_record(word);

	if (strcasecmp(word, "grpcs") == 0)
		return tls_option(h);
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (strcasecmp(word, names[i].typed) == 0)
			return mem_strdup(names[i].option);
	return record != -1 ? mem_printf("--record=%s", dns_record_names[record]) : NULL;
}

int aliases_translate_kind(struct aliases *h, const char *word)
{
	char *option = option_of_kind(h, word);

	if (option != NULL)
		strings_add(&h->options, option);
	if (strcasecmp(word, "https") == 0)
		h->wants_https = true;
	return aliases_find_kind(word);
}

/* ---- schemes */

#define SCHEME_SIZE 32

/* Writes "tcp" of "tcp://db:5432", or "". */
static const char *scheme_of(const char *target, char scheme[SCHEME_SIZE])
{
	const struct url url = url_split(target);

	snprintf(scheme, SCHEME_SIZE, "%.*s", URL_PART(url.scheme));
	return scheme;
}

int aliases_scheme_kind(const char *target)
{
	char scheme[SCHEME_SIZE];

	return url_is_http(target) ? -1 : aliases_find_kind(scheme_of(target, scheme));
}

/* "htps://host/", "https:/host", "//host/", "host/path": what WORD should be, or NULL. */
static char *suggest_url(const char *word)
{
	const char *rest = word + strspn(word, "/");
	char *near = nearest_url(word);

	if (near != NULL || url_has_scheme(word))
		return near;
	return strchr(rest, '/') != NULL ? mem_printf("https://%s", rest) : NULL;
}

static int reject_mistyped_url(struct aliases *h, const char *word)
{
	char *mended = suggest_url(word);

	if (mended == NULL)
		return 0;
	(void)aliases_fail(h, "'%.120s' is not a URL; did you mean '%.120s'?", word, mended);
	free(mended);
	return -1;
}

/* ---- targets */

enum carrier {
	CARRIER_ANY,
	CARRIER_TCP,
	CARRIER_TLS, /* over TCP, from the first byte */
	CARRIER_UDP,
	CARRIER_OTHER /* a protocol that no check type supports */
};

/* Services and schemes by name, without /etc/services, which small systems do not have. */
static const struct service {
	const char *name;
	int port; /* 0: the target has to name it */
	enum carrier carrier;
} services[] = {
	{"tcp", 0, CARRIER_TCP},
	{"udp", 0, CARRIER_UDP},
	{"tls", 0, CARRIER_TLS},
	{"ssl", 0, CARRIER_TLS},
	{"dtls", 0, CARRIER_OTHER},
	{"quic", 0, CARRIER_OTHER},
	{"sctp", 0, CARRIER_OTHER},
	{"http", 80, CARRIER_TCP},
	{"https", 443, CARRIER_TLS},
	{"ws", 80, CARRIER_TCP},
	{"wss", 443, CARRIER_TLS},
	{"grpc", 0, CARRIER_TCP},
	{"grpcs", 0, CARRIER_TLS},
	{"ntp", 0, CARRIER_UDP},
	{"smtp", 25, CARRIER_TCP},
	{"submission", 587, CARRIER_TCP},
	{"smtps", 465, CARRIER_TLS},
	{"lmtp", 24, CARRIER_TCP},
	{"imap", 143, CARRIER_TCP},
	{"imaps", 993, CARRIER_TLS},
	{"pop3", 110, CARRIER_TCP},
	{"pop3s", 995, CARRIER_TLS},
	{"sieve", 4190, CARRIER_TCP},
	{"ftp", 21, CARRIER_TCP},
	{"ftps", 990, CARRIER_TLS},
	{"ssh", 22, CARRIER_TCP},
	{"nntp", 119, CARRIER_TCP},
	{"ldap", 389, CARRIER_TCP},
	{"ldaps", 636, CARRIER_TLS},
	{"xmpp", 5222, CARRIER_TCP},
	{"xmpp-server", 5269, CARRIER_TCP},
	{"mysql", 3306, CARRIER_TCP},
	{"postgres", 5432, CARRIER_TCP},
	{"postgresql", 5432, CARRIER_TCP},
	{"redis", 6379, CARRIER_TCP},
	{"rediss", 6379, CARRIER_TLS},
	{"amqps", 5671, CARRIER_TLS},
	{"mqtts", 8883, CARRIER_TLS},
	{"rdp", 3389, CARRIER_ANY},
};

/* An unknown service has no port, and any carrier. */
static struct service service_of(struct url_part name)
{
	for (size_t i = 0; i < ARRAY_LEN(services); i++)
		if (url_part_is(name, services[i].name))
			return services[i];
	return (struct service){0};
}

/* "smtp mail.example.com": fails, and suggests the check types for that service. Returns 0 for an
 * unknown service. */
static int reject_service_name(struct aliases *h, const char *word, const char *host)
{
	int port = service_of((struct url_part){word, strlen(word)}).port;

	if (port == 0)
		return 0;
	for (int i = 0; i < STARTTLS_COUNT; i++)
		if (strcasecmp(word, starttls_names[i]) == 0)
			(void)aliases_fail(h,
				"'%s' is not a type of check; accepted: tcp %.100s:%d, or tls %.100s:%d --starttls %s",
				word, host, port, host, port, starttls_names[i]);
	(void)aliases_fail(
		h, "'%s' is not a type of check; accepted: tcp %.100s:%d", word, host, port);
	return -1;
}

int aliases_reject_operand(struct aliases *h, size_t at)
{
	const char *word = h->operands.item[at];

	if (reject_mistyped_url(h, word) == -1)
		return -1;
	return at + 1 < h->operands.n ? reject_service_name(h, word, h->operands.item[at + 1]) : 0;
}

/* The warning names the part and does not repeat it, because a path or a query may hold a
 * secret. */
static void ignore(struct aliases *h, const struct url *url, const char *part)
{
	strings_add(
		&h->ignored, mem_printf("the %s in the target %.*s", part, URL_PART(url->host)));
}

/* Options apply to all targets, so all schemes must imply the same one. Takes ownership of OPTION,
 * which may be NULL. */
static int add_scheme_option(struct aliases *h, char *option)
{
	bool first = h->n_targets++ == 0;

	if (first && option != NULL) {
		h->of_scheme = mem_strdup(option);
		strings_add(&h->options, option);
		return 0;
	}
	if (!first && !text_same(option, h->of_scheme))
		(void)aliases_fail(h,
			"only some of the targets have a scheme that means %s; accepted: one command for each scheme",
			option != NULL ? option : h->of_scheme);
	free(option);
	return h->problem[0] != '\0' ? -1 : 0;
}

static bool can_carry(int kind, enum carrier carrier)
{
	bool datagrams = kind == CHECK_UDP || kind == CHECK_NTP;

	return carrier == CARRIER_ANY ||
	       (carrier != CARRIER_OTHER && datagrams == (carrier == CARRIER_UDP));
}

static bool expects_closed(const struct aliases *h)
{
	return aliases_has(h, "expect=closed") || aliases_has(h, "closed");
}

/* A scheme names the type, gives the port, or turns TLS on. One that contradicts the type is an
 * error. */
static int read_scheme(struct aliases *h, const char *target, const struct url *url)
{
	const struct check_traits *traits = check_traits(h->kind);
	const struct service service = service_of(url->scheme);
	bool connects = traits->target == TARGET_HOST_PORT;
	bool tls = connects && service.carrier == CARRIER_TLS;
	char scheme[SCHEME_SIZE], *option = NULL;

	if (connects && !can_carry(h->kind, service.carrier))
		return aliases_fail(h,
			"a check of type %s does not support %s://; accepted: %s %s, or another type",
			check_kind_names[h->kind], scheme_of(target, scheme),
			check_kind_names[h->kind], traits->word);
	if (aliases_scheme_kind(target) == h->kind)
		option = option_of_kind(h, scheme_of(target, scheme));
	else if (tls && traits->tls == TLS_WHEN_ASKED && !expects_closed(h))
		option = tls_option(h);
	else if (url->scheme.at != NULL && !(tls && traits->tls == TLS_ALWAYS) &&
		 !(connects && url->port.at == NULL && service.port != 0))
		ignore(h, url, "scheme");
	if (option != NULL && !text_same(option, h->of_scheme) && aliases_has(h, option + 2)) {
		free(option); /* it was given for all targets */
		return 0;
	}
	return add_scheme_option(h, option);
}

/* "host:https", or a host from a URL whose scheme has a port. */
static char *fix_host_port(const struct url *url)
{
	int port = service_of(url->port.at != NULL ? url->port : url->scheme).port;

	return port != 0 ? mem_printf("%.*s:%d", URL_PART(url->written_host), port)
			 : mem_strndup(url->host_port.at, url->host_port.n);
}

/* Pings and names have no port. */
static char *fix_host(struct aliases *h, const char *target, const struct url *url)
{
	bool is_url = url->scheme.at != NULL;

	if (url->port.at != NULL && !is_url && h->kind == CHECK_PING) {
		(void)aliases_fail(h, "a ping has no port; accepted: ping %.*s, or tcp %.100s",
			URL_PART(url->host), target);
		return NULL;
	}
	if (url->port.at != NULL && is_url)
		ignore(h, url, "port");
	char *host = is_url ? mem_strndup(url->host.at, url->host.n) : mem_strdup(target);
	if (h->kind == CHECK_DNS && address_family_of(host) != FAMILY_AUTO &&
		!aliases_has(h, "record"))
		strings_add(&h->options, mem_strdup("--record=PTR"));
	return host;
}

static char *fix_url(struct aliases *h, const char *target, const struct url *url)
{
	if (url->scheme.at != NULL) {
		if (reject_mistyped_url(h, target) == -1)
			return NULL;
		if (url->fragment.at == NULL || h->kind == CHECK_BROWSER)
			return mem_strdup(target);
		ignore(h, url, "#fragment");
		return mem_strndup(target, (size_t)(url->fragment.at - 1 - target));
	}
	if (h->kind == CHECK_JOURNEY) /* the file with its steps */
		return mem_strdup(target);
	if (h->wants_https)
		return mem_printf("https://%s", target);
	(void)aliases_fail(h,
		"'%.80s' is not a URL; did you mean 'https://%.80s', or 'http://%.80s'?", target,
		target, target);
	return NULL;
}

/* The rest of a URL that is given to a type which takes only its host and port. */
static int read_rest(struct aliases *h, const struct url *url)
{
	if (url->user.at != NULL)
		return aliases_fail(h,
			"the target has a user or password before @; accepted: %s %s",
			check_kind_names[h->kind], check_traits(h->kind)->word);
	/* RFC 4501: the host is the name server. */
	if (url->path.n > 1 && url_part_is(url->scheme, "dns"))
		return aliases_fail(h,
			"the target has a name server and a name; accepted: dns NAME --server HOST");
	if (url->path.n > 1)
		ignore(h, url, "path");
	if (url->query.at != NULL)
		ignore(h, url, "query");
	if (url->fragment.at != NULL)
		ignore(h, url, "#fragment");
	return 0;
}

char *aliases_fix_target(struct aliases *h, const char *target)
{
	const struct url url = url_split(target);
	enum target_form form = check_traits(h->kind)->target;

	if (form == TARGET_URL)
		return fix_url(h, target, &url);
	if (read_scheme(h, target, &url) == -1 ||
		(url.scheme.at != NULL && read_rest(h, &url) == -1))
		return NULL;
	/* The rules of monitors report what is wrong with these. */
	if (form == TARGET_PROGRAM || form == TARGET_SCHEDULE ||
		(url.scheme.at == NULL && url.host_port.n != strlen(target)))
		return mem_strdup(target);
	return form == TARGET_HOST_PORT ? fix_host_port(&url) : fix_host(h, target, &url);
}
