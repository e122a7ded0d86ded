// SPDX-License-Identifier: MIT
/*
 * Explains a handshake that fails only because its ClientHello is as large as a browser's. Other
 * tools work then, so the outage looks like a false alarm. Once for each outage of a scheduled
 * monitor, a separate check tries a small ClientHello at the same address, and sends no request. If
 * that works, the later failures say so. No result waits for it, and no verdict depends on it.
 */
#ifndef QUORATE_PROBE_SMALL_HELLO_H
#define QUORATE_PROBE_SMALL_HELLO_H

#include "probe/engine/check.h"

struct cert_check;

/* For check types: the connection to ADDRESS ("192.0.2.1:443") with the handshake CERT has ended
 * with REASON. Not for a connection through a proxy. */
void small_hello_note(struct check *check, const struct cert_check *cert, const char *address,
	enum reason reason);

/* For the engine: CHECK, or one of its parts, has been stopped. Starts the attempt, or adds its
 * finding to the result. */
void small_hello_explain(struct check *check);
/* For the engine: all parts of a check of JOB have ended with the result R. */
void small_hello_end_check(struct job *job, const struct result *r);

#endif
