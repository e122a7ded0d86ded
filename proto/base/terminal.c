// SPDX-License-Identifier: MIT
#include "proto/base/terminal.h"

#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <wchar.h>

struct terminal {
	FILE *stream, *out;
	int fd;
	char *line; /* the line that has not ended yet, without a NUL */
	size_t size;
	int hang; /* the hanging indent of that line; -1: not set */
	struct terminal *next;
};

static struct terminal *terminals;

/* ---- the pieces of a line */

/* Returns the size of the character or the colour sequence at TEXT, and adds its width to
 * *COLUMNS. */
static size_t scan_character(const char *text, int *columns)
{
	uint32_t c;

	if (text[0] == '\033' && text[1] == '[') {
		size_t size = 2 + strspn(text + 2, "0123456789;");
		return size + (text[size] != '\0');
	}
	size_t size = utf8_decode(text, &c);
	int width = wcwidth((wchar_t)c);
	*columns += width < 0 ? 1 : width;
	return size;
}

static int width_of(const char *text, size_t size)
{
	int columns = 0;

	for (size_t i = 0; i < size;)
		i += scan_character(text + i, &columns);
	return columns;
}

/* Whether TEXT begins with a program that messages tell people to run, and an argument. */
static bool is_command(const char *text)
{
	static const char *const programs[] = {"quorate", "quorate-probe", "quorate-coordinator",
		"sudo", "chmod", "chown", "curl", "journalctl", "openssl", "setcap", "sysctl",
		"systemctl", "timedatectl"};
	size_t size = strcspn(text, " ");

	for (size_t i = 0; i < ARRAY_LEN(programs); i++)
		if (strlen(programs[i]) == size && strncmp(text, programs[i], size) == 0)
			return text[size] == ' ' && text[size + 1] != ' ';
	/* Without an option, it is a verb. */
	return strncmp(text, "install -", strlen("install -")) == 0;
}

/* The size of the word at TEXT. One that opens a quotation reaches to its end. */
static size_t quoted_size(const char *text)
{
	const char *quote = text + (*text == '('), *end = text;

	if (*quote && strchr("'\"`", *quote)) {
		end = strchr(quote + 1, *quote);
		while (end && isalnum((unsigned char)end[1])) /* an apostrophe */
			end = strchr(end + 1, *quote);
		end = end ? end : text;
	}
	return (size_t)(end - text) + strcspn(end, " ");
}

/* A command without quotes around it ends with its clause. */
static size_t command_size(const char *text)
{
	size_t size = quoted_size(text);

	while (text[size] && (!strchr(",;:.)", text[size - 1]) || text[size - 2] == '.')) {
		size += strspn(text + size, " ");
		size += quoted_size(text + size);
	}
	return size;
}

/* The size of the unbreakable piece at TEXT, on a terminal of COLUMNS. */
static size_t piece_size(const char *text, int columns)
{
	size_t word = strcspn(text, " "), quoted = quoted_size(text);

	if (is_command(text + (*text == '(')))
		return command_size(text);
	if (is_command(text + strspn(text, "('\"`")) || width_of(text, quoted) <= columns)
		return quoted;
	if (width_of(text, word) <= columns || url_find_authority(text, word))
		return word;
	/* Japanese and compact JSON have no blanks. If they fill a line, they may break after a
	 * wide character, or between members. */
	for (size_t size = 0; size < word;) {
		int width = 0;
		size += scan_character(text + size, &width);
		if (width == 2 || strncmp(text + size - 1, ",\"", 2) == 0)
			return size;
	}
	return word;
}

/* The position of the last table column of LINE that begins in the first third of the terminal. */
static int last_column(const char *line, int columns)
{
	int hang = 0, at = 0;

	for (const char *s = line; *s && at <= columns / 3; s += scan_character(s, &at))
		if (s - line >= 2 && s[-2] == ' ' && s[-1] == ' ' && *s != ' ')
			hang = at;
	return hang;
}

static void print_wrapped(FILE *out, const char *line, int columns, int hang)
{
	int at = 0;
	bool is_in_word = false;

	while (*line) {
		int blanks = (int)strspn(line, " ");
		const char *piece = line + blanks;
		size_t size = piece_size(piece, is_in_word ? 0 : columns);
		int width = width_of(piece, size);

		if (size == 0)
			break;
		/* A piece that is too wide for its column moves left, if that makes it fit. */
		if (at > 0 && at + blanks + width > columns &&
			(at + blanks > hang || width <= columns)) {
			fputc('\n', out);
			at = 0;
			blanks = hang + width <= columns ? hang
				 : width <= columns      ? columns - width
							 : 0;
		}
		fprintf(out, "%*s%.*s", blanks, "", (int)size, piece);
		at += blanks + width;
		line = piece + size;
		is_in_word = *line && *line != ' ';
	}
}

void terminal_drop_url(char *text, const char *subject)
{
	char *from = strstr(text, " from http");

	if (!from)
		return;
	const char *url = from + strlen(" from ");
	size_t size = strcspn(url, " ");
	if (url[size] && strchr(",;", url[size - 1]))
		size--;
	else if (url[size] && url[size + 1] != '(') /* "from A to B" needs both */
		return;
	const char *same = memmem(
		subject, subject == text ? (size_t)(from - text) : strlen(subject), url, size);
	if (same && (strchr(" )\033", same[size]) || strncmp(same + size, ": ", 2) == 0))
		memmove(from, url + size, strlen(url + size) + 1);
}

/* ---- the stream */

static int columns_of(int fd)
{
	struct winsize size;

	return fd != -1 && ioctl(fd, TIOCGWINSZ, &size) == 0 ? size.ws_col : 0;
}

static struct terminal *find(const FILE *stream)
{
	struct terminal *t = terminals;

	while (t && t->stream != stream)
		t = t->next;
	return t;
}

static void print_line(struct terminal *t)
{
	char *line = mem_strndup(t->size ? t->line : "", t->size);
	int columns = columns_of(t->fd);
	bool is_stated = t->hang >= 0 && t->hang <= columns / 2;

	terminal_drop_url(line, line);
	if (columns == 0 || width_of(line, strlen(line)) <= columns)
		fputs(line, t->out);
	else
		print_wrapped(
			t->out, line, columns, is_stated ? t->hang : last_column(line, columns));
	free(line);
	t->size = 0;
	t->hang = -1;
}

static ssize_t write_cb(void *cookie, const char *data, size_t size)
{
	struct terminal *t = cookie;

	t->line = mem_resize(t->line, t->size + size + 1, 1);
	for (size_t i = 0; i < size; i++)
		if (data[i] != '\n') {
			t->line[t->size++] = data[i];
		} else {
			print_line(t);
			fputc('\n', t->out);
		}
	return fflush(t->out) == EOF ? 0 : (ssize_t)size;
}

FILE *terminal_open(FILE *out, FILE *screen)
{
	int fd = fileno(terminal_raw(screen));

	if (columns_of(fd) == 0)
		return out;
	struct terminal *t = mem_alloc(sizeof(*t));
	*t = (struct terminal){.out = out, .fd = fd, .hang = -1, .next = terminals};
	t->stream = fopencookie(t, "w", (cookie_io_functions_t){.write = write_cb});
	ensure(t->stream && setvbuf(t->stream, NULL, _IONBF, 0) == 0);
	terminals = t;
	return t->stream;
}

void terminal_close(FILE *stream)
{
	for (struct terminal **link = &terminals, *t; (t = *link); link = &t->next)
		if (t->stream == stream) {
			fclose(stream);
			print_line(t);
			*link = t->next;
			free(t->line);
			free(t);
			return;
		}
}

int terminal_columns(FILE *stream)
{
	const struct terminal *t = find(stream);

	return t ? columns_of(t->fd) : 0;
}

FILE *terminal_raw(FILE *stream)
{
	struct terminal *t = find(stream);

	if (!t)
		return stream;
	print_line(t);
	return t->out;
}

void terminal_hang(FILE *stream, int indent)
{
	struct terminal *t = find(stream);

	if (t)
		t->hang = indent;
}
