// SPDX-License-Identifier: MIT
/*
 * Sentences about the values of expect.same. A LIST has an object {"region", "seen"} for each
 * seat, with "seen" as in a result. All functions return new references.
 */
#ifndef QUORATE_EXPLAIN_AGREEMENT_WORDS_H
#define QUORATE_EXPLAIN_AGREEMENT_WORDS_H

#include "quorate/attr.h"

#include <jansson.h>

/* SEEN as a part of a sentence. The caller frees it. */
char *agreement_quote(const json_t *seen);
/* Says which of SEATS see what: `2 of 3 seats see "42"; others: "41" (tokyo)`. */
json_t *agreement_sentence(const json_t *list, int seats);
/* Appends {"what": WHAT, "words"} to FINDINGS. Takes ownership of WORDS. */
void agreement_add_finding(json_t *findings, const char *what, json_t *words);
/* Appends the findings about the values in LIST. */
void agreement_add_values(json_t *findings, const json_t *list, int seats);
/* Appends a finding for each reason for which checks in LIST have no value. */
void agreement_add_refusals(json_t *findings, const json_t *list);
/* {"findings"} for the RESULTS of a trial, that requested SEATS seats. */
json_t *agreement_of_trial(const json_t *results, int seats);

#endif
