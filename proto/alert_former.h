// SPDX-License-Identifier: MIT
/*
 * Alerts that 0.11.0 or older has stored, and results of its probes, have some values only in their
 * sentences. These functions translate them into the fields that all other code reads.
 */
#ifndef QUORATE_PROTO_ALERT_FORMER_H
#define QUORATE_PROTO_ALERT_FORMER_H

#include "proto/alert.h"

/* Sets those fields of A's reasons and of its probe that it lacks. */
void alert_former_complete(struct alert *a);
/* The router that the DETAIL of a result names, which the caller frees; NULL: none. */
char *alert_former_router(const char *detail);

#endif
