// SPDX-License-Identifier: MIT
/*
 * Tracks the sequence number of the last published event, from which a new listener starts. It is
 * kept in memory, so that it is known while the store is unavailable.
 */
#ifndef QUORATE_ALERTS_POSITION_H
#define QUORATE_ALERTS_POSITION_H

#include <stdint.h>

struct alerts;

/*
 * Records that the event SEQUENCE, about ORGANIZATION (NULL: none), has been stored and published.
 */
void position_advance(struct alerts *a, const char *organization, int64_t sequence);
/*
 * Returns the sequence number at which a new listener for the organizations in SCOPE starts. Alerts
 * of other organizations do not advance it, because that would reveal them.
 */
int64_t position_of(const struct alerts *a, const char *scope);

#endif
