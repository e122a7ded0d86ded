// SPDX-License-Identifier: MIT
/*
 * Makes the files of status pages when somebody asks, and keeps them for all who ask soon
 * afterwards. The present states are in memory, so a file is made within a millisecond. The past
 * has to be read from the ledgers, which is done once a minute at most; whoever comes first waits
 * for it, and everybody else gets the last one meanwhile.
 */
#include "coordinator/statuspages/files.h"

#include "coordinator/statuspages/assets.h"
#include "coordinator/statuspages/badges.h"
#include "proto/base/clock.h"
#include "proto/base/gzip.h"
#include "proto/base/mem.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define PAST_FRESH_MS 60000
/* A past that takes long to read is read less often. */
#define PAST_SHARE 20

const char *const status_file_names[] = {"index.html", "feed.atom", "status.json", "badge.svg",
	"page.css", "page.js", "icon.svg", NULL};
const char *const status_file_types[] = {"text/html; charset=utf-8",
	"application/atom+xml; charset=utf-8", "application/json", "image/svg+xml",
	"text/css; charset=utf-8", "text/javascript; charset=utf-8", "image/svg+xml"};

static void (*const writers[])(struct buf *out, const struct view *v) = {status_html_write,
	status_atom_write, status_json_write, status_badge_write, assets_write_style,
	assets_write_script, assets_write_icon};

static void made_clear(struct status_made *made)
{
	buf_clear(&made->text);
	buf_clear(&made->packed);
	made->etag[0] = '\0';
}

void files_forget(struct shown *page)
{
	for (size_t i = 0; i < STATUS_FILE_COUNT; i++)
		made_clear(&page->made[i]);
	for (size_t i = 0; i < NOTICE_FILES_KEPT; i++)
		made_clear(&page->notice_file[i].made);
	for (int i = 0; page->badges && i < BADGES_MAX; i++)
		made_clear(&page->badges[i]);
	free(page->badges);
	page->badges = NULL;
}

void made_begin(struct status_made *made)
{
	made_clear(made);
	buf_init(&made->text, STATUS_FILE_MAX_BYTES);
	buf_init(&made->packed, STATUS_FILE_MAX_BYTES);
}

void made_end(struct status_made *made)
{
	struct gzip *gzip = gzip_new();

	gzip_add(gzip, made->text.data, made->text.size_bytes);
	gzip_end(gzip, &made->packed);
	snprintf(made->etag, sizeof(made->etag), "W/\"%016" PRIx64 "\"",
		hash_bytes(made->text.data, made->text.size_bytes));
	made->made_at_ms = clock_now_ms();
}

static void make(const struct shown *page, enum status_file file, struct status_made *out)
{
	struct view v;

	made_begin(out);
	if (file >= STATUS_STYLE) {
		view_begin(page->all, page->page, &v);
		assets_version(page->page, out->version);
	} else {
		view_take(page, &v);
	}
	writers[file](&out->text, &v);
	view_clear(&v);
	made_end(out);
}

bool shown_refresh(struct shown *page)
{
	int64_t fresh_ms = PAST_FRESH_MS + (page->past ? PAST_SHARE * page->past->took_ms : 0);
	int64_t age_ms = page->past ? clock_now_ms() - page->past->made_at_ms : INT64_MAX;

	if (!page->survey && age_ms > fresh_ms)
		survey_start(page);
	/* A page that is rarely visited would otherwise show the history as of the previous
	 * visit. */
	return age_ms <= 2 * fresh_ms;
}

const struct status_made *statuspages_file(
	struct statuspages *s, const struct status_page *page, enum status_file file)
{
	struct shown *shown = shown_of(s, page);
	struct status_made *made = &shown->made[file];
	int64_t now_ms = clock_now_ms();

	if (file < STATUS_STYLE && !shown_refresh(shown))
		return NULL;
	if (!made->etag[0] || (file < STATUS_STYLE && now_ms - made->made_at_ms >= STATUS_FRESH_MS))
		make(shown, file, made);
	return made;
}

/* ---- those who wait */

void statuspages_wait(struct statuspages *s, const struct status_page *page, struct status_wait *w)
{
	w->shown = shown_of(s, page);
	DL_APPEND(w->shown->waits, w);
}

void status_wait_stop(struct status_wait *w)
{
	if (w->shown)
		DL_DELETE(w->shown->waits, w);
	w->shown = NULL;
}

void waits_call(struct shown *page)
{
	while (page->waits) {
		struct status_wait *w = page->waits;
		status_wait_stop(w);
		w->ready(w->arg);
	}
}
