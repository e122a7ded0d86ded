// SPDX-License-Identifier: MIT
/* Lets the coordinator check several monitors now. The results do not vote. */
#ifndef QUORATE_CLI_CHECKS_NOW_H
#define QUORATE_CLI_CHECKS_NOW_H

#include "cli/client/client.h"

/* TRIAL is the response for the monitor at INDEX, borrowed. */
typedef void (*checks_now_fn)(void *arg, size_t index, const json_t *trial);

/*
 * MONITORS has ids or names; anything else in it is skipped. FN is not called for a check that is
 * refused, or that has not begun within a minute.
 */
void checks_now(struct client *client, const json_t *monitors, checks_now_fn fn, void *arg);

#endif
