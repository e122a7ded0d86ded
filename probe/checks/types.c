// SPDX-License-Identifier: MIT
/* The table of check types. Each row has the kind and the struct check_type from
 * probe/checks/NAME.c. */
#include "probe/engine/check.h"

#define TYPES(X)                                                                                   \
	X(PING, check_ping)                                                                        \
	X(TCP, check_tcp)                                                                          \
	X(HTTP, check_http)                                                                        \
	X(REDIRECT, check_redirect)                                                                \
	X(TLS, check_tls)                                                                          \
	X(DNS, check_dns)                                                                          \
	X(REGISTRATION, check_registration)                                                        \
	X(PROGRAM, check_program)                                                                  \
	X(JOURNEY, check_journey)                                                                  \
	X(UDP, check_udp)                                                                          \
	X(NTP, check_ntp)                                                                          \
	X(GRPC, check_grpc)                                                                        \
	X(WEBSOCKET, check_websocket)                                                              \
	X(BROWSER, check_browser)

#define DECLARE(e, type) extern const struct check_type type;
#define ROW(e, type)     [CHECK_##e] = &type,

TYPES(DECLARE)

const struct check_type *check_type_find(enum check_kind kind)
{
	static const struct check_type *const types[CHECK_KIND_COUNT] = {TYPES(ROW)};

	return (int)kind >= 0 && kind < CHECK_KIND_COUNT ? types[kind] : NULL;
}
