// SPDX-License-Identifier: MIT
/* The tables that charsets.py generates for iconv.c. */
#ifndef QUORATE_STATIC_CHARSETS_H
#define QUORATE_STATIC_CHARSETS_H

#include <stdint.h>

/* A node has an entry for each value of the next byte: a code point; two code points of 16 bits; or
 * one of these. */
#define CHARSET_INVALID 0xffffffffU
#define CHARSET_NODE    0x80000000U /* plus the index of the node for the byte after it */

struct charset_table {
	const char *name; /* NULL ends the list */
	uint32_t first_node;
};

extern const uint32_t charset_nodes[][256];
extern const struct charset_table charset_tables[];

#endif
