// SPDX-License-Identifier: MIT
/*
 * The option `incidents` of an organization's pagers. A new one gets per_cause. To a stored one
 * that omits the option, per_alert applied when it was written, so every read states that.
 */
#ifndef QUORATE_RECEIVERS_PAGER_DEFAULTS_H
#define QUORATE_RECEIVERS_PAGER_DEFAULTS_H

#include <jansson.h>

/* CHANNELS were written by a user, and replace OLD, which may be NULL. */
void pager_defaults_fill_in(json_t *channels, const json_t *old);
void pager_defaults_complete_stored(json_t *channels);

#endif
