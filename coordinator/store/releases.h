// SPDX-License-Identifier: MIT
/* Which stores each released coordinator reads, so that a newer one can check a downgrade in
 * advance. */
#ifndef QUORATE_STORE_RELEASES_H
#define QUORATE_STORE_RELEASES_H

#include <stdbool.h>
#include <stddef.h>

/* What a store demands of a program, or the most that a release can meet. */
struct store_level {
	int min_version;    /* see min_version.h */
	int postgres_steps; /* of the schema; an SQLite store demands 0 */
};

struct release {
	const char *name;
	struct store_level reads;
};
extern const struct release releases[]; /* the oldest first */
extern const size_t releases_n;

/* VERSION may be written as a tag (v0.5.0), a package (0.5.0-1) or a later build
 * (0.5.0+3.gabc1234). NULL: it is unknown. */
const struct release *releases_find(const char *version);
bool releases_can_read(const struct release *release, struct store_level demanded);

#endif
