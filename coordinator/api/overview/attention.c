// SPDX-License-Identifier: MIT
#include "coordinator/api/overview/attention.h"

#include "coordinator/explain/audience.h"
#include "proto/base/json_edit.h"
#include "proto/base/member.h"
#include "quorate/reason.h"

#include <string.h>

enum { RANK_DOWN, RANK_UNDETERMINED, RANK_DEGRADED, RANK_ALERT, RANK_FINE };

static int rank_of(enum monitor_state state)
{
	switch (state) {
	case STATE_DOWN:
		return RANK_DOWN;
	case STATE_UNDETERMINED:
		return RANK_UNDETERMINED;
	case STATE_DEGRADED:
		return RANK_DEGRADED;
	default:
		return RANK_FINE;
	}
}

static bool is_worse(const struct ill_monitor *a, const struct ill_monitor *b)
{
	return a->rank != b->rank ? a->rank < b->rank : a->since_wall_ms > b->since_wall_ms;
}

static void insert(struct attention *a, const struct ill_monitor *m)
{
	size_t at = a->n;

	while (at > 0 && is_worse(m, &a->worst[at - 1]))
		at--;
	if (at == ATTENTION_MAX)
		return;
	if (a->n < ATTENTION_MAX)
		a->n++;
	memmove(&a->worst[at + 1], &a->worst[at], (a->n - at - 1) * sizeof(*m));
	a->worst[at] = *m;
}

void attention_consider(struct attention *a, const struct id *monitor, enum monitor_state state,
	int64_t since_wall_ms)
{
	struct ill_monitor m = {*monitor, rank_of(state), since_wall_ms};

	if (m.rank != RANK_FINE)
		insert(a, &m);
}

void attention_add_alert(struct attention *a, const json_t *alert)
{
	const char *text = member_text(json_object_get(alert, "monitor"), "id");
	struct ill_monitor m = {.rank = RANK_ALERT};

	if (!text || id_parse(text, &m.id) == -1)
		return;
	for (size_t i = 0; i < a->n; i++)
		if (id_equal(&a->worst[i].id, &m.id))
			return;
	insert(a, &m);
}

/* ---- votes */

/* The overview has one form for all readers, so a finding comes in both languages. */
static void add_japanese(json_t *out, const json_t *vote)
{
	const char *code = member_text(vote, "reason"), *detail = member_text(vote, "detail");

	if (!code || !detail || strcmp(code, reason_code(REASON_OK)) == 0)
		return;
	json_t *finding = json_pack("{s:s, s:s}", "reason", code, "detail", detail);
	audience_translate_to_japanese(finding);
	json_object_set(out, "ja", json_object_get(finding, "detail"));
	json_decref(finding);
}

/* The row of the monitor has room for who says what, and why; everything else is on its own
 * page. */
static json_t *vote_json(const json_t *vote)
{
	static const char *const members[] = {
		"probe", "region", "verdict", "fate", "detail", "why", "at", NULL};
	json_t *out = json_pick(vote, members);

	add_japanese(out, vote);
	return out;
}

static json_t *votes_json(const json_t *explanation)
{
	json_t *out = json_array(), *vote;
	size_t i;

	json_array_foreach (json_object_get(explanation, "votes"), i, vote)
		json_array_append_new(out, vote_json(vote));
	return out;
}

static json_t *explain(struct verdicts *verdicts, const struct id *monitor, const char *scope)
{
	json_t *all = verdicts_explain(verdicts, monitor), *seen;

	if (!all || !scope)
		return all;
	seen = audience_explanation(all);
	json_decref(all);
	return seen;
}

json_t *attention_next(struct attention *a, struct verdicts *verdicts, const char *scope)
{
	char id[ID_TEXT_SIZE];
	json_t *out = NULL;

	while (!out && a->next < a->n) {
		const struct id *monitor = &a->worst[a->next++].id;
		json_t *e = explain(verdicts, monitor, scope);
		const json_t *seats = json_object_get(json_object_get(e, "rule"), "seats");
		if (seats) /* it is neither removed nor paused */
			out = json_pack("{s:s, s:O, s:O, s:o}", "monitor", id_format(monitor, id),
				"seats", seats, "tally", json_object_get(e, "tally"), "votes",
				votes_json(e));
		json_decref(e);
	}
	return out;
}
