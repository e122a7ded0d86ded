// SPDX-License-Identifier: MIT
/* What the newest results of a monitor have measured, for lists of many monitors. No result is parsed for this. */
#ifndef QUORATE_VERDICTS_MEASURED_H
#define QUORATE_VERDICTS_MEASURED_H

#include "coordinator/verdicts/verdicts.h"

/* Each member is UNSET if no result has it. */
struct measured {
	int64_t response_us;     /* failed checks have none */
	int64_t expires_wall_ms; /* of the certificate chain, or of the domain's registration */
};

struct measured measured_in(const struct monitor *m, const struct result *r);
/* The median response time of the voters of MONITOR, and the earliest expiry. */
struct measured measured_now(const struct verdicts *v, const struct id *monitor);

#endif
