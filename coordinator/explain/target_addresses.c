// SPDX-License-Identifier: MIT
#include "coordinator/explain/target_addresses.h"

#include "coordinator/core/quorum.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>

/* Returns {ADDRESS: [vote]}. */
static json_t *group_votes(const json_t *votes)
{
	json_t *groups = json_object(), *vote;
	size_t i;

	json_array_foreach (votes, i, vote) {
		const char *address = member_text(vote, "address");
		int fate = member_enum(vote, "fate", fate_names, FATE_ABSENT);

		if (address && (fate == FATE_COUNTED || fate == FATE_SAME_SEAT))
			json_array_append(member_or_add(groups, address, json_array), vote);
	}
	return groups;
}

static size_t count_down(const json_t *votes)
{
	size_t down = 0;

	for (size_t i = 0; i < json_array_size(votes); i++)
		down += member_enum(json_array_get(votes, i), "verdict", verdict_names,
				VERDICT_NONE) == VERDICT_DOWN;
	return down;
}

static void append(char **text, const char *separator, const char *more)
{
	char *longer = mem_printf("%s%s%s", *text, separator, more);

	free(*text);
	*text = longer;
}

json_t *target_addresses_words(const json_t *votes)
{
	json_t *groups = group_votes(votes), *group, *vote;
	char *text = mem_strdup("the seats used different addresses");
	size_t n = 0, failing = 0, working = 0, i;
	const char *address;

	json_object_foreach (groups, address, group) {
		size_t down = count_down(group);

		failing += down == json_array_size(group);
		working += down == 0;
		append(&text, n++ == 0 ? ": " : ", ", address);
		json_array_foreach (group, i, vote)
			append(&text, i == 0 ? " (" : ", ", member_text_or_empty(vote, "probe"));
		append(&text, down == json_array_size(group) ? ": down" : "", ")");
	}
	if (failing > 0 && working > 0 && failing + working == n)
		append(&text, "; ",
			"after a change in DNS, a resolver returns the old address until its TTL ends");
	json_t *out = n > 1 ? json_string(text) : NULL;
	free(text);
	json_decref(groups);
	return out;
}
