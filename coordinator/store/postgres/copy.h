// SPDX-License-Identifier: MIT
/* Rows in the binary format of PostgreSQL's COPY: a length before each column, and the most
 * significant byte first. */
#ifndef QUORATE_STORE_POSTGRES_COPY_H
#define QUORATE_STORE_POSTGRES_COPY_H

#include "proto/base/buf.h"

#include <stdint.h>

/* B begins empty, and has no limit. */
void copy_begin(struct buf *b);
void copy_row(struct buf *b, int n_columns);
/* Of 1 (boolean), 2, 4 or 8 bytes. */
void copy_int(struct buf *b, int64_t value, size_t size_bytes);
void copy_bytes(struct buf *b, const void *bytes, size_t size_bytes);
/* Each byte that is not UTF-8 becomes a question mark. */
void copy_text(struct buf *b, const char *text, size_t size_bytes);
void copy_null(struct buf *b);
void copy_end(struct buf *b);

#endif
