// SPDX-License-Identifier: MIT
/*
 * Verdicts of checks, severities, and the states of monitors and alerts. Their names (for JSON,
 * tables and metrics) are in the NULL-terminated *_names arrays, indexed by the enum.
 */
#ifndef QUORATE_VERDICT_H
#define QUORATE_VERDICT_H

#include "quorate/alert_kind.h"

/* The verdict of one check. NONE means that the probe could not check (a reason of class
 * INTERNAL), and never counts as a vote. */
enum verdict : int { VERDICT_NONE, VERDICT_UP, VERDICT_WARNING, VERDICT_DOWN };
extern const char *const verdict_names[]; /* none up warning down */

/* The thresholds of a check. Each is evaluated separately from up and down, and has its own
 * alert kind. */
enum threshold {
	THRESHOLD_SLOW,
	THRESHOLD_CERTIFICATE,
	THRESHOLD_LOSS,
	THRESHOLD_VALUE,     /* a number that the target reported */
	THRESHOLD_ADDRESSES, /* some addresses of the name fail */
	THRESHOLD_COUNT
};
enum severity : int { SEVERITY_NONE, SEVERITY_UNKNOWN, SEVERITY_WARNING, SEVERITY_CRITICAL };
extern const char *const severity_names[]; /* none unknown warning critical */

enum monitor_state {
	STATE_PENDING,
	STATE_UP,
	STATE_DEGRADED,
	STATE_DOWN,
	STATE_UNDETERMINED,
	STATE_PAUSED,
	STATE_MAINTENANCE
};
extern const char *const monitor_state_names[];

enum alert_state { ALERT_OPEN, ALERT_ACKNOWLEDGED, ALERT_CLOSED };
extern const char *const alert_state_names[]; /* open acknowledged closed */

/* The domain within which probes are expected to fail together. Each domain has one seat. */
enum failure_domain : int { DOMAIN_REGION, DOMAIN_PROVIDER, DOMAIN_PROBE };
extern const char *const failure_domain_names[]; /* region provider probe */
/* A policy requests a failure domain, or DOMAIN_AUTO: the coarsest one that provides enough
 * seats. */
#define DOMAIN_AUTO (DOMAIN_PROBE + 1)
extern const char *const domain_request_names[]; /* region provider probe auto */

#endif
