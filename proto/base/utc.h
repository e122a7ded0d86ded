// SPDX-License-Identifier: MIT
/* timegm() and gmtime_r() for any year from 1 to 9999. Those of the C library end in 2038 where
 * time_t has 32 bits, and certificates and domains expire later than that. */
#ifndef QUORATE_PROTO_UTC_H
#define QUORATE_PROTO_UTC_H

#include <stdint.h>
#include <time.h>

/* Seconds since the Unix epoch. The fields of TM must be within their ranges. */
int64_t utc_seconds(const struct tm *tm);
/* Sets the date and the time of day; the other fields are 0. */
struct tm utc_fields(int64_t seconds);

#endif
