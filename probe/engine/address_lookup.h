// SPDX-License-Identifier: MIT
/*
 * The first stage of a check with `addresses: all`: one lookup of the target's name, and the choice
 * of the addresses to check. The engine runs it like a check. If it ends with a verdict or an
 * internal reason, that is the result. Otherwise the engine starts one check for each address.
 */
#ifndef QUORATE_PROBE_ADDRESS_LOOKUP_H
#define QUORATE_PROBE_ADDRESS_LOOKUP_H

#include "probe/engine/check.h"
#include "probe/net/addresses.h"

extern const struct check_type address_lookup_type;

/* The addresses that CHECK has chosen, borrowed from it; NULL: the lookup failed, or CHECK is of
 * another type. */
const struct addresses *address_lookup_chosen(const struct check *check);

#endif
