// SPDX-License-Identifier: MIT
/*
 * Generates a monitor from a target: a copy of the template in which {address}, {host}, {port}
 * and {label NAME} are replaced. Only the strings of the template are expanded, and each stays
 * one string. So the value of a label can neither add an option nor end a quotation.
 */
#ifndef QUORATE_DISCOVER_TEMPLATE_H
#define QUORATE_DISCOVER_TEMPLATE_H

#include "cli/discover/targets.h"
#include "proto/schema/schema.h"

/* Returns a new reference. A member of the template whose text has become empty is left out. */
json_t *template_fill(const json_t *template, const struct discovered_target *target);
/* Adds a problem for each placeholder that does not exist, and for each option of the monitor that
 * would be wrong for every target. PATH is that of the template. */
void template_check(const json_t *template, const char *path, struct problems *problems);

#endif
