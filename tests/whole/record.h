// SPDX-License-Identifier: MIT
/*
 * The record of a run, which is all that the judge reads: a file with one JSON object per line. Each
 * has "at_ms" and one of these:
 *
 *   "action": its index   the action has happened; "saw": what the person got in response
 *   "to": a channel       the channel has received "body"
 *   "way": a way          its provider has responded to "text" as "service" says; PagerDuty also has "event"
 *   "seat": a probe       its check of "monitor" "finds" something else than its last one; only in waking/
 *   "call": a way         the person presses "key", or hears "text"; with neither, the call has ended
 */
#ifndef QUORATE_TESTS_WHOLE_RECORD_H
#define QUORATE_TESTS_WHOLE_RECORD_H

#include <jansson.h>

/* ENTRY is taken. */
void record_add(json_t *entry);
/* SAW is taken, and may be NULL. */
void record_action(int index, json_t *saw);
void record_message(int channel, const char *body);
/* All entries, as a new array. */
json_t *record_read(void);

#endif
