// SPDX-License-Identifier: MIT
/* The reasons by which a route can select alerts: a code such as "dns.timeout", or all codes of a
 * class, "dns.*". */
#ifndef QUORATE_ROUTE_REASONS_H
#define QUORATE_ROUTE_REASONS_H

#include "proto/schema/schema.h"

/* Not a reason code: it selects the alerts whose target refuses all seats, whatever their code
 * is. */
#define ROUTE_REASON_BLOCKED "blocked"

/* Adds a problem at PATH, with the nearest code, unless an alert can have the reason TEXT. With
 * CLASSES, TEXT may be "CLASS.*". */
void route_reason_check(const char *text, bool classes, const char *path, struct problems *p);

#endif
