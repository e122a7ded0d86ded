// SPDX-License-Identifier: MIT
/*
 * The wording for a monitor with one seat, where seats and votes need no mention. Stored alerts
 * keep their text, because programs read it. The caller frees each text.
 */
#ifndef QUORATE_ONE_SEAT_H
#define QUORATE_ONE_SEAT_H

#include "coordinator/explain/language.h"
#include "proto/alert.h"

bool one_seat_decides(const struct alert *alert);
/* Whether ALERT says that the only seat of its monitor has no result. */
bool one_seat_is_silent(const struct alert *alert);
/* Why that seat has no result, in a few words. NULL: one_seat_is_silent() is false. */
char *one_seat_cause(const struct alert *alert, enum notification_language language);
/* The whole reason of ALERT without seats and votes. NULL: its usual text applies. */
char *one_seat_reason(const struct alert *alert, enum notification_language language);
/* Copies what one_seat_cause() reads from DOCUMENT, an alert, to its ENTRY in a digest. */
void one_seat_copy(json_t *entry, const json_t *document);

#endif
