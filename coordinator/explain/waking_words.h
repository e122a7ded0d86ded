// SPDX-License-Identifier: MIT
/* The sentence that says when an outage wakes whom, or why it wakes nobody. */
#ifndef QUORATE_EXPLAIN_WAKING_WORDS_H
#define QUORATE_EXPLAIN_WAKING_WORDS_H

#include "coordinator/explain/language.h"

#include <jansson.h>
#include <stdint.h>

enum waking_status {
	WAKING_NO_OUTAGE,
	WAKING_PLANNED, /* the details are in the list of recipients */
	WAKING_NONE_OF_YOURS,
	WAKING_AT_OTHER_HOURS,
	WAKING_MINORITY,
	WAKING_REACHED,
	WAKING_MAINTENANCE,
	WAKING_MUTED,
	WAKING_PARENT,
	WAKING_ACKNOWLEDGED,
	WAKING_CLOSED
};

/*
 * RECIPIENTS have "channel", "wakes_at" and "woken", and may have "title" and "person". Of those
 * who are not woken yet, only the next ones are named. STATUS is not WAKING_NO_OUTAGE. The caller
 * frees the text.
 */
char *waking_words(enum waking_status status, const json_t *recipients, int64_t wall_ms,
	enum notification_language language);
/* The same, but a recipient with "queued" is not called woken: its page is still to be sent. */
char *waking_words_with_queued(enum waking_status status, const json_t *recipients, int64_t wall_ms,
	enum notification_language language);
/* The sentence for a monitor that the silent ROUTE selects. The caller frees the text. */
char *waking_words_silent(const char *route, enum notification_language language);

#endif
