// SPDX-License-Identifier: MIT
/*
 * Looks up the certificates of a successful check in their issuers' revocation lists. That happens
 * after the check has ended, so a download is never part of a response time. The engine runs a
 * download as an HTTP check of its own, under the same address policy and limits. A list that
 * cannot be downloaded changes the detail of a result, and never its verdict.
 */
#ifndef QUORATE_PROBE_REVOCATION_H
#define QUORATE_PROBE_REVOCATION_H

#include "probe/engine/check.h"
#include "probe/tls/certs.h"
#include "proto/base/buf.h"

/* The state of a job that downloads a list. */
struct download {
	struct buf body;           /* filled by the check */
	struct crl_source *source; /* borrowed */
};

/* For check types: CERT, a handshake of CHECK, is to be looked up. */
void revocation_note(struct check *check, const struct cert_check *cert);

/*
 * For the engine, when CHECK has ended. Starts the downloads that are due. Returns the instant
 * until which the result should wait for them; 0: it is complete now. The end of each download
 * calls engine_resume_waiting().
 */
int64_t revocation_judge(struct check *check);

#endif
