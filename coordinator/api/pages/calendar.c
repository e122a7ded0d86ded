// SPDX-License-Identifier: MIT
/*
 * The turns of a rota as a calendar (RFC 5545), for the calendar programs of the people on call.
 * These cannot log in, so the address is the permission. It shows this one rota.
 */
#include "coordinator/api/pages/pages.h"

#include "coordinator/registry/access/secret_urls.h"
#include "coordinator/registry/receivers/receivers.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#define PAST_MS        (31 * DAY_MS)
#define FUTURE_MS      (183 * DAY_MS)
#define LINE_MAX_BYTES 75
#define CALENDAR_BYTES (1u << 20)

/* ---- lines */

struct rota_calendar {
	const struct rota *rota;
	const char *zone, *organization;
	int64_t now_wall_ms;
};

/* Adds the content line NAME:VALUE, divided where it would be longer than 75 bytes, but not within
 * a character. */
static void put_line(struct buf *out, const char *name, const char *value)
{
	char *line = mem_printf("%s:%s", name, value);
	size_t left = strlen(line), room = LINE_MAX_BYTES;
	for (const char *at = line; left > 0;) {
		size_t n = left > room ? utf8_whole(at, room) : left;
		ensure(buf_printf(out, "%s%.*s\r\n", at == line ? "" : " ", (int)n, at) == 0);
		at += n;
		left -= n;
		room = LINE_MAX_BYTES - 1; /* the blank in front counts, too */
	}
	free(line);
}

/* The same with any text as the value. */
static void put_text(struct buf *out, const char *name, const char *text)
{
	struct buf escaped;
	buf_init(&escaped, CALENDAR_BYTES);
	for (; *text; text++) {
		bool special = strchr("\\;,", *text) != NULL;
		ensure(buf_printf(&escaped, "%s%c", special ? "\\" : "",
			       (unsigned char)*text < 0x20 ? ' ' : *text) == 0);
	}
	put_line(out, name, buf_text(&escaped));
	buf_clear(&escaped);
}

static void put_time(struct buf *out, const char *name, int64_t wall_ms)
{
	time_t wall_s = (time_t)(wall_ms / 1000);
	char text[32];
	struct tm tm;
	gmtime_r(&wall_s, &tm);
	ensure(strftime(text, sizeof(text), "%Y%m%dT%H%M%SZ", &tm) > 0);
	put_line(out, name, text);
}

/* ---- the calendar */

/* A turn keeps its UID as long as it begins at the same time, so that calendar programs know it
 * again. */
static void put_shift(struct buf *out, const struct rota_calendar *c, const struct rota_shift *s)
{
	char *uid = mem_printf("%lld-%s-%s@quorate", (long long)(s->from_wall_ms / 1000),
		     c->rota->name, c->organization),
	     *summary = mem_printf("%s (%s)", s->who, c->rota->name);
	put_line(out, "BEGIN", "VEVENT");
	put_text(out, "UID", uid);
	put_time(out, "DTSTAMP", c->now_wall_ms);
	put_time(out, "DTSTART", s->from_wall_ms);
	put_time(out, "DTEND", s->to_wall_ms);
	put_text(out, "SUMMARY", summary);
	put_line(out, "TRANSP", "TRANSPARENT");
	put_line(out, "END", "VEVENT");
	free(summary);
	free(uid);
}

/* The turns of a rota as iCalendar text, from a month ago until half a year from now. The caller
 * frees it. */
static char *rota_calendar_text(const struct rota_calendar *c)
{
	struct buf out;
	buf_init(&out, CALENDAR_BYTES);
	put_line(&out, "BEGIN", "VCALENDAR");
	put_line(&out, "VERSION", "2.0");
	put_line(&out, "PRODID", "-//quorate//on call//EN");
	put_text(&out, "X-WR-CALNAME", c->rota->name);
	put_line(&out, "REFRESH-INTERVAL;VALUE=DURATION", "PT1H");
	put_line(&out, "X-PUBLISHED-TTL", "PT1H");
	for (int64_t at_ms = c->now_wall_ms - PAST_MS; at_ms < c->now_wall_ms + FUTURE_MS;) {
		struct rota_shift s = rota_at(c->rota, c->zone, at_ms);
		put_shift(&out, c, &s);
		at_ms = s.to_wall_ms;
	}
	put_line(&out, "END", "VCALENDAR");
	return buf_take(&out);
}

/* ---- its address */

static void handle_calendar(struct api_request *r)
{
	char *secret = mem_strndup(r->params[0], strcspn(r->params[0], "."));
	json_t *details = secret_urls_find(r->coordinator->links, "calendar", secret);
	const char *organization = value_text(details, "organization", "");
	const struct receivers *rc = registry_receivers(r->coordinator->registry, organization);
	const struct rota *rota = rota_find(rc, value_text(details, "rota", ""));
	if (rota) {
		const struct rota_calendar c = {
			rota, rota_zone(rota, rc), organization, clock_wall_ms()};
		char *text = rota_calendar_text(&c);
		api_set_header(r, "Referrer-Policy", "no-referrer");
		api_reply_text(r, 200, "text/calendar; charset=utf-8", text);
		free(text);
	} else {
		api_refuse(r, 404, "not-found",
			"there is no such calendar; 'quorate rota feed NAME' creates a new URL");
	}
	json_decref(details);
	free(secret);
}

static const struct route routes[] = {
	{"GET", "/calendar/{calendar}", "getCalendar", NO_KEY, handle_calendar, .gives = "calendar",
		.summary = "The on-call shifts of a rota, as iCalendar."},
	{0},
};
const struct api_resource calendar_resource = {"channels", routes};
