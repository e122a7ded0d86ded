// SPDX-License-Identifier: MIT
#include "coordinator/registry/names/names.h"

#include "proto/base/i18n.h"
#include "proto/base/mem.h"

#include <glib.h>
#include <stdlib.h>
#include <string.h>

#define IDEOGRAPHIC_SPACE 0x3000 /* as wide as a letter, so it is visibly different */
#define BLACK_FLAG        0x1f3f4

/* ---- normalization */

static bool is_plain(const char *name)
{
	size_t n = strlen(name);

	for (size_t i = 0; i < n; i++)
		if ((unsigned char)name[i] >= 0x80)
			return false;
	return n == 0 || (name[0] != ' ' && name[n - 1] != ' ');
}

/* As g_utf8_next_char(), for a text that is not changed. */
static const char *next_char(const char *text)
{
	return text + g_utf8_skip[(unsigned char)*text];
}

static bool is_blank(gunichar c)
{
	return g_unichar_type(c) == G_UNICODE_SPACE_SEPARATOR;
}

/* Trims TEXT, and replaces spaces that look like ' ' with it. This works in place, since none has
 * fewer bytes. */
static void normalize_spaces(char *text)
{
	char *to = text, *end = text;

	for (const char *from = text; *from;) {
		gunichar c = g_utf8_get_char(from);

		from = next_char(from); /* before that position is overwritten */
		if (is_blank(c) && to == text)
			continue;
		to += g_unichar_to_utf8(is_blank(c) && c != IDEOGRAPHIC_SPACE ? ' ' : c, to);
		if (!is_blank(c))
			end = to;
	}
	*end = '\0';
}

char *name_form(const char *name)
{
	gchar *normal = is_plain(name) ? NULL : g_utf8_normalize(name, -1, G_NORMALIZE_NFC);
	char *form = NULL;

	if (!normal)
		return NULL;
	normalize_spaces(normal);
	if (strcmp(normal, name) != 0)
		form = mem_strdup(normal);
	g_free(normal);
	return form;
}

char *name_fold(const char *text)
{
	gchar *normal = is_plain(text) || !g_utf8_validate(text, -1, NULL)
				? NULL
				: g_utf8_normalize(text, -1, G_NORMALIZE_NFKC);
	gchar *folded = normal ? g_utf8_casefold(g_strstrip(normal), -1) : NULL;
	char *out = mem_strdup(folded ? folded : text);

	for (char *at = out; *at; at++)
		*at = (char)(*at == '_' ? ' ' : g_ascii_tolower(*at));
	g_free(folded);
	g_free(normal);
	return out;
}

bool name_same(const char *a, const char *b)
{
	char *form_a, *form_b;
	bool same = strcmp(a, b) == 0;

	if (same || (is_plain(a) && is_plain(b)))
		return same;
	form_a = name_form(a);
	form_b = name_form(b);
	same = strcmp(form_a ? form_a : a, form_b ? form_b : b) == 0;
	free(form_a);
	free(form_b);
	return same;
}

/* ---- invisible characters */

/* Unicode's property Default_Ignorable_Code_Point, line separators and the empty Braille
 * pattern. */
static const struct {
	gunichar first, last;
	const char *name; /* NULL: few people know it */
} invisible[] = {
	{0xad, 0xad, "soft hyphen"},
	{0x34f, 0x34f, NULL},
	{0x61c, 0x61c, "direction mark"},
	{0x115f, 0x1160, "Hangul filler"},
	{0x17b4, 0x17b5, NULL},
	{0x180b, 0x180f, NULL},
	{0x200b, 0x200b, "zero width space"},
	{0x200c, 0x200d, "zero width joiner"},
	{0x200e, 0x200f, "direction mark"},
	{0x2028, 0x2029, "line separator"},
	{0x202a, 0x202e, "direction mark"},
	{0x2060, 0x2060, "word joiner"},
	{0x2061, 0x2065, NULL},
	{0x2066, 0x2069, "direction mark"},
	{0x206a, 0x206f, NULL},
	{0x2800, 0x2800, "empty Braille pattern"},
	{0x3164, 0x3164, "Hangul filler"},
	{0xfe00, 0xfe0f, "variation selector"},
	{0xfeff, 0xfeff, "byte order mark"},
	{0xffa0, 0xffa0, "Hangul filler"},
	{0xfff0, 0xfff8, NULL},
	{0x1bca0, 0x1bca3, NULL},
	{0x1d173, 0x1d17a, NULL},
	{0xe0000, 0xe0fff, "tag"},
};

/*
 * Whether C changes how BEFORE, the last visible character, looks: joiners in Arabic, Indian
 * scripts and emoji, variants of emoji, digits and Chinese characters, the letters of regional
 * flags.
 */
static bool is_needed(gunichar c, gunichar before)
{
	if (c == 0x200c || c == 0x200d)
		return (before >= 0x600 && before < 0x2000) ||
		       (before >= 0x2190 && before < 0x3000) || before >= 0x1f000;
	if ((c >= 0xfe00 && c <= 0xfe0f) || (c >= 0xe0100 && c <= 0xe01ef))
		return before >= 0xa9 || g_ascii_isdigit((gchar)before) || before == '#' ||
		       before == '*';
	return c >= 0xe0020 && c <= 0xe007f && before == BLACK_FLAG;
}

bool name_has_invisible(const char *name, char why[NAME_WHY_SIZE])
{
	gunichar before = 0;
	int n = 1;

	for (const char *at = name; *at; at = next_char(at), n++) {
		gunichar c = g_utf8_get_char(at);
		size_t i = 0;

		while (i < ARRAY_LEN(invisible) &&
			(c < invisible[i].first || c > invisible[i].last))
			i++;
		if (i == ARRAY_LEN(invisible)) {
			before = c;
		} else if (!is_needed(c, before)) {
			tr_format(why, NAME_WHY_SIZE,
				"character %d, U+%04X%s%s%s, is invisible; remove it", n, c,
				invisible[i].name ? " (" : "",
				invisible[i].name ? invisible[i].name : "",
				invisible[i].name ? ")" : "");
			return true;
		}
	}
	return false;
}
