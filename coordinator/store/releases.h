// SPDX-License-Identifier: MIT
/* The previous release, which is the oldest one that works beside this one: which stores its
 * coordinator reads, so that a downgrade can be checked in advance. */
#ifndef QUORATE_STORE_RELEASES_H
#define QUORATE_STORE_RELEASES_H

/* What a store demands of a program, or the most that a release can meet. */
struct store_level {
	int min_version;    /* see min_version.h */
	int postgres_steps; /* of the schema; an SQLite store demands 0 */
};

struct release {
	const char *name;
	struct store_level reads;
};
extern const struct release previous_release;

/* VERSION may be written as a tag (v1.2.0), a package (1.2.0-1) or a later build
 * (1.2.0+3.gabc1234). NULL: it is neither this program nor the previous release. */
const struct release *releases_find(const char *version);
bool releases_can_read(const struct release *release, struct store_level demanded);
/* The version in SOFTWARE, as a probe has announced it, if that is a quorate-probe from before the
 * previous release; otherwise NULL. SOFTWARE may be NULL. */
const char *releases_untested_probe(const char *software);

#endif
