// SPDX-License-Identifier: MIT
/*
 * Says "region" or "location" where a reason says "seat". Stored alerts and messages for programs
 * keep their text, because it is parsed again.
 */
#ifndef QUORATE_SEAT_WORDS_H
#define QUORATE_SEAT_WORDS_H

#include "proto/alert.h"

/* Takes ownership of TEXT, the whole or the short reason of ALERT in any language, and returns it
 * reworded. TEXT may be NULL. */
char *seat_words_reword(const struct alert *alert, char *text);

#endif
