// SPDX-License-Identifier: MIT
/* Names and makes the files of incidents and of the history. The few that were requested last are
 * kept for the next visitors. */
#include "coordinator/statuspages/notices.h"

#include "coordinator/statuspages/html.h"
#include "proto/base/clock.h"

#include <stdio.h>
#include <string.h>

const char *notice_file_name(const struct status_notice *notice, char name[NOTICE_FILE_SIZE])
{
	char id[ID_TEXT_SIZE];

	snprintf(name, NOTICE_FILE_SIZE, "incident-%s.html", id_format(&notice->id, id));
	return name;
}

const char *history_file_name(size_t part, char name[NOTICE_FILE_SIZE])
{
	if (part == 0)
		snprintf(name, NOTICE_FILE_SIZE, "history.html");
	else
		snprintf(name, NOTICE_FILE_SIZE, "history-%zu.html", part + 1);
	return name;
}

size_t history_count_parts(const struct status_page *page)
{
	return page->notices.n == 0 ? 1 : (page->notices.n - 1) / NOTICES_IN_HISTORY + 1;
}

/* The files are numbered: first the parts of the history, then the incidents from the newest on. */
static size_t count_files(const struct status_page *page)
{
	return history_count_parts(page) + page->notices.n;
}

/* NULL: FILE is a part of the history. */
static const struct status_notice *notice_of(const struct status_page *page, size_t file)
{
	const struct status_notice *notice = page->notices.item;

	return file < history_count_parts(page) ? NULL : &notice[count_files(page) - 1 - file];
}

static const char *name_of(const struct status_page *page, size_t file, char name[NOTICE_FILE_SIZE])
{
	const struct status_notice *notice = notice_of(page, file);

	return notice ? notice_file_name(notice, name) : history_file_name(file, name);
}

static void write_file(
	struct statuspages *s, const struct status_page *page, size_t file, struct buf *out)
{
	struct view v;

	view_begin(s, page, &v);
	if (notice_of(page, file))
		notice_html_write(out, &v, notice_of(page, file));
	else
		history_html_write(out, &v, file);
	view_clear(&v);
}

/* The place that has the file NAME, or else the one that was made longest ago. */
static struct notice_file *place_for(struct shown *shown, const char *name)
{
	struct notice_file *oldest = shown->notice_file;

	for (struct notice_file *f = oldest; f < shown->notice_file + NOTICE_FILES_KEPT; f++) {
		if (strcmp(f->name, name) == 0)
			return f;
		if (f->made.made_at_ms < oldest->made.made_at_ms)
			oldest = f;
	}
	return oldest;
}

const struct status_made *statuspages_notice_file(
	struct statuspages *s, const struct status_page *page, const char *name)
{
	struct notice_file *f = place_for(shown_of(s, page), name);
	char other[NOTICE_FILE_SIZE];

	if (f->made.etag[0] && strcmp(f->name, name) == 0 &&
		clock_now_ms() - f->made.made_at_ms < STATUS_FRESH_MS)
		return &f->made;
	for (size_t file = 0; file < count_files(page); file++) {
		if (strcmp(name_of(page, file, other), name) != 0)
			continue;
		memcpy(f->name, other, sizeof(other));
		made_begin(&f->made);
		write_file(s, page, file, &f->made.text);
		made_end(&f->made);
		return &f->made;
	}
	return NULL;
}

void statuspages_add_notice_files(struct statuspages *s, const struct status_page *page,
	size_t first, size_t n, json_t *files)
{
	char name[NOTICE_FILE_SIZE];
	struct buf text;

	buf_init(&text, STATUS_FILE_MAX_BYTES);
	for (size_t file = first; file < first + n && file < count_files(page); file++) {
		buf_reset(&text);
		write_file(s, page, file, &text);
		json_object_set_new(files, name_of(page, file, name), json_string(buf_text(&text)));
	}
	buf_clear(&text);
}
