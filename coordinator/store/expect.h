// SPDX-License-Identifier: MIT
/* For a caller that knows the size of its batch. */
#ifndef QUORATE_STORE_EXPECT_H
#define QUORATE_STORE_EXPECT_H

#include "coordinator/store/store.h"

/* Makes room for N more writes at once. Growing in steps is slow when the heap has many gaps. */
void store_batch_expect(struct store_batch *b, size_t n);

#endif
