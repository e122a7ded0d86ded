// SPDX-License-Identifier: MIT
/* Asks for the second opinions of one monitor, and reports them as evidence about their probes, as
 * coordinator/verdicts/outage/second_opinions.c and quarantine.c do. */
#include "tests/fleet/play.h"

void opinions_ask(struct play *p, int first)
{
	int64_t start_ms = p->now_ms + LINK_MS;
	struct candidate c[PROBES];

	play_candidates(p, p->notes->quarantines, c);
	for (int i = first; i < p->opinions.n; i++) {
		struct second_opinion *o = &p->opinions.item[i];
		o->key = second_opinion_choose(
			p->w, i, monitor_hash(p->s, p->monitor), c, (size_t)p->s->probes);
		if (o->key == 0)
			continue;
		int probe = (int)o->key - 1;
		p->notes->totals->opinions++;
		if (probe == p->s->liar)
			p->voter[watch_find(p->w, o->voter)].liar_asked_at_ms = p->now_ms;
		if (!is_silent(p->s, probe, start_ms))
			play_push_opinion(p, probe, start_ms);
	}
}

void opinions_report(struct play *p, int32_t session)
{
	uint8_t stance[PROBES] = {STANCE_NONE};

	for (int i = 0; i < p->opinions.n; i++)
		if (p->opinions.item[i].key != 0)
			stance[p->opinions.item[i].key - 1] =
				(uint8_t)second_opinion_stance(p->w, i, session * INT64_C(1000));
	for (int probe = 0; probe < PROBES; probe++) {
		if (stance[probe] != p->opinion_stance[probe])
			play_report_stance(
				p, probe, p->opinion_stance[probe], stance[probe], session);
		p->opinion_stance[probe] = stance[probe];
	}
}

void opinions_wake(struct play *p)
{
	for (int i = 0; p->w->down && i < p->opinions.n; i++) {
		int64_t at_ms = second_opinion_lapses_at(p->w, i);
		if (at_ms > p->now_ms && at_ms < p->tick_at_ms)
			p->tick_at_ms = at_ms;
	}
}
