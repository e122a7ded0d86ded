// SPDX-License-Identifier: MIT
/* The value that the seats of a monitor compare (expect.same): a version, DNS answers, a
 * certificate. */
#ifndef QUORATE_SEEN_H
#define QUORATE_SEEN_H

#include <stdint.h>

#define SEEN_TEXT_MAX_BYTES      128
#define SAME_SEATS_MIN           3 /* with fewer, no majority can outvote a seat */
#define DIFFERS_AFTER_DEFAULT_MS 900000

/* The first half of the SHA-256 of a value. Zero: there is no value. */
struct seen_hash {
	uint8_t byte[16];
};

static inline bool seen_hash_equal(const struct seen_hash *a, const struct seen_hash *b)
{
	for (unsigned i = 0; i < sizeof(a->byte); i++)
		if (a->byte[i] != b->byte[i])
			return false;
	return true;
}

static inline bool seen_hash_is_set(const struct seen_hash *hash)
{
	return !seen_hash_equal(hash, &(struct seen_hash){{0}});
}

struct seen_value {
	struct seen_hash hash;
	/* The value for display, owned. NULL with a hash means that the header or JSON member is
	 * absent, which also counts as a value. Without a hash, the string explains why there is
	 * no value. */
	char *text;
	bool mixed; /* the addresses of the target returned different values */
};

#endif
