// SPDX-License-Identifier: MIT
/*
 * Finds the seats of a monitor that share a provider, a host or a source address, and the fault
 * tolerance that remains. Pure. It decides nothing; its results are warnings for people.
 *
 * A *place* is a provider, a host or an address. It *holds* a seat if more than half of the seat's
 * voters are there. Assume one voter per seat, and that one fault affects either one seat or all
 * seats of one place. Then:
 *
 *   `left.broken` faults affect fewer than q seats, and `left.silent` faults leave at least q.
 *
 * If no seats share a place, `left` equals tolerance_of(). tests/prop/concentration_prop.c checks
 * both.
 */
#ifndef QUORATE_CORE_CONCENTRATION_H
#define QUORATE_CORE_CONCENTRATION_H

#include "coordinator/core/tolerance.h"

enum place_kind { PLACE_PROVIDER, PLACE_HOST, PLACE_ADDRESS, PLACE_KIND_COUNT };
extern const char *const place_kind_names[]; /* ends with NULL */

struct placed_voter {
	int seat;
	uint8_t place[PLACE_KIND_COUNT]; /* equal for voters at one place; 0: unknown */
};

/* A place that holds several seats. */
struct seat_holder {
	enum place_kind kind;
	int voter; /* the index of its first voter */
	int seats;
};

struct concentration {
	/* By kind, and then by voter. A seat is held by one place of each kind at most. */
	struct seat_holder shared[PLACE_KIND_COUNT * (SEATS_MAX / 2)];
	int n_shared;
	/* The numbers of faults that are still tolerated. */
	struct seat_faults left;
};

void concentration_find(const struct quorum_rule *rule, const struct placed_voter *voters, int n,
	struct concentration *out);

#endif
