// SPDX-License-Identifier: MIT
/* The fields of a monitor that decide who is notified. A form has them before it is complete. */
#ifndef QUORATE_API_ROUTED_MONITOR_H
#define QUORATE_API_ROUTED_MONITOR_H

#include "coordinator/registry/registry.h"

/* Its objects are of struct monitor, in which nothing else is set. */
extern const struct schema routed_monitor_schema;

/*
 * Decodes IN with the defaults of ORGANIZATION. The caller clears OUT with this schema, also after
 * a failure.
 */
MUST_CHECK int routed_monitor_decode(struct registry *r, const char *organization, const json_t *in,
	struct monitor *out, struct problems *p);

#endif
