// SPDX-License-Identifier: MIT
/* A result as the coordinator stores it. */
#ifndef QUORATE_RESULT_TEXT_H
#define QUORATE_RESULT_TEXT_H

#include "proto/base/buf.h"
#include "quorate/result.h"

/* R as JSON, to be freed by the caller. */
char *result_text(const struct result *r);
/* The same in place of the content of TEXT, which is zeroed at first. The caller clears it. */
void result_write(struct buf *text, const struct result *r);

#endif
