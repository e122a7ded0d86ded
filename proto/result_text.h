// SPDX-License-Identifier: MIT
/* A result as the coordinator stores it. */
#ifndef QUORATE_RESULT_TEXT_H
#define QUORATE_RESULT_TEXT_H

#include "proto/base/buf.h"
#include "quorate/result.h"

/* R as JSON, to be freed by the caller. */
char *result_text(const struct result *r);
/* Like result_text(), but replaces the content of TEXT. The caller zeroes TEXT before its first
 * use, and clears it. */
void result_write(struct buf *text, const struct result *r);

#endif
