// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/views/region_results.h"

#include "coordinator/verdicts/internal.h"
#include "proto/base/clock.h"
#include "quorate/minmax.h"

#include <string.h>

/* A region is described by the results of the highest rank that it has. */
enum rank { RANK_NO_RESULT, RANK_SET_ASIDE, RANK_COUNTS };

struct ranked {
	const char *region;
	enum rank rank;
	enum verdict verdict;
	const struct evidence *evidence;
	int64_t at_ms; /* as in struct region_result */
};

static enum rank rank_of(const struct watch *w, const struct watch_voter *voter, int64_t now_ms)
{
	const struct vote *vote = &voter->scheduled;

	if (!vote->present || voter->inherited || vote->verdict == VERDICT_NONE ||
		vote->revision != w->rule.revision ||
		now_ms - vote->ended_at_ms > watch_fresh_ms(&w->rule))
		return RANK_NO_RESULT;
	switch (voter->excluded) {
	case EXCLUDED_NOT:
		return RANK_COUNTS;
	case EXCLUDED_QUARANTINE:
	case EXCLUDED_REPLACED:
	case EXCLUDED_UNPROVEN:
		return RANK_SET_ASIDE;
	default: /* The probe itself is faulty, so its result says nothing about the target. */
		return RANK_NO_RESULT;
	}
}

static int64_t finding_began_at(const struct watch_voter *voter)
{
	return voter->scheduled.verdict == VERDICT_DOWN && voter->failing.first_ms != 0
		       ? voter->failing.first_ms
		       : voter->scheduled.started_at_ms;
}

static bool precedes(const struct ranked *a, const struct ranked *b)
{
	int order = strcmp(a->region, b->region);

	return order != 0 ? order < 0 : a->rank > b->rank;
}

/* Lists the voters by region, the highest rank first. Returns their number. */
static size_t list_voters(const struct watched_monitor *wd, struct ranked out[VOTERS_MAX])
{
	int64_t now_ms = clock_now_ms();
	size_t n = 0;

	for (int i = 0; i < wd->w->n_voters; i++) {
		const struct watch_voter *voter = &wd->w->voter[i];
		const struct probe *probe = registry_probe_by_key(wd->v->c->registry, voter->key);

		if (!probe)
			continue;
		struct ranked one = {probe->region, rank_of(wd->w, voter, now_ms),
			voter->scheduled.verdict, &wd->evidence[i], finding_began_at(voter)};
		size_t at = n++;

		for (; at > 0 && precedes(&one, &out[at - 1]); at--)
			out[at] = out[at - 1];
		out[at] = one;
	}
	return n;
}

/* Combines the N VOTERS of one region. */
static struct region_result combine(const struct ranked *voters, size_t n)
{
	struct region_result out = {
		voters->region, VERDICT_NONE, voters->rank == RANK_COUNTS, UNSET, UNSET, INT64_MIN};
	size_t up = 0, down = 0, i;

	if (voters->rank == RANK_NO_RESULT)
		return out;
	for (i = 0; i < n && voters[i].rank == voters->rank; i++) {
		int64_t us = voters[i].evidence->measured.response_us;

		up += voters[i].verdict == VERDICT_UP;
		down += voters[i].verdict == VERDICT_DOWN;
		if (us != UNSET && (out.response_us == UNSET || us < out.response_us)) {
			out.response_us = us;
			out.previous_us = voters[i].evidence->previous_response_us;
		}
	}
	out.verdict = 2 * down > i ? VERDICT_DOWN : up == i ? VERDICT_UP : VERDICT_WARNING;
	while (i-- > 0)
		if ((voters[i].verdict == VERDICT_DOWN) == (out.verdict == VERDICT_DOWN))
			out.at_ms = max_i64(out.at_ms, voters[i].at_ms);
	return out;
}

void region_results_read(
	const struct verdicts *v, const struct id *monitor, struct region_results *out)
{
	const struct watched_monitor *wd = verdicts_find(v, monitor);
	struct ranked voters[VOTERS_MAX];
	size_t n = wd ? list_voters(wd, voters) : 0;

	out->n = 0;
	for (size_t first = 0, end = 0; first < n; first = end) {
		while (end < n && strcmp(voters[end].region, voters[first].region) == 0)
			end++;
		out->item[out->n++] = combine(voters + first, end - first);
	}
}

bool region_results_may_fail(const struct verdicts *v, const struct id *monitor)
{
	const struct watched_monitor *wd = verdicts_find(v, monitor);

	for (int i = 0; wd && i < wd->w->n_voters; i++)
		if (wd->w->voter[i].scheduled.verdict == VERDICT_DOWN)
			return true;
	return false;
}

/* The regions notice an outage one after the other, so older successes prove nothing. */
bool region_results_may_fail_everywhere(const struct region_results *all)
{
	int64_t failed_at_ms = INT64_MIN, worked_at_ms = INT64_MIN;

	for (const struct region_result *r = all->item; r < all->item + all->n; r++) {
		int64_t *at_ms = r->verdict == VERDICT_DOWN ? &failed_at_ms : &worked_at_ms;

		*at_ms = max_i64(*at_ms, r->at_ms);
	}
	return failed_at_ms != INT64_MIN && worked_at_ms <= failed_at_ms;
}

const char *region_results_sole_failure(const struct region_results *all)
{
	const char *failing = NULL;

	for (const struct region_result *r = all->item; r < all->item + all->n; r++) {
		if (r->verdict == VERDICT_DOWN && failing)
			return NULL;
		if (r->verdict == VERDICT_DOWN)
			failing = r->region;
	}
	return region_results_may_fail_everywhere(all) ? NULL : failing;
}

json_t *region_result_json(const struct region_result *r)
{
	return json_pack("{s:s, s:s, s:b, s:o}", "region", r->region, "verdict",
		verdict_names[r->verdict], "counts", r->counts, "response_us",
		r->response_us == UNSET ? json_null() : json_integer(r->response_us));
}
