// SPDX-License-Identifier: MIT
#include "proto/base/escape.h"
#include "proto/base/encoding.h"

#include <string.h>

/* Reads the escape at TEXT, which begins with a backslash, into *BYTE. Returns its length; 0: it is
 * unknown. */
static size_t read_escape(const char *text, char *byte)
{
	static const char letters[] = "0rnt\\", bytes[] = "\0\r\n\t\\";
	const char *at = text[1] != '\0' ? strchr(letters, text[1]) : NULL;

	if (at != NULL) {
		*byte = bytes[at - letters];
		return 2;
	}
	int high = text[1] == 'x' ? hex_digit(text[2]) : -1;
	int low = high != -1 ? hex_digit(text[3]) : -1;
	if (low == -1)
		return 0;
	*byte = (char)(high << 4 | low);
	return 4;
}

int escape_decode(const char *text, struct buf *out)
{
	while (*text != '\0') {
		size_t plain = strcspn(text, "\\"), n;
		char byte;

		if (buf_add(out, text, plain) != 0)
			return -1;
		text += plain;
		if (*text == '\0')
			break;
		n = read_escape(text, &byte);
		if (n == 0 || buf_add(out, &byte, 1) != 0)
			return -1;
		text += n;
	}
	return 0;
}

const char *escape_unknown(const char *text)
{
	char byte;

	for (text = strchr(text, '\\'); text != NULL; text = strchr(text, '\\')) {
		size_t n = read_escape(text, &byte);

		if (n == 0)
			return text;
		text += n;
	}
	return NULL;
}
