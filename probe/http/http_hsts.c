// SPDX-License-Identifier: MIT
#include "probe/http/http_hsts.h"

#include "probe/net/net.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"

#include <stdlib.h>
#include <string.h>

#define AGE_MAX_S 86400 /* no check lasts longer */
#define BLANKS    " \t"

struct hsts_host {
	char name[URL_HOST_SIZE]; /* canonical */
	int64_t until_at_ms;
	bool subdomains;
};

/* ---- the header (section 6.1) */

/* Each of these reads a part at *AT, and the blanks after it. */
static struct url_part read_hsts_token(const char **at)
{
	struct url_part token = {*at, strcspn(*at, BLANKS "()<>@,;:\\\"/[]?={}")};
	*at += token.n + strspn(*at + token.n, BLANKS);
	return token;
}

static struct url_part read_hsts_value(const char **at)
{
	const char *end = *at;
	if (*end != '"')
		return read_hsts_token(at);
	for (end++; *end != '"'; end += *end == '\\' && end[1] != '\0' ? 2 : 1)
		if (*end == '\0')
			return (struct url_part){0}; /* the caller stops at the quote */
	struct url_part value = {*at + 1, (size_t)(end - *at - 1)};
	*at = end + 1 + strspn(end + 1, BLANKS);
	return value;
}

/* Returns -1 if VALUE is not a number. */
static int64_t seconds_of(struct url_part value)
{
	if (value.n == 0 || strspn(value.at, "0123456789") != value.n)
		return -1;
	long long seconds = strtoll(value.at, NULL, 10);
	return seconds < AGE_MAX_S ? seconds : AGE_MAX_S;
}

/* Returns max-age, or -1 if the header is invalid. */
static int64_t parse(const char *at, bool *subdomains)
{
	int64_t age_s = -1;
	do {
		struct url_part value = {0};
		at += strspn(at, BLANKS);
		struct url_part name = read_hsts_token(&at);
		if (*at == '=') {
			at += 1 + strspn(at + 1, BLANKS);
			value = read_hsts_value(&at);
		}
		if (url_part_is(name, "max-age")) {
			if (age_s != -1 || (age_s = seconds_of(value)) == -1)
				return -1;
		} else if (url_part_is(name, "includeSubDomains")) {
			if (*subdomains || value.at != NULL)
				return -1;
			*subdomains = true;
		}
	} while (*at++ == ';');
	return at[-1] == '\0' ? age_s : -1;
}

/* ---- the known hosts (section 8) */

void http_hsts_note(struct http_hsts *hsts, const char *host, const char *value, int64_t now_ms)
{
	struct hsts_host noted = {0};
	struct sockaddr_storage literal;
	int64_t age_s = parse(value, &noted.subdomains);
	size_t i = 0;
	host_canonical(host, strlen(host), noted.name);
	if (age_s == -1 || net_parse_literal(noted.name, &literal))
		return;
	noted.until_at_ms = now_ms + age_s * 1000;
	while (i < hsts->n && strcmp(hsts->host[i].name, noted.name) != 0)
		i++;
	if (i == hsts->n)
		hsts->host = mem_resize(hsts->host, ++hsts->n, sizeof(*hsts->host));
	hsts->host[i] = noted;
}

static bool is_known(const struct http_hsts *hsts, const char *url, int64_t now_ms)
{
	char name[URL_HOST_SIZE];
	url_host(url, name);
	for (size_t i = 0; i < hsts->n; i++) {
		const struct hsts_host *known = &hsts->host[i];
		if (now_ms < known->until_at_ms &&
			(known->subdomains ? host_ends_in(name, known->name)
					   : host_same(name, known->name)))
			return true;
	}
	return false;
}

bool http_hsts_upgrade(const struct http_hsts *hsts, char **url, int64_t now_ms)
{
	if (hsts->n == 0 || !url_scheme_is(*url, "http") || !is_known(hsts, *url, now_ms))
		return false;
	const struct url parts = url_split(*url);
	int port = url_port(&parts, 0);
	struct url_part host = port == 80 || port == 443 ? parts.written_host : parts.host_port;
	char *secure = mem_printf("https://%.*s%s", URL_PART(host), parts.path.at);
	mem_free_secret(*url); /* the URL of a step may contain a saved value */
	*url = secure;
	return true;
}

void http_hsts_clear(struct http_hsts *hsts)
{
	free(hsts->host);
	*hsts = (struct http_hsts){0};
}
