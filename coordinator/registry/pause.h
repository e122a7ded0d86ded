// SPDX-License-Identifier: MIT
/* Resuming many monitors. The other operations on pauses are in registry.h. */
#ifndef QUORATE_REGISTRY_PAUSE_H
#define QUORATE_REGISTRY_PAUSE_H

#include "coordinator/registry/registry.h"

/* Like registry_resume(), but keeps the pauses that discovery has added for a missing target. */
void registry_resume_keeping_discovery(struct registry *r, const struct registered *entry,
	const char *by, const char *reason, registry_done_fn done, void *arg);

#endif
