// SPDX-License-Identifier: MIT
/*
 * The files that the HTML of a status page refers to. They are text, so that they can be exported
 * like the other files: the logos are data URLs in the style sheet, and the icon is one in an SVG
 * file.
 */
#ifndef QUORATE_STATUSPAGES_ASSETS_H
#define QUORATE_STATUSPAGES_ASSETS_H

#include "coordinator/statuspages/view.h"

void assets_write_style(struct buf *out, const struct view *v);
void assets_write_script(struct buf *out, const struct view *v);
void assets_write_icon(struct buf *out, const struct view *v);
/* Changes with the content of these files. It is part of their URLs, so that browsers can keep
 * them. Returns OUT. */
const char *assets_version(const struct status_page *page, char out[STATUS_VERSION_SIZE]);

#endif
