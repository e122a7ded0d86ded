// SPDX-License-Identifier: MIT
#include "coordinator/core/parents.h"

/* Whether a child that may have been down since SINCE_MS has to wait for checks of ANCESTOR. */
static bool waits_for(const struct watch *ancestor, int64_t since_ms)
{
	return since_ms != INT64_MAX &&
	       (watch_is_looking(ancestor) || watch_owes_look(ancestor, since_ms));
}

enum watch_block parents_judge(
	const struct watch *child, const struct watch *const *ancestors, int n, int *which)
{
	int64_t since_ms = watch_suspects_since(child);
	enum watch_block block = BLOCK_NONE;

	for (int i = 0; i < n; i++) {
		enum watch_block one = BLOCK_NONE;
		if (watch_holds_children(ancestors[i]))
			one = BLOCK_PARENT;
		else if (waits_for(ancestors[i], since_ms))
			one = BLOCK_ASKED;
		if (one == BLOCK_NONE || one < block)
			continue;
		block = one;
		if (which)
			*which = i;
	}
	return block;
}

void parents_ask(const struct watch *child, struct watch *const *ancestors, int n, bool *asked)
{
	int64_t since_ms = watch_suspects_since(child);

	for (int i = 0; i < n; i++)
		asked[i] = since_ms != INT64_MAX && watch_ask(ancestors[i], since_ms);
}
