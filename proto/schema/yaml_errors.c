// SPDX-License-Identifier: MIT
/* Says what is wrong with a YAML file, and how to correct it. */
#include "proto/base/input.h"
#include "proto/base/utf8.h"
#include "proto/schema/yaml_internal.h"

#include <stdarg.h>
#include <string.h>

int yaml_fail(struct reader *r, int line, int column, const char *format, ...)
{
	va_list args;

	r->error->line = line;
	r->error->column = column;
	va_start(args, format);
	vsnprintf(r->error->message, sizeof(r->error->message), format, args);
	va_end(args);
	utf8_trim(r->error->message);
	return -1;
}

/* Messages of libyaml, and their replacements. */
static const struct {
	const char *theirs, *ours;
} sentences[] = {
	{"found character that cannot start any token",
		"this character cannot begin a value; put the text in quotes"},
	{"mapping values are not allowed in this context",
		"': ' is not allowed here: wrong indentation, or a string with ': ' that "
		"needs quotes"},
	{"did not find expected key",
		"a key was expected here: wrong indentation, or an open quote or bracket above"},
	{"did not find expected '-' indicator",
		"'- ' was expected here: wrong indentation of this list"},
	{"did not find expected ',' or ']'",
		"',' or ']' was expected here: the list is not closed"},
	{"did not find expected ',' or '}'",
		"',' or '}' was expected here: the object is not closed"},
	{"could not find expected ':'", "a ':' is missing, or there is no space after it"},
	{"found unexpected end of stream", "the input ends inside a quoted string"},
	{"block sequence entries are not allowed in this context",
		"'- ' is not allowed here: wrong indentation"},
	{"did not find expected <document start>",
		"nothing may follow here: wrong indentation, or text after the end of a value"},
	{"did not find expected node content", "a value is missing here"},
	{"found duplicate %YAML directive", "directives are not supported"},
	{"found invalid Unicode character escape code",
		"this escape is not a character; a surrogate such as \\ud83d needs its "
		"other half after it"},
};

/* The beginning of line N, counted from 0; the end of the text if there is no such line. */
static const char *line_start(const struct reader *r, size_t n)
{
	const char *c = r->text, *end = r->text + r->size_bytes;

	for (; n > 0 && c < end; n--) {
		c = memchr(c, '\n', (size_t)(end - c));
		c = c == NULL ? end : c + 1;
	}
	return c;
}

/* The character at a mark of libyaml, which counts characters instead of bytes; 0: the end of the
 * text. */
static char char_at(const struct reader *r, const yaml_mark_t *mark)
{
	const char *c = line_start(r, mark->line), *end = r->text + r->size_bytes;

	for (size_t column = mark->column; column > 0 && c < end; column--)
		for (c++; c < end && ((unsigned char)*c & 0xc0) == 0x80; c++)
			;
	return c < end ? *c : '\0';
}

/* Characters from web pages and Japanese keyboards that look like those of YAML. */
static const struct {
	const char *bytes, *name;
} lookalikes[] = {
	{"\xc2\xa0", "a no-break space (U+00A0); use an ordinary space"},
	{"\xe3\x80\x80", "an ideographic space (U+3000); use an ordinary space"},
	{"\xef\xbc\x9a", "a wide colon (U+FF1A); write ': '"},
};

/* Finds the first such character between the lines FROM and TO. Returns its name, and its line in
 * *LINE; NULL: there is none. */
static const char *find_lookalike(const struct reader *r, size_t from, size_t to, int *line)
{
	for (size_t n = from; n <= to; n++) {
		const char *begin = line_start(r, n), *end = line_start(r, n + 1);

		for (size_t i = 0; i < ARRAY_LEN(lookalikes); i++)
			if (memmem(begin, (size_t)(end - begin), lookalikes[i].bytes,
				    strlen(lookalikes[i].bytes)) != NULL) {
				*line = (int)n + 1;
				return lookalikes[i].name;
			}
	}
	return NULL;
}

/* Reports a character that YAML does not allow, or bytes that are not UTF-8. For these libyaml may
 * report the position of the second byte, so it is searched here. */
static int fail_reader(struct reader *r)
{
	const yaml_parser_t *p = &r->parser;
	size_t at = 0, n = 1;
	int line, column;

	while (at < p->problem_offset && (n = utf8_length(r->text + at, r->size_bytes - at)) > 0)
		at += n;
	input_position(r->text, at, &line, &column);
	if (utf8_length(r->text + at, r->size_bytes - at) == 0)
		return yaml_fail(r, line, column,
			"this is not UTF-8; save the file as UTF-8 (not as ANSI or Shift_JIS)");
	return yaml_fail(r, line, column, "the control character U+%04X is not allowed; remove it",
		(unsigned)p->problem_value);
}

int yaml_fail_parser(struct reader *r)
{
	const yaml_parser_t *p = &r->parser;
	const char *ours = p->problem == NULL ? "not readable" : p->problem, *other;
	int where;
	int line = yaml_line(&p->problem_mark), column = yaml_column(&p->problem_mark);
	int since = p->context == NULL ? line : yaml_line(&p->context_mark);

	if (p->error == YAML_READER_ERROR)
		return fail_reader(r);
	for (size_t i = 0; i < ARRAY_LEN(sentences); i++)
		if (strcmp(ours, sentences[i].theirs) == 0)
			ours = sentences[i].ours;
	if (char_at(r, &p->problem_mark) == '\t')
		ours = "a tab cannot indent; use spaces";
	if (char_at(r, &p->problem_mark) == '`')
		ours = "a ` cannot begin a value; lines with ``` belong to the page that this was "
		       "copied from: remove them";
	/* libyaml often notices a mistake only on the next line. */
	other = find_lookalike(
		r, p->problem_mark.line - (p->problem_mark.line > 0), p->problem_mark.line, &where);
	if (other != NULL)
		return yaml_fail(r, line, column, "%s; line %d has %s", ours, where, other);
	if (since < line)
		return yaml_fail(r, line, column, "%s (in what began on line %d)", ours, since);
	return yaml_fail(r, line, column, "%s", ours);
}
