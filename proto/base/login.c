// SPDX-License-Identifier: MIT
#include "proto/base/login.h"

#include "proto/base/mem.h"
#include "proto/base/url.h"

#include <string.h>

#define BETWEEN " \t\r\n\"'<>" /* characters that end an address */
#define HIDDEN  "***"

/* Whether the N bytes at TEXT, which are followed by an @, are a login. Passwords may contain
 * '/'. */
static bool is_login(const char *text, size_t n, bool has_scheme)
{
	const char *slash = memchr(text, '/', n), *colon = memchr(text, ':', n);
	size_t digits;

	if (!slash && has_scheme)
		return true;
	if (!colon || (slash && slash < colon))
		return false;
	digits = strspn(colon + 1, "0123456789"); /* a port, as in "host:8080/@name" */
	return !(slash && digits > 0 && colon + 1 + digits == slash);
}

char *login_hide(const char *text)
{
	/* A login of one character becomes longer: "a:@". */
	char *out = mem_alloc(strlen(text) * 2 + 1), *to = out;

	while (*text) {
		size_t n = strcspn(text, BETWEEN);
		const char *authority = url_find_authority(text, n), *at = memrchr(text, '@', n);
		const char *from = at && authority && authority <= at ? authority : text;

		if (at && is_login(from, (size_t)(at - from), from != text)) {
			to = mempcpy(to, text, (size_t)(from - text));
			to = stpcpy(to, HIDDEN);
			n -= (size_t)(at - text);
			text = at;
		}
		n += strspn(text + n, BETWEEN);
		to = mempcpy(to, text, n);
		text += n;
	}
	return out;
}
