// SPDX-License-Identifier: MIT
/* The sentences about a provider, host or address that several seats share
 * (core/probes/concentration.h). */
#ifndef QUORATE_PLACE_WORDS_H
#define QUORATE_PLACE_WORDS_H

#include <jansson.h>

/* Sets the member `words` of PLACE, the API's object shared_place, from its other members. */
void place_words_set(json_t *place);
/* PLACES as a customer sees them, without probes and addresses; a new reference. */
json_t *place_words_for_customer(const json_t *places);

#endif
