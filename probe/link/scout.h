// SPDX-License-Identifier: MIT
/*
 * Detects whether another coordinator has become active. A frozen coordinator keeps its
 * connections open and sends nothing, so the standby may have taken over long before the
 * connection counts as lost. Meanwhile the scout queries the other addresses with the preface
 * "doctor", which changes nothing there. A standby rejects it.
 */
#ifndef QUORATE_PROBE_SCOUT_H
#define QUORATE_PROBE_SCOUT_H

#include "probe/link/dial.h"

struct scout;

/* FOUND is called with the index of the address at which a coordinator has accepted the probe.
 * CONFIG, PROBE and TOKEN are borrowed. */
struct scout *scout_new(struct loop *loop, struct curl_loop *cl, const struct dial_config *config,
	const char *probe, const char *token, void (*found)(void *arg, size_t address), void *arg);
void scout_free(struct scout *s); /* accepts NULL */
/* Queries the addresses after PRESENT one by one, unless it is doing so already. */
void scout_search(struct scout *s, size_t present);

#endif
