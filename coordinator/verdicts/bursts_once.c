// SPDX-License-Identifier: MIT
/* Orders one check outside the schedule, which confirms no change of state. bursts.c keeps the budgets. */
#include "coordinator/verdicts/internal.h"

bool bursts_check_once(struct watched_monitor *wd, uint64_t voters)
{
	struct burst_order order = {
		.monitor = wd->id,
		.monitor_revision = wd->w->rule.revision,
		.first_round = wd->w->next_round,
		.rounds = 1,
	};
	struct burst_cost cost = {BUDGET_MASS_FLIP, 1, voters};

	if (wd->w->rule.rounds == 0 || wd->w->pace != PACE_TOGETHER || !bursts_afford(wd, &cost))
		return false;
	wd->w->next_round++;
	for (int i = 0; i < wd->n_seated; i++)
		if (voters >> i & 1)
			wd->v->hooks.burst(wd->v->hooks.arg, wd->w->voter[i].key, &order);
	return true;
}
