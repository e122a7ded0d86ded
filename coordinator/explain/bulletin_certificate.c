// SPDX-License-Identifier: MIT
#include "coordinator/explain/bulletin_certificate.h"

#include "coordinator/calendar/recurrence.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"
#include "quorate/monitor.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#define WORDS_SIZE     64
#define YEAR_BEYOND_MS (180 * DAY_MS) /* a nearer date is clear without its year */

static bool is_japanese(const struct bulletin *n)
{
	return n->language == BULLETIN_JAPANESE;
}

bool bulletin_knows_expiry(const struct alert *alert)
{
	return alert->certificate.fingerprint && alert->certificate.expires_wall_ms != UNSET;
}

static struct wall_time date_of(const struct bulletin *n, int64_t wall_ms)
{
	time_t seconds = (time_t)(wall_ms / 1000);
	struct tm tm;

	if (n->time_zone || !localtime_r(&seconds, &tm))
		return wall_time(n->time_zone ? n->time_zone : "UTC", wall_ms);
	return (struct wall_time){
		.year = tm.tm_year + 1900, .month = tm.tm_mon + 1, .day = tm.tm_mday};
}

/* In words, since calls read it out. */
static void write_date(const struct bulletin *n, int64_t wall_ms, char out[WORDS_SIZE])
{
	static const char *const months[] = {"January", "February", "March", "April", "May", "June",
		"July", "August", "September", "October", "November", "December"};
	const struct wall_time t = date_of(n, wall_ms);
	char year[16] = "";

	if (llabs(wall_ms - n->wall_ms) > YEAR_BEYOND_MS)
		snprintf(year, sizeof(year), is_japanese(n) ? "%d年" : " %d", t.year);
	if (is_japanese(n))
		snprintf(out, WORDS_SIZE, "%s%d月%d日", year, t.month, t.day);
	else
		snprintf(out, WORDS_SIZE, "%d %s%s", t.day, months[t.month - 1], year);
}

/* Rounded down, so that it promises no time that is not left. */
static void write_left(const struct bulletin *n, int64_t left_ms, char out[WORDS_SIZE])
{
	static const struct {
		int64_t ms;
		const char *name[BULLETIN_LANGUAGES];
	} units[] = {{DAY_MS, {"day", "日"}}, {HOUR_MS, {"hour", "時間"}},
		{MINUTE_MS, {"minute", "分"}}};
	size_t i = 0;

	while (i < ARRAY_LEN(units) - 1 && left_ms < 2 * units[i].ms)
		i++;
	if (left_ms < MINUTE_MS) {
		snprintf(out, WORDS_SIZE, "%s", is_japanese(n) ? "1分未満" : "less than a minute");
		return;
	}
	long long count = left_ms / units[i].ms;
	snprintf(out, WORDS_SIZE, "%lld%s%s%s", count, is_japanese(n) ? "" : " ",
		units[i].name[n->language], is_japanese(n) || count == 1 ? "" : "s");
}

static char *say_when(const struct bulletin *n, int64_t expires_wall_ms)
{
	char date[WORDS_SIZE], left[WORDS_SIZE];

	write_date(n, expires_wall_ms, date);
	if (expires_wall_ms <= n->wall_ms)
		return mem_printf(
			is_japanese(n) ? "は%sに有効期限が切れました" : " expired on %s", date);
	write_left(n, expires_wall_ms - n->wall_ms, left);
	return mem_printf(
		is_japanese(n) ? "はあと%sで、%sに有効期限が切れます" : " expires in %s, on %s",
		left, date);
}

char *bulletin_expiry(const struct bulletin *n, const struct alert_certificate *c)
{
	char *when = say_when(n, c->expires_wall_ms);

	if (!c->region)
		return when;
	char *out = mem_printf(is_japanese(n) ? "%s（%sからのみ検知）" : "%s (seen only from %s)",
		when, c->region);
	free(when);
	return out;
}

char *bulletin_expiry_noun(const struct bulletin *n, const struct alert_certificate *c)
{
	const struct wall_time t = date_of(n, c->expires_wall_ms);

	return mem_printf("%s %04d-%02d-%02d",
		is_japanese(n) ? "証明書の有効期限" : "certificate expiry", t.year, t.month, t.day);
}
