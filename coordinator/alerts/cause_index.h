// SPDX-License-Identifier: MIT
/*
 * A hash table from the key of a cause, such as a host, to the objects that share this cause. An
 * empty index is a NULL pointer.
 */
#ifndef QUORATE_ALERTS_CAUSE_INDEX_H
#define QUORATE_ALERTS_CAUSE_INDEX_H

/*
 * The most members that one traversal visits. The limit keeps the work for a mass outage linear,
 * and each event loop iteration short. In return, one page groups no more alerts than this.
 */
#define CAUSE_VISITS_MAX 500

struct cause_index;

/*
 * A list node that is embedded in its owner, and initially zero. The members of a cause form a
 * circular list, so a traversal can start at any of them.
 */
struct cause_member {
	struct cause_index *cause; /* NULL: not in the index */
	struct cause_member *prev, *next;
	void *owner;
};

/*
 * Moves MEMBER to the cause KEY, which is copied. NULL or "" removes it from the index; do that
 * before freeing OWNER.
 */
void cause_index_set(
	struct cause_index **index, struct cause_member *member, void *owner, const char *key);
/* Returns the borrowed key of MEMBER's cause, or "" if it has none. */
const char *cause_index_key(const struct cause_member *member);
/* Returns the owner of the member most recently added to KEY, or NULL. */
void *cause_index_newest(struct cause_index *index, const char *key);

#endif
