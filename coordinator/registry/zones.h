// SPDX-License-Identifier: MIT
/*
 * Time zones that this machine does not have. Input with one is rejected. A stored object may still
 * have one, from an earlier release or another version of tzdata: it loads, and is reported here.
 */
#ifndef QUORATE_REGISTRY_ZONES_H
#define QUORATE_REGISTRY_ZONES_H

#include "coordinator/registry/registry.h"

/* Adds a problem below PATH if M is a heartbeat whose time zone is unknown, or whose schedule has
 * no time in the future. */
void zones_check_monitor(const struct monitor *m, const char *path, struct problems *p);
/* Adds a warning if M is a heartbeat whose schedule is in UTC only for lack of a time zone, while
 * this machine has another one. */
void zones_warn_of_utc(struct registry *r, const struct monitor *m, struct problems *p);
/* Adds a problem with MEMBER of the object at PATH if ZONE is set and unknown. */
void zones_check_name(const char *zone, const char *path, const char *member, struct problems *p);
/* A new list with a sentence for each stored object whose time zone is unknown; 20 at most. */
json_t *zones_unknown(struct registry *r);

#endif
