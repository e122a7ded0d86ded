// SPDX-License-Identifier: MIT
#include "coordinator/explain/place_words.h"

#include "coordinator/core/probes/concentration.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>

#define NAMES_SHOWN 8

static char *join_names(const json_t *names)
{
	char *list = mem_strdup("");

	for (size_t i = 0; i < json_array_size(names) && i <= NAMES_SHOWN; i++) {
		char *longer = mem_printf("%s%s%s", list, i > 0 ? ", " : "",
			i < NAMES_SHOWN ? json_string_value(json_array_get(names, i)) : "…");
		free(list);
		list = longer;
	}
	return list;
}

/* "the provider bigcloud (a-1, b-1)", "one host (a, b)" */
static char *name_place(const json_t *place)
{
	const json_t *probes = json_object_get(place, "probes");
	const char *kind = member_text(place, "kind"), *name = member_text(place, "name");
	char *members = join_names(probes ? probes : json_object_get(place, "regions"));
	char *out = name ? mem_printf("the %s %s (%s)", kind, name, members)
			 : mem_printf("one %s (%s)", kind, members);

	free(members);
	return out;
}

void place_words_set(json_t *place)
{
	long long monitors = json_integer_value(json_object_get(place, "monitors")),
		  seats = json_integer_value(json_object_get(place, "seats"));
	char *name = name_place(place);
	json_t *words;

	if (monitors > 0)
		words = json_sprintf(
			"%s alone decides the state of %lld monitor%s: one fault there can open a false alert",
			name, monitors, monitors == 1 ? "" : "s");
	else if (json_is_true(json_object_get(place, "holds_quorum")))
		words = json_sprintf(
			"%s holds %lld seats, a quorum: one fault there can open a false alert",
			name, seats);
	else
		words = json_sprintf("%s holds %lld seats", name, seats);
	json_object_set_new(place, "words", words);
	free(name);
}

json_t *place_words_for_customer(const json_t *places)
{
	static const char *const shown[] = {
		"kind", "name", "regions", "seats", "holds_quorum", "monitors", NULL};
	json_t *out = json_array(), *place;
	size_t i;

	json_array_foreach (places, i, place) {
		json_t *reduced = json_pick(place, shown);
		if (member_enum(place, "kind", place_kind_names, -1) != PLACE_PROVIDER)
			json_object_del(reduced, "name");
		place_words_set(reduced);
		json_array_append_new(out, reduced);
	}
	return out;
}
