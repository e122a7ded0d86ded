// SPDX-License-Identifier: MIT
#include "coordinator/core/probes/concentration.h"

#include <stddef.h>

const char *const place_kind_names[] = {"provider", "host", "address", NULL};

/*
 * A bit for each seat that the place of voter FIRST holds; none if an earlier voter is there too.
 */
static unsigned held_seats(
	const struct placed_voter *voters, int n, enum place_kind kind, int first)
{
	const uint8_t place = voters[first].place[kind];
	int majority_margin[SEATS_MAX] = {0};
	unsigned held = 0;

	if (place == 0)
		return 0;
	for (int i = 0; i < n; i++) {
		bool is_there = voters[i].place[kind] == place;
		if (is_there && i < first)
			return 0;
		majority_margin[voters[i].seat] += is_there ? 1 : -1;
	}
	for (int seat = 0; seat < SEATS_MAX; seat++)
		held |= (unsigned)(majority_margin[seat] > 0) << seat;
	return held;
}

/* GROUP has, for each seat, the seats that fail with it. Merges the groups of SEATS. */
static void merge_groups(unsigned group[SEATS_MAX], unsigned seats)
{
	for (int seat = 0; seat < SEATS_MAX; seat++)
		if (group[seat] & seats)
			seats |= group[seat];
	for (int seat = 0; seat < SEATS_MAX; seat++)
		if (group[seat] & seats)
			group[seat] = seats;
}

/* How many groups, the largest first, have no more than BUDGET seats together. */
static int count_tolerated_faults(const unsigned group[SEATS_MAX], int budget)
{
	unsigned taken = 0;

	for (int faults = 0;; faults++) {
		unsigned largest = 0;
		for (int seat = 0; seat < SEATS_MAX; seat++)
			if (__builtin_popcount(group[seat] & ~taken) > __builtin_popcount(largest))
				largest = group[seat];
		taken |= largest;
		if (largest == 0 || __builtin_popcount(taken) > budget)
			return faults;
	}
}

void concentration_find(const struct quorum_rule *rule, const struct placed_voter *voters, int n,
	struct concentration *out)
{
	unsigned group[SEATS_MAX] = {0};

	out->n_shared = 0;
	out->left = tolerance_of(rule);
	for (int seat = 0; seat < rule->seats; seat++)
		group[seat] = 1U << seat;
	for (enum place_kind kind = 0; kind < PLACE_KIND_COUNT; kind++) {
		for (int i = 0; i < n; i++) {
			unsigned held = held_seats(voters, n, kind, i);
			if (__builtin_popcount(held) < 2)
				continue;
			out->shared[out->n_shared++] =
				(struct seat_holder){kind, i, __builtin_popcount(held)};
			merge_groups(group, held);
		}
	}
	if (out->n_shared == 0)
		return;
	out->left.lying = count_tolerated_faults(group, out->left.lying);
	out->left.broken = count_tolerated_faults(group, out->left.broken);
	out->left.silent = count_tolerated_faults(group, out->left.silent);
}
