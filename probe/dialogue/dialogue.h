// SPDX-License-Identifier: MIT
/*
 * A send/expect dialogue with a server, run step by step. Pure: bytes
 * in, bytes out. The caller owns the connection.
 *
 * A string is searched for in all data received since the previous step. A regular expression is
 * matched against each line (without its line ending), and also against an incomplete last line as
 * it grows, because a prompt has no line ending. Lines that do not match are skipped, since a reply
 * may have many. Nothing is searched twice, and there is a time limit for the regular expressions
 * of the whole dialogue.
 */
#ifndef QUORATE_PROBE_DIALOGUE_H
#define QUORATE_PROBE_DIALOGUE_H

#include "proto/base/buf.h"
#include "quorate/limits.h"
#include "quorate/monitor.h"
#include "quorate/reason.h"

#define DIALOGUE_BANNER_BYTES 100

enum dialogue_state {
	DIALOGUE_WAIT, /* needs more data from the server */
	DIALOGUE_TLS,  /* TLS begins as soon as OUT is sent; continue afterwards */
	DIALOGUE_DONE,
	DIALOGUE_FAILED
};

struct pattern;

struct dialogue {
	const struct dialogue_step *steps; /* borrowed */
	size_t n_steps, at;
	size_t max_bytes; /* limit of the data for one expectation */
	struct buf in;
	/* Bytes at the beginning of `in` that were searched already. */
	size_t searched_bytes;
	size_t n_received;                  /* bytes received for this expectation */
	size_t received;                    /* bytes received in total */
	struct pattern *pattern;            /* for the present step */
	int64_t left_us;                    /* remaining time for regular expressions */
	char banner[DIALOGUE_BANNER_BYTES]; /* the beginning of the first line */
	size_t banner_bytes;
	bool banner_ended;
	char excerpt[BODY_EXCERPT_MAX_BYTES]; /* the beginning of the data for this expectation */
	size_t excerpt_bytes;
	enum reason reason; /* valid after DIALOGUE_FAILED */
	char detail[RESULT_DETAIL_MAX_BYTES];
};

void dialogue_init(struct dialogue *d, const struct list *steps, size_t max_bytes);
void dialogue_clear(struct dialogue *d);
/* Processes N bytes from the server, and adds to OUT what is to be sent. To be called with N = 0 at
 * the beginning, and again after DIALOGUE_TLS. */
enum dialogue_state dialogue_feed(struct dialogue *d, const void *data, size_t n, struct buf *out);
/* Ends the dialogue when the server has closed the connection (ENDED) or the check has timed
 * out. Returns the reason, and sets d->detail. */
enum reason dialogue_give_up(struct dialogue *d, bool ended);

#endif
