// SPDX-License-Identifier: MIT
#include "proto/challenge.h"

#include "proto/base/mem.h"

#include <string.h>
#include <strings.h>

static const struct challenge challenges[] = {
	{"x-amzn-waf-action", "challenge", "AWS WAF", CHALLENGE_HEADER},
	{"x-amzn-waf-action", "captcha", "AWS WAF", CHALLENGE_HEADER},
	{"cf-mitigated", "challenge", "Cloudflare", CHALLENGE_HEADER},
	{"x-vercel-mitigated", "challenge", "Vercel", CHALLENGE_HEADER},
	{"sg-captcha", "challenge", "SiteGround", CHALLENGE_HEADER},
	/* Since 1.19, a challenge sets a cookie to test whether the client keeps cookies. The rest
	 * of its name depends on the version and the settings. The cookie that admits a client has
	 * another name. */
	{"set-cookie", "techaro.lol-anubis-cookie-", "Anubis", CHALLENGE_SETS_COOKIE},
	/* A denial has the status 200 too, and deletes the cookie that admits a client. */
	{"set-cookie", "techaro.lol-anubis-auth", "Anubis", CHALLENGE_DELETES_COOKIE},
};

/* An empty value deletes a cookie. */
static bool marks(const struct challenge *c, const char *value)
{
	if (c->mark == CHALLENGE_HEADER)
		return strcasecmp(value, c->value) == 0;
	const char *end = value + strcspn(value, "=;");

	return strncmp(value, c->value, strlen(c->value)) == 0 && end[0] == '=' &&
	       (strcspn(end + 1, "; ") > 0) == (c->mark == CHALLENGE_SETS_COOKIE);
}

const struct challenge *challenge_find(int64_t status, challenge_header_fn header, const void *arg)
{
	for (const struct challenge *c = challenges; c < challenges + ARRAY_LEN(challenges); c++) {
		const char *value;

		/* No vendor with a header of its own uses the status 200, so most checks are spared
		 * those searches. */
		if (status == 200 && c->mark == CHALLENGE_HEADER)
			continue;
		for (size_t i = 0; (value = header(c->header, i, arg)) != NULL; i++)
			if (marks(c, value))
				return c;
	}
	return NULL;
}
