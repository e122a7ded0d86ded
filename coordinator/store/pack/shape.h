// SPDX-License-Identifier: MIT
/* Divides a document into its shape and its numbers, and puts both together again. See pack.h. */
#ifndef QUORATE_STORE_SHAPE_H
#define QUORATE_STORE_SHAPE_H

#include "coordinator/store/pack/pack.h"
#include "proto/base/buf.h"

/* The numbers of one document, in the order of its text. */
struct numbers {
	uint64_t *item; /* owned */
	size_t n, room;
};

/* Writes the shape of the document of R into SHAPE, which is empty, and its numbers into OUT. */
void shape_divide(const struct packed_result *r, struct buf *shape, struct numbers *out);
/* Writes the document of R, which has SHAPE and the N numbers in ITEM, into DOCUMENT. -1: they do
 * not fit together. */
MUST_CHECK int shape_unite(const struct packed_result *r, const char *shape, const uint64_t *item,
	size_t n, struct buf *document);
/* Whether shape_unite() succeeds with any values of the numbers, in a buffer of LIMIT_BYTES. */
bool shape_always_unites(const char *shape, size_t limit_bytes);
/* How many numbers a document with SHAPE has. */
size_t shape_numbers(const char *shape);

#endif
