// SPDX-License-Identifier: MIT
/*
 * Keeps the blocks of freed JSON values for the next ones. An alert is a tree of hundreds of small blocks, and in a large outage malloc()
 * takes a third of the time to merge and sort them, since its own cache has only seven of each size.
 */
#ifndef QUORATE_JSON_SPARES_H
#define QUORATE_JSON_SPARES_H

/* Begins this for the calling thread, before any other one is started. The blocks are those of malloc(), so free() accepts them. */
void json_spares_start(void);

#endif
