// SPDX-License-Identifier: MIT
/*
 * Excel's plain CSV is in the code page of the machine, and does not name it. Windows-1252 and
 * Shift_JIS are recognized by their byte patterns. Text that resembles neither is rejected, and the
 * client shows the guess.
 */
#include "coordinator/lists/list_internal.h"

#include "proto/base/i18n.h"
#include "proto/base/input.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <ctype.h>
#include <iconv.h>
#include <stdlib.h>
#include <string.h>

#define WESTERN_RUN_MAX 3 /* non-ASCII characters in a row */

/* Returns NULL if TEXT is not valid in CHARSET, which must be among those that static programs have
 * tables for. */
static char *convert(const char *charset, char *text)
{
	size_t n = strlen(text), left = 3 * n;
	char *out = mem_alloc(left + 1), *to = out;
	iconv_t cd = iconv_open("UTF-8", charset);
	bool done = cd != (iconv_t)-1 && iconv(cd, &text, &n, &to, &left) != (size_t)-1;

	if (cd != (iconv_t)-1)
		iconv_close(cd);
	if (done)
		return out;
	free(out);
	return NULL;
}

static bool is_lead_byte(unsigned char c)
{
	return (c >= 0x81 && c <= 0x9f) || c >= 0xe0;
}

/* Western text can be valid Shift_JIS: the apostrophe of "John’s" and its s form a kanji. But it
 * has no kana (lead bytes up to 0x83), and its false kanji are single and within words. */
static bool resembles_japanese(const unsigned char *text)
{
	bool after_letter = false;

	for (const unsigned char *at = text; at[0] && at[1]; at++) {
		if (!is_lead_byte(*at)) {
			after_letter = *at < 0x80 && isalpha(*at);
			continue;
		}
		if (*at <= 0x83 || (*at <= 0x9f && at[2] >= 0x81 && at[2] <= 0x9f) ||
			(*at <= 0x9f && !after_letter && at[2] < 0x80 && !isalpha(at[2])))
			return true;
		at++;
	}
	return false;
}

/* Other alphabets have whole words beyond ASCII, and damaged UTF-8 has valid characters too. */
static bool resembles_western(const char *text, size_t n)
{
	for (size_t i = 0, run = 0; i < n; i++) {
		run = (unsigned char)text[i] >= 0x80 ? run + 1 : 0;
		if (run > WESTERN_RUN_MAX || (run == 1 && utf8_length(text + i, n - i) > 1))
			return false;
	}
	return true;
}

static char *guess(char *text, size_t n, const char **guessed)
{
	char *out = resembles_japanese((unsigned char *)text) ? convert("CP932", text) : NULL;

	*guessed = out ? "Shift_JIS" : "Windows-1252";
	return out || !resembles_western(text, n) ? out : convert("CP1252", text);
}

static char *with_line_feeds(char *text)
{
	char *to = text;

	for (const char *at = text; *at; at++)
		if (at[0] != '\r' || at[1] != '\n')
			*to++ = (char)(*at == '\r' ? '\n' : *at);
	*to = '\0';
	return text;
}

char *charset_decode_list(
	const char *bytes, size_t size_bytes, const char **guessed, const char **why)
{
	size_t n;
	char *text = input_decode(bytes, size_bytes, &n, why), *converted = NULL;

	*guessed = NULL;
	*why = tr("not text in UTF-8, UTF-16, Windows-1252 or Shift_JIS; in a spreadsheet, save it "
		  "as 'CSV UTF-8'");
	if (text && utf8_is_text(text, n))
		return with_line_feeds(text);
	/* The size has changed if a byte order mark has declared Unicode. */
	if (text && n == size_bytes && strlen(text) == n)
		converted = guess(text, n, guessed);
	free(text);
	return converted ? with_line_feeds(converted) : NULL;
}
