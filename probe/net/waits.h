// SPDX-License-Identifier: MIT
/*
 * The rule for waits inside a check that end before its deadline, such as that for a ping's last
 * reply. Their constants suit the default timeout. A longer timeout says that the path may be slow,
 * so it stretches them in proportion.
 */
#ifndef QUORATE_PROBE_WAITS_H
#define QUORATE_PROBE_WAITS_H

#include <stdint.h>

#define WAITS_TIMEOUT_MS 10000 /* the timeout that the constants are meant for */

/* The result has the unit of WAIT. */
static inline int64_t waits_stretch(int64_t wait, int64_t timeout_ms)
{
	return timeout_ms > WAITS_TIMEOUT_MS ? wait * timeout_ms / WAITS_TIMEOUT_MS : wait;
}

#endif
