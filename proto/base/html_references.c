// SPDX-License-Identifier: MIT
/* Supports the common named references. HTML has 2,000 more, mostly for rare symbols. */
#include "proto/base/html_references.h"

#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define REFERENCE_MAX 10 /* bytes after "&": the longest name or number with its ";" */

/* The names of U+00A0 and all following characters, in order, each between two blanks. */
static const char latin1[] =
	" nbsp iexcl cent pound curren yen brvbar sect uml copy ordf laquo not shy reg macr deg "
	"plusmn sup2 sup3 acute micro para middot cedil sup1 ordm raquo frac14 frac12 frac34 "
	"iquest Agrave Aacute Acirc Atilde Auml Aring AElig Ccedil Egrave Eacute Ecirc Euml Igrave "
	"Iacute Icirc Iuml ETH Ntilde Ograve Oacute Ocirc Otilde Ouml times Oslash Ugrave Uacute "
	"Ucirc Uuml Yacute THORN szlig agrave aacute acirc atilde auml aring aelig ccedil egrave "
	"eacute ecirc euml igrave iacute icirc iuml eth ntilde ograve oacute ocirc otilde ouml "
	"divide oslash ugrave uacute ucirc uuml yacute thorn yuml ";

static const struct {
	const char *name;
	unsigned code;
} others[] = {{"amp", '&'}, {"lt", '<'}, {"gt", '>'}, {"quot", '"'}, {"apos", '\''},
	{"ndash", 0x2013}, {"mdash", 0x2014}, {"lsquo", 0x2018}, {"rsquo", 0x2019},
	{"ldquo", 0x201c}, {"rdquo", 0x201d}, {"bull", 0x2022}, {"hellip", 0x2026},
	{"rsaquo", 0x203a}, {"euro", 0x20ac}, {"trade", 0x2122}};

bool html_references_may_hide(const char *text)
{
	for (; *text != '\0'; text++)
		if ((unsigned char)*text >= 0x80 || strchr(" &'\"", *text) != NULL)
			return true;
	return false;
}

/* ---- one reference */

/* The character with the name in the N bytes at NAME; 0: it is unknown. */
static unsigned code_of_name(const char *name, size_t n)
{
	char word[REFERENCE_MAX + 3];
	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		if (strlen(others[i].name) == n && memcmp(others[i].name, name, n) == 0)
			return others[i].code;
	snprintf(word, sizeof(word), " %.*s ", (int)n, name);
	const char *at = strstr(latin1, word);
	unsigned code = 0x9f;
	for (const char *c = latin1; at != NULL && c <= at; c++)
		code += *c == ' ';
	return at != NULL ? code : 0;
}

static unsigned code_of(const char *reference, size_t n)
{
	char digits[REFERENCE_MAX + 1], *end;
	if (n < 2 || reference[0] != '#')
		return code_of_name(reference, n);
	memcpy(digits, reference + 1, n - 1);
	digits[n - 1] = '\0';
	bool hexadecimal = digits[0] == 'x' || digits[0] == 'X';
	unsigned long code = strtoul(digits + hexadecimal, &end, hexadecimal ? 16 : 10);
	return *end == '\0' && code <= 0x10ffff && (code & 0x1ff800) != 0xd800 ? (unsigned)code : 0;
}

/* Writes a character in UTF-8 (RFC 3629). Returns its length. */
static size_t write_character(unsigned code, char out[4])
{
	size_t n = code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
	static const unsigned char first[] = {0, 0, 0xc0, 0xe0, 0xf0};
	for (size_t i = n; i-- > 1; code >>= 6)
		out[i] = (char)(0x80 | (code & 0x3f));
	out[0] = (char)(first[n] | code);
	return n;
}

/* ---- the text */

static bool is_blank(unsigned code)
{
	return code == 0xa0 || code == 0x202f;
}

/* The length of a no-break space at AT, where LEFT bytes remain; 0: there is none. */
static size_t blank_length(const char *at, size_t left)
{
	static const char no_break[] = "\xc2\xa0", narrow[] = "\xe2\x80\xaf";
	if (left >= 2 && memcmp(at, no_break, 2) == 0)
		return 2;
	return left >= 3 && memcmp(at, narrow, 3) == 0 ? 3 : 0;
}

/*
 * Reads a reference, or, if READER (the text as a reader sees it), also a no-break space, at AT,
 * where LEFT bytes remain. Returns its length, and in OUT the character that it stands for, with *N
 * bytes. 0: there is none.
 */
static size_t read_reference(const char *at, size_t left, bool reader, char out[4], size_t *n)
{
	*n = 1;
	out[0] = ' ';
	if (reader && blank_length(at, left) > 0)
		return blank_length(at, left);
	const char *end =
		*at == '&' ? memchr(at, ';', left < REFERENCE_MAX ? left : REFERENCE_MAX) : NULL;
	unsigned code = end != NULL ? code_of(at + 1, (size_t)(end - at - 1)) : 0;
	if (code == 0 || (reader && (code == '<' || code == '>')))
		return 0;
	*n = write_character(reader && is_blank(code) ? ' ' : code, out);
	return (size_t)(end - at) + 1;
}

static bool undo(const char *data, size_t n, bool reader, struct buf *out)
{
	const char *end = data + n, *copied = data;
	for (const char *at = data; at < end; at++) {
		char character[4];
		size_t length, bytes;
		if (*at != '&' && *at != '\xc2' && *at != '\xe2')
			continue;
		bytes = read_reference(at, (size_t)(end - at), reader, character, &length);
		if (bytes == 0)
			continue;
		ensure(buf_add(out, copied, (size_t)(at - copied)) == 0 &&
			buf_add(out, character, length) == 0);
		copied = at + bytes;
		at = copied - 1;
	}
	if (copied == data)
		return false;
	ensure(buf_add(out, copied, (size_t)(end - copied)) == 0);
	return true;
}

size_t html_references_whole(const char *data, size_t n)
{
	for (size_t i = n; i > 0 && n - i < REFERENCE_MAX && data[i - 1] != ';'; i--)
		if (data[i - 1] == '&')
			return i - 1;
	return utf8_whole(data, n);
}

bool html_references_undo(const char *data, size_t n, struct buf *out)
{
	return undo(data, n, true, out);
}

bool html_references_decode(const char *data, size_t n, struct buf *out)
{
	return undo(data, n, false, out);
}
