// SPDX-License-Identifier: MIT
/*
 * A copy of /etc/hosts that shows with one stat() that a name is not in the file, as most names are
 * not. The addresses of a name that occurs are still read from the file, by hosts_find().
 */
#ifndef QUORATE_PROBE_HOSTS_CACHE_H
#define QUORATE_PROBE_HOSTS_CACHE_H

#include "proto/base/buf.h"

#include <sys/stat.h>

/* Zeroed before its use. */
struct hosts_cache {
	struct stat seen; /* the file when it was last read */
	struct buf text;
	bool is_whole; /* false: the file is too large to keep, or could not be read */
};

/* Returns false if the file at PATH, as it is now, does not have HOST. */
bool hosts_cache_may_have(struct hosts_cache *c, const char *path, const char *host);
void hosts_cache_clear(struct hosts_cache *c);

#endif
