// SPDX-License-Identifier: MIT
/*
 * uthash as clang-tidy sees it; tests/lint/tidy.py puts this directory first in the include path.
 *
 * The analyzer does not know that the links of a table are consistent, and spends its budget
 * for a function on hashing and buckets. So each operation is a call of an unknown function
 * here, which uses its arguments. The other macros of uthash expand to these.
 */
#ifndef QUORATE_ANALYZER_UTHASH_H
#define QUORATE_ANALYZER_UTHASH_H

#include_next <uthash.h>

/* Returns an element or NULL, and changes nothing. */
void *analyzer_hash_find(const void *head, const void *key, size_t key_bytes) __attribute__((pure));
/* These return the new head. The table owns what was added, so that is no leak. */
void *analyzer_hash_add(void *head, void *element, const void *key, size_t key_bytes)
	__attribute__((nonnull(2), returns_nonnull));
void *analyzer_hash_delete(void *head, void *element) __attribute__((nonnull(2)));
void *analyzer_hash_sort(void *head, void (*compare)(void)) __attribute__((returns_nonnull));

/* The analyzer never reports NULL in a variable that a macro has set directly. */
static inline void analyzer_assign(void *variable, void *value)
{
	*(void **)variable = value;
}

#undef HASH_FIND
#define HASH_FIND(hh, head, key, key_bytes, out)                                                   \
	analyzer_assign(&(out), (head) ? analyzer_hash_find(head, key, key_bytes) : NULL)

#undef HASH_ADD_KEYPTR
#define HASH_ADD_KEYPTR(hh, head, key, key_bytes, element)                                         \
	((head) = analyzer_hash_add(head, element, key, key_bytes))

#undef HASH_ADD_KEYPTR_INORDER
#define HASH_ADD_KEYPTR_INORDER(hh, head, key, key_bytes, element, compare)                        \
	(HASH_ADD_KEYPTR(hh, head, key, key_bytes, element), HASH_SRT(hh, head, compare))

#undef HASH_DELETE
#define HASH_DELETE(hh, head, element) ((head) = analyzer_hash_delete(head, element))

#undef HASH_SRT
#define HASH_SRT(hh, head, compare)                                                                \
	((head) = (head) ? analyzer_hash_sort(head, (void (*)(void))(compare)) : NULL)

#endif
