// SPDX-License-Identifier: MIT
/*
 * Response times and expiry dates from a monitor's newest results. They are cached on arrival, so
 * that listing many monitors parses no result.
 */
#ifndef QUORATE_VERDICTS_MEASURED_H
#define QUORATE_VERDICTS_MEASURED_H

#include "coordinator/verdicts/verdicts.h"

/* Each field is UNSET if no result provides it. */
struct measured {
	int64_t response_us;     /* failed checks have none */
	int64_t expires_wall_ms; /* of the certificate chain, or of the domain's registration */
};

struct measured measured_from_result(const struct monitor *m, const struct result *r);
/* The median response time of the voters of MONITOR, and the earliest expiry. */
struct measured measured_for_monitor(const struct verdicts *v, const struct id *monitor);

#endif
