// SPDX-License-Identifier: MIT
/* The receivers of HTTP requests and of mail. Each message is printed as the JSON array [URL, BODY], and nothing is sent. */
#ifndef QUORATE_TESTS_OPERATIONS_INBOXES_H
#define QUORATE_TESTS_OPERATIONS_INBOXES_H

#include "proto/base/loop.h"

#include <jansson.h>

void inboxes_start(struct loop *loop);
/* COMMAND has the number `inbox`, the fields of Reaction in world.py, and the responses `text` and `call_text`. Inbox 0 also receives the mail. */
void inboxes_set(json_t *command);

#endif
