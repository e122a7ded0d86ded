// SPDX-License-Identifier: MIT
#include "proto/base/text.h"

#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/terminal.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"

#include <inttypes.h>
#include <math.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <wchar.h>

#define HALF_DAY_MS 43200000

static int columns_of(uint32_t c)
{
	int width = utf8_is_unsafe(c) ? 1 : wcwidth((wchar_t)c);
	return width < 0 ? 1 : width;
}

static void print_columns(FILE *out, const char *text, int columns)
{
	uint32_t c;

	while (*text) {
		size_t size = utf8_decode(text, &c);
		columns -= columns_of(c);
		if (columns < 0)
			break;
		if (utf8_is_unsafe(c) || c == UTF8_REPLACEMENT)
			fputs("\xef\xbf\xbd", out);
		else
			fwrite(text, 1, size, out);
		text += size;
	}
}

int text_width(const char *text)
{
	int width = 0;
	uint32_t c;

	while (*text) {
		text += utf8_decode(text, &c);
		width += columns_of(c);
	}
	return width;
}

void text_print(FILE *out, const char *text)
{
	print_columns(out, text, INT32_MAX);
}

void text_vprintf(FILE *out, const char *format, va_list args)
{
	bool lines = strchr(format, '\n') != NULL; /* otherwise all line breaks come from outside */
	char *text = mem_vprintf(format, args), *next;

	for (char *line = text; line; line = next) {
		next = lines ? strchr(line, '\n') : NULL;
		if (next)
			*next++ = '\0';
		text_print(out, line);
		if (next)
			fputc('\n', out);
	}
	free(text);
}

void text_printf(FILE *out, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	text_vprintf(out, format, args);
	va_end(args);
}

void text_print_json(FILE *out, const json_t *value, size_t flags)
{
	char *text = dump_json(value, flags | JSON_ENCODE_ANY);
	uint32_t c;

	ensure(text != NULL);
	out = terminal_raw(out);
	for (const char *s = text; *s;) {
		size_t size = utf8_decode(s, &c);
		if (c >= 0x7f && utf8_is_unsafe(c)) /* JSON itself escapes those below */
			fprintf(out, "\\u%04x", c);
		else
			fwrite(s, 1, size, out);
		s += size;
	}
	free(text);
}

void text_print_cut(FILE *out, const char *text, int columns)
{
	if (text_width(text) <= columns) {
		text_print(out, text);
		return;
	}
	print_columns(out, text, columns - 1);
	fputs("…", out);
}

void text_print_wrapped(FILE *out, const char *text, int columns, int indent)
{
	int at = 0;

	if (terminal_columns(out) > 0) {
		terminal_hang(out, indent);
		columns = INT32_MAX;
	}
	while (*text) {
		size_t word = strcspn(text, " \n");
		char *copy = mem_strndup(text, word);
		int width = text_width(copy);
		if (at > 0 && at + 1 + width > columns) {
			fprintf(out, "\n%*s", indent, "");
			at = 0;
		} else if (at > 0) {
			fputc(' ', out);
			at++;
		}
		text_print(out, copy);
		at += width;
		free(copy);
		text += word;
		text += strspn(text, " \n");
	}
}

char *text_put_number(char *out, int64_t n)
{
	uint64_t left = (uint64_t)n;
	int places = 1;

	if (left < 10) { /* the most frequent case */
		out[0] = (char)('0' + left);
		out[1] = '\0';
		return out + 1;
	}
	for (uint64_t more = left / 10; more > 0; more /= 10)
		places++;
	out[places] = '\0';
	for (int i = places - 1; i >= 0; i--, left /= 10)
		out[i] = (char)('0' + left % 10);
	return out + places;
}

char *text_put_ms(char *out, int64_t us)
{
	unsigned part = (unsigned)(us % 1000);

	out = text_put_number(out, us / 1000);
	out[0] = '.';
	out[1] = (char)('0' + part / 100);
	out[2] = (char)('0' + part / 10 % 10);
	out[3] = (char)('0' + part % 10);
	out[4] = '\0';
	return out + 4;
}

char *text_double(char out[32], double value)
{
	/* Every number of up to 15 digits survives in a double, and 17 digits tell all doubles apart. */
	for (int digits = 15; digits <= 17; digits++) {
		snprintf(out, 32, "%.*g", digits, value);
		if (strtod(out, NULL) == value)
			break;
	}
	return out;
}

char *text_duration(char text[TEXT_SIZE], int64_t ms)
{
	int64_t s = (ms + 500) / 1000;

	if (ms < 1000)
		snprintf(text, TEXT_SIZE, "%" PRId64 " ms", ms);
	else if (ms < 10000)
		snprintf(text, TEXT_SIZE, "%.1f s", (double)ms / 1000);
	else if (s < 120)
		snprintf(text, TEXT_SIZE, "%" PRId64 " s", s);
	else if (s < 600)
		snprintf(text, TEXT_SIZE, "%" PRId64 "m %02" PRId64 "s", s / 60, s % 60);
	else if (s < 7200)
		snprintf(text, TEXT_SIZE, "%" PRId64 "m", s / 60);
	else if (s < 172800)
		snprintf(text, TEXT_SIZE, "%" PRId64 "h %" PRId64 "m", s / 3600, s % 3600 / 60);
	else
		snprintf(text, TEXT_SIZE, "%" PRId64 "d %" PRId64 "h", s / 86400, s % 86400 / 3600);
	return text;
}

char *text_ago(char text[TEXT_SIZE], const char *rfc3339)
{
	char duration[TEXT_SIZE];
	int64_t wall_ms, age_ms;

	if (!rfc3339 || time_parse(rfc3339, &wall_ms) == -1) {
		snprintf(text, TEXT_SIZE, "-");
		return text;
	}
	age_ms = clock_wall_ms() - wall_ms;
	if (age_ms < 1000 && age_ms > -2000)
		snprintf(text, TEXT_SIZE, "just now");
	else if (age_ms < 0)
		snprintf(text, TEXT_SIZE, "in %s", text_duration(duration, -age_ms));
	else
		snprintf(text, TEXT_SIZE, "%s ago", text_duration(duration, age_ms));
	return text;
}

/* Converts a time to the user's time zone. Returns false if RFC3339 is no such time. */
static bool local_time(const char *rfc3339, struct tm *tm, int64_t *wall_ms)
{
	if (!rfc3339 || time_parse(rfc3339, wall_ms) == -1)
		return false;
	time_t seconds = (time_t)(*wall_ms / 1000);
	return seconds == *wall_ms / 1000 && localtime_r(&seconds, tm) != NULL;
}

char *text_local(char text[TEXT_SIZE], const char *rfc3339)
{
	int64_t wall_ms;
	struct tm tm;

	if (!local_time(rfc3339, &tm, &wall_ms) ||
		strftime(text, TEXT_SIZE, "%Y-%m-%d %H:%M:%S %Z", &tm) == 0)
		snprintf(text, TEXT_SIZE, "-");
	return text;
}

char *text_clock(char text[TEXT_SIZE], const char *rfc3339)
{
	int64_t wall_ms;
	struct tm tm;

	if (!local_time(rfc3339, &tm, &wall_ms))
		snprintf(text, TEXT_SIZE, "-");
	else if (clock_wall_ms() - wall_ms < HALF_DAY_MS)
		strftime(text, TEXT_SIZE, "%H:%M:%S", &tm);
	else
		strftime(text, TEXT_SIZE, "%Y-%m-%d %H:%M:%S", &tm);
	return text;
}

json_t *value_at(const json_t *document, const char *path)
{
	const json_t *v = document;

	while (v && *path) {
		size_t length = strcspn(path, ".");
		char key[128];
		snprintf(key, sizeof(key), "%.*s", (int)length, path);
		v = json_object_get(v, key);
		path += length + (path[length] == '.');
	}
	return (json_t *)(uintptr_t)v;
}

const char *value_text(const json_t *document, const char *path, const char *otherwise)
{
	static thread_local char made[8][32];
	static thread_local unsigned next;
	const json_t *v = value_at(document, path);
	char *text = made[next++ % ARRAY_LEN(made)];

	if (json_is_string(v))
		return json_string_value(v);
	if (json_is_boolean(v))
		return json_is_true(v) ? "yes" : "no";
	if (json_is_integer(v))
		snprintf(text, sizeof(made[0]), "%" JSON_INTEGER_FORMAT, json_integer_value(v));
	else if (json_is_real(v))
		snprintf(text, sizeof(made[0]), "%g", json_real_value(v));
	else
		return otherwise;
	return text;
}

int64_t value_int(const json_t *document, const char *path, int64_t otherwise)
{
	const json_t *v = value_at(document, path);

	if (json_is_integer(v))
		return json_integer_value(v);
	/* 2^63, which no int64_t has, is the first double beyond them. */
	return json_is_real(v) && fabs(json_real_value(v)) < 0x1p63 ? (int64_t)json_real_value(v)
								    : otherwise;
}

char *value_words(const json_t *value)
{
	char *text, *words;

	if (!value || json_is_null(value))
		return mem_strdup("none");
	if (json_is_string(value))
		return mem_strdup(json_string_value(value));
	text = dump_json(value, JSON_ENCODE_ANY | JSON_REAL_PRECISION(15));
	ensure(text != NULL);
	/* A list of plain words is easier to read without quotes. */
	if (json_is_array(value) && !strpbrk(text, "{\\")) {
		char *to = text;
		for (const char *from = text; *from; from++) {
			if (*from != '"')
				*to++ = *from;
		}
		*to = '\0';
	}
	words = mem_strdup(text);
	free(text);
	return words;
}

char *value_join(const json_t *list, const char *separator)
{
	char *all = mem_strdup("");

	for (size_t i = 0; i < json_array_size(list); i++)
		mem_append(&all, "%s%s", i > 0 ? separator : "",
			value_text(json_array_get(list, i), "", ""));
	return all;
}

bool text_same(const char *a, const char *b)
{
	return strcmp(a ? a : "", b ? b : "") == 0;
}

bool text_repeats_url(const char *name, const char *url)
{
	const char *rest = url_after_scheme(url);
	size_t n = strlen(name);

	if (url_is_https(url) && strncmp(rest, name, n) == 0)
		return text_same(rest + n, "") || text_same(rest + n, "/");
	return url_has_scheme(url) && strcmp(name, url) == 0;
}

bool text_has_line(const char *lines, const char *line)
{
	size_t n = strlen(line);

	for (const char *at = lines; *at; at += *at == '\n') {
		size_t length = strcspn(at, "\n");
		if (length == n && memcmp(at, line, n) == 0)
			return true;
		at += length;
	}
	return false;
}
