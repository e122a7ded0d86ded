// SPDX-License-Identifier: MIT
/* Placeholders in a text, which are filled in later: "Bearer {{token}}" has one. Pure. */
#ifndef QUORATE_BASE_SLOT_H
#define QUORATE_BASE_SLOT_H

#include <stddef.h>

#define SLOT_NAME_MAX_BYTES 64

struct slot {
	const char *from, *to; /* the text from the first "{" to the last "}"; TO points past it */
	char name[SLOT_NAME_MAX_BYTES + 1]; /* without blanks around it; a longer one is cut */
};

/* Finds the first placeholder in TEXT. Returns false if there is none. */
bool slot_next(const char *text, struct slot *out);
/* Whether TEXT consists of exactly one placeholder. */
bool slot_is_all(const char *text);

#endif
