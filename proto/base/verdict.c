// SPDX-License-Identifier: MIT
/* The names of the enums in quorate/verdict.h, in the same order, and the table of quorate/alert_kind.h. */
#include "quorate/verdict.h"

#include <stddef.h>

const char *const verdict_names[] = {"none", "up", "warning", "down", NULL};
const char *const severity_names[] = {"none", "unknown", "warning", "critical", NULL};
const char *const monitor_state_names[] = {
	"pending", "up", "degraded", "down", "undetermined", "paused", "maintenance", NULL};
const char *const alert_state_names[] = {"open", "acknowledged", "closed", NULL};
const char *const failure_domain_names[] = {"region", "provider", "probe", NULL};
const char *const domain_request_names[] = {"region", "provider", "probe", "auto", NULL};

#define NAME(e, name, ...)   name,
#define TRAITS(e, name, ...) {__VA_ARGS__},
const char *const alert_kind_names[] = {ALERT_KIND_ROWS(NAME, NAME) NULL};

const struct alert_traits *alert_traits(enum alert_kind kind)
{
	static const struct alert_traits traits[ALERT_KIND_COUNT + 1] = {
		ALERT_KIND_ROWS(TRAITS, TRAITS)};

	return &traits[kind];
}

static_assert(ALERT_SLOW + THRESHOLD_CERTIFICATE == ALERT_CERTIFICATE &&
		      ALERT_SLOW + THRESHOLD_LOSS == ALERT_LOSS &&
		      ALERT_SLOW + THRESHOLD_VALUE == ALERT_VALUE &&
		      ALERT_SLOW + THRESHOLD_ADDRESSES == ALERT_ADDRESSES,
	"thresholds map to alert kinds by addition");
