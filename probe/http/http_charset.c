// SPDX-License-Identifier: MIT
#include "probe/http/http_charset.h"

#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <errno.h>
#include <iconv.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define BAD_MAX     10000 /* a text with more invalid characters is in another set */
#define REPLACEMENT "\xef\xbf\xbd"

const char *charset_name(const struct charset *set)
{
	return (set != NULL ? set : &charset_utf8)->name;
}

/* ---- the declaration */

/* Finds the set that follows after NAME and "=" in the N bytes at TEXT, with or without quotes. */
static const struct charset *find_after(const char *name, const char *text, size_t n)
{
	static const char blanks[] = " \t\r\n";
	const char *end = text + n;
	size_t length = strlen(name);
	for (; (size_t)(end - text) > length; text++) {
		if (strncasecmp(text, name, length) != 0)
			continue;
		const char *at = text + length;
		while (at < end && strchr(blanks, *at) != NULL && *at != '\0')
			at++;
		if (at == end || *at++ != '=')
			continue;
		while (at < end && *at != '\0' && strchr(" \t\r\n\"'", *at) != NULL)
			at++;
		const char *from = at;
		while (at < end && *at != '\0' && strchr(" \t\r\n\"';/>?", *at) == NULL)
			at++;
		return charset_find(from, (size_t)(at - from));
	}
	return NULL;
}

/* Finds the declaration in the document. Comments are skipped. */
static const struct charset *by_meta(const char *head, size_t n)
{
	const char *end = head + n;
	for (const char *at = head; (at = memchr(at, '<', (size_t)(end - at))) != NULL; at++) {
		size_t left = (size_t)(end - at);
		if (left > 4 && memcmp(at, "<!--", 4) == 0) {
			at = memmem(at, left, "-->", 3);
			if (at == NULL)
				return NULL;
		} else if (left > 5 && strncasecmp(at, "<meta", 5) == 0) {
			const char *close = memchr(at, '>', left);
			const struct charset *set = find_after(
				"charset", at, close != NULL ? (size_t)(close - at) : left);
			if (set != NULL || close == NULL)
				return set;
			at = close;
		}
	}
	return NULL;
}

static const struct charset *by_markup(const char *head, size_t n)
{
	const struct charset *set = NULL;
	if (n > 5 && memcmp(head, "<?xml", 5) == 0) {
		const char *close = memmem(head, n, "?>", 2);
		set = find_after("encoding", head, close != NULL ? (size_t)(close - head) : n);
	}
	if (set == NULL)
		set = by_meta(head, n);
	/* If the declaration was readable, the document is not UTF-16. */
	return set != NULL && set->unit == UNIT_TWO ? &charset_utf8 : set;
}

bool charset_is_markup(const char *type)
{
	return type == NULL || strcasestr(type, "html") != NULL || strcasestr(type, "xml") != NULL;
}

static const struct charset *declared(const char *type, const char *head, size_t n)
{
	const struct charset *set = charset_by_mark(head, n, NULL);
	if (set == NULL && type != NULL)
		set = find_after("charset", type, strlen(type));
	if (set == NULL && charset_is_markup(type))
		set = by_markup(head, n);
	return set;
}

const struct charset *charset_of(const char *type, const char *head, size_t n)
{
	const struct charset *set = declared(type, head, n);
	return set != &charset_utf8 ? set : NULL;
}

bool charset_is_undeclared(const char *type, const char *head, size_t n)
{
	return charset_is_markup(type) && declared(type, head, n) == NULL;
}

/* ---- UTF-8 with a wrong declaration */

struct utf8_scan {
	char begun[4]; /* the bytes of an incomplete character */
	size_t n_begun;
	size_t characters; /* beyond ASCII */
	bool invalid;
};

static void scan_utf8(struct utf8_scan *u, const char *data, size_t n, bool last)
{
	for (size_t i = 0; i < n && !u->invalid; i++) {
		bool ascii = (unsigned char)data[i] < 0x80;
		if (ascii && u->n_begun == 0)
			continue;
		u->begun[u->n_begun++] = data[i];
		if (utf8_length(u->begun, u->n_begun) > 0) {
			u->characters++;
			u->n_begun = 0;
		}
		u->invalid = ascii || u->n_begun == sizeof(u->begun);
	}
	u->invalid |= last && u->n_begun > 0;
}

static bool is_utf8(const struct utf8_scan *u, const struct charset *set)
{
	return set->utf8_threshold > 0 && !u->invalid &&
	       (u->characters == 0 || u->characters >= (size_t)set->utf8_threshold);
}

bool charset_needs_no_conversion(const struct charset *set, const char *data, size_t n)
{
	struct utf8_scan u = {.invalid = false};
	if (set == NULL)
		return true;
	scan_utf8(&u, data, n, true);
	return is_utf8(&u, set);
}

/* ---- conversion */

#define STEP_BYTES    4096
#define WAITING_BYTES 4 /* a character of any set has no more */

struct charset_reader {
	const struct charset *set;
	iconv_t cd;
	struct utf8_scan utf8;
	int bad;     /* invalid characters */
	bool failed; /* there are too many of them */
	/* Of ISO-2022-JP: the present mode, and the bytes of an escape sequence so far. */
	enum { ASCII, KANA, KANJI } mode;
	char escape[2];
	size_t n_escape;
	char waiting[WAITING_BYTES]; /* an incomplete character */
	size_t n_waiting;
};

struct charset_reader *charset_reader_new(const struct charset *set)
{
	/* One converter of each set stays open, because loading its module takes longer than
	 * converting a page. */
	static iconv_t loaded[CHARSET_COUNT];
	if (loaded[set - charsets] == (iconv_t)0)
		loaded[set - charsets] = iconv_open("UTF-8", set->iconv);
	iconv_t cd = iconv_open("UTF-8", set->iconv);
	if (cd == (iconv_t)-1)
		return NULL;
	struct charset_reader *r = mem_alloc(sizeof(*r));
	r->set = set;
	r->cd = cd;
	return r;
}

void charset_reader_free(struct charset_reader *r)
{
	if (r != NULL)
		iconv_close(r->cd);
	free(r);
}

/* The number of bytes to skip at AT, where no character begins. */
static size_t invalid_length(const struct charset *set, const char *at, size_t left)
{
	static const char alone[] = "\x80\xa0\xff"; /* these are never the first of two bytes */
	if (set->unit == UNIT_TWO)
		return left > 1 ? 2 : 1;
	return set->unit != UNIT_BYTE && left > 1 && ((unsigned char)at[1] & 0x80) != 0 &&
			       memchr(alone, at[0], 3) == NULL
		       ? 2
		       : 1;
}

/* Calls iconv once: for *IN; or, if IN is NULL, for what iconv still holds, such as a letter that
 * an accent could follow. Returns errno, 0 at the end, or ENOSPC if OUT is full. */
static int convert_piece(iconv_t cd, char **in, size_t *n, struct buf *out)
{
	char piece[4096], *to = piece;
	size_t room = sizeof(piece);
	int why = iconv(cd, in, n, &to, &room) == (size_t)-1 ? errno : 0;
	return buf_add(out, piece, (size_t)(to - piece)) == 0 ? why : ENOSPC;
}

/* Converts the N bytes at IN, and keeps an incomplete character at their end. */
static void convert(struct charset_reader *r, char *in, size_t n, struct buf *out)
{
	while (n > 0 && !r->failed) {
		int why = convert_piece(r->cd, &in, &n, out);
		r->failed = why == ENOSPC;
		if (why != EILSEQ && why != EINVAL)
			continue;
		/* The next byte decides how many invalid bytes are skipped. */
		if (n <= (why == EINVAL ? WAITING_BYTES : 1))
			break;
		size_t none = invalid_length(r->set, in, n);
		r->failed =
			++r->bad > BAD_MAX || buf_add(out, REPLACEMENT, strlen(REPLACEMENT)) == -1;
		in += none;
		n -= none;
	}
	r->n_waiting = r->failed ? 0 : n;
	memcpy(r->waiting, in, r->n_waiting);
}

/*
 * Converts ISO-2022-JP to EUC-JP, which has the same characters in eight bits. OUT has room for 2 *
 * N + 1 bytes. Returns the length. This is needed because iconv's ISO-2022-JP lacks half-width
 * letters and the characters that Windows has added, which browsers can read.
 */
static size_t iso2022_to_euc(struct charset_reader *r, const char *data, size_t n, char *out)
{
	size_t length = 0;
	for (size_t i = 0; i < n; i++) {
		char c = data[i];
		if (r->n_escape == 2) {
			r->mode = r->escape[1] == '$' ? KANJI : c == 'I' ? KANA : ASCII;
			r->n_escape = 0;
			continue;
		}
		if (r->n_escape == 1 && c != '(' && c != '$')
			out[length++] = r->escape[--r->n_escape];
		if (r->n_escape == 1 || c == '\x1b') {
			r->escape[r->n_escape++] = c;
			continue;
		}
		if (r->mode == KANA && c > ' ')
			out[length++] = '\x8e';
		out[length++] = (char)(r->mode != ASCII && c > ' ' ? c | 0x80 : c);
	}
	return length;
}

static void convert_step(struct charset_reader *r, const char *data, size_t n, struct buf *out)
{
	char in[WAITING_BYTES + 2 * STEP_BYTES + 1];
	memcpy(in, r->waiting, r->n_waiting);
	if (r->set->unit == UNIT_ESCAPED)
		n = iso2022_to_euc(r, data, n, in + r->n_waiting);
	else
		memcpy(in + r->n_waiting, data, n);
	convert(r, in, r->n_waiting + n, out);
}

/* A character that the end of the data has cut is dropped, but an invalid last byte is not. */
static void finish(struct charset_reader *r, struct buf *out)
{
	char *in = r->waiting;
	int why = r->n_waiting > 0 ? convert_piece(r->cd, &in, &r->n_waiting, out) : 0;
	r->n_waiting = 0;
	r->failed = (why == EILSEQ && buf_add(out, REPLACEMENT, strlen(REPLACEMENT)) == -1) ||
		    convert_piece(r->cd, NULL, NULL, out) != 0;
}

void charset_reader_feed(
	struct charset_reader *r, const char *data, size_t n, bool last, struct buf *out)
{
	scan_utf8(&r->utf8, data, n, last);
	for (size_t at = 0; at < n && !r->failed; at += STEP_BYTES)
		convert_step(r, data + at, n - at < STEP_BYTES ? n - at : STEP_BYTES, out);
	if (last && !r->failed)
		finish(r, out);
}

bool charset_reader_is_ignored(const struct charset_reader *r)
{
	return r->failed || is_utf8(&r->utf8, r->set);
}

int charset_decode(const struct charset *set, const char *data, size_t n, struct buf *out)
{
	struct charset_reader *r = charset_reader_new(set);
	if (r == NULL)
		return -1;
	charset_reader_feed(r, data, n, true, out);
	bool failed = r->failed;
	charset_reader_free(r);
	if (!failed)
		return 0;
	buf_reset(out); /* the text is not in this set, so it stays as it is */
	return buf_add(out, data, n);
}
