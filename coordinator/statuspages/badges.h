// SPDX-License-Identifier: MIT
/* The badges of a page's components: badge.NAME.svg with the state, and badge.NAME.30d.svg and the
 * like with the uptime. */
#ifndef QUORATE_STATUSPAGES_BADGES_H
#define QUORATE_STATUSPAGES_BADGES_H

#include "coordinator/statuspages/statuspages.h"

#define BADGES_OF_COMPONENT 4
#define BADGES_MAX          (BADGES_OF_COMPONENT * STATUS_COMPONENTS_MAX)

/* The number of the badge with the file name NAME; -1: PAGE has none. */
int badges_find(const struct status_page *page, const char *name);
/* As statuspages_file(), for a result of badges_find(). */
const struct status_made *badges_file(
	struct statuspages *s, const struct status_page *page, int number);
/* Adds the texts of all badges to FILES, by name. statuspages_file() must just have returned the
 * page. */
void badges_add_files(struct statuspages *s, const struct status_page *page, json_t *files);
/* A new list of "badge" of the API. */
json_t *badges_list(struct statuspages *s, const struct status_page *page);

#endif
