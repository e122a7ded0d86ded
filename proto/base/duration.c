// SPDX-License-Identifier: MIT
/* Durations as people write them. Ambiguous ones are refused: 5M is months or minutes, 1:30 hours
 * or minutes, 1,5m a fraction or a list. */
#include "quorate/duration.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define DURATION_MAX_MS (INT64_C(100) * 366 * 24 * 60 * 60 * 1000)
#define DIGITS_MAX      15
#define FRACTION_MAX    9

/* The largest unit first: the first one that divides a duration gives its shortest form. Of each
 * unit the first name is written; "w" is only read. */
static const struct {
	int64_t ms;
	const char *names[6];
} units[] = {{604800000, {"w", "week", "weeks"}}, {86400000, {"d", "day", "days"}},
	{3600000, {"h", "hr", "hrs", "hour", "hours"}},
	{60000, {"m", "min", "mins", "minute", "minutes"}},
	{1000, {"s", "sec", "secs", "second", "seconds"}}, {1, {"ms", "msec"}}};
#define FIRST_WRITTEN 1

/* Also skips no-break spaces (U+00A0), which text copied from web pages often has. */
static const char *skip_blanks(const char *text)
{
	for (;;) {
		if (*text == ' ')
			text++;
		else if (strncmp(text, "\xc2\xa0", 2) == 0)
			text += 2;
		else
			return text;
	}
}

/* Reads at most MAX digits at *TEXT as a number. Returns false if there are none, or more. */
static bool read_digits(const char **text, size_t max, int64_t *out, size_t *n)
{
	*n = strspn(*text, "0123456789");
	*out = 0;
	if (*n == 0 || *n > max)
		return false;
	for (size_t i = 0; i < *n; i++)
		*out = *out * 10 + ((*text)[i] - '0');
	*text += *n;
	return true;
}

/* Reads the unit at *TEXT. Returns its index in the table, or -1. */
static int read_unit(const char **text)
{
	size_t n = strspn(*text, "abcdefghijklmnopqrstuvwxyz");

	for (size_t i = 0; i < ARRAY_LEN(units); i++)
		for (size_t k = 0; k < ARRAY_LEN(units[i].names) && units[i].names[k]; k++)
			if (strlen(units[i].names[k]) == n &&
				memcmp(*text, units[i].names[k], n) == 0) {
				*text += n;
				return (int)i;
			}
	return -1;
}

/* Reads a part such as "1.5 h" at *TEXT and adds it to *MS. Each unit must be smaller than the one
 * before it, whose index is *BEFORE. */
static bool read_part(const char **text, int *before, int64_t *ms)
{
	int64_t whole, fraction = 0, scale = 1;
	size_t n;
	int unit;

	if (!read_digits(text, DIGITS_MAX, &whole, &n))
		return false;
	if (**text == '.') {
		(*text)++;
		if (!read_digits(text, FRACTION_MAX, &fraction, &n))
			return false;
		while (n-- > 0)
			scale *= 10;
	}
	*text = skip_blanks(*text);
	unit = read_unit(text);
	if (unit <= *before || whole > DURATION_MAX_MS / units[unit].ms ||
		fraction * units[unit].ms % scale != 0)
		return false;
	*before = unit;
	*ms += whole * units[unit].ms + fraction * units[unit].ms / scale;
	return true;
}

int duration_parse(const char *text, int64_t *out_ms)
{
	int64_t ms = 0;
	int before = -1;

	text = skip_blanks(text);
	do {
		if (!read_part(&text, &before, &ms))
			return -1;
		text = skip_blanks(text);
	} while (*text != '\0');
	if (ms > DURATION_MAX_MS)
		return -1;
	*out_ms = ms;
	return 0;
}

char *duration_format(int64_t ms, char text[DURATION_TEXT_SIZE])
{
	if (ms == 0)
		return strcpy(text, "0s");
	for (size_t i = FIRST_WRITTEN; i < ARRAY_LEN(units); i++)
		if (ms % units[i].ms == 0) {
			snprintf(text, DURATION_TEXT_SIZE, "%" PRId64 "%s", ms / units[i].ms,
				units[i].names[0]);
			break;
		}
	return text;
}
