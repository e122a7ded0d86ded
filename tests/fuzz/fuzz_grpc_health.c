// SPDX-License-Identifier: MIT
/* The answer of a health check by gRPC: whatever it is, it is read within its bounds. */
#include "probe/checks/grpc_health.h"
#include "proto/base/mem.h"

#include <stdint.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	enum grpc_serving serving;
	if (grpc_response_read(data, size_bytes, &serving))
		ensure(serving <= GRPC_SERVICE_UNKNOWN);
	return 0;
}
