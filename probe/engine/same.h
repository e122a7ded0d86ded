// SPDX-License-Identifier: MIT
/*
 * Puts the value of expect.same into a result: its hash, and its beginning for display. Check types
 * supply the value. Recording it never changes the verdict. All probes must hash a value alike,
 * whatever their release, so the input of the hash is part of the protocol.
 */
#ifndef QUORATE_PROBE_SAME_H
#define QUORATE_PROBE_SAME_H

#include "probe/engine/check.h"

#include <openssl/types.h>

/* The value is the N bytes at DATA. Each of these functions replaces an earlier value. */
void same_record(struct check *check, const char *data, size_t n);
/* The same for a whole body, of which only the size is shown. */
void same_record_body(struct check *check, const char *data, size_t n);
/* The header or member is missing, which is a value like any other. */
void same_record_absent(struct check *check);
/* There is no value to compare. */
void same_record_unavailable(struct check *check, const char *why);
/* Records the key or the issuer of the peer's certificate, if the monitor compares one of them. */
void same_record_certificate(struct check *check, const SSL *ssl);

/* Combines the values of the N parts of a check, and leaves the outcome in *OUT. The parts lose
 * theirs. */
void same_merge(struct result *const *part, int n, struct seen_value *out);
/* Finalizes R, which has a value: a failed check drops the value, and a successful one shows it in
 * its detail. */
void same_conclude(struct result *r);

#endif
