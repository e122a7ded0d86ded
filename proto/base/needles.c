// SPDX-License-Identifier: MIT
/*
 * A text is decoded repeatedly. Each such reading is a list of bytes, with their positions in the
 * text. Wherever several bytes in a row are part of a needle, their positions are marked, and what
 * was marked in any reading is replaced.
 */
#include "proto/base/needles.h"

#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/base/url_keys.h"
#include "proto/base/utf8.h"
#include "quorate/attr.h"
#include "quorate/id.h"

#include <ctype.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define HIDDEN 1
/* The fewest bytes that count at the end of a text that may have been cut in a credential. */
#define TAIL_MIN 3
/* A key in a URL, in the URL of a login page, in that of its provider, in HTML */
#define DECODINGS_MAX    4
#define BASE64_MIN_BYTES 8
#define BASE64_MAX_BYTES 512

/* One credential, folded. */
struct needle {
	unsigned char *text;
	size_t n;
	bool has_tail;   /* its beginning counts at the end of a text */
	size_t window;   /* the number of equal bytes that count as found; at most n */
	uint8_t *filter; /* n * 32 bits, with one for each window: most texts are ruled out by it */
};

/* A form has '+' for a space, and base64 has two alphabets. */
static unsigned char fold(unsigned char c)
{
	return c == '+' || c == ' ' ? '-' : c == '/' ? '_' : (unsigned char)tolower(c);
}

/* ---- readings of a text */

static int hex(const char *digits, size_t n)
{
	int value = 0;
	for (size_t i = 0; i < n; i++) {
		int digit = hex_digit(digits[i]);
		if (digit == -1)
			return -1;
		value = value * 16 + digit;
	}
	return value;
}

/* Each returns the length of the escape at P, and its BYTE; 0: there is none. */
static size_t read_url(const char *p, int *byte)
{
	return *p == '%' && (*byte = hex(p + 1, 2)) > 0 ? 3 : 0;
}

static size_t read_json(const char *p, int *byte)
{
	static const char letters[] = "\"\\/nrtbf", meant[] = "\"\\/\n\r\t\b\f";
	const char *letter;
	if (*p != '\\' || p[1] == '\0')
		return 0;
	if (p[1] == 'u' || p[1] == 'x') {
		size_t digits = p[1] == 'u' ? 4 : 2;
		*byte = hex(p + 2, digits);
		return *byte > 0 && *byte < 0x80 ? 2 + digits : 0;
	}
	letter = strchr(letters, p[1]);
	*byte = letter != NULL ? meant[letter - letters] : 0;
	return letter != NULL ? 2 : 0;
}

static size_t read_html(const char *p, int *byte)
{
	static const struct {
		const char *entity;
		int byte;
	} entities[] = {
		{"&amp;", '&'}, {"&lt;", '<'}, {"&gt;", '>'}, {"&quot;", '"'}, {"&apos;", '\''}};
	char *end;
	if (*p != '&')
		return 0;
	for (size_t i = 0; i < ARRAY_LEN(entities); i++) {
		*byte = entities[i].byte;
		if (strncasecmp(p, entities[i].entity, strlen(entities[i].entity)) == 0)
			return strlen(entities[i].entity);
	}
	if (p[1] != '#')
		return 0;
	bool is_hex = p[2] == 'x' || p[2] == 'X';
	long value = strtol(p + (is_hex ? 3 : 2), &end, is_hex ? 16 : 10);
	*byte = (int)value;
	return *end == ';' && value > 0 && value < 0x80 ? (size_t)(end - p) + 1 : 0;
}

/* One reading of a text: byte I was made of the characters from at[I] to at[I + 1]. */
struct bytes {
	char *plain;         /* with a NUL */
	unsigned char *byte; /* the same, folded */
	size_t *at;
	size_t n;
};

static struct bytes bytes_new(const char *text, size_t n)
{
	struct bytes b = {mem_alloc(n + 1), mem_alloc(n + 1), mem_array(n + 1, sizeof(*b.at)), n};

	memcpy(b.plain, text, n);
	for (size_t i = 0; i <= n; i++) {
		b.byte[i] = fold((unsigned char)b.plain[i]);
		b.at[i] = i;
	}
	return b;
}

static void bytes_clear(struct bytes *b, size_t n)
{
	explicit_bzero(b->plain, n);
	explicit_bzero(b->byte, n);
	free(b->plain);
	free(b->byte);
	free(b->at);
}

/* Takes one layer of escapes off B. Returns false if it had none. */
static bool decode(struct bytes *b, bool only_percent)
{
	size_t n = 0, before = b->n;

	for (size_t i = 0; i < before; n++) {
		int byte = 0;
		const char *p = b->plain + i;
		size_t used = *p == '%' || only_percent ? read_url(p, &byte)
			      : *p == '&'               ? read_html(p, &byte)
							: read_json(p, &byte);

		b->plain[n] = used > 0 ? (char)byte : *p;
		b->byte[n] = fold((unsigned char)b->plain[n]);
		b->at[n] = b->at[i];
		i += used > 0 ? used : 1;
	}
	b->plain[n] = '\0';
	b->at[n] = b->at[before];
	b->n = n;
	return n < before;
}

/* ---- needles */

static size_t filter_bit(const struct needle *needle, const unsigned char *window)
{
	uint64_t h = hash_bytes(window, needle->window);

	return (size_t)((h ^ h >> 32) % (needle->n * 32));
}

/* Several requests may send the same credential, so nothing is added if a needle finds as much. */
static void add_folded(struct needles *needles, const unsigned char *text, size_t n, size_t window)
{
	bool has_tail = window <= NEEDLE_WINDOW;

	if (n == 0)
		return;
	window = n < window ? n : window;
	for (size_t i = 0; i < needles->n; i++)
		if (needles->item[i].n == n && needles->item[i].window <= window &&
			memcmp(needles->item[i].text, text, n) == 0)
			return;
	needles->item = mem_resize(needles->item, needles->n + 1, sizeof(*needles->item));
	struct needle *needle = &needles->item[needles->n++];

	*needle = (struct needle){
		memcpy(mem_alloc(n), text, n), n, has_tail, window, mem_array(n, 4)};
	for (size_t i = 0; i + window <= n; i++) {
		size_t bit = filter_bit(needle, text + i);
		needle->filter[bit / 8] |= (uint8_t)(1u << bit % 8);
	}
}

/* The characters depend on the position in a longer text. Whole groups of three bytes cover all
 * but its ends, in each of the three alignments. */
static void add_base64(struct needles *needles, const char *text, size_t n, size_t window)
{
	char encoded[BASE64_SIZE(BASE64_MAX_BYTES)];

	for (size_t skipped = 0; skipped < 3 && n >= BASE64_MIN_BYTES && n <= BASE64_MAX_BYTES;
		skipped++) {
		size_t length = base64_encode(encoded, text + skipped, (n - skipped) / 3 * 3);

		for (size_t i = 0; i < length; i++)
			encoded[i] = (char)fold((unsigned char)encoded[i]);
		add_folded(needles, (unsigned char *)encoded, length, (window + 2) / 3 * 4);
	}
	explicit_bzero(encoded, sizeof(encoded));
}

void needles_add(struct needles *needles, const char *text, size_t n, size_t window)
{
	struct bytes b = bytes_new(text, n);

	add_folded(needles, b.byte, b.n, window);
	add_base64(needles, b.plain, b.n, window);
	if (decode(&b, true)) { /* as the site has read it from a URL */
		add_folded(needles, b.byte, b.n, window);
		add_base64(needles, b.plain, b.n, window);
	}
	bytes_clear(&b, n);
}

void needles_clear(struct needles *needles)
{
	for (size_t i = 0; i < needles->n; i++) {
		explicit_bzero(needles->item[i].text, needles->item[i].n);
		free(needles->item[i].text);
		free(needles->item[i].filter);
	}
	free(needles->item);
	*needles = (struct needles){};
}

/* ---- finding and replacing */

static void mark(const struct bytes *b, size_t from, size_t n, char *hidden)
{
	for (size_t i = b->at[from]; i < b->at[from + n]; i++)
		hidden[i] = HIDDEN;
}

static bool occurs(const struct needle *needle, const unsigned char *window)
{
	size_t bit = filter_bit(needle, window);
	return (needle->filter[bit / 8] >> bit % 8 & 1) != 0 &&
	       memmem(needle->text, needle->n, window, needle->window) != NULL;
}

/* Marks the end of a text that may be the beginning of a credential, too short for a window, since
 * long texts are cut. */
static void mark_tail(const struct bytes *b, const struct needle *needle, char *hidden)
{
	size_t most = needle->window - 1 < b->n ? needle->window - 1 : b->n;
	for (size_t n = most; n >= TAIL_MIN; n--) {
		if (memcmp(b->byte + b->n - n, needle->text, n) != 0)
			continue;
		mark(b, b->n - n, n, hidden);
		return;
	}
}

static void mark_all(const struct bytes *b, const struct needle *needle, char *hidden)
{
	for (size_t i = 0; i + needle->window <= b->n; i++)
		if (occurs(needle, b->byte + i))
			mark(b, i, needle->window, hidden);
	if (needle->has_tail)
		mark_tail(b, needle, hidden);
}

/* Extends the marks to whole characters of several bytes. */
static void hide_whole_characters(const char *text, char *hidden)
{
	size_t left = strlen(text), n;
	for (; left > 0; text += n, hidden += n, left -= n) {
		n = utf8_length(text, left);
		if (n > 1 && memchr(hidden, HIDDEN, n) != NULL)
			memset(hidden, HIDDEN, n);
		n += n == 0;
	}
}

/* Returns TEXT with the marker in place of each marked stretch. */
static char *without_hidden(const char *text, const char *hidden)
{
	size_t n = strlen(text), used = 0;
	char *out = mem_alloc(n * sizeof(URL_KEY_REDACTED) + 1);
	for (size_t i = 0; i < n; i++) {
		if (!hidden[i])
			out[used++] = text[i];
		else if (i == 0 || !hidden[i - 1])
			used = (size_t)(stpcpy(out + used, URL_KEY_REDACTED) - out);
	}
	return mem_resize(out, used + 1, 1);
}

char *needles_hide(const struct needles *needles, const char *text)
{
	size_t n = needles->n > 0 ? strlen(text) : 0;
	if (n == 0)
		return nullptr;
	char *hidden = mem_array(n + 1, sizeof(*hidden)), *out = nullptr;
	struct bytes b = bytes_new(text, n);

	for (int k = 0; k == 0 || (k <= DECODINGS_MAX && decode(&b, false)); k++)
		for (size_t i = 0; i < needles->n; i++)
			mark_all(&b, &needles->item[i], hidden);
	if (memchr(hidden, HIDDEN, n) != NULL) {
		hide_whole_characters(text, hidden);
		out = without_hidden(text, hidden);
	}
	bytes_clear(&b, n);
	free(hidden);
	return out;
}
