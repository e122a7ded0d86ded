// SPDX-License-Identifier: MIT
/*
 * Applies files at a coordinator of version 0.1, whose POST /apply takes monitors only. Receivers,
 * objectives and status pages go in requests of their own, as the command line of that version sent
 * them: this is no transaction, and only monitors are pruned.
 */
#ifndef QUORATE_CLI_APPLY_LEGACY_H
#define QUORATE_CLI_APPLY_LEGACY_H

#include "cli/commands/cli.h"

/* Whether the coordinator is of version 0.1. */
bool apply_legacy_is_needed(struct client *client);
/* Like client_request() for POST /apply. *PARTIAL says whether something was stored before a
 * failure. */
int apply_legacy_request(
	struct client *client, const json_t *body, json_t **response, bool *partial);

#endif
