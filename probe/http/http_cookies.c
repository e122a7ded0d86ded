// SPDX-License-Identifier: MIT
/* libcurl does not say which cookies it will send, so the rules of RFC 6265, section 5.4, are
 * applied here too. */
#include "probe/http/http_cookies.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"

#include <stdlib.h>
#include <string.h>

const char *http_cookie_field(const char *line, enum cookie_field field)
{
	static const char http_only[] = "#HttpOnly_";
	if (strncmp(line, http_only, strlen(http_only)) == 0)
		line += strlen(http_only);
	for (int i = 0; i < (int)field; i++) {
		line += strcspn(line, "\t");
		if (*line++ == '\0')
			return NULL;
	}
	return line;
}

static bool has_flag(const char *line, enum cookie_field field)
{
	return *http_cookie_field(line, field) == 'T';
}

static bool domain_matches(const char *line, const char *host)
{
	const char *domain = http_cookie_field(line, COOKIE_DOMAIN);
	char name[URL_HOST_SIZE];
	domain += *domain == '.';
	host_canonical(domain, strcspn(domain, "\t"), name);
	return has_flag(line, COOKIE_SUBDOMAINS) ? host_ends_in(host, name) : host_same(host, name);
}

/* libcurl ignores quotes around a cookie's path, and its final slash. */
static bool path_matches(const char *line, const char *path)
{
	const char *own = http_cookie_field(line, COOKIE_PATH);
	own += *own == '"';
	size_t n = strcspn(own, "\"\t");
	if (*own != '/')
		return true;
	n -= own[n - 1] == '/';
	return strncmp(path, own, n) == 0 && strchr("/?#", path[n]) != NULL;
}

/* Like browsers, libcurl trusts the local host without TLS. */
static bool is_secure(const struct cookie_request *r)
{
	return r->https || host_same(r->host, "localhost") || host_same(r->host, "127.0.0.1") ||
	       host_same(r->host, "::1");
}

static bool is_sent(const char *line, const struct cookie_request *r)
{
	long long expires_s = strtoll(http_cookie_field(line, COOKIE_EXPIRES), NULL, 10);
	return (expires_s == 0 || expires_s >= clock_wall_ms() / 1000) &&
	       (!has_flag(line, COOKIE_SECURE) || is_secure(r)) && domain_matches(line, r->host) &&
	       path_matches(line, r->path);
}

static size_t length_of(const char *line, enum cookie_field field)
{
	return strcspn(http_cookie_field(line, field), "\t");
}

char *http_cookies_header(const struct curl_slist *jar, const struct cookie_request *request,
	size_t max_bytes, size_t *n)
{
	const char **sent = NULL;
	size_t bytes = 0;
	for (*n = 0; jar != NULL && bytes <= max_bytes; jar = jar->next) {
		if (http_cookie_field(jar->data, COOKIE_VALUE) == NULL ||
			!is_sent(jar->data, request))
			continue;
		size_t at = (*n)++, path = length_of(jar->data, COOKIE_PATH);
		sent = mem_resize(sent, *n, sizeof(*sent));
		for (; at > 0 && length_of(sent[at - 1], COOKIE_PATH) < path; at--)
			sent[at] = sent[at - 1]; /* longer paths come first */
		sent[at] = jar->data;
		bytes += strlen(http_cookie_field(jar->data, COOKIE_NAME)) + strlen("; ");
	}
	char *header = bytes <= max_bytes ? mem_alloc(bytes + 1) : NULL, *end = header;
	for (size_t i = 0; header != NULL && i < *n; i++) {
		char *name = stpcpy(end, i > 0 ? "; " : "");
		end = stpcpy(name, http_cookie_field(sent[i], COOKIE_NAME));
		name[strcspn(name, "\t")] = '=';
	}
	free(sent);
	return header;
}

static bool is_replaced(
	const char *cookie, const struct curl_slist *jar, const struct cookie_request *r)
{
	size_t n = strcspn(cookie, "=; \t");
	for (; jar != NULL; jar = jar->next) {
		const char *name = http_cookie_field(jar->data, COOKIE_NAME);
		if (name != NULL && strncmp(name, cookie, n) == 0 && name[n] == '\t' &&
			is_sent(jar->data, r))
			return true;
	}
	return false;
}

char *http_cookies_not_replaced(
	const char *stated, const struct curl_slist *jar, const struct cookie_request *request)
{
	char *rest = mem_alloc(strlen(stated) + 1), *end = rest;
	while (*stated != '\0') {
		/* Each cookie keeps the separator before it, so a header without a replaced one
		 * stays as it was written. */
		size_t gap = strspn(stated, "; \t"), n = gap + strcspn(stated + gap, ";");
		size_t skipped = end == rest ? gap : 0;
		if (!is_replaced(stated + gap, jar, request))
			end = mempcpy(end, stated + skipped, n - skipped);
		stated += n;
	}
	*end = '\0';
	return rest;
}
