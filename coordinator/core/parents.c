// SPDX-License-Identifier: MIT
#include "coordinator/core/parents.h"

/* Whether a child that may have been down since SINCE_MS has to wait for checks of ANCESTOR. */
static bool awaits_ancestor(const struct watch *ancestor, int64_t since_ms)
{
	return since_ms != INT64_MAX &&
	       (watch_is_looking(ancestor) || watch_owes_look(ancestor, since_ms));
}

static bool has_failure(const struct watch *w, bool is_ban)
{
	for (int i = 0; i < w->n_voters; i++) {
		const struct vote *vote = &w->voter[i].scheduled;
		if (w->voter[i].excluded == EXCLUDED_NOT && vote->verdict == VERDICT_DOWN &&
			vote_is_ban(vote) == is_ban)
			return true;
	}
	return false;
}

/*
 * Whether the outage of ANCESTOR explains that of CHILD. A parent that bans the probes is running,
 * and its alert may page nobody, so it explains only bans.
 */
static bool explains_failure(const struct watch *ancestor, const struct watch *child)
{
	if (!watch_holds_children(ancestor))
		return false;
	bool only_bans = has_failure(ancestor, true) && !has_failure(ancestor, false);
	return !only_bans || !has_failure(child, false);
}

enum watch_block parents_find_block(
	const struct watch *child, const struct watch *const *ancestors, int n, int *which)
{
	int64_t since_ms = watch_suspects_since(child);
	enum watch_block block = BLOCK_NONE;

	for (int i = 0; i < n; i++) {
		enum watch_block ancestor_block = BLOCK_NONE;
		if (explains_failure(ancestors[i], child))
			ancestor_block = BLOCK_PARENT;
		else if (awaits_ancestor(ancestors[i], since_ms))
			ancestor_block = BLOCK_ASKED;
		if (ancestor_block == BLOCK_NONE || ancestor_block < block)
			continue;
		block = ancestor_block;
		if (which)
			*which = i;
	}
	return block;
}

void parents_request_checks(
	const struct watch *child, struct watch *const *ancestors, int n, bool *asked)
{
	int64_t since_ms = watch_suspects_since(child);

	for (int i = 0; i < n; i++)
		asked[i] = since_ms != INT64_MAX && watch_ask(ancestors[i], since_ms);
}
