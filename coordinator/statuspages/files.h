// SPDX-License-Identifier: MIT
/* The files of a status page, each written from a view. OUT is empty, and has room for
 * STATUS_FILE_MAX_BYTES. */
#ifndef QUORATE_STATUSPAGES_FILES_H
#define QUORATE_STATUSPAGES_FILES_H

#include "coordinator/statuspages/words.h"

#define STATUS_HTML_MAX_BYTES 30000

/* Without an inline style sheet, the page is never larger than STATUS_HTML_MAX_BYTES: what would
 * make it larger is left out, the least important first. */
void status_html_write(struct buf *out, const struct view *v);
void status_atom_write(struct buf *out, const struct view *v);
void status_json_write(struct buf *out, const struct view *v);
void status_badge_write(struct buf *out, const struct view *v);
void status_component_badge_write(struct buf *out, const struct view *v, size_t component);
void status_uptime_badge_write(struct buf *out, const struct view *v, size_t component, int days);

#endif
