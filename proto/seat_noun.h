// SPDX-License-Identifier: MIT
/* The word for a seat in messages: "region" if each seat is one region, and otherwise
 * "location". */
#ifndef QUORATE_SEAT_NOUN_H
#define QUORATE_SEAT_NOUN_H

#include <jansson.h>

/* VOTES are those of an alert or an explanation. Without any, the seats count as regions. */
bool seats_are_regions(const json_t *votes);

#endif
