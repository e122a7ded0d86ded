// SPDX-License-Identifier: MIT
/*
 * Keeps the expiry of a certificate or domain from paging too early. With the default thresholds,
 * its alert becomes critical days before it is worth waking somebody.
 */
#ifndef QUORATE_VERDICTS_EXPIRY_H
#define QUORATE_VERDICTS_EXPIRY_H

struct watched_monitor;

/*
 * Returns 1 << kind for each critical expiry alert of WD that must not page yet: it has the default
 * thresholds, and no voter's newest result shows that the expiry is near.
 */
unsigned expiry_distant_kinds(const struct watched_monitor *wd);

#endif
