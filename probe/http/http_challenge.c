// SPDX-License-Identifier: MIT
#include "probe/http/http_challenge.h"

#include "proto/base/mem.h"

#include <stdio.h>
#include <strings.h>

static const struct {
	const char *header, *value, *vendor;
} challenges[] = {
	{"x-amzn-waf-action", "challenge", "AWS WAF"},
	{"x-amzn-waf-action", "captcha", "AWS WAF"},
	{"cf-mitigated", "challenge", "Cloudflare"},
	{"x-vercel-mitigated", "challenge", "Vercel"},
	{"sg-captcha", "challenge", "SiteGround"},
};

static bool is_expected(const struct expect *expect, const char *header, int64_t status)
{
	const struct header_rule *rules = expect->headers.item;
	for (size_t i = 0; i < expect->headers.n; i++)
		if (!rules[i].absent && strcasecmp(rules[i].name, header) == 0)
			return true;
	return status >= 400 && (status_set_has(&expect->status, status) ||
					status_set_has(&expect->final_status, status));
}

enum reason http_challenge_judge(const struct http_hop *hop, const struct expect *expect,
	char detail[RESULT_DETAIL_MAX_BYTES])
{
	struct curl_header *line;
	/* None of these vendors uses the status 200, so most checks are spared the search. */
	for (size_t i = 0; hop->status != 200 && i < ARRAY_LEN(challenges); i++) {
		const char *header = challenges[i].header, *value = challenges[i].value;
		if (curl_easy_header(hop->easy, header, 0, CURLH_HEADER, -1, &line) != CURLHE_OK ||
			strcasecmp(line->value, value) != 0 ||
			is_expected(expect, header, hop->status))
			continue;
		snprintf(detail, RESULT_DETAIL_MAX_BYTES,
			"%s sent a challenge instead of the response of %.100s (status %lld, %s: %s)",
			challenges[i].vendor, hop->host, (long long)hop->status, header, value);
		return REASON_HTTP_CHALLENGE;
	}
	return REASON_OK;
}
