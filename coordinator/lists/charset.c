// SPDX-License-Identifier: MIT
/*
 * Excel's plain CSV is in the code page of the machine, and does not name it. Code pages cannot be
 * told apart, and a wrong guess garbles names, so the user has to name it.
 */
#include "coordinator/lists/list.h"

#include "proto/base/charset.h"
#include "proto/base/i18n.h"
#include "proto/base/input.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define NAME_MAX_BYTES 40 /* of an unknown name in a message */

static char *with_line_feeds(char *text)
{
	char *to = text;

	for (const char *at = text; *at; at++)
		if (at[0] != '\r' || at[1] != '\n')
			*to++ = (char)(*at == '\r' ? '\n' : *at);
	*to = '\0';
	return text;
}

/* The length of the UTF-8 without a NUL at the beginning of the N bytes at TEXT. */
static size_t text_length(const char *text, size_t n)
{
	size_t at = 0;

	for (size_t step; at < n && text[at] && (step = utf8_length(text + at, n - at)) > 0;)
		at += step;
	return at;
}

static bool is_ascii(const char *bytes, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (bytes[i] & 0x80)
			return false;
	return true;
}

/* Returns whether the file says that it is not in the set NAMED, and then WHY. A byte order mark
 * decides between the two orders of UTF-16, because the name "UTF-16" does not. */
static bool contradicts(const struct charset *named, const struct charset *marked,
	const char *bytes, size_t n, char why[MESSAGE_SIZE])
{
	bool is_utf16 = named->unit == UNIT_TWO;

	if (marked == named || (marked && is_utf16 && marked->unit == UNIT_TWO))
		return false;
	if (marked) {
		tr_format(why, MESSAGE_SIZE, "its byte order mark says %s, not %s; omit --charset",
			marked->name, named->name);
		return true;
	}
	if (named == &charset_utf8 || !utf8_is_text(bytes, n) || (!is_utf16 && is_ascii(bytes, n)))
		return false;
	tr_format(why, MESSAGE_SIZE,
		"is valid UTF-8, which reading it as %s would garble; omit --charset, or save it as 'CSV UTF-8'",
		named->name);
	return true;
}

/* TEXT is what precedes the fault. SET is NULL if nothing has declared one. */
static void say_invalid(
	char *text, const struct charset *set, bool has_zero, char why[MESSAGE_SIZE])
{
	int line, column;

	with_line_feeds(text);
	input_position(text, strlen(text), &line, &column);
	if (has_zero)
		tr_format(why, MESSAGE_SIZE,
			"line %d has a zero byte, as UTF-16 without a byte order mark has; save it as 'CSV UTF-8'",
			line);
	else if (set)
		tr_format(why, MESSAGE_SIZE,
			"line %d is not valid %s; check the file's character set, or save it as 'CSV UTF-8'",
			line, set->name);
	else
		tr_format(why, MESSAGE_SIZE,
			"line %d is not UTF-8; name the character set with --charset (API: charset), such as windows-1252 or Shift_JIS, or save it as 'CSV UTF-8'",
			line);
}

/* SET is NULL if nothing has declared one. */
static char *decode(const struct charset *set, const char *bytes, size_t n, char why[MESSAGE_SIZE])
{
	size_t size_bytes = n;
	int error = 0;
	char *text;

	if (set && set != &charset_utf8)
		error = charset_convert(set, bytes, n, &text, &size_bytes);
	else
		text = memcpy(mem_alloc(n + 1), bytes, n);
	size_t valid_bytes = text_length(text, size_bytes);

	if (error == 0 && valid_bytes == size_bytes)
		return with_line_feeds(text);
	text[valid_bytes] = '\0';
	if (error == ENOTSUP)
		tr_format(why, MESSAGE_SIZE,
			"this program cannot read a list in %s; save it as 'CSV UTF-8'", set->name);
	else
		say_invalid(
			text, set, (!set || set->unit != UNIT_TWO) && memchr(bytes, '\0', n), why);
	free(text);
	return NULL;
}

char *list_decode(const char *bytes, size_t size_bytes, const char *charset, char why[MESSAGE_SIZE])
{
	size_t mark_bytes;
	const struct charset *marked = charset_by_mark(bytes, size_bytes, &mark_bytes),
			     *named = charset ? charset_find(charset, strlen(charset)) : NULL;

	if (charset && !named) {
		tr_format(why, MESSAGE_SIZE,
			"the character set '%.*s' is unknown; accepted: a name that browsers know, such as windows-1252 or Shift_JIS",
			(int)utf8_whole(charset, strnlen(charset, NAME_MAX_BYTES)), charset);
		return NULL;
	}
	if (named && contradicts(named, marked, bytes, size_bytes, why))
		return NULL;
	return decode(marked ? marked : named, bytes + mark_bytes, size_bytes - mark_bytes, why);
}
