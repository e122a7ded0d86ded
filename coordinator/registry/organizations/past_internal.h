// SPDX-License-Identifier: MIT
/* What past.c and purge.c share. */
#ifndef QUORATE_REGISTRY_PAST_INTERNAL_H
#define QUORATE_REGISTRY_PAST_INTERNAL_H

#include "coordinator/registry/internal.h"
#include "coordinator/registry/organizations/past.h"

#define PURGE_MONITORS_AT_ONCE 10

/* One organization is purged at a time. The state is not stored: after a restart the purge begins
 * again, and finds less. */
struct purge {
	struct former_organization *of; /* NULL: no purge is under way */
	struct id after;                /* the removed monitor that was read last */
	struct id monitor[PURGE_MONITORS_AT_ONCE];
	size_t n_monitors;
	struct timer start;
};

struct past {
	struct former_organization *formers;
	struct used_name *names;
	struct removal *removals; /* under way */
	struct purge purge;
};

void past_forget(struct registry *r, struct former_organization *former);

/* Begins the next purge, unless one is under way. The argument is the registry. */
void purge_start(void *registry);

#endif
