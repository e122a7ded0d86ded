// SPDX-License-Identifier: MIT
/* The receivers of a scenario's channels. They accept every message that reaches them, and keep it. */
#ifndef QUORATE_TESTS_SIM_INBOX_H
#define QUORATE_TESTS_SIM_INBOX_H

#include "proto/base/loop.h"

#include <jansson.h>

#define INBOX_URL "https://inbox.example/" /* and the name of the inbox */

/* To be called with the loop of each run of the coordinator. */
void inbox_start(struct loop *loop);
/* The bodies that the inbox NAME has received, as a borrowed array. */
json_t *inbox_get(const char *name);
/* The response to all further deliveries, as from a public address; 0: they time out. */
void inbox_set_status(long status);
void inbox_clear(void);

#endif
