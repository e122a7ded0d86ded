// SPDX-License-Identifier: MIT
/*
 * Detects that the coordinator has lost its Internet connection: the only probes that it still hears discard their results, because
 * their own network has failed. Such probes are on its host or in its LAN. Only the latest loss is kept, and only in memory.
 */
#ifndef QUORATE_VERDICTS_OFFLINE_H
#define QUORATE_VERDICTS_OFFLINE_H

#include <stdbool.h>
#include <stdint.h>

struct verdicts;
struct vote;

/* A period without a network, of one probe or of the coordinator. All is 0 if there was none. */
struct offline_period {
	int64_t worked_at_ms; /* the last check that worked before it */
	int64_t from_at_ms;   /* the first check that was discarded */
	int64_t to_at_ms;     /* 0: it lasts */
};

/* Takes the scheduled VOTE of the probe KEY, which follows its vote BEFORE on the same monitor. */
void offline_take(
	struct verdicts *v, uint32_t key, const struct vote *before, const struct vote *vote);
/* To be called once a second, after the probes were judged. Reports each change to the outbox. */
void offline_session(struct verdicts *v, int64_t now_ms);
/* The end of the loss that may overlap the time between the two instants. INT64_MAX: it lasts. UNSET: there is none. */
int64_t offline_until_wall_ms(const struct verdicts *v, int64_t from_wall_ms, int64_t to_wall_ms);

#endif
