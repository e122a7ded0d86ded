// SPDX-License-Identifier: MIT
/* Which character set a body is in, and what its bytes mean. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/http/http_charset.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"
#include "tests/unit/bound.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BYTES(literal) literal, sizeof(literal) - 1

static const struct charset *named(const char *label)
{
	char type[80];
	snprintf(type, sizeof(type), "text/html; charset=%s", label);
	return charset_of(type, "", 0);
}

/* N bytes at DATA in SET as a text of the caller's. */
static char *decoded(const struct charset *set, const char *data, size_t n)
{
	struct buf out;
	buf_init(&out, CHARSET_GROWTH * n);
	assert_int_equal(charset_decode(set, data, n, &out), 0);
	assert_int_equal(strlen(buf_text(&out)), out.size_bytes);
	return buf_take(&out);
}

static void it_is_found_where_browsers_find_it(void **state UNUSED)
{
#define HTML "text/html"
	static const struct {
		const char *type, *head, *name;
	} cases[] = {
		{"text/html; charset=Shift_JIS", "", "Shift_JIS"},
		{"text/html;charset=\"x-sjis\"", "", "Shift_JIS"},
		{"text/html; CHARSET = 'Euc_JP'; a=b", "", "EUC-JP"},
		{"application/json; charset=gb2312", "", "GBK"},
		{"text/html; charset=utf-8", "<meta charset=euc-jp>", "UTF-8"},
		{"text/html; charset=iso-8859-1", "\xef\xbb\xbf<p>", "UTF-8"}, /* the mark first */
		{"text/html; charset=utf-8", "\xff\xfe<", "UTF-16LE"},
		{NULL, "\xfe\xff", "UTF-16BE"},
		{HTML, "<html><head><meta charset=\"euc-kr\">", "EUC-KR"},
		{HTML, "<META HTTP-EQUIV='Content-Type' CONTENT='text/html; charset=Big5'>",
			"Big5"},
		{HTML, "<meta name=a><meta\ncharset = koi8-r />", "KOI8-R"},
		{HTML, "<!-- <meta charset=big5> --><meta charset=gbk>", "GBK"},
		{HTML, "<!-- <meta charset=big5>", "UTF-8"},
		{HTML, "<p>charset=big5</p>", "UTF-8"},
		{HTML, "<meta charset=utf-16>", "UTF-8"}, /* or it could not be read */
		{"text/html; charset=no-such", "<meta charset=big5>", "Big5"},
		{"text/html; charset=", "", "UTF-8"},
		{"text/html; charset=iso-2022-cn-ext", "",
			"UTF-8"}, /* iconv has it, browsers don't */
		{"application/rss+xml", "<?xml version='1.0' encoding='EUC-JP'?>", "EUC-JP"},
		{"text/plain", "<meta charset=big5>", "UTF-8"},
		{"application/json", "\"<meta charset=big5>\"", "UTF-8"},
		{NULL, "<meta charset=big5>", "Big5"},
		{NULL, "", "UTF-8"},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *name = charset_name(
			charset_of(cases[i].type, cases[i].head, strlen(cases[i].head)));
		if (strcmp(name, cases[i].name) != 0)
			fail_msg("%s, %s: %s", cases[i].type != NULL ? cases[i].type : "no type",
				cases[i].head, name);
	}
}

static void bytes_become_their_text(void **state UNUSED)
{
	// clang-format off
	static const struct {
		const char *label, *data;
		size_t n;
		const char *text;
	} cases[] = {
		{"Shift_JIS", BYTES("\x87@\xb1\x8f\xe1\x8aQ\x81`\x95\x5c"), "①ｱ障害～表"},
		{"EUC-JP", BYTES("\xad\xa1\x8e\xb1\xbe\xe3\xb3\xb2\xa1\xc1"), "①ｱ障害～"},
		{"ISO-2022-JP", BYTES("OK \x1b$B-!>c32\x1b(I1\x1b(B!"), "OK ①障害ｱ!"},
		{"GB2312", BYTES("\xca\xd7\xd2\xb3\xb3\xf6\xb4\xed"), "首页出错"},
		{"gb18030", BYTES("\xca\xd7\xd2\xb3\x81\x39\xee\x39"), "首页㐀"},
		{"big5", BYTES("\xad\xba\xad\xb6\xbf\xf9\xbb~"), "首頁錯誤"},
		{"euc-kr", BYTES("\xc0\xe5\xbe\xd6\x8c\x63"), "장애똠"},
		{"ISO-8859-1", BYTES("Panne g\xe9n\xe9rale \x96 \x93\x80\x94"), "Panne générale – “€”"},
		{"latin1", BYTES("caf\xe9"), "café"},
		{"iso-8859-2", BYTES("B\xb3\xb1\x64"), "Błąd"},
		{"iso-8859-15", BYTES("5 \xa4"), "5 €"},
		{"windows-1251", BYTES("\xce\xf8\xe8\xe1\xea\xe0"), "Ошибка"},
		{"koi8-r", BYTES("\xef\xdb\xc9\xc2\xcb\xc1"), "Ошибка"},
		{"windows-1253", BYTES("\xd3\xf6\xdc\xeb\xec\xe1"), "Σφάλμα"},
		{"windows-1254", BYTES("Hata olu\xfetu \xfd\xf0"), "Hata oluştu ığ"},
		{"windows-1255", BYTES("\xf9\xe2\xe9\xe0\xe4"), "שגיאה"},
		{"windows-1256", BYTES("\xce\xd8\xc3"), "خطأ"},
		{"tis-620", BYTES("\xa2\xe9\xcd\xbc\xd4\xb4\xbe\xc5\xd2\xb4"), "ข้อผิดพลาด"},
		{"utf-16", BYTES("\x9c\x96\xb3[ \x00O\x00K\x00"), "障害 OK"},
		{"utf-16be", BYTES("\x96\x9c[\xb3\x00 \x00O\x00K"), "障害 OK"},
		{"macintosh", BYTES("caf\x8e"), "café"},
		{"ibm866", BYTES("\x8e\xe8\xa8\xa1\xaa\xa0"), "Ошибка"},
		/* what is no character is one mark, and what follows is read */
		{"Shift_JIS", BYTES("\xff\x8f\xe1 \x81\xad\x8a\x51"), "\xef\xbf\xbd障 \xef\xbf\xbd害"},
		{"EUC-JP", BYTES("\xbe\xe3\xff!"), "障\xef\xbf\xbd!"},
		{"utf-16le", BYTES("\x00\xd8O\x00K\x00"), "\xef\xbf\xbdOK"},
		{"windows-1252", BYTES("\x81x"), "\xef\xbf\xbdx"},
		/* a character that the end has torn apart is left out */
		{"Shift_JIS", BYTES("\x8f\xe1\x8a"), "障"},
		{"utf-16le", BYTES("O\x00K"), "O"},
	};
	// clang-format on
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *text = decoded(named(cases[i].label), cases[i].data, cases[i].n);
		if (strcmp(text, cases[i].text) != 0)
			fail_msg("%s: '%s' instead of '%s'", cases[i].label, text, cases[i].text);
		assert_false(charset_needs_no_conversion(
			named(cases[i].label), cases[i].data, cases[i].n));
		free(text);
	}
}

/* Many pages of ASCII are said to be in ISO-8859-1; and some in UTF-8 are, too. */
static void what_is_right_already_stays(void **state UNUSED)
{
	static const struct {
		const char *label, *data;
		bool idle;
	} cases[] = {
		{"utf-8", "caf\xe9", true},
		{"iso-8859-1", "plain", true},
		{"iso-8859-1", "café", true},
		{"iso-8859-1", "caf\xe9", false},
		{"shift_jis", "plain", true},
		{"shift_jis", "障害です", true},
		{"shift_jis", "\xc3\xb1", false}, /* two half-width letters, or one with a tilde */
		{"iso-2022-jp", "\x1b$B>c32\x1b(B", false},
		{"utf-16", "a", false},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		if (charset_needs_no_conversion(named(cases[i].label), cases[i].data,
			    strlen(cases[i].data)) != cases[i].idle)
			fail_msg("%s: %s", cases[i].label, cases[i].data);
}

/* Decodes N bytes to OUT, whatever they are. Returns the time that this takes when nothing disturbs it. */
static int64_t decode_us(const char *label, const char *data, size_t n, struct buf *out)
{
	int64_t least_us = INT64_MAX;
	for (int i = 0; i < (bounds_enforced() ? 5 : 1); i++) {
		int64_t began_us = clock_spent_us();
		buf_reset(out);
		assert_int_equal(charset_decode(named(label), data, n, out), 0);
		assert_true(out->size_bytes > 0);
		int64_t took_us = clock_spent_us() - began_us;
		least_us = took_us < least_us ? took_us : least_us;
	}
	return least_us;
}

/* The time grows with the size: 8 times the same data takes 8 times as long, and not 64 times. With more data than this,
 * AddressSanitizer would need most of the time: at each call of iconv it looks at all bytes that are left. */
static void any_bytes_are_borne(void **state UNUSED)
{
	static const char *const labels[] = {"windows-1252", "shift_jis", "euc-jp", "iso-2022-jp",
		"gbk", "big5", "euc-kr", "utf-16le", "utf-16be", "windows-874", "iso-8859-8",
		"iso-8859-3", "iso-8859-4", "iso-8859-5", "iso-8859-6", "iso-8859-7", "iso-8859-10",
		"iso-8859-13", "iso-8859-14", "iso-8859-16", "koi8-u", "x-mac-cyrillic",
		"windows-1250", "windows-1257", "windows-1258"};
	const size_t n = 1 << 17;
	char *data = mem_alloc(n);
	for (int kind = 0; kind < 3; kind++) {
		for (size_t i = 0; i < n / 8; i++)
			data[i] = (char)(kind == 0 ? 0xff : kind == 1 ? i * 7 + i / 256 : 0x81);
		for (size_t i = n / 8; i < n; i++)
			data[i] = data[i - n / 8];
		for (size_t i = 0; i < ARRAY_LEN(labels); i++) {
			struct buf out;
			buf_init(&out, CHARSET_GROWTH * n);
			int64_t part_us = decode_us(labels[i], data, n / 8, &out);
			int64_t whole_us = decode_us(labels[i], data, n, &out);
			buf_clear(&out);
			assert_bound(labels[i], whole_us, 24 * part_us);
		}
	}
	free(data);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(it_is_found_where_browsers_find_it),
		cmocka_unit_test(bytes_become_their_text),
		cmocka_unit_test(what_is_right_already_stays),
		cmocka_unit_test(any_bytes_are_borne),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
