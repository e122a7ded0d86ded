// SPDX-License-Identifier: MIT
#include "coordinator/notify/throttle.h"

#include "quorate/attr.h"
#include "quorate/duration.h"
#include "quorate/minmax.h"

#define LEARNED_MS    (60 * SECOND_MS) /* for how long a rate that was learned holds */
#define DOUBLINGS_MAX 5 /* of 1 s, for pauses whose length the receiver does not specify */

static const int64_t again_ms[] = {5 * SECOND_MS, 10 * SECOND_MS, 20 * SECOND_MS, 30 * SECOND_MS};
const struct throttle_waits throttle_retry_waits = {again_ms, ARRAY_LEN(again_ms)};

int64_t throttle_wait_ms(const struct throttle_waits *waits, int failures)
{
	size_t i = (size_t)failures;
	return waits->ms[i <= waits->n ? i - 1 : waits->n - 1];
}

void throttle_init(
	struct throttle *p, const struct throttle_rate *rate, const struct throttle_waits *again)
{
	*p = (struct throttle){.rate = *rate, .again = again};
}

/* Whether messages are sent one at a time: the receiver has failed, or could not keep up. */
static bool sends_serially(const struct throttle *p)
{
	return p->failures > 0 || p->pauses > 0 || p->spacing_ms > 0;
}

int64_t throttle_next_at(const struct throttle *p, bool again, int64_t now_ms)
{
	int64_t at_ms = p->pause_until_ms;
	int most = p->rate.in_flight_max > 0 ? p->rate.in_flight_max : IN_FLIGHT_MAX;
	if (p->in_flight >= (sends_serially(p) ? 1 : most))
		return THROTTLE_AFTER_RESPONSE;
	if (p->rate.interval_ms > 0)
		at_ms = max_i64(
			at_ms, p->spent_until_ms - (p->rate.burst - 1) * p->rate.interval_ms);
	if (again)
		at_ms = max_i64(at_ms, p->again_at_ms);
	return max_i64(at_ms, now_ms);
}

void throttle_began(struct throttle *p, int64_t now_ms)
{
	p->in_flight++;
	p->spent_until_ms = max_i64(p->spent_until_ms, now_ms) + p->rate.interval_ms;
}

void throttle_cancelled(struct throttle *p)
{
	p->in_flight--;
}

void throttle_accepted(struct throttle *p, int64_t now_ms)
{
	p->in_flight--;
	p->failures = p->pauses = 0;
	p->accepts = true;
	if (p->accepted++ == 0)
		p->accepted_since_ms = now_ms;
	if (now_ms - p->learned_at_ms > LEARNED_MS)
		p->spacing_ms = 0;
	p->pause_until_ms = max_i64(p->pause_until_ms, now_ms + p->spacing_ms);
}

void throttle_resume(struct throttle *p)
{
	p->failures = p->pauses = 0;
	p->pause_until_ms = p->again_at_ms = 0;
}

void throttle_failed(struct throttle *p, int64_t now_ms)
{
	throttle_failed_for(p, 0, now_ms);
}

void throttle_failed_for(struct throttle *p, int64_t wait_ms, int64_t now_ms)
{
	p->in_flight--;
	/* Meanwhile each new message is tried once. Such failures belong to the same outage, so
	 * they do not extend the backoff. */
	if (p->failures > 0 && now_ms < p->again_at_ms)
		return;
	p->failures++;
	p->accepts = false;
	p->again_at_ms = now_ms + max_i64(wait_ms, throttle_wait_ms(p->again, p->failures));
}

/* Estimates the rate that the receiver accepts. The messages that it accepted between its last
 * pause and the end of this one are spread evenly over that time. */
static void learn_rate(struct throttle *p, int64_t until_ms, int64_t now_ms)
{
	if (p->accepted > 0) {
		p->spacing_ms = (until_ms - p->accepted_since_ms) / p->accepted;
		p->learned_at_ms = now_ms;
	}
	p->accepted = 0;
}

void throttle_paused(struct throttle *p, int64_t pause_ms, int64_t now_ms)
{
	int doublings = p->pauses < DOUBLINGS_MAX ? p->pauses : DOUBLINGS_MAX;
	p->in_flight--;
	p->pauses++;
	if (pause_ms <= 0)
		pause_ms = SECOND_MS << doublings;
	learn_rate(p, now_ms + pause_ms, now_ms);
	p->pause_until_ms = max_i64(p->pause_until_ms, now_ms + pause_ms);
}
