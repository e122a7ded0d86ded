// SPDX-License-Identifier: MIT
#include "coordinator/statuspages/markup.h"

#include "proto/base/html.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <string.h>

void markup_put(struct buf *out, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	ensure(buf_vprintf(out, format, args) == 0);
	va_end(args);
}

static bool is_left_out(uint32_t c)
{
	return (utf8_is_unsafe(c) && c != '\n' && c != '\t') || c == 0xfffe || c == 0xffff;
}

void markup_text(struct buf *out, const char *text)
{
	uint32_t c;

	for (size_t n; *text; text += n) {
		const char *entity = *text == '"' ? "&#34;" : html_replacement(*text, 0);
		n = utf8_decode(text, &c);
		if (entity)
			markup_put(out, "%s", entity);
		else if (!is_left_out(c) && utf8_length(text, n) == n)
			ensure(buf_add(out, text, n) == 0);
	}
}

void markup_between(struct buf *out, const char *before, const char *text, const char *after)
{
	markup_put(out, "%s", before);
	markup_text(out, text);
	markup_put(out, "%s", after);
}

void markup_fill(struct buf *out, const char *format, const char *first, const char *second)
{
	for (const char *at; (at = strstr(format, "%s")); format = at + 2) {
		markup_put(out, "%.*s%s", (int)(at - format), format, first);
		first = second;
	}
	markup_put(out, "%s", format);
}
