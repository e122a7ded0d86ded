// SPDX-License-Identifier: MIT
#include "proto/base/charset.h"

#include "proto/base/mem.h"

#include <ctype.h>
#include <errno.h>
#include <iconv.h>
#include <stdint.h>
#include <string.h>

// clang-format off
const struct charset charsets[] = {
	{"windows-1252", "CP1252", UNIT_BYTE, 1, "ansix341968 ascii cp1252 cp819 csisolatin1 ibm819 iso88591 iso885911987 isoir100 l1 latin1 usascii windows1252 xcp1252"},
	{"Shift_JIS", "CP932", UNIT_ONE_OR_TWO, 4, "csshiftjis ms932 mskanji shiftjis sjis windows31j xsjis cp932"},
	{"EUC-JP", "EUC-JP-MS", UNIT_ONE_OR_TWO, 4, "cseucpkdfmtjapanese eucjp xeucjp"},
	{"ISO-2022-JP", "EUC-JP-MS", UNIT_ESCAPED, 0, "csiso2022jp iso2022jp"},
	{"GBK", "GB18030", UNIT_ONE_OR_TWO, 4, "chinese csgb2312 csiso58gb231280 gb2312 gb231280 gbk isoir58 xgbk gb18030 cp936"},
	{"Big5", "BIG5-HKSCS", UNIT_ONE_OR_TWO, 4, "big5 big5hkscs cnbig5 csbig5 xxbig5 cp950"},
	{"EUC-KR", "UHC", UNIT_ONE_OR_TWO, 4, "cseuckr csksc56011987 euckr isoir149 korean ksc56011987 ksc56011989 ksc5601 windows949 cp949"},
	{"UTF-16LE", "UTF-16LE", UNIT_TWO, 0, "csunicode iso10646ucs2 ucs2 unicode unicodefeff utf16 utf16le"},
	{"UTF-16BE", "UTF-16BE", UNIT_TWO, 0, "unicodefffe utf16be"},
	{"ISO-8859-2", "ISO-8859-2", UNIT_BYTE, 4, "csisolatin2 iso88592 iso885921987 isoir101 l2 latin2"},
	{"ISO-8859-3", "ISO-8859-3", UNIT_BYTE, 4, "csisolatin3 iso88593 iso885931988 isoir109 l3 latin3"},
	{"ISO-8859-4", "ISO-8859-4", UNIT_BYTE, 4, "csisolatin4 iso88594 iso885941988 isoir110 l4 latin4"},
	{"ISO-8859-5", "ISO-8859-5", UNIT_BYTE, 4, "csisolatincyrillic cyrillic iso88595 iso885951988 isoir144"},
	{"ISO-8859-6", "ISO-8859-6", UNIT_BYTE, 4, "arabic asmo708 csiso88596e csiso88596i csisolatinarabic ecma114 iso88596 iso885961987 iso88596e iso88596i isoir127"},
	{"ISO-8859-7", "ISO-8859-7", UNIT_BYTE, 4, "csisolatingreek ecma118 elot928 greek greek8 iso88597 iso885971987 isoir126 suneugreek"},
	{"ISO-8859-8", "ISO-8859-8", UNIT_BYTE, 4, "csiso88598e csiso88598i csisolatinhebrew hebrew iso88598 iso885981988 iso88598e iso88598i isoir138 logical visual"},
	{"ISO-8859-10", "ISO-8859-10", UNIT_BYTE, 4, "csisolatin6 iso885910 isoir157 l6 latin6"},
	{"ISO-8859-13", "ISO-8859-13", UNIT_BYTE, 4, "iso885913"},
	{"ISO-8859-14", "ISO-8859-14", UNIT_BYTE, 4, "iso885914"},
	{"ISO-8859-15", "ISO-8859-15", UNIT_BYTE, 1, "csisolatin9 iso885915 l9 latin9"},
	{"ISO-8859-16", "ISO-8859-16", UNIT_BYTE, 4, "iso885916"},
	{"KOI8-R", "KOI8-R", UNIT_BYTE, 4, "cskoi8r koi koi8 koi8r"},
	{"KOI8-U", "KOI8-U", UNIT_BYTE, 4, "koi8ru koi8u"},
	{"IBM866", "IBM866", UNIT_BYTE, 4, "866 cp866 csibm866 ibm866"},
	{"macintosh", "MACINTOSH", UNIT_BYTE, 4, "csmacintosh mac macintosh xmacroman"},
	{"x-mac-cyrillic", "MAC-CYRILLIC", UNIT_BYTE, 4, "xmaccyrillic xmacukrainian"},
	{"windows-874", "CP874", UNIT_BYTE, 4, "dos874 iso885911 tis620 windows874"},
	{"windows-1250", "CP1250", UNIT_BYTE, 4, "cp1250 windows1250 xcp1250"},
	{"windows-1251", "CP1251", UNIT_BYTE, 4, "cp1251 windows1251 xcp1251"},
	{"windows-1253", "CP1253", UNIT_BYTE, 4, "cp1253 windows1253 xcp1253"},
	{"windows-1254", "CP1254", UNIT_BYTE, 4, "cp1254 csisolatin5 iso88599 iso885991989 isoir148 l5 latin5 windows1254 xcp1254"},
	{"windows-1255", "CP1255", UNIT_BYTE, 4, "cp1255 windows1255 xcp1255"},
	{"windows-1256", "CP1256", UNIT_BYTE, 4, "cp1256 windows1256 xcp1256"},
	{"windows-1257", "CP1257", UNIT_BYTE, 4, "cp1257 windows1257 xcp1257"},
	{"windows-1258", "CP1258", UNIT_BYTE, 4, "cp1258 windows1258 xcp1258"},
};
// clang-format on

static_assert(ARRAY_LEN(charsets) == CHARSET_COUNT, "CHARSET_COUNT is the size of the table");

const struct charset charset_utf8 = {.name = "UTF-8"};

/* Whether LABEL is one of the words in LABELS. */
static bool has_word(const char *labels, const char *label)
{
	size_t n = strlen(label);
	for (const char *at = labels; (at = strstr(at, label)) != NULL; at += n)
		if ((at == labels || at[-1] == ' ') && (at[n] == ' ' || at[n] == '\0'))
			return true;
	return false;
}

const struct charset *charset_find(const char *text, size_t n)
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
		return &charset_utf8;
	for (size_t i = 0; i < ARRAY_LEN(charsets); i++)
		if (has_word(charsets[i].labels, label))
			return &charsets[i];
	return NULL;
}

const struct charset *charset_by_mark(const char *head, size_t n, size_t *mark_bytes)
{
	static const struct {
		const char *mark, *name;
	} marks[] = {{"\xef\xbb\xbf", "UTF-8"}, {"\xff\xfe", "UTF-16LE"}, {"\xfe\xff", "UTF-16BE"}};
	const struct charset *set = NULL;
	size_t size_bytes = 0;

	for (size_t i = 0; set == NULL && i < ARRAY_LEN(marks); i++) {
		size_bytes = strlen(marks[i].mark);
		if (n >= size_bytes && memcmp(head, marks[i].mark, size_bytes) == 0)
			set = charset_find(marks[i].name, strlen(marks[i].name));
	}
	if (mark_bytes != NULL)
		*mark_bytes = set != NULL ? size_bytes : 0;
	return set;
}

int charset_convert(
	const struct charset *set, const char *bytes, size_t n, char **out, size_t *out_bytes)
{
	size_t room = CHARSET_GROWTH * n;
	char *from = (char *)(uintptr_t)bytes, *to = *out = mem_alloc(room + 1);
	/* UTF-8 needs no conversion, and the converter of ISO-2022-JP cannot read its escapes. */
	iconv_t cd = set->iconv != NULL && set->unit != UNIT_ESCAPED
			     ? iconv_open("UTF-8", set->iconv)
			     : (iconv_t)-1;

	*out_bytes = 0;
	if (cd == (iconv_t)-1)
		return ENOTSUP;
	bool is_valid = iconv(cd, &from, &n, &to, &room) != (size_t)-1;

	/* iconv holds back a last letter that an accent could follow. */
	(void)iconv(cd, NULL, NULL, &to, &room);
	iconv_close(cd);
	*out_bytes = (size_t)(to - *out);
	return is_valid ? 0 : EILSEQ;
}
