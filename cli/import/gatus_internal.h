// SPDX-License-Identifier: MIT
/* Shared by the files that read the configuration of Gatus. */
#ifndef QUORATE_CLI_IMPORT_GATUS_INTERNAL_H
#define QUORATE_CLI_IMPORT_GATUS_INTERNAL_H

#include "cli/import/import_internal.h"

struct gatus_condition {
	char left[512], right[1024];
	const char *operator; /* "==", "!=", "<=", ">=", "<" or ">" */
};

/* The step of a dialogue that waits for any response, until a condition says which. */
#define GATUS_ANY_RESPONSE "(?s)."

/* ---- gatus_variable.c */
/* A copy of VALUE with the variables in all its texts replaced. Adds the names of those that
 * are not set to the object UNSET, which may be NULL. */
json_t *gatus_expand(const json_t *value, json_t *unset);
void gatus_report_unset(struct import *im, json_t *unset);
/* TEXT with VALUE instead of each PLACE. The caller frees it. */
char *gatus_replaced(const char *text, const char *place, const char *value);

/* ---- gatus.c */
/* Converts the fields of the endpoint im->source. */
void gatus_endpoint_fields(struct import *im);

/* ---- gatus_suite.c */
/* Converts a suite to a journey. ALERTING is as in gatus_alerts(). */
void gatus_suite(struct import *im, const json_t *suite, const json_t *alerting);
/* The field `store` of an endpoint. */
void gatus_store(struct import *im, const char *field, const json_t *value);

/* ---- gatus_body.c: conditions on [BODY]. Each returns NULL, or why there is no such
 * expectation. */
const char *gatus_convert_body(struct import *im, const struct gatus_condition *c);
const char *gatus_convert_presence(struct import *im, const struct gatus_condition *c);
const char *gatus_convert_length(struct import *im, const struct gatus_condition *c);

/* ---- gatus_condition.c */
bool gatus_is(const struct gatus_condition *c, const char *operator);
/* The text inside of FUNCTION ("pat(" or "any(") on the right side, or NULL. The caller frees
 * it. */
char *gatus_argument(const struct gatus_condition *c, const char *function);
/* The values that the right side names, as a list of texts: those of any(), or one. A new
 * reference. */
json_t *gatus_values(const struct gatus_condition *c);
/* The right side as Gatus reads it for < and >: a number, or a duration in milliseconds. NAN:
 * neither. */
double gatus_bound(const struct gatus_condition *c);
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
