// SPDX-License-Identifier: MIT
/* Finds the changes (explain/changes.h) that the new alerts of a digest share. */
#ifndef QUORATE_NOTIFY_SHARED_CHANGES_H
#define QUORATE_NOTIFY_SHARED_CHANGES_H

#include "coordinator/notify/digest/digest.h"

/* Set and free the members `changes` and `change_keys`. */
void shared_changes_read(const struct alert *alert, struct digest_facts *out);
void shared_changes_clear(struct digest_facts *facts);

/*
 * Adds the member "changes" to DATA, if two of the N new alerts in ITEMS share a change, or if
 * there is only one alert. It has the two most frequent changes, each with its number of "alerts"
 * "of" N.
 */
void shared_changes_add(json_t *data, const struct digest_item *items, size_t n);

#endif
