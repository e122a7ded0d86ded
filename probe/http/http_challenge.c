// SPDX-License-Identifier: MIT
#include "probe/http/http_challenge.h"

#include "proto/challenge.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

static const char *header_of(const char *name, size_t index, const void *arg)
{
	const struct http_hop *hop = arg;
	struct curl_header *line;
	return curl_easy_header(hop->easy, name, index, CURLH_HEADER, -1, &line) == CURLHE_OK
		       ? line->value
		       : NULL;
}

/* A rule about Set-Cookie is usually meant for the site's own cookies. */
static bool asks_for(const struct header_rule *rule, const struct challenge *c)
{
	return !rule->absent && strcasecmp(rule->name, c->header) == 0 &&
	       (c->mark == CHALLENGE_HEADER ||
		       (rule->matches && strcasestr(rule->matches, c->vendor)));
}

static bool is_expected(const struct expect *expect, const struct challenge *c, int64_t status)
{
	const struct header_rule *rules = expect->headers.item;
	for (size_t i = 0; i < expect->headers.n; i++)
		if (asks_for(&rules[i], c))
			return true;
	return status >= 400 && (status_set_has(&expect->status, status) ||
					status_set_has(&expect->final_status, status));
}

enum reason http_challenge_judge(const struct http_hop *hop, const struct expect *expect,
	char detail[RESULT_DETAIL_MAX_BYTES])
{
	const struct challenge *c = challenge_find(hop->status, header_of, hop);
	if (c == NULL || is_expected(expect, c, hop->status))
		return REASON_OK;
	snprintf(detail, RESULT_DETAIL_MAX_BYTES,
		"%s sent a challenge instead of the response of %.100s (status %lld, %s: %s)",
		c->vendor, hop->host, (long long)hop->status, c->header, c->value);
	return REASON_HTTP_CHALLENGE;
}
