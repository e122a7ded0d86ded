// SPDX-License-Identifier: MIT
#include "coordinator/alerts/cause_index.h"

#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <uthash.h>
#include <utlist.h>

struct cause_index {
	struct cause_member *members;
	UT_hash_handle hh;
	char key[];
};

const char *cause_index_key(const struct cause_member *member)
{
	return member->cause ? member->cause->key : "";
}

void *cause_index_newest(struct cause_index *index, const char *key)
{
	const struct cause_index *cause;

	HASH_FIND_STR(index, key, cause);
	return cause ? cause->members->prev->owner : NULL;
}

static void leave_cause(struct cause_index **index, struct cause_member *member)
{
	struct cause_index *cause = member->cause;

	CDL_DELETE(cause->members, member);
	*member = (struct cause_member){0};
	if (cause->members)
		return;
	HASH_DEL(*index, cause);
	free(cause);
}

void cause_index_set(
	struct cause_index **index, struct cause_member *member, void *owner, const char *key)
{
	struct cause_index *cause;

	if (key && strcmp(key, cause_index_key(member)) == 0)
		return;
	if (member->cause)
		leave_cause(index, member);
	if (!key || !*key)
		return;
	size_t size_bytes = strlen(key);
	HASH_FIND(hh, *index, key, size_bytes, cause);
	if (!cause) {
		cause = mem_alloc(sizeof(*cause) + size_bytes + 1);
		memcpy(cause->key, key, size_bytes + 1);
		HASH_ADD_KEYPTR(hh, *index, cause->key, size_bytes, cause);
	}
	*member = (struct cause_member){.cause = cause, .owner = owner};
	CDL_APPEND(cause->members, member);
}
