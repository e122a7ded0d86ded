// SPDX-License-Identifier: MIT
#include "cli/commands/csv.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#define FORMULA_STRING_MAX 255 /* the limit of Excel */

void csv_text(FILE *out, const char *text)
{
	if (!text)
		return;
	fputc('"', out);
	if (*text && strchr("=+-@\t\r\n", *text))
		fputc('\'', out);
	for (; *text; text++) {
		if (*text == '"')
			fputc('"', out);
		fputc(*text, out);
	}
	fputc('"', out);
}

/* The rules differ by program and locale, so this errs on the safe side. U+FF00 to U+FF3F has the
 * full-width digits and signs. */
static bool may_be_converted(const char *text)
{
	unsigned char first = (unsigned char)*text;

	return (first && first < 0x80 && !isalpha(first)) || strpbrk(text, "0123456789") ||
	       strstr(text, "\xef\xbc") || strcasecmp(text, "true") == 0 ||
	       strcasecmp(text, "false") == 0;
}

void csv_spreadsheet_text(FILE *out, const char *text)
{
	if (!text || !may_be_converted(text) || strlen(text) > FORMULA_STRING_MAX ||
		strpbrk(text, "\t\r\n")) {
		csv_text(out, text);
		return;
	}
	fputs("\"=\"\"", out);
	for (; *text; text++) {
		/* A quote is doubled for the formula, and again for the file. */
		if (*text == '"')
			fputs("\"\"\"", out);
		fputc(*text, out);
	}
	fputs("\"\"\"", out);
}
