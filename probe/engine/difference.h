// SPDX-License-Identifier: MIT
/* Describes how two long values differ. A result has room only for their beginnings, which may be
 * equal. */
#ifndef QUORATE_PROBE_DIFFERENCE_H
#define QUORATE_PROBE_DIFFERENCE_H

#include <stddef.h>

#define DIFFERENCE_SIZE 160
/* From this offset on, a message that truncates the values may not show their difference. */
#define DIFFERENCE_FAR_BYTES 40

/* A value of N bytes. The first AT of them correspond to the beginning of the other value. */
struct difference_side {
	const char *text;
	size_t n, at;
};

/* Writes "differs at character 312: …abXcd… instead of …abYcd…", and returns OUT. */
const char *difference_describe(
	struct difference_side found, struct difference_side expected, char out[DIFFERENCE_SIZE]);
/* The same for values that are compared byte by byte. Returns false, and writes nothing, if they
 * differ within DIFFERENCE_FAR_BYTES or not at all. */
bool difference_is_far(
	const char *found, size_t found_bytes, const char *expected, char out[DIFFERENCE_SIZE]);

#endif
