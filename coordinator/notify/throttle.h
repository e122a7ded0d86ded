// SPDX-License-Identifier: MIT
/*
 * Decides when a channel may send its next message. This depends on the rate that such receivers
 * are known to accept, on the pauses that the receiver asks for, and on its failures. All functions
 * are pure: they take values and now_ms, and return instants.
 */
#ifndef QUORATE_NOTIFY_THROTTLE_H
#define QUORATE_NOTIFY_THROTTLE_H

#include <stddef.h>
#include <stdint.h>

#define IN_FLIGHT_MAX 4 /* messages on their way to one receiver */

/* The receiver accepts BURST messages at once, and one more every INTERVAL_MS. Interval 0: no limit
 * is known. */
struct throttle_rate {
	int64_t interval_ms, burst;
	int in_flight_max; /* connections that the receiver accepts at a time; 0: IN_FLIGHT_MAX */
};

/* How long to wait after the first, the second … failure in a row. The last value holds for all
 * later failures. */
struct throttle_waits {
	const int64_t *ms;
	size_t n;
};
/* 5, 10, 20, 30 s: a receiver that restarts is soon back */
extern const struct throttle_waits throttle_retry_waits;
int64_t throttle_wait_ms(const struct throttle_waits *waits, int failures);

struct throttle {
	struct throttle_rate rate;          /* what such receivers are known to accept */
	const struct throttle_waits *again; /* waits between attempts while the receiver fails */
	int in_flight;                      /* attempts that have begun and have not ended */
	int64_t spent_until_ms; /* from this instant on the whole burst is allowed again */
	int64_t pause_until_ms; /* no message is sent before this instant */
	int pauses;             /* that the receiver asked for since it accepted a message */
	/* messages accepted since the last pause, and when the first of them was */
	int64_t accepted, accepted_since_ms;
	/* The interval between messages that the receiver has tolerated; 0: unknown. */
	int64_t spacing_ms;
	int64_t learned_at_ms; /* when spacing_ms was learned */
	int failures;          /* in a row */
	bool accepts;          /* the receiver has accepted a message, and has not failed since */
	int64_t again_at_ms;   /* no message that has failed before is sent before this instant */
};

/* AGAIN is borrowed. */
void throttle_init(
	struct throttle *p, const struct throttle_rate *rate, const struct throttle_waits *again);
/* The instant from which the next message may be sent. AGAIN: the message has failed before.
 * THROTTLE_AFTER_RESPONSE: the next message has to wait for the response to another one. */
#define THROTTLE_AFTER_RESPONSE INT64_MAX
int64_t throttle_next_at(const struct throttle *p, bool again, int64_t now_ms);
void throttle_began(struct throttle *p, int64_t now_ms);
/* An attempt was cancelled before its response. */
void throttle_cancelled(struct throttle *p);
/* The receiver responded properly: it accepted the message, or rejected it permanently. */
void throttle_accepted(struct throttle *p, int64_t now_ms);
/* The receiver is known to work again. */
void throttle_resume(struct throttle *p);
/* There was no response, or an error response. */
void throttle_failed(struct throttle *p, int64_t now_ms);
/* The same as throttle_failed(), but failed messages wait for WAIT_MS at least. */
void throttle_failed_for(struct throttle *p, int64_t wait_ms, int64_t now_ms);
/* The receiver wants no message for PAUSE_MS; 0: it did not say for how long. */
void throttle_paused(struct throttle *p, int64_t pause_ms, int64_t now_ms);

#endif
