// SPDX-License-Identifier: MIT
/* Shared by the files that read the configuration of Gatus. */
#ifndef QUORATE_CLI_IMPORT_GATUS_INTERNAL_H
#define QUORATE_CLI_IMPORT_GATUS_INTERNAL_H

#include "cli/import/import_internal.h"

/* ---- gatus_condition.c */
/* Makes expectations from the conditions of the current endpoint. */
void gatus_conditions(struct import *im, const char *field, const json_t *conditions);

/* ---- gatus_alert.c */
/* Makes the policy of alerts from ALERTS, and from the defaults in ALERTING, the part of the whole
 * configuration. */
void gatus_alerts(
	struct import *im, const char *field, const json_t *alerts, const json_t *alerting);
/* Adds a command for a maintenance window. MONITOR: of this one only; NULL: of all. */
void gatus_window(struct import *im, const char *field, const json_t *window, const char *monitor);

#endif
