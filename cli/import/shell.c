// SPDX-License-Identifier: MIT
/*
 * Commands for a shell. People run them as root, and anyone who could edit the other system has
 * chosen the text in them. So all such text passes import_shell_word(), and a command is one line.
 */
#include "cli/import/import_internal.h"

#include "proto/base/mem.h"
#include "proto/base/terminal.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"

#include <stdlib.h>
#include <string.h>

char *import_shell_word(const char *text)
{
	static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
				    "0123456789-_.,:/@%+";
	char *out, *to;

	if (*text && !text[strspn(text, plain)])
		return mem_strdup(text);
	to = out = mem_alloc(strlen(text) * 4 + 3);
	*to++ = '\'';
	for (; *text; text++)
		if (*text == '\'') /* ends the quotes, adds the character, and begins them again */
			to = stpcpy(to, "'\\''");
		else
			*to++ = *text;
	*to = '\'';
	/* Quotes do not protect a line break in a comment, or a control character that is
	 * pasted. */
	return utf8_replace_controls(out, ' ');
}

void import_add_word(char **line, const char *before, const char *text)
{
	char *word = import_shell_word(text);

	mem_append(line, "%s%s", before, word);
	free(word);
}

void import_add_path(char **line, const char *before, const char *path)
{
	char *file = mem_printf("%s%s", *path == '-' ? "./" : "", path);

	import_add_word(line, before, file);
	free(file);
}

void import_print_command(FILE *out, int indent, const char *line)
{
	/* The rest of a wrapped line would be pasted as a command of its own. */
	out = terminal_raw(out);
	fprintf(out, "%*s", indent, "");
	text_print(out, line);
	fputc('\n', out);
}
