// SPDX-License-Identifier: MIT
#include "proto/base/dump.h"

#include <float.h>
#include <stdlib.h>
#include <string.h>

#define REAL_SIZE 32 /* "-2.2250738585072014e-308" is the longest */

/* The end of the string whose opening quote is at TEXT. */
static const char *skip_string(const char *text)
{
	for (text++; *(text += strcspn(text, "\"\\")) == '\\';)
		text += 2;
	return text + 1;
}

/* Writes the real at FROM, which has N bytes, to TO with as few digits as possible. Returns its new
 * length, at most N. */
static size_t shorten(char *to, const char *from, size_t n)
{
	double value = strtod(from, NULL);
	json_t *real = json_real(value);
	char text[REAL_SIZE];

	/* Zeros at the end are not written, so DBL_DIG also finds the forms with fewer digits. */
	for (size_t digits = DBL_DIG; digits < DBL_DECIMAL_DIG; digits++) {
		size_t size = json_dumpb(real, text, sizeof(text) - 1,
			JSON_ENCODE_ANY | JSON_REAL_PRECISION(digits));
		if (size == 0 || size >= n)
			continue;
		text[size] = '\0';
		if (strtod(text, NULL) == value) {
			from = text;
			n = size;
			break;
		}
	}
	json_decref(real);
	memmove(to, from, n);
	return n;
}

char *dump_json(const json_t *value, size_t flags)
{
	char *text = json_dumps(value, flags), *to = text;

	if (text == NULL)
		return NULL;
	for (const char *from = text; *from != '\0';) {
		bool number = *from >= '0' && *from <= '9';
		size_t n = *from == '"' ? (size_t)(skip_string(from) - from)
			   : number     ? strspn(from, "0123456789.e+-")
					: strcspn(from, "\"0123456789");
		if (number && n > DBL_DIG && strspn(from, "0123456789") < n) {
			to += shorten(to, from, n);
		} else {
			memmove(to, from, n);
			to += n;
		}
		from += n;
	}
	*to = '\0';
	return text;
}
