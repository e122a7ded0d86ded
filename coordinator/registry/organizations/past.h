// SPDX-License-Identifier: MIT
/*
 * The past of organizations that do not exist any more. Everything stored refers to its
 * organization by name. Before a name is used again, all that is stored under it gets a name that
 * no organization can have: "acme" becomes "acme~1". A query therefore needs to know nothing of
 * former organizations.
 *
 * An organization ends when it is removed, or, if it is not registered, when nothing belongs to it
 * any more.
 */
#ifndef QUORATE_REGISTRY_PAST_H
#define QUORATE_REGISTRY_PAST_H

#include "coordinator/registry/registry.h"

struct former_organization {
	struct id id;
	char *name;            /* acme~1 */
	char *original;        /* acme */
	int64_t until_wall_ms; /* what was stored under the original name until then is its own */
	bool purging;
	UT_hash_handle hh; /* by name */
};

/*
 * Loads the former organizations, resumes their purges, and separates organizations that an older
 * version has removed from their namesakes. Runs the registry's loop until that is committed, so it
 * comes before the outbox is loaded. -1 after logging why.
 */
MUST_CHECK int past_open(struct registry *r);

/* The present name of the organization that was called NAME at WALL_MS. The result is NAME, or is
 * borrowed until the loop turns. */
const char *past_name_at(struct registry *r, const char *name, int64_t wall_ms);
/* Whether NAME is an organization that has ended and whose history is stored. */
bool past_has(struct registry *r, const char *name);
/* Calls FN with each organization that has a history. FORMER is NULL while the organization has its
 * original name. */
typedef void (*past_fn)(
	void *arg, const char *name, bool ended, const struct former_organization *former);
void past_each(struct registry *r, past_fn fn, void *arg);

/* Whether NAME is something that past_remove() applies to, even if it may reject the removal. */
bool past_can_remove(struct registry *r, const char *name, bool purge);
/*
 * Removes an organization, registered or not, with its leftovers (leftovers.h), also those that are
 * set aside. With PURGE its history is deleted in the background, from DONE on; NAME may then have
 * ended already. If DONE gets an id that is not zero, the purge has begun even after an error.
 * Otherwise as the changes in registry.h.
 */
MUST_CHECK int past_remove(struct registry *r, const char *name, bool purge, struct problems *p,
	registry_done_fn done, void *arg);

#endif
