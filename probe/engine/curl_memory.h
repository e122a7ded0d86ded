// SPDX-License-Identifier: MIT
/*
 * The probe's allocator for libcurl. With libcurl 7.88, each transfer by HTTP/2 has 132 KiB of
 * receive buffers, of which a check that waits for its response has written a few bytes. malloc()
 * returns pages that earlier checks have used, so all of it would become resident during an outage,
 * when hundreds of checks wait and the probe's memory is limited.
 */
#ifndef QUORATE_PROBE_CURL_MEMORY_H
#define QUORATE_PROBE_CURL_MEMORY_H

#include <stddef.h>

/* Initializes libcurl with curl_memory_alloc(). It has no effect after another initialization, such
 * as curl_loop_new(). */
void curl_memory_init(void);
/* Like malloc(), but the pages of a large block are not resident until they are written. */
void *curl_memory_alloc(size_t size_bytes);

#endif
