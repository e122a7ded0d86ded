// SPDX-License-Identifier: MIT
/*
 * Maintains the counts of monitors by state and by margin (how many more seats may fall silent), so
 * that a status request need not visit every monitor.
 */
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/shown_state.h"

static void adjust_counts(struct verdicts *v, const struct counted_as *as, int64_t n)
{
	v->counts.by_state[as->state] += n * as->exists;
	v->counts.blind += n * as->blind;
	v->counts.margin_0 += n * as->margin_0;
	v->counts.margin_1 += n * as->margin_1;
	v->counts.margin_more += n * as->margin_more;
	v->counts.margin_chosen += n * as->margin_chosen;
	v->n_held += n * as->held;
}

void counts_remove_monitor(struct watched_monitor *wd)
{
	adjust_counts(wd->v, &wd->counted_as, -1);
	wd->counted_as = (struct counted_as){0};
}

/* Whether the monitor has all the seats that it asks for, and its quorum needs each of them. */
static bool has_chosen_no_margin(const struct watched_monitor *wd)
{
	const struct monitor *m = &wd->entry->m;
	const struct quorum_rule *rule = &wd->w->rule.quorum;
	bool names_seats = m->regions.n == (size_t)rule->seats;

	for (size_t i = 0; i < m->regions.n; i++)
		names_seats &= m->regions.item[i][0] != '*' && m->regions.item[i][0] != '@';
	return rule->down == rule->seats && (names_seats || m->quorum.seats == rule->seats);
}

void counts_update(struct watched_monitor *wd)
{
	bool was_checked = wd->w->state != STATE_PENDING;

	counts_remove_monitor(wd);
	wd->counted_as = (struct counted_as){
		.state = (uint8_t)(wd->maintained ? STATE_MAINTENANCE : shown_state(wd)),
		.exists = true,
		.held = wd->w->held,
		.blind = was_checked && wd->lacks_quorum,
		.margin_0 = was_checked && wd->margin == 0,
		.margin_1 = was_checked && wd->margin == 1,
		.margin_more = was_checked && wd->margin > 1,
		.margin_chosen = was_checked && wd->margin == 0 && has_chosen_no_margin(wd),
	};
	adjust_counts(wd->v, &wd->counted_as, 1);
}

void verdicts_counts(struct verdicts *v, struct verdict_counts *out)
{
	*out = v->counts;
	out->unproven = unproven_count(v);
	out->sight_lost = v->silence.lost;
	out->held = v->n_held > 0;
	if (v->started) /* after startup, only paused monitors have no watch */
		out->by_state[STATE_PAUSED] =
			(int64_t)(registry_count_monitors(v->c->registry) - HASH_COUNT(v->watched));
}
