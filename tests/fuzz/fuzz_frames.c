// SPDX-License-Identifier: MIT
/* The bytes of a link into frames_count(): in one piece and byte by byte, they have the same number of messages. */
#include "coordinator/door/internal.h"
#include "proto/base/mem.h"

#include <stdint.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	struct frames whole = {0}, single = {0};
	int64_t expected = frames_count(&whole, data, size_bytes), sum = 0;

	for (size_t i = 0; i < size_bytes && sum != -1; i++) {
		int64_t n = frames_count(&single, data + i, 1);
		sum = n == -1 ? -1 : sum + n;
	}
	ensure(sum == expected);
	return 0;
}
