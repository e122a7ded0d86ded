// SPDX-License-Identifier: MIT
#include "probe/http/http_charset.h"

#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <ctype.h>
#include <errno.h>
#include <iconv.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define BAD_MAX     10000 /* a text with more invalid characters is in another set */
#define REPLACEMENT "\xef\xbf\xbd"

/* The size of a character, which determines how much of an invalid sequence is skipped. */
enum unit {
	BYTE,
	ONE_OR_TWO, /* the first of two bytes has its highest bit set */
	TWO,
	ESCAPED /* ISO-2022-JP: two bytes after an escape sequence, until the next one */
};

struct charset {
	const char *name;  /* name for messages */
	const char *iconv; /* name for iconv; as in browsers, it may be a larger set */
	enum unit unit;
	/* A text with this many valid non-ASCII UTF-8 characters, and no invalid one, is treated
	 * as UTF-8. 0: never. */
	int utf8_threshold;
	const char *labels; /* other names, with letters and digits only (Unicode TS #22, 1.4) */
};

// clang-format off
static const struct charset sets[] = {
	{"windows-1252", "CP1252", BYTE, 1, "ansix341968 ascii cp1252 cp819 csisolatin1 ibm819 iso88591 iso885911987 isoir100 l1 latin1 usascii windows1252 xcp1252"},
	{"Shift_JIS", "CP932", ONE_OR_TWO, 4, "csshiftjis ms932 mskanji shiftjis sjis windows31j xsjis cp932"},
	{"EUC-JP", "EUC-JP-MS", ONE_OR_TWO, 4, "cseucpkdfmtjapanese eucjp xeucjp"},
	{"ISO-2022-JP", "EUC-JP-MS", ESCAPED, 0, "csiso2022jp iso2022jp"},
	{"GBK", "GB18030", ONE_OR_TWO, 4, "chinese csgb2312 csiso58gb231280 gb2312 gb231280 gbk isoir58 xgbk gb18030 cp936"},
	{"Big5", "BIG5-HKSCS", ONE_OR_TWO, 4, "big5 big5hkscs cnbig5 csbig5 xxbig5 cp950"},
	{"EUC-KR", "UHC", ONE_OR_TWO, 4, "cseuckr csksc56011987 euckr isoir149 korean ksc56011987 ksc56011989 ksc5601 windows949 cp949"},
	{"UTF-16LE", "UTF-16LE", TWO, 0, "csunicode iso10646ucs2 ucs2 unicode unicodefeff utf16 utf16le"},
	{"UTF-16BE", "UTF-16BE", TWO, 0, "unicodefffe utf16be"},
	{"ISO-8859-2", "ISO-8859-2", BYTE, 4, "csisolatin2 iso88592 iso885921987 isoir101 l2 latin2"},
	{"ISO-8859-3", "ISO-8859-3", BYTE, 4, "csisolatin3 iso88593 iso885931988 isoir109 l3 latin3"},
	{"ISO-8859-4", "ISO-8859-4", BYTE, 4, "csisolatin4 iso88594 iso885941988 isoir110 l4 latin4"},
	{"ISO-8859-5", "ISO-8859-5", BYTE, 4, "csisolatincyrillic cyrillic iso88595 iso885951988 isoir144"},
	{"ISO-8859-6", "ISO-8859-6", BYTE, 4, "arabic asmo708 csiso88596e csiso88596i csisolatinarabic ecma114 iso88596 iso885961987 iso88596e iso88596i isoir127"},
	{"ISO-8859-7", "ISO-8859-7", BYTE, 4, "csisolatingreek ecma118 elot928 greek greek8 iso88597 iso885971987 isoir126 suneugreek"},
	{"ISO-8859-8", "ISO-8859-8", BYTE, 4, "csiso88598e csiso88598i csisolatinhebrew hebrew iso88598 iso885981988 iso88598e iso88598i isoir138 logical visual"},
	{"ISO-8859-10", "ISO-8859-10", BYTE, 4, "csisolatin6 iso885910 isoir157 l6 latin6"},
	{"ISO-8859-13", "ISO-8859-13", BYTE, 4, "iso885913"},
	{"ISO-8859-14", "ISO-8859-14", BYTE, 4, "iso885914"},
	{"ISO-8859-15", "ISO-8859-15", BYTE, 1, "csisolatin9 iso885915 l9 latin9"},
	{"ISO-8859-16", "ISO-8859-16", BYTE, 4, "iso885916"},
	{"KOI8-R", "KOI8-R", BYTE, 4, "cskoi8r koi koi8 koi8r"},
	{"KOI8-U", "KOI8-U", BYTE, 4, "koi8ru koi8u"},
	{"IBM866", "IBM866", BYTE, 4, "866 cp866 csibm866 ibm866"},
	{"macintosh", "MACINTOSH", BYTE, 4, "csmacintosh mac macintosh xmacroman"},
	{"x-mac-cyrillic", "MAC-CYRILLIC", BYTE, 4, "xmaccyrillic xmacukrainian"},
	{"windows-874", "CP874", BYTE, 4, "dos874 iso885911 tis620 windows874"},
	{"windows-1250", "CP1250", BYTE, 4, "cp1250 windows1250 xcp1250"},
	{"windows-1251", "CP1251", BYTE, 4, "cp1251 windows1251 xcp1251"},
	{"windows-1253", "CP1253", BYTE, 4, "cp1253 windows1253 xcp1253"},
	{"windows-1254", "CP1254", BYTE, 4, "cp1254 csisolatin5 iso88599 iso885991989 isoir148 l5 latin5 windows1254 xcp1254"},
	{"windows-1255", "CP1255", BYTE, 4, "cp1255 windows1255 xcp1255"},
	{"windows-1256", "CP1256", BYTE, 4, "cp1256 windows1256 xcp1256"},
	{"windows-1257", "CP1257", BYTE, 4, "cp1257 windows1257 xcp1257"},
	{"windows-1258", "CP1258", BYTE, 4, "cp1258 windows1258 xcp1258"},
};
// clang-format on

/* Only in this file: UTF-8 that was declared explicitly. */
static const struct charset utf8 = {.name = "UTF-8"};

const char *charset_name(const struct charset *set)
{
	return set != NULL ? set->name : utf8.name;
}

/* ---- the declaration */

/* Whether LABEL is one of the words in LABELS. */
static bool has_word(const char *labels, const char *label)
{
	size_t n = strlen(label);
	for (const char *at = labels; (at = strstr(at, label)) != NULL; at += n)
		if ((at == labels || at[-1] == ' ') && (at[n] == ' ' || at[n] == '\0'))
			return true;
	return false;
}

/* Finds the set with the name in the N bytes at TEXT; NULL: it is unknown. */
static const struct charset *find(const char *text, size_t n)
{
	char label[32];
	size_t length = 0;
	for (size_t i = 0; i < n && length < sizeof(label) - 1; i++)
		if (isalnum((unsigned char)text[i]))
			label[length++] = (char)tolower((unsigned char)text[i]);
	label[length] = '\0';
	if (length == 0)
		return NULL;
	if (has_word("utf8 unicode11utf8 unicode20utf8 xunicode20utf8", label))
		return &utf8;
	for (size_t i = 0; i < ARRAY_LEN(sets); i++)
		if (has_word(sets[i].labels, label))
			return &sets[i];
	return NULL;
}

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
		return find(from, (size_t)(at - from));
	}
	return NULL;
}

static const struct charset *by_mark(const char *head, size_t n)
{
	if (n >= 3 && memcmp(head, "\xef\xbb\xbf", 3) == 0)
		return &utf8;
	if (n >= 2 && memcmp(head, "\xff\xfe", 2) == 0)
		return find("utf16le", 7);
	if (n >= 2 && memcmp(head, "\xfe\xff", 2) == 0)
		return find("utf16be", 7);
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
	return set != NULL && set->unit == TWO ? &utf8 : set;
}

bool charset_is_markup(const char *type)
{
	return type == NULL || strcasestr(type, "html") != NULL || strcasestr(type, "xml") != NULL;
}

static const struct charset *declared(const char *type, const char *head, size_t n)
{
	const struct charset *set = by_mark(head, n);
	if (set == NULL && type != NULL)
		set = find_after("charset", type, strlen(type));
	if (set == NULL && charset_is_markup(type))
		set = by_markup(head, n);
	return set;
}

const struct charset *charset_of(const char *type, const char *head, size_t n)
{
	const struct charset *set = declared(type, head, n);
	return set != &utf8 ? set : NULL;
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
	static iconv_t loaded[ARRAY_LEN(sets)];
	if (loaded[set - sets] == (iconv_t)0)
		loaded[set - sets] = iconv_open("UTF-8", set->iconv);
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
	if (set->unit == TWO)
		return left > 1 ? 2 : 1;
	return set->unit != BYTE && left > 1 && ((unsigned char)at[1] & 0x80) != 0 &&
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
	if (r->set->unit == ESCAPED)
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
