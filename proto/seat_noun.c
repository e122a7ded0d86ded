// SPDX-License-Identifier: MIT
#include "proto/seat_noun.h"

static bool have_same(const json_t *a, const json_t *b, const char *member)
{
	return json_equal(json_object_get(a, member), json_object_get(b, member));
}

bool seats_are_regions(const json_t *votes)
{
	const json_t *vote;
	size_t i;

	json_array_foreach (votes, i, vote)
		for (size_t k = 0; k < i && json_object_get(vote, "seat"); k++) {
			const json_t *other = json_array_get(votes, k);
			if (have_same(vote, other, "seat") != have_same(vote, other, "region"))
				return false;
		}
	return true;
}
