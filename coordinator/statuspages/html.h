// SPDX-License-Identifier: MIT
/* What the writers of a status page's HTML share. */
#ifndef QUORATE_STATUSPAGES_HTML_H
#define QUORATE_STATUSPAGES_HTML_H

#include "coordinator/statuspages/markup.h"
#include "coordinator/statuspages/words.h"

/* What a page that would be too large leaves out. Each step includes those before it. */
enum omission {
	OMIT_NOTHING,
	OMIT_OLD_DAYS, /* the details of all but a few days */
	OMIT_DAYS,     /* the details of all days, and old texts of notices */
	OMIT_GRAPHS,
	OMIT_BARS,
	OMIT_TEXTS, /* all but that of the newest notice */
	OMIT_ALL_TEXTS,
	OMISSION_COUNT
};

struct html_writer {
	struct buf *out;
	const struct view *v;
	const struct words *w;
	enum omission less;
};

/* ---- html_frame.c */

/* One of the HTML files of a status page. */
struct frame {
	const char *title; /* plain text; the title of the status page follows it */
	/* The URL of the status page as seen from this file: "" or "../"; NULL: it shows no state,
	 * and needs none. */
	const char *root;
};
/* Adds everything up to the content of <main>. The view needs no past. */
void frame_begin(struct html_writer *p, const struct frame *frame);
/* Adds everything after it. */
void frame_end(struct html_writer *p, const struct frame *frame);
/* Adds a time with WORDS around it. If WRITE is words_time() or words_clock(), the script converts
 * it to the visitor's time zone. */
void html_time(struct html_writer *p, const char *words, int64_t wall_ms,
	void (*write)(struct buf *out, const struct view *v, int64_t wall_ms));

/* Adds a range of times, which the script converts, too. */
void html_span(struct html_writer *p, int64_t from_wall_ms, int64_t to_wall_ms);

/* ---- html_components.c */

void components_put(struct html_writer *p);

/* ---- html_notices.c */

/* The notices that are not resolved, above the components. */
void notices_put_open(struct html_writer *p);
/* The recently resolved ones, below the components. */
void notices_put_earlier(struct html_writer *p);
/* Adds " · TITLE" for the first notices about COMPONENT from FROM_S to TO_S. It has no markup, so
 * that it fits into an attribute. */
void notices_put_titles(struct html_writer *p, size_t component, int64_t from_s, int64_t to_s);
/* The file of NOTICE, and a part of the history. The view needs no past. */
void notice_html_write(struct buf *out, const struct view *v, const struct status_notice *notice);
void history_html_write(struct buf *out, const struct view *v, size_t part);

#endif
