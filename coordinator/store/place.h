// SPDX-License-Identifier: MIT
/* Opens a store that needs more than a location. */
#ifndef QUORATE_STORE_PLACE_H
#define QUORATE_STORE_PLACE_H

#include "coordinator/store/store.h"

/* The identity of a coordinator that shares its store with others: a random id for each run, and
 * the number of its row. */
struct store_run {
	struct id boot;
	int node;
};

/* Where a store is. Everything is borrowed during the call. */
struct store_place {
	/* as for store_open(), or "postgresql://" and the rest of an address of PostgreSQL */
	const char *location;
	/* With PostgreSQL only. */
	const char *password_file; /* the password of the address; NULL: none is needed */
	const char *key_file; /* the key that encrypts documents; it is made with a new database */
	const struct store_run *run; /* NULL: this coordinator uses the store alone */
};

/* As store_open(). */
MUST_CHECK int store_open_at(struct store **out, struct loop *loop, const struct store_place *place,
	store_health_fn health, void *arg);

#endif
