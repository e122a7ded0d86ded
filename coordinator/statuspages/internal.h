// SPDX-License-Identifier: MIT
/* What the files of the status pages share: a page with what was made of it. */
#ifndef QUORATE_STATUSPAGES_INTERNAL_H
#define QUORATE_STATUSPAGES_INTERNAL_H

#include "coordinator/statuspages/notices.h"
#include "coordinator/statuspages/times.h"
#include "coordinator/store/ledger.h"
#include "proto/base/task.h"

#define OUTAGES_SHOWN 20
#define STATUS_HOURS  24 /* of a graph; each has a bit of a uint32_t */
#define PREVIEWS_MAX  16

#define NOTICE_FILES_KEPT 4
/* The limits of notices keep every file below this, even if each character has to be escaped. */
#define STATUS_FILE_MAX_BYTES ((size_t)512 * 1024 * 1024)

/* A monitor of a page. */
struct page_member {
	struct id id;
	uint32_t components; /* a bit for each component that it is a part of */
};

/* What the ledgers say about a page. Owned by the page, and replaced as a whole. */
struct page_past {
	int64_t made_at_ms, took_ms;
	int64_t until_s;                  /* what came later is not in it */
	bool known;                       /* false: the ledgers could not be read */
	int64_t day_wall_ms[STATUS_DAYS]; /* when each day began, today last */
	int64_t hours_from_s; /* the graphs have the STATUS_HOURS whole hours from then on */
	bool hours_unread;    /* the history could not be read */
	struct page_member *member;
	size_t n_members;
	int places; /* from so many each monitor is checked at least; 0: there is none */
	struct past_component {
		struct status_day day[STATUS_DAYS];
		struct interval outage[OUTAGES_SHOWN]; /* the newest, in the order of time */
		size_t n_outages;
		int64_t response_us[STATUS_HOURS]; /* the median of its slowest monitor; 0: none */
	} component[STATUS_COMPONENTS_MAX];
};

/* What was made of a page since somebody first asked for it. */
struct shown {
	const struct status_page *page; /* the registry keeps it in place when it is changed */
	struct statuspages *all;
	struct survey *survey;  /* reads the ledgers; NULL: nothing does */
	struct page_past *past; /* NULL: nobody has asked for the page yet */
	struct status_made made[STATUS_FILE_COUNT];
	struct status_made *badges; /* BADGES_MAX of them; NULL: none was requested */
	struct notice_file {
		char name[NOTICE_FILE_SIZE];
		struct status_made made;
	} notice_file[NOTICE_FILES_KEPT];
	struct status_wait *waits;
	UT_hash_handle hh; /* by the address of `page` */
};

struct statuspages {
	struct coordinator *coordinator;
	struct shown *pages;
	struct survey *surveys; /* all, also those that nobody wants any more */
	struct mailings *mailings;
	struct status_page *preview[PREVIEWS_MAX]; /* owned; a ring */
	size_t next_preview;
};

/* ---- statuspages.c */
struct shown *shown_of(struct statuspages *s, const struct status_page *page);

/* ---- survey.c */
/* Begins to read the ledgers of PAGE's monitors. At the end it has another past, and those who wait
 * are called. */
void survey_start(struct shown *page);
/* Gives it up; no harm if there is none. */
void survey_leave(struct shown *page);
void survey_free(struct survey *g);
void past_free(struct page_past *past); /* NULL: nothing happens */

/* ---- files.c */
/* Starts a survey if the past of PAGE is missing or old. Returns whether it has one that is recent
 * enough to be shown. */
bool shown_refresh(struct shown *page);
/* Empties MADE for a new text, and completes it afterwards. */
void made_begin(struct status_made *made);
void made_end(struct status_made *made);
/* Forgets the files of PAGE, which are made anew for the next visitor. */
void files_forget(struct shown *page);
/* Calls everybody who waits for PAGE. */
void waits_call(struct shown *page);

#endif
