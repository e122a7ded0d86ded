// SPDX-License-Identifier: MIT
#include "coordinator/core/partial/packet_loss.h"

/* The time constant of the exponential average, as long as the window of failure_share.h. */
#define AVERAGED_CHECKS 15
/* With fewer seats, the loss cannot be attributed to the target. */
#define LOSS_SEATS_MIN 3
/* An average up to this counts as no loss, because rounding keeps it from returning to 0. */
#define NO_LOSS_PER_MILLE 10

void packet_loss_record_vote(struct watch_voter *v)
{
	const struct vote *vote = &v->scheduled;
	int sum = v->lost_per_mille * (AVERAGED_CHECKS - 1) + 100 * vote->lost_tenths;

	if (vote->verdict != VERDICT_UP && vote->verdict != VERDICT_WARNING)
		return;
	v->lost_per_mille = (uint16_t)((sum + AVERAGED_CHECKS / 2) / AVERAGED_CHECKS);
	if (v->lost_per_mille <= NO_LOSS_PER_MILLE)
		v->lossy_checks = 0;
	else if (v->lossy_checks < UINT8_MAX)
		v->lossy_checks++;
}

/*
 * The moving average starts at 0 and lags, so it understates a new loss. Dividing it by the total
 * weight of the checks since the loss began corrects that.
 */
int packet_loss_percent(const struct watch *w)
{
	double sum = 0, weight = 0;

	for (const struct watch_voter *v = w->voter; v < w->voter + w->n_voters; v++) {
		double earlier_weight = 1;
		if (v->lost_per_mille < PACKET_LOSS_CLEARS || v->excluded != EXCLUDED_NOT)
			continue;
		for (int i = 0; i < v->lossy_checks; i++)
			earlier_weight *= (AVERAGED_CHECKS - 1.0) / AVERAGED_CHECKS;
		sum += v->lost_per_mille / 10.0;
		weight += v->lossy_checks > 0 ? 1 - earlier_weight : 1;
	}
	return weight > 0 ? 5 * (int)(sum / weight / 5 + 0.5) : 0;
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
