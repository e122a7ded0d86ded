// SPDX-License-Identifier: MIT
/*
 * Keeps a customer from changing what its provider has decided about its reports. A key is the
 * provider's if it may change the organization `default`. The rule applies to the kinds of objects
 * that have `by_provider` (object.h).
 */
#ifndef QUORATE_REGISTRY_BY_PROVIDER_H
#define QUORATE_REGISTRY_BY_PROVIDER_H

#include "coordinator/registry/object.h"

// clang-format off
#define BY_PROVIDER_FIELD(at) {.name = "by_provider", .type = FIELD_BOOL, .offset = (at), .flags = FIELD_READONLY | FIELD_SPARSE, .fallback = "false", \
	.doc = "The provider has created it for a customer, whose keys cannot change or remove it."}
// clang-format on

/* Sets that member of a new object, or copies it from the old version. */
void by_provider_stamp(const struct object_type *type, const struct draft *d);
/* Adds a problem if a key with SCOPE may not replace OLD with NOW (NULL: remove it). */
void by_provider_check(struct registry *r, const struct object_type *type, const char *scope,
	const void *old, const void *now, struct problems *p);

#endif
