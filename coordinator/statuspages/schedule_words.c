// SPDX-License-Identifier: MIT
#include "coordinator/statuspages/schedule_words.h"

#include "coordinator/statuspages/markup.h"
#include "proto/base/mem.h"

#include <string.h>

/* The schedule is a part of a subject, so further days are omitted. */
#define SCHEDULE_DAYS_BYTES 300

/* The word for the part of a day's name that TEXT begins with: a weekday, or its position in the
 * month. */
static const char *day_part(const char *text, bool japanese)
{
	// clang-format off
	static const char *const parts[][3] = {
		{"monday", "Monday", "月曜日"}, {"tuesday", "Tuesday", "火曜日"}, {"wednesday", "Wednesday", "水曜日"},
		{"thursday", "Thursday", "木曜日"}, {"friday", "Friday", "金曜日"}, {"saturday", "Saturday", "土曜日"},
		{"sunday", "Sunday", "日曜日"}, {"first", "first", "第1"}, {"second", "second", "第2"}, {"third", "third", "第3"},
		{"fourth", "fourth", "第4"}, {"last", "last", "最終"}};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		if (strncmp(text, parts[i][0], strlen(parts[i][0])) == 0)
			return parts[i][japanese ? 2 : 1];
	return "";
}

/* DAY is one of RECURRENCE_DAYS. */
static void put_recurring_day(struct buf *out, const char *day, bool japanese)
{
	const char *dash = strchr(day, '-');

	if (strcmp(day, "day") == 0)
		markup_put(out, japanese ? "毎日" : "every day");
	else if (strcmp(day, "last") == 0)
		markup_put(out, japanese ? "毎月末日" : "the last day of each month");
	else if (dash)
		markup_put(out, japanese ? "毎月%s%s" : "the %s %s of each month",
			day_part(day, japanese), day_part(dash + 1, japanese));
	else if (*day_part(day, japanese))
		markup_put(out, japanese ? "毎週%s" : "every %s", day_part(day, japanese));
	else
		markup_put(out, japanese ? "毎月%.2s日" : "day %.2s of each month", day);
}

char *schedule_words(const struct maintenance *mt, bool japanese)
{
	struct buf out;
	size_t i;

	buf_init(&out, SCHEDULE_DAYS_BYTES + 256);
	for (i = 0; i < mt->every.n && out.size_bytes < SCHEDULE_DAYS_BYTES; i++) {
		if (i > 0)
			markup_put(&out, japanese ? "、" : ", ");
		put_recurring_day(&out, mt->every.item[i], japanese);
	}
	markup_put(&out, japanese ? "%s %.5s（%.64s）" : "%s at %.5s (%.64s)",
		i < mt->every.n ? " …" : "", mt->at, mt->zone ? mt->zone : "UTC");
	return buf_take(&out);
}
