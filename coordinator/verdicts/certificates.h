// SPDX-License-Identifier: MIT
/* Connects the sightings of certificates (core/sightings.h) with results, with the alert's document, and with the probes. */
#ifndef QUORATE_VERDICTS_CERTIFICATES_H
#define QUORATE_VERDICTS_CERTIFICATES_H

#include "coordinator/verdicts/internal.h"

/* 0: R has no certificate. */
uint32_t certificates_fingerprint(const struct result *r);
/* The member "certificate" of the alert, as a new reference. NULL: no result shows the certificate, so the alert keeps its own. */
json_t *certificates_describe(const struct watched_monitor *wd);
/* Appends to TEXT, the reason of an unconfirmed alert, which seat has seen the certificate. */
void certificates_name_seat(const struct watched_monitor *wd, char *text, size_t room);
/* After an evaluation: orders the checks that the watch wants, and stores what has changed. */
void certificates_follow(struct watched_monitor *wd);
void certificates_restore(struct watched_monitor *wd, const struct alert *alert);

#endif
