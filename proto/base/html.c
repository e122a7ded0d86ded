// SPDX-License-Identifier: MIT
#include "proto/base/html.h"

#include <string.h>

const char *html_replacement(char c, unsigned flags)
{
	switch (c) {
	case '&':
		return "&amp;";
	case '<':
		return "&lt;";
	case '>':
		return "&gt;";
	case '"':
		return "&quot;";
	case '\'':
		return flags & HTML_APOSTROPHES ? "&#39;" : NULL;
	case '\n':
		return flags & HTML_LINE_BREAKS ? "<br>" : NULL;
	default:
		return NULL;
	}
}

int html_escape(struct buf *out, const char *text, unsigned flags)
{
	for (; *text; text++) {
		const char *other = html_replacement(*text, flags);

		if (buf_add(out, other ? other : text, other ? strlen(other) : 1) == -1)
			return -1;
	}
	return 0;
}
