// SPDX-License-Identifier: MIT
/*
 * The time at which bytes arrived, by the kernel's clock. A busy loop or processor reads them
 * later, and that delay must not become a part of what is measured.
 */
#ifndef QUORATE_BASE_ARRIVAL_H
#define QUORATE_BASE_ARRIVAL_H

#include <stddef.h>
#include <stdint.h>

/*
 * Returns when the newest waiting bytes of the TCP socket FD became readable, as an instant of
 * clock_now_us(), and in *BYTES how many are waiting. Neither the bytes nor an error of the
 * connection are consumed from the socket. 0: none are waiting, or the kernel has not noted the
 * time (before Linux 4.14, and until shortly after the first call).
 */
int64_t arrival_newest_us(int fd, size_t *bytes);
/* Converts the wall-clock time STAMP_US to a monotonic instant. WALL_US is what the wall clock
 * shows at NOW_US. Returns 0 when the result is in the future or older than any check can be: then
 * the wall clock was set in between. */
int64_t arrival_instant_us(int64_t now_us, int64_t wall_us, int64_t stamp_us);

#endif
