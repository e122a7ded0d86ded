// SPDX-License-Identifier: MIT
#include "probe/checks/registration_facts.h"

#include "proto/base/clock.h"
#include "quorate/attr.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

/* ---- statuses */

static bool is_status(const char *text, const char *status)
{
	for (; *status != '\0'; status++) {
		if (*status == ' ')
			text += strspn(text, " _-");
		else if (tolower((unsigned char)*text++) != *status)
			return false;
	}
	return !isalpha((unsigned char)*text);
}

void registration_add_status(struct registration *r, const char *status)
{
	static const char *const holds[] = {"client hold", "server hold", "redemption period",
		"pending delete", "suspended", "deleted", "quarantine", "in quarantine"};
	static const char *const endings[] = {"to be suspended", "to be deleted", "expired"};

	for (size_t i = 0; i < ARRAY_LEN(holds) && r->hold == NULL; i++)
		if (is_status(status, holds[i]))
			r->hold = holds[i];
	for (size_t i = 0; i < ARRAY_LEN(endings); i++)
		if (is_status(status, endings[i]))
			r->ending = endings[i];
	r->auto_renewed |= is_status(status, "auto renew period");
}

/* ---- dates */

struct date_part {
	int value;
	size_t digits; /* 0: the name of a month */
};

static int month_of(const char *text, size_t n)
{
	static const char *const names[] = {"january", "february", "march", "april", "may", "june",
		"july", "august", "september", "october", "november", "december"};

	for (size_t i = 0; i < ARRAY_LEN(names) && n >= 3; i++)
		if (strncasecmp(text, names[i], n) == 0)
			return (int)i + 1;
	return 0;
}

/* Reads a number or the name of a month, and the separators after it. */
static bool read_part(const char **text, struct date_part *part)
{
	const char *at = *text;

	*part = (struct date_part){0};
	for (; isdigit((unsigned char)*at) && part->digits < 8; at++, part->digits++)
		part->value = part->value * 10 + (*at - '0');
	if (part->digits == 0) {
		while (isalpha((unsigned char)*at))
			at++;
		part->value = month_of(*text, (size_t)(at - *text));
	}
	*text = at + strspn(at, "-/., ");
	return part->value > 0 && !isdigit((unsigned char)*at);
}

static int64_t end_of_day(int year, int month, int day)
{
	char text[64];
	int64_t wall_ms;

	snprintf(text, sizeof(text), "%04d-%02d-%02dT23:59:59Z", year, month, day);
	return time_parse(text, &wall_ms) == 0 ? wall_ms : UNSET;
}

int64_t registration_parse_date(const char *text)
{
	const char *at = text;
	struct date_part a, b, c;
	int64_t wall_ms;

	if (time_parse(text, &wall_ms) == 0)
		return wall_ms;
	if (!read_part(&at, &a))
		return UNSET;
	if (a.digits == 8)
		return end_of_day(a.value / 10000, a.value / 100 % 100, a.value % 100);
	if (!read_part(&at, &b) || !read_part(&at, &c))
		return UNSET;
	if (a.digits == 4)
		return end_of_day(a.value, b.value, c.value);
	if (c.digits != 4)
		return UNSET;
	if (a.digits == 0 || (b.digits > 0 && b.value > 12))
		return end_of_day(c.value, a.value, b.value);
	if (b.digits == 0 || text[a.digits] == '.' || a.value > 12 || a.value == b.value)
		return end_of_day(c.value, b.value, a.value);
	return UNSET;
}
