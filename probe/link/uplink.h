// SPDX-License-Identifier: MIT
/*
 * Keeps one stream connected to the coordinator: dials, sends the preface, starts the relay, and
 * dials again when the connection is lost. Only this file decides how long to wait in between.
 * nanomsg tries its unix socket again and again, and finds it only while the coordinator has
 * accepted the probe.
 */
#ifndef QUORATE_PROBE_UPLINK_H
#define QUORATE_PROBE_UPLINK_H

#include "probe/link/dial.h"
#include "proto/link/link.h"

#define UPLINK_ADDRESSES_MAX 8

struct uplink;

struct uplink_config { /* borrowed as long as the uplink exists */
	const struct dial_config *dial;
	enum link_stream stream;
	const char *probe, *token;
	const char *path; /* path of the relay's socket */
	/* Called with the address of the coordinator to which the connection was made, unless a
	 * proxy made it. May be NULL. */
	void (*connected)(void *arg, const struct sockaddr *address);
	void *arg;
};

struct uplink *uplink_new(
	struct loop *loop, struct curl_loop *cl, const struct uplink_config *config);
void uplink_free(struct uplink *u);
/* Call this when the stream gets no response. Closes the connection if it has had enough time,
 * and reconnects. */
void uplink_cut(struct uplink *u);

/* State of the attempts to connect. */
struct uplink_turn {
	size_t address; /* index of the address to dial */
	size_t tried;   /* addresses tried in this round */
	int rounds;     /* rounds without success since the last good connection */
	bool standby;   /* a coordinator of this round is a standby */
	int standbys;   /* rounds with one, since the last good connection */
	/* The address is dialled again, so that the door presents its other certificate. */
	bool second_try;
};

enum uplink_end {
	UPLINK_FAILED,     /* there was no connection, or it did not last */
	UPLINK_DISTRUSTED, /* the probe rejected the certificate */
	UPLINK_REFUSED,    /* the coordinator rejected the probe, so someone must intervene */
	/* The coordinator is a standby: another is active, or it will take over soon. */
	UPLINK_STANDBY,
	UPLINK_LOST /* a good connection was lost */
};

/* Closes the connection, and dials the address with this index first. */
void uplink_move(struct uplink *u, size_t address);
/* The index of the address that is dialled or connected. */
size_t uplink_address(const struct uplink *u);

/* The address that is connected, borrowed until the next attempt; NULL: there is no connection. */
const char *uplink_working_address(const struct uplink *u);
/* To be called after the list of addresses has changed. */
void uplink_relist(struct uplink *u);

/*
 * Milliseconds until the next attempt. A round tries each of the N addresses without a pause. The
 * pauses between rounds are those of agent_backoff_ms(), and stay short while a coordinator is a
 * standby or cannot be reached. An address whose certificate was rejected is tried twice in a
 * round. RANDOM is any number.
 */
int64_t uplink_next_ms(struct uplink_turn *t, size_t n, enum uplink_end end, uint64_t random);

#endif
