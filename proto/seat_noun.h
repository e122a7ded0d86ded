// SPDX-License-Identifier: MIT
/* What texts for people call a seat: a region if each seat is one, and otherwise a location. */
#ifndef QUORATE_SEAT_NOUN_H
#define QUORATE_SEAT_NOUN_H

#include <jansson.h>
#include <stdbool.h>

/* VOTES are those of an alert or an explanation. Without any, the seats count as regions. */
bool seats_are_regions(const json_t *votes);

#endif
