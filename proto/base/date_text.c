// SPDX-License-Identifier: MIT
#include "proto/base/date_text.h"

#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "quorate/attr.h"
#include "quorate/duration.h"

#include <inttypes.h>
#include <string.h>
#include <time.h>

#define FILLED_MAX 65536

enum form { FORM_DAY, FORM_MONTH, FORM_SECONDS };

static const struct {
	const char *name;
	int days, months; /* from today, or from the first day of this month */
	bool first;
	enum form form;
} names[] = {
	{"today", 0, 0, false, FORM_DAY},
	{"yesterday", -1, 0, false, FORM_DAY},
	{"tomorrow", 1, 0, false, FORM_DAY},
	{"month", 0, 0, true, FORM_MONTH},
	{"month_start", 0, 0, true, FORM_DAY},
	{"next_month_start", 0, 1, true, FORM_DAY},
	{"now", 0, 0, false, FORM_SECONDS},
};

/* The index in `names` of the N bytes at TEXT; ARRAY_LEN(names): not found. */
static size_t find(const char *text, size_t n)
{
	size_t i = 0;

	while (i < ARRAY_LEN(names) &&
		(strlen(names[i].name) != n || memcmp(names[i].name, text, n) != 0))
		i++;
	return i;
}

bool date_text_has(const char *text)
{
	return strstr(text, "{{") != NULL;
}

const char *date_text_problem(const char *text)
{
	for (const char *from = text, *to; (from = strstr(from, "{{")); from = to + 2) {
		to = strstr(from, "}}");
		if (!to)
			return "has '{{' without a closing '}}'";
		if (find(from + 2, (size_t)(to - from - 2)) == ARRAY_LEN(names))
			return "has a date in {{…}} that is not known; accepted: " DATE_TEXT_NAMES;
	}
	return NULL;
}

static void put_date(struct buf *out, size_t i, int64_t wall_ms)
{
	time_t at = (time_t)(wall_ms / 1000 + names[i].days * DAY_S);
	struct tm day;
	int year, month;

	(void)gmtime_r(&at, &day);
	month = day.tm_mon + names[i].months;
	year = day.tm_year + 1900 + month / 12;
	month = month % 12 + 1;
	if (names[i].form == FORM_SECONDS)
		ensure(buf_printf(out, "%" PRId64, wall_ms / 1000) == 0);
	else if (names[i].form == FORM_MONTH)
		ensure(buf_printf(out, "%04d-%02d", year, month) == 0);
	else
		ensure(buf_printf(out, "%04d-%02d-%02d", year, month,
			       names[i].first ? 1 : day.tm_mday) == 0);
}

char *date_text_fill(const char *text, int64_t wall_ms)
{
	struct buf out;

	buf_init(&out, strlen(text) * 2 + FILLED_MAX);
	while (*text) {
		const char *to = strncmp(text, "{{", 2) == 0 ? strstr(text, "}}") : NULL;
		size_t i = to ? find(text + 2, (size_t)(to - text - 2)) : ARRAY_LEN(names);
		if (i < ARRAY_LEN(names)) {
			put_date(&out, i, wall_ms);
			text = to + 2;
		} else {
			ensure(buf_add(&out, text++, 1) == 0);
		}
	}
	return buf_take(&out);
}
