// SPDX-License-Identifier: MIT
/*
 * The twin of a history has a webhook with the format pager in the place of PagerDuty. No judge reads
 * it: the webhook has to accept the same actions, keys and titles at the same times as PagerDuty did.
 */
#ifndef QUORATE_TESTS_WHOLE_TWIN_H
#define QUORATE_TESTS_WHOLE_TWIN_H

#include <jansson.h>

/* This process and its children play a twin from now on. */
void twin_begin(void);
/* The value of the pager's secret: an integration key, or in a twin the URL. */
const char *twin_pager_secret(void);
/* In a twin, replaces the PagerDuty channel of FILE. Returns FILE. */
json_t *twin_convert(json_t *file);
/* The requests of RECORD that the pager has accepted, in one form for both types; a new array. */
json_t *twin_pages(const json_t *record);

#endif
