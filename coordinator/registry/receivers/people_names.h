// SPDX-License-Identifier: MIT
/* Finds the person behind a channel, among the receivers that a caller with SCOPE may read. */
#ifndef QUORATE_REGISTRY_PEOPLE_NAMES_H
#define QUORATE_REGISTRY_PEOPLE_NAMES_H

#include "coordinator/registry/receivers/receivers_people.h"
#include "coordinator/registry/registry.h"

/* NULL if CHANNEL of ORGANIZATION reaches none of its people, or several. */
const struct receiver_person *people_find_by_channel(
	struct registry *r, const char *scope, const char *organization, const char *channel);
const char *people_title(const struct receiver_person *person);
/* Takes ownership of ALERT (may be NULL), and returns it with "names" if people have acted on it
 * through the links in their messages. */
json_t *people_name_authors(struct registry *r, const char *scope, json_t *alert);

#endif
