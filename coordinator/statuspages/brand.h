// SPDX-License-Identifier: MIT
/* The parts of a status page that identify its owner: logo, color, home page and contact. */
#ifndef QUORATE_STATUSPAGES_BRAND_H
#define QUORATE_STATUSPAGES_BRAND_H

#include "coordinator/statuspages/words.h"

#define BRAND_STYLE_SIZE 48
/* The style sheet with the color of PAGE, and with black or white text on it; "" without a color or a page. Returns OUT. */
const char *brand_style(const struct status_page *page, char out[BRAND_STYLE_SIZE]);
/* Adds the bar at the top of the page. */
void brand_put(struct buf *out, const struct view *v);

#endif
