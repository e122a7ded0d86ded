// SPDX-License-Identifier: MIT
/* Second opinions in the simulation, as in coordinator/verdicts/second_opinions.c. */
#include "tests/sim/world_parts.h"

void opinions_ask(struct world *wo, int monitor, int first)
{
	struct sim_monitor *mo = &wo->monitor[monitor];
	struct candidate c[SCN_PROBES_MAX];

	coordinator_candidates(wo, monitor, c);
	for (int i = 0; i < wo->s->probes; i++)
		c[i].available &= !wo->probe[i].excluded && !wo->probe[i].fails_self_test;
	for (int i = first; i < mo->opinions.n; i++) {
		uint32_t key = second_opinion_choose(mo->w, i, mo->hash, c, (size_t)wo->s->probes);
		if (key == 0)
			continue;
		world_tell(wo, "%s: probe %u is asked about probe %u", mo->m->name, key,
			mo->opinions.item[i].voter);
		mo->opinions.item[i].key = key;
		wo->out->opinions[monitor]++;
		world_push(wo, (struct event){.at_ms = wo->now_ms + wo->probe[key - 1].link_ms,
				       .type = EV_ORDER,
				       .probe = (int)key - 1,
				       .monitor = monitor,
				       .round = mo->opinions.first_round,
				       .rounds = 1,
				       .revision = mo->revision,
				       .opinion = true});
	}
}

enum stance opinions_stance(const struct world *wo, int monitor, int probe)
{
	const struct watch *w = wo->monitor[monitor].w;

	for (int i = 0; w->opinions && i < w->opinions->n; i++)
		if (w->opinions->item[i].key == (uint32_t)probe + 1)
			return second_opinion_stance(w, i, wo->now_ms);
	return STANCE_NONE;
}
