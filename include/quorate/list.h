// SPDX-License-Identifier: MIT
/* The containers that configuration objects are made of. All memory is owned by the container. */
#ifndef QUORATE_LIST_H
#define QUORATE_LIST_H

#include <stddef.h>
#include <string.h>

/* A list of strings. */
struct strings {
	char **item;
	size_t n;
};

static inline bool strings_have(const struct strings *list, const char *text)
{
	for (size_t i = 0; i < list->n; i++) {
		if (strcmp(list->item[i], text) == 0)
			return true;
	}
	return false;
}

/*
 * A credential: an inline value, or the name of a secret that the coordinator stores. The value
 * of a named secret is NULL, except in transit to the voters and on the voters.
 */
struct credential {
	char *value;
	char *secret; /* the name of the secret; NULL: the value is inline */
};

/* A name and a value, such as a label or a header. A list of pairs keeps its order. */
struct pair {
	char *name;
	char *value;
	char *secret; /* as in struct credential */
};

struct pairs {
	struct pair *item;
	size_t n;
};

/* A list of structs of one type. The schema that created the list defines the type. */
struct list {
	void *item;
	size_t n;
};

#endif
