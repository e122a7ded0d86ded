// SPDX-License-Identifier: MIT
/* Requests are stored as hashes, because a chain may have long URLs and many cookies. */
#include "probe/http/http_trail.h"

#include "quorate/attr.h"
#include "quorate/id.h"

#include <string.h>

/* libcurl lists a cookie as seven fields with tabs between them. The fifth is its expiry, which
 * changes each time the cookie is set, so it is left out. */
static uint64_t hash_of_cookie(const char *line)
{
	size_t expires = 0;
	for (int i = 0; i < 4; i++) {
		expires += strcspn(line + expires, "\t");
		if (line[expires] == '\0')
			return hash_bytes(line, expires);
		expires++;
	}
	const char *name = line + expires + strcspn(line + expires, "\t");
	return hash_bytes(line, expires) ^ 3 * hash_bytes(name, strlen(name));
}

/* The hash of all cookies, whatever their order is. */
static uint64_t hash_of_cookies(CURL *easy)
{
	struct curl_slist *cookies = NULL;
	uint64_t sum = 0;
	if (easy == NULL || curl_easy_getinfo(easy, CURLINFO_COOKIELIST, &cookies) != CURLE_OK)
		return 0;
	for (const struct curl_slist *c = cookies; c != NULL; c = c->next)
		sum += hash_of_cookie(c->data);
	curl_slist_free_all(cookies);
	return sum;
}

static bool is_same(const struct http_step *a, const struct http_step *b)
{
	return a->url == b->url && a->cookies == b->cookies && a->method == b->method &&
	       a->with_body == b->with_body;
}

int http_trail_add(
	struct http_trail *trail, const char *url, int method, bool with_body, CURL *easy)
{
	const struct http_step next = {
		hash_bytes(url, strlen(url)), hash_of_cookies(easy), method, with_body};
	int repeats = 0;
	for (int i = 0; i < trail->n; i++)
		repeats += is_same(&trail->step[i], &next);
	trail->has_returned |= repeats > 0;
	if (trail->n < (int)ARRAY_LEN(trail->step))
		trail->step[trail->n++] = next;
	return repeats;
}
