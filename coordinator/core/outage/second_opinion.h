// SPDX-License-Identifier: MIT
/*
 * Second opinions: before a disputed outage is confirmed, other probes check the target. Pure.
 *
 * dispute.h says when the watch requests them (WATCH_ASK_OPINIONS), and what follows from them. An
 * opinion comes from a probe without a seat in the same region. If there is none, OPINIONS_DELAY
 * permits one in a region without a seat.
 *
 * - Only a result within timeout + 2 s counts.
 * - An opinion is not a vote. It has no part in a recovery, in a threshold or in a regional alert,
 *   nor in a decision that scheduled votes make without a burst.
 */
#ifndef QUORATE_CORE_SECOND_OPINION_H
#define QUORATE_CORE_SECOND_OPINION_H

#include "coordinator/core/assign.h"
#include "coordinator/core/watch.h"

struct second_opinion {
	uint32_t voter; /* key of the voter whose seat says down */
	uint32_t key;   /* of the probe that was asked, set by the caller; 0: none was */
	int64_t asked_at_ms;
	struct vote vote;
};

/* The opinions of the last burst that wanted any. A zeroed struct has none. */
struct second_opinions {
	int64_t first_round; /* of that burst */
	/* They have prevented a confirmation, and the scheduled votes have said DOWN ever since. */
	bool overruled;
	int n;
	struct second_opinion item[SEATS_MAX];
};

enum opinion_state {
	OPINION_UNASKED,
	OPINION_PENDING,
	OPINION_SILENT, /* no result in time, status 429, or the probe could not check */
	OPINION_CONFIRMS,
	OPINION_OVERRULES
};
/* unasked pending silent confirms overrules */
extern const char *const opinion_state_names[];
enum opinion_state second_opinion_state(const struct watch *w, int index, int64_t now_ms);
/* The state of the opinion about SEAT in the running burst. w->opinions may be NULL. */
enum opinion_state second_opinion_of_seat(const struct watch *w, int seat, int64_t now_ms);
/* The instant from which a result for the opinion INDEX is too late. */
int64_t second_opinion_deadline(const struct watch *w, int index);

/*
 * The key of the probe to ask for the opinion INDEX; 0: there is none. C has the eligible probes,
 * including the voters; `domain` is the region of each. The choice differs from burst to burst, so
 * that a probe which lies cannot overrule the same seat every time.
 */
uint32_t second_opinion_choose(const struct watch *w, int index, uint64_t monitor_hash,
	const struct candidate *c, size_t n);

/* Whether C has a probe that could be asked about the voter KEY. */
bool second_opinion_is_possible(
	const struct watch *w, uint32_t key, const struct candidate *c, size_t n);

/*
 * Records the result of probe KEY, which was asked in the burst that began with FIRST_ROUND.
 * Returns the index of its opinion, or -1 if it does not count. If it counts, the caller must call
 * watch_tick().
 */
int second_opinion_record_result(struct watch *w, uint32_t key, int64_t first_round,
	const struct vote *vote, int64_t now_ms);

/*
 * Whether the opinion INDEX agrees with the outage that its burst has confirmed; NONE: the burst
 * confirmed nothing. This is evidence for a quarantine. The probe is not asked again, so the stance
 * lasts until the recovery, or until second_opinion_lapses_at(), which is late enough for a
 * quarantine to begin.
 */
enum stance second_opinion_stance(const struct watch *w, int index, int64_t now_ms);
int64_t second_opinion_lapses_at(const struct watch *w, int index);

#endif
