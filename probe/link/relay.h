// SPDX-License-Identifier: MIT
/*
 * Connects nanomsg with the coordinator. nanomsg connects to a unix socket, and its greeting is
 * answered here, since it must not cross a network. From then on the relay passes bytes on in both
 * directions. What one side does not accept waits in a buffer, and when that is full the other side
 * has to wait. So a peer cannot make the memory grow. The relay does not interpret the bytes.
 */
#ifndef QUORATE_PROBE_RELAY_H
#define QUORATE_PROBE_RELAY_H

#include "probe/link/dial.h"
#include "proto/base/loop.h"

#define RELAY_BUFFER_BYTES ((size_t)256 << 10) /* for each direction */

struct relay;

struct relay_hooks {
	void (*spliced)(void *arg); /* nanomsg is connected, and its greeting was answered */
	/* Called once, from the loop. WHY is static. The function may close the relay. */
	void (*ended)(void *arg, const char *why);
	void *arg;
};

/*
 * Listens at PATH until nanomsg has connected. An existing file is replaced. DIAL is borrowed until
 * relay_close(). Returns NULL after logging why.
 *
 * *HALF_CLOSED outlives the relays of one PATH, and begins as -1. It holds nanomsg's previous
 * connection until nanomsg makes a new one, or until relay_release().
 */
struct relay *relay_open(struct loop *loop, const char *path, int *half_closed, struct dial *dial,
	const struct relay_hooks *hooks);
void relay_close(struct relay *r); /* accepts NULL */
void relay_release(int *half_closed);

#endif
