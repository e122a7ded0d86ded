// SPDX-License-Identifier: MIT
#include "coordinator/notify/digest/listing.h"

#include "proto/base/mem.h"

#include <stdlib.h>

/* The name of the SET to which PLACE belongs. The caller frees it. */
static char *name_set(const struct listing_place *place, enum listing_set set)
{
	const struct digest_facts *f = place->facts;

	if (set == LISTING_ORGANIZATION)
		return mem_strdup(f->organization);
	return mem_printf("%s/%d/%s", f->organization, place->group,
		set == LISTING_REASON ? f->reason : f->cause);
}

/* Returns the number of sets. */
static size_t count_sets(struct listing_place *places, size_t n, enum listing_set set)
{
	json_t *firsts = json_object();

	for (size_t i = 0; i < n; i++) {
		char *name = name_set(&places[i], set);
		const json_t *first = json_object_get(firsts, name);
		places[first ? (size_t)json_integer_value(first) : i].first_of[set]++;
		if (!first)
			json_object_set_new_nocheck(firsts, name, json_integer((json_int_t)i));
		free(name);
	}
	size_t count = json_object_size(firsts);
	json_decref(firsts);
	return count;
}

static int rank_of(const struct listing_place *place)
{
	int set = 0;

	while (set < LISTING_SETS && place->first_of[set] == 0)
		set++;
	return set;
}

static int by_rank(const void *a, const void *b)
{
	const struct listing_place *x = a, *y = b;
	int ranks = rank_of(x) - rank_of(y);

	return ranks != 0 ? ranks : (x->index > y->index) - (x->index < y->index);
}

size_t listing_sort(struct listing_place *places, size_t n)
{
	size_t organizations = count_sets(places, n, LISTING_ORGANIZATION);

	count_sets(places, n, LISTING_REASON);
	count_sets(places, n, LISTING_CAUSE);
	qsort(places, n, sizeof(*places), by_rank);
	return organizations;
}

json_t *listing_encode(const struct listing_place *place)
{
	static const char *const names[LISTING_SETS] = {"organization", "reason", "cause"};
	json_t *out = rank_of(place) < LISTING_SETS ? json_object() : NULL;

	for (int set = 0; set < LISTING_SETS; set++)
		if (place->first_of[set] > 0)
			json_object_set_new(
				out, names[set], json_integer((json_int_t)place->first_of[set]));
	return out;
}
