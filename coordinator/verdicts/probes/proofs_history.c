// SPDX-License-Identifier: MIT
/*
 * Derives the proofs of a monitor without a stored record, as after an upgrade, from its result
 * history. All its seats count until then, so startup does not wait. The history is read only when
 * a seat would be excluded as unproven, and for one monitor at a time.
 *
 * The history has regions and reasons, but neither probes nor HTTP statuses. In case of doubt, a
 * seat counts as proven.
 */
#include "coordinator/verdicts/internal.h"

#include "coordinator/store/history.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/*
 * If the monitor's target changed within this time, the query starts at a whole hour instead of a
 * whole day. That reads more rows, but includes fewer results of the previous target.
 */
#define HOURLY_HISTORY_S (7 * DAY_S)

struct proof_lookup {
	struct history_filter filter;
	struct proof_lookup *prev, *next;
};

static bool has_reached_target(const json_t *step)
{
	json_int_t n_reached = json_integer_value(json_object_get(step, "count"));
	const char *code;
	json_t *count;

	json_object_foreach (json_object_get(step, "reasons"), code, count) {
		enum reason reason = reason_find(code);
		struct vote vote = {.verdict = VERDICT_DOWN, .reason = (uint8_t)reason};
		bool is_threshold = reason == REASON_L3_LOSS || strncmp(code, "slow.", 5) == 0;
		if (strncmp(code, "internal.", 9) == 0 ||
			(!is_threshold && proof_of_vote(&vote) != PROOF_REACHED))
			n_reached -= json_integer_value(count);
	}
	return n_reached > 0;
}

static enum proof proof_in_history(const void *steps, const struct probe *probe)
{
	for (size_t i = 0; i < json_array_size(steps); i++) {
		const json_t *step = json_array_get(steps, i);
		const char *region = json_string_value(json_object_get(step, "region"));
		if (region && (!region[0] || strcmp(region, probe->region) == 0) &&
			has_reached_target(step))
			return PROOF_REACHED;
	}
	return PROOF_NONE;
}

/*
 * STEPS is NULL if the query failed. The record then stays incomplete, and the next evaluation
 * retries.
 */
static void apply_history(struct watched_monitor *wd, const json_t *steps)
{
	wd->proofs.is_lookup_pending = false;
	if (!steps || !wd->proofs.is_incomplete)
		return;
	proofs_add_all(wd, proof_in_history, steps);
	wd->proofs.is_incomplete = false;
	wd->proofs.is_changed = true;
	proofs_apply_to_watch(wd);
	verdicts_evaluate(wd);
}

static void history_cb(void *arg, enum store_error error UNUSED, const json_t *steps)
{
	struct verdicts *v = arg;
	struct proof_lookup *l = v->proofs.lookups;
	struct watched_monitor *wd = verdicts_find(v, &l->filter.monitor);

	DL_DELETE(v->proofs.lookups, l);
	free(l);
	if (v->proofs.lookups)
		store_query_history(v->c->store, &v->proofs.lookups->filter, history_cb, v);
	if (wd)
		apply_history(wd, steps);
}

/* Selects one aggregate, from when the monitor got its target until the end of tomorrow. */
static struct history_filter history_filter_of(const struct registered *entry)
{
	int64_t now_s = clock_wall_ms() / 1000, retargeted_ms = entry->m.retargeted_wall_ms;
	int64_t from_s =
		retargeted_ms != UNSET && retargeted_ms / 1000 <= now_s ? retargeted_ms / 1000 : 0;
	int64_t to_s = (now_s / DAY_S + 2) * DAY_S;

	from_s -= from_s % (now_s - from_s < HOURLY_HISTORY_S ? HOUR_S : DAY_S);
	return (struct history_filter){.monitor = entry->m.id,
		.from_wall_s = from_s,
		.to_wall_s = to_s,
		.step_s = to_s - from_s};
}

void proofs_look_up(struct watched_monitor *wd)
{
	struct verdicts *v = wd->v;

	if (wd->proofs.is_lookup_pending)
		return;
	wd->proofs.is_lookup_pending = true;
	struct proof_lookup *l = mem_alloc(sizeof(*l));
	l->filter = history_filter_of(wd->entry);
	DL_APPEND(v->proofs.lookups, l);
	if (v->proofs.lookups == l)
		store_query_history(v->c->store, &l->filter, history_cb, v);
}

void proofs_stop_lookups(struct verdicts *v)
{
	struct proof_lookup *l, *next;

	DL_FOREACH_SAFE (v->proofs.lookups, l, next)
		free(l);
	v->proofs.lookups = NULL;
}
