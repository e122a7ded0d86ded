// SPDX-License-Identifier: MIT
#include "coordinator/core/packet_loss.h"

#define AVERAGED_CHECKS 15
#define LOSS_SEATS_MIN  3

void packet_loss_take(struct watch_voter *v)
{
	const struct vote *vote = &v->scheduled;
	int sum = v->lost_per_mille * (AVERAGED_CHECKS - 1) + 100 * vote->lost_tenths;

	if (vote->verdict == VERDICT_UP || vote->verdict == VERDICT_WARNING)
		v->lost_per_mille = (uint16_t)((sum + AVERAGED_CHECKS / 2) / AVERAGED_CHECKS);
}

int packet_loss_seats(const struct watch *w, int per_mille, int64_t now_ms)
{
	uint32_t seats = 0;

	for (const struct watch_voter *v = w->voter; v < w->voter + w->n_voters; v++)
		if (v->lost_per_mille >= per_mille && v->excluded == EXCLUDED_NOT &&
			now_ms - v->scheduled.ended_at_ms <= watch_fresh_ms(&w->rule))
			seats |= UINT32_C(1) << v->seat;
	int n = __builtin_popcount(seats);
	return w->rule.quorum.seats >= LOSS_SEATS_MIN && n > 1 && n >= w->rule.quorum.down ? n : 0;
}
