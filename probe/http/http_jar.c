// SPDX-License-Identifier: MIT
/*
 * Gives a request its cookies. libcurl keeps them, but silently sends no more than 150, and
 * 8,190 bytes; in 7.88 the URL counts too. For a request that could reach these limits, its store
 * is emptied, and it gets the cookies as one string, which has no limit. They are put back before
 * it reads the response's headers, so that those can change and delete them.
 */
#include "probe/http/http_hop.h"

#include "probe/http/http_cookies.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* Requests within these limits are left to libcurl. */
#define LIBCURL_BYTES   6144
#define LIBCURL_COOKIES 100

/* The value of the monitor's last header with this NAME; NULL: there is none. */
static const char *monitor_header(const struct http_hop *hop, const char *name)
{
	const struct pairs *own = hop->request.headers;
	for (size_t i = own != NULL ? own->n : 0; i > 0; i--)
		if (strcasecmp(own->item[i - 1].name, name) == 0)
			return own->item[i - 1].value;
	return NULL;
}

/* libcurl would send the monitor's Cookie header as a second line beside the cookies that it
 * stores, which servers misread. So the monitor's cookies are appended to libcurl's line. They
 * are never stored with the site's cookies, which go to more origins than credentials. */
static void add_monitor_cookies(struct http_hop *hop, const struct curl_slist *jar,
	const struct cookie_request *request, char **line)
{
	const char *all = hop->request.own_headers ? monitor_header(hop, "Cookie") : NULL;
	if (all == NULL)
		return;
	char *rest = http_cookies_not_replaced(all, jar, request);
	if (rest[0] != '\0')
		mem_append(line, "%s%s", **line != '\0' ? "; " : "", rest);
	if (rest[0] != '\0' && strcmp(rest, all) != 0) /* redaction knows only the whole value */
		check_hide(hop->check, rest);
	mem_free_secret(rest);
}

long http_jar_prepare(struct http_hop *hop, size_t other_bytes)
{
	/* libcurl chooses cookies by the header Host, if there is one. */
	const char *named = hop->request.other_origin ? NULL : monitor_header(hop, "Host");
	char host[URL_HOST_SIZE];
	const struct cookie_request request = {
		host, url_split(hop->request.url).path.at, hop->https};
	struct curl_slist *jar = NULL;
	size_t n;
	curl_easy_getinfo(hop->easy, CURLINFO_COOKIELIST, &jar);
	if (jar == NULL && hop->usual)
		return 0;
	url_host(named != NULL ? named : hop->request.url, host);
	char *line = http_cookies_header(jar, &request, HTTP_COOKIE_BYTES_MAX, &n);
	if (line == NULL) {
		curl_slist_free_all(jar);
		return -1;
	}
	bool lends = n > LIBCURL_COOKIES || (n > 0 && strlen(line) + other_bytes > LIBCURL_BYTES);
	if (!lends)
		explicit_bzero(line, strlen(line));
	add_monitor_cookies(hop, jar, &request, &line);
	long bytes = (long)strlen(line);
	if (bytes > 0) {
		hop->usual = false; /* no other check may get a handle with this option */
		curl_easy_setopt(hop->easy, CURLOPT_COOKIE, line);
	}
	mem_free_secret(line);
	if (lends) {
		hop->lent_cookies = jar;
		curl_easy_setopt(hop->easy, CURLOPT_COOKIELIST, "ALL");
	} else {
		curl_slist_free_all(jar);
	}
	return bytes;
}

void http_jar_restore(struct http_hop *hop)
{
	if (hop->lent_cookies == NULL)
		return;
	struct curl_handle *other = curl_handle_new(); /* the hop's own may be in a callback */
	curl_handle_use_cookies(other, hop->request.shared);
	for (const struct curl_slist *c = hop->lent_cookies; c != NULL; c = c->next)
		curl_easy_setopt(other->easy, CURLOPT_COOKIELIST, c->data);
	curl_handle_free(other);
	curl_slist_free_all(hop->lent_cookies);
	hop->lent_cookies = NULL;
}

void http_jar_see_status(struct http_hop *hop, const char *line, size_t n)
{
	/* After a digest challenge libcurl repeats the request, which needs the same cookies. */
	if (hop->lent_cookies != NULL &&
		(hop->check->monitor->request->auth.scheme != AUTH_DIGEST ||
			memmem(line, n, " 401", 4) == NULL))
		http_jar_restore(hop);
}
