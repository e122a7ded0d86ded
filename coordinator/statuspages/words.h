// SPDX-License-Identifier: MIT
/* What status pages say, in English and Japanese. Sentences are built from values, not translated
 * from English ones. */
#ifndef QUORATE_STATUSPAGES_WORDS_H
#define QUORATE_STATUSPAGES_WORDS_H

#include "coordinator/statuspages/view.h"

struct words {
	const char *language;
	const char *condition[CONDITION_COUNT], *partly[CONDITION_COUNT];
	/* other sites rely on these words */
	const char *badge[CONDITION_COUNT], *badge_partly[CONDITION_COUNT];
	const char *since;   /* a format with the time */
	const char *as_of;   /* the same */
	const char *checked; /* a format with a number of places */
	const char *old, *not_updated;
	/* formats with the page's time zone; the script replaces {} with the visitor's */
	const char *zone, *visitor_zone;
	const char *planned, *in_progress, *upcoming, *past_maintenance, *completed, *services;
	const char *reported; /* in place of the condition, see view_is_reported() */
	const char *days_ago, *today;
	const char *outages; /* a format: how long, then in how many days */
	const char *outages_one_day;
	const char *down, *unknown, *maintenance; /* formats with a duration */
	const char *legend_up, *legend_brief, *legend_down, *legend_maintenance, *legend_unknown,
		*legend_nothing;
	const char *no_past, *feed, *data, *made_by;
	/* titles in the feed, formats with the component */
	const char *outage_lasts, *outage_ended;
	const char *outage_unseen; /* the same, if no check has found the end */
	const char *planned_title; /* in the feed, a format with the times */
	const char *watched_work;  /* the headline if the others are not watched */
	const char *status;        /* on the badge */
	const char *old_badge;
	const char *badge_days;    /* a format with a component and a number */
	const char *badge_failing; /* degraded by failed requests, not by slow ones */
	const char *contact;
	const char *subscribe, *subscribe_label, *back;
	/* Formats for mails: with the component or notice, with the title of the page, and with a
	 * link. */
	const char *outage_in_part, *recovered, *updated, *resolved;
	const char *series, *series_changed, *series_cancelled; /* formats with the schedule */
	const char *series_next, *series_until;                 /* times follow them */
	const char *planned_cancelled;                          /* a format with the times */
	const char *one_more, *more; /* end a subject; the latter is a format with a number */
	const char *confirm_subject, *confirm_text;
	const char *confirm_footer, *news_footer;
	const char *availability;    /* a format with the percentage */
	const char *response_latest; /* a format with a time */
	const char *response_range;  /* a format with the shortest and the longest time */
	const char *response_none, *response_unread;
};
const struct words *words_of(const struct view *v);
extern const char *const words_months[12]; /* in English */

/* Each adds plain text to OUT, which is not escaped. */

/* What is the matter, in one sentence: the largest text of the page. */
void words_headline(struct buf *out, const struct view *v);
/* The open notice whose title is the headline; NULL: the headline is about the measured state. */
const struct status_notice *words_headline_notice(const struct view *v);
/* "24 December 2026 at 05:10 JST" */
void words_time(struct buf *out, const struct view *v, int64_t wall_ms);
/* The same without the date if it is today, and without the zone. */
void words_clock(struct buf *out, const struct view *v, int64_t wall_ms);
/* "24 December 14:00 – 16:00 JST" */
void words_span(struct buf *out, const struct view *v, int64_t from_wall_ms, int64_t to_wall_ms);
/* "14:00–16:00 JST" */
void words_hours(struct buf *out, const struct view *v, int64_t from_s, int64_t to_s);
/* "24 December" */
void words_day(struct buf *out, const struct view *v, int64_t wall_ms);
/* "2 h 5 min" */
void words_duration(struct buf *out, const struct view *v, int64_t seconds);
/* "99.98% uptime" for a result of view_availability() */
void words_uptime(struct buf *out, const struct view *v, int hundredths);

#endif
