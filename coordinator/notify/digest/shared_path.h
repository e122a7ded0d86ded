// SPDX-License-Identifier: MIT
/* Finds the trace (explain/stop_words.h) that the alerts of a digest share. */
#ifndef QUORATE_NOTIFY_SHARED_PATH_H
#define QUORATE_NOTIFY_SHARED_PATH_H

#include "coordinator/notify/digest/digest.h"

/* Sets the words about the trace of ALERT in OUT, if it has one that still applies. */
void shared_path_read(const struct alert *alert, struct digest_facts *out);
/*
 * Adds the member "path" to DATA, if two of the N alerts in ITEMS have the same words, or if there
 * is only one alert. It has the most frequent "words", the same in Japanese as "ja", and their
 * number of "alerts" "of" N.
 */
void shared_path_add(json_t *data, const struct digest_item *items, size_t n);

#endif
