// SPDX-License-Identifier: MIT
/*
 * Finds damage in tables that nobody reads for a long time. A thread reads the whole store a minute
 * after the start, then each day, and when a query has failed. It repairs nothing. The functions of
 * struct verifier are for the loop's thread.
 */
#ifndef QUORATE_STORE_VERIFIER_H
#define QUORATE_STORE_VERIFIER_H

#include "coordinator/store/backend.h"

#include <stdatomic.h>

struct verifier;
/* OPS and BACKEND are borrowed. */
struct verifier *verifier_new(const struct backend_ops *ops, void *backend);
/* False: the thread hangs, so neither V nor the backend may be freed. */
MUST_CHECK bool verifier_free(struct verifier *v);
/* To be called every few seconds. Returns the damage that the last pass has found, borrowed until
 * the next call; NULL: none. */
const char *verifier_poll(struct verifier *v);
bool verifier_has_result(const struct verifier *v);
/* A query has failed: the next pass begins at once, but only once in an hour for this reason. */
void verifier_suspect(struct verifier *v);

/* ---- for the function verify() of a backend */
struct verification {
	atomic_bool stop;
	char damage[WHY_SIZE]; /* a sentence about the first damage; "": none */
	size_t read_bytes;     /* since the last pause */
};
bool verification_is_over(const struct verification *v);
/* Counts a value that was read from the table pack (IS_PACK) or rollup. Returns whether it can be
 * decoded. */
bool verification_decode(
	struct verification *v, bool is_pack, const void *bytes, size_t size_bytes);
/* Sleeps briefly if much was read, to leave disk and processor to others. Call it outside of
 * transactions. */
void verification_pause(struct verification *v);

#endif
