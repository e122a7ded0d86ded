// SPDX-License-Identifier: MIT
/* Finds the members of a cause by its key. An index is a pointer, which is NULL while the index is empty. */
#ifndef QUORATE_ALERTS_CAUSE_INDEX_H
#define QUORATE_ALERTS_CAUSE_INDEX_H

/* One walk visits at most so many members, so the work for a mass outage is linear, and fits into turns of the loop. */
#define CAUSE_VISITS_MAX 500

struct cause_index;

/* A part of its owner, all zero at first. The members of a cause form a ring, so each one begins a walk at another place. */
struct cause_member {
	struct cause_index *cause; /* NULL: it has none */
	struct cause_member *prev, *next;
	void *owner;
};

/* Moves MEMBER to the cause KEY, which is copied. NULL or "" takes it out, which has to precede the end of OWNER. */
void cause_index_set(
	struct cause_index **index, struct cause_member *member, void *owner, const char *key);
/* Borrowed; "": MEMBER has no cause. */
const char *cause_index_key(const struct cause_member *member);
/* The owner of the member that has come to KEY last; NULL: there is none. */
void *cause_index_newest(struct cause_index *index, const char *key);

#endif
