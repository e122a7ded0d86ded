// SPDX-License-Identifier: MIT
/*
 * Finds lasting packet loss of a ping monitor without expect.loss, for the warning of
 * failure_share.h. Pure.
 *
 * Each voter has a moving average over its scheduled checks. A check without any reply is left out,
 * since it may belong to an outage. A path can lose packets too, so the monitor must have at least
 * three seats, and a quorum of them, at least two, must see the loss.
 */
#ifndef QUORATE_CORE_PACKET_LOSS_H
#define QUORATE_CORE_PACKET_LOSS_H

#include "coordinator/core/watch.h"

/*
 * The warning opens at an average loss of 20 %, so that a loss of 25 % is reported despite random
 * fluctuation. It clears below 10 %, for hysteresis. The values are in thousandths.
 */
#define PACKET_LOSS_OPENS  200
#define PACKET_LOSS_CLEARS 100

/* Counts the newest vote of V, which is a scheduled one. */
void packet_loss_record_vote(struct watch_voter *v);
/* The number of seats that lose at least PER_MILLE, if they are a quorum; otherwise 0. */
int packet_loss_seats(const struct watch *w, int per_mille, int64_t now_ms);
/* The mean loss of the affected voters since it began, in steps of 5 %. Only messages use it. */
int packet_loss_percent(const struct watch *w);

#endif
