// SPDX-License-Identifier: MIT
/* The options for checking every address of a name, and what they cannot be combined with. */
#ifndef QUORATE_PROTO_ADDRESS_RULES_H
#define QUORATE_PROTO_ADDRESS_RULES_H

#include "proto/monitor/monitor_internal.h"

/* The types that have request.addresses and expect.working_addresses. */
#define OF_EVERY_ADDRESS (OF_PING | OF_TCP | OF_TLS | OF_HTTP | OF_GRPC | OF_WEBSOCKET)

extern const struct field_custom working_addresses_custom, working_hosts_custom; /* int64_t */
/* The option of M with which a check reaches no server by itself; NULL: there is none. */
const char *addresses_conflict(const struct monitor *m);
/* A part of monitor_check(). */
void addresses_check(const struct monitor *m, const char *path, struct problems *problems);

#endif
