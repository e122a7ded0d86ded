// SPDX-License-Identifier: MIT
/* An answer of a time server: whatever it is, its numbers are in their bounds, and its code can be shown. */
#include "probe/checks/ntp_message.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <stdlib.h>
#include <string.h>

#define COOKIE         UINT64_C(0x7072762074696d65) /* "prv time", in the corpus */
#define NOW_US         INT64_C(1798110000000000)
#define HALF_AN_ERA_US (INT64_C(2147483649) * 1000000)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	struct ntp_response a;
	if (!ntp_response_read(data, size_bytes, COOKIE, NOW_US, &a))
		return 0;
	ensure(a.stratum >= 0 && a.stratum < 16 && strlen(a.code) < NTP_CODE_SIZE);
	ensure(!utf8_has_control(a.code) && (a.unsynchronized || a.code[0] == '\0'));
	ensure(a.root_distance_us >= 0 && a.root_distance_us < INT64_C(100000) * 1000000);
	ensure(llabs(a.sent_wall_us - NOW_US) <= HALF_AN_ERA_US);
	ensure(llabs(a.received_wall_us - NOW_US) <= HALF_AN_ERA_US);
	return 0;
}
