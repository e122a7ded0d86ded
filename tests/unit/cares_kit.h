// SPDX-License-Identifier: MIT
/* Expectations that depend on the version of c-ares that is loaded. */
#ifndef QUORATE_TESTS_CARES_KIT_H
#define QUORATE_TESTS_CARES_KIT_H

#include <ares.h>

/* c-ares 1.21 to 1.33 discards a datagram that it cannot parse, and waits for another one. */
static inline const char *reason_of_garbage(void)
{
	int version;
	ares_version(&version);
	return version >= 0x011500 && version < 0x012200 ? "dns.timeout" : "dns.bad_response";
}

#endif
