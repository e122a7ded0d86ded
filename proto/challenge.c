// SPDX-License-Identifier: MIT
#include "proto/challenge.h"

#include "proto/base/mem.h"

#include <string.h>
#include <strings.h>

static const struct challenge challenges[] = {
	{"x-amzn-waf-action", "challenge", "AWS WAF", false},
	{"x-amzn-waf-action", "captcha", "AWS WAF", false},
	{"cf-mitigated", "challenge", "Cloudflare", false},
	{"x-vercel-mitigated", "challenge", "Vercel", false},
	{"sg-captcha", "challenge", "SiteGround", false},
	/* Since 1.19, a challenge sets a cookie to test whether the client keeps cookies. The rest
	 * of its name depends on the version and the settings. The cookie that admits a client has
	 * another name. */
	{"set-cookie", "techaro.lol-anubis-cookie-", "Anubis", true},
};

/* An empty value deletes a cookie, as when the client has passed the challenge. */
static bool sets_cookie(const char *line, const char *prefix)
{
	const char *end = line + strcspn(line, "=;");

	return strncmp(line, prefix, strlen(prefix)) == 0 && end[0] == '=' &&
	       strcspn(end + 1, "; ") > 0;
}

const struct challenge *challenge_find(int64_t status, challenge_header_fn header, const void *arg)
{
	for (const struct challenge *c = challenges; c < challenges + ARRAY_LEN(challenges); c++) {
		const char *value;

		/* No vendor with a header of its own uses the status 200, so most checks are spared
		 * those searches. */
		if (status == 200 && !c->is_cookie)
			continue;
		for (size_t i = 0; (value = header(c->header, i, arg)) != NULL; i++)
			if (c->is_cookie ? sets_cookie(value, c->value)
					 : strcasecmp(value, c->value) == 0)
				return c;
	}
	return NULL;
}
