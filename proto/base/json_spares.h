// SPDX-License-Identifier: MIT
/*
 * Keeps the blocks of freed JSON values for the next ones. An alert is a tree of hundreds of small blocks, and in a large outage malloc()
 * takes a third of the time to merge and sort them, since its own cache has only seven of each size.
 */
#ifndef QUORATE_BASE_JSON_SPARES_H
#define QUORATE_BASE_JSON_SPARES_H

#include <stdbool.h>

/* To be called before a second thread is started. The blocks are those of malloc(), so free() accepts them. */
void json_spares_start(void);
/* Whether the loop's thread keeps blocks. Without an outage it should not: they slowly fragment the heaps of the store's readers. */
void json_spares_keep(bool keep);

#endif
