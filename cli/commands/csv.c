// SPDX-License-Identifier: MIT
#include "cli/commands/csv.h"

#include <string.h>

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
