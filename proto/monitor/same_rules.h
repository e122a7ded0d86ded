// SPDX-License-Identifier: MIT
#ifndef QUORATE_PROTO_SAME_RULES_H
#define QUORATE_PROTO_SAME_RULES_H

#include "proto/monitor/monitor.h"

/* The types that have expect.same. */
#define OF_SAME (OF_HTTP | OF_TCP | OF_TLS | OF_DNS)

extern const struct schema same_schema;
/* A part of monitor_check(). */
void same_check(const struct monitor *m, const char *path, struct problems *problems);

#endif
