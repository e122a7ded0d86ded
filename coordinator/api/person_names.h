// SPDX-License-Identifier: MIT
/*
 * Adds the names of people to responses that have only their channels. The names are looked up for
 * each response and never stored, so they go with the person. A caller gets only names from the
 * receivers that it may read.
 */
#ifndef QUORATE_API_PERSON_NAMES_H
#define QUORATE_API_PERSON_NAMES_H

#include "coordinator/api/api.h"

/* Sets "person" in ITEM if CHANNEL reaches one person. */
void person_names_of_channel(const struct api_request *r, const char *channel, json_t *item);
/* Sets "person" in each of ITEMS whose "channel" reaches one person, and "title" if the channel has
 * one. Returns ITEMS. */
json_t *person_names_of_channels(const struct api_request *r, json_t *items);
/* See people_name_authors(). */
json_t *person_names_of_alert(const struct api_request *r, json_t *alert);

#endif
