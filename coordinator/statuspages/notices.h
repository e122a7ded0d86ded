// SPDX-License-Identifier: MIT
/*
 * The incidents of a status page beyond its main file: their own files, the history, and the drafts
 * that an alert leads to. These files lie beside index.html, so that the same relative links work
 * on the coordinator, on a page's own host, and in an export.
 */
#ifndef QUORATE_STATUSPAGES_NOTICES_H
#define QUORATE_STATUSPAGES_NOTICES_H

#include "coordinator/statuspages/statuspages.h"

#define NOTICE_FILE_SIZE   64
#define NOTICES_IN_HISTORY 25 /* on each of its pages */

/* "incident-ID.html"; returns NAME. */
const char *notice_file_name(const struct status_notice *notice, char name[NOTICE_FILE_SIZE]);
/* "history.html" for PART 0, then "history-2.html"; returns NAME. */
const char *history_file_name(size_t part, char name[NOTICE_FILE_SIZE]);
size_t history_count_parts(const struct status_page *page);

/* As statuspages_file(), but these files need no past. NULL: PAGE has no such file. */
const struct status_made *statuspages_notice_file(
	struct statuspages *s, const struct status_page *page, const char *name);
/* Adds to FILES, by name, the texts of at most N of these files, beginning with number FIRST. The
 * newest incidents come first. */
void statuspages_add_notice_files(struct statuspages *s, const struct status_page *page,
	size_t first, size_t n, json_t *files);

/*
 * An incident about N MONITORS that could be published on PAGE as it is: it has only the public
 * names of components. A new reference ("notice_draft" in the API); NULL: PAGE shows none of them.
 */
json_t *statuspages_draft(struct statuspages *s, const struct status_page *page,
	const struct monitor *const *monitors, size_t n);

#endif
