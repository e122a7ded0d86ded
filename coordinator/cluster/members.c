// SPDX-License-Identifier: MIT
#include "coordinator/cluster/members.h"

/* When RUN became active; 0: it is a standby. */
static int64_t active_since(const struct runs_response *answer, const struct id *run)
{
	for (int i = 0; i < LEASE_SLOTS; i++)
		if (id_equal(&answer->table.slot[i].owner, run))
			return answer->slot_since_wall_ms[i];
	return 0;
}

static int64_t heard_at_ms(const struct lease *l, const struct id *run, int64_t now_ms)
{
	for (int i = 0; i < l->n_seen; i++)
		if (id_equal(&l->seen[i].run.boot, run))
			return l->seen[i].since_ms;
	return now_ms; /* this run itself */
}

void members_from_response(struct members *out, const struct runs_response *answer,
	const struct lease *l, int64_t now_ms)
{
	out->n = answer->table.n_runs;
	for (int i = 0; i < out->n; i++) {
		const struct id *run = &answer->table.run[i].boot;
		struct member_facts *m = &out->one[i];
		int64_t active_since_ms = active_since(answer, run);
		*m = (struct member_facts){.run = answer->facts[i],
			.works = active_since_ms != 0,
			.heard_at_ms = heard_at_ms(l, run, now_ms)};
		if (m->works)
			m->run.since_wall_ms = active_since_ms;
		if (!id_equal(run, &l->boot) && !lease_is_responsive(l, run, now_ms))
			m->silent_ms = now_ms - m->heard_at_ms;
	}
}
