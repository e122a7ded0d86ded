// SPDX-License-Identifier: MIT
/*
 * The two messages of grpc.health.v1.Health/Check, each with the five bytes that gRPC puts before
 * it. Pure: bytes in, bytes out.
 *
 *   message HealthCheckRequest  { string service = 1; }
 *   message HealthCheckResponse { ServingStatus status = 1; }
 */
#ifndef QUORATE_PROBE_GRPC_HEALTH_H
#define QUORATE_PROBE_GRPC_HEALTH_H

#include "quorate/limits.h"

#include <stddef.h>

#define GRPC_PREFIX_BYTES  5
#define GRPC_REQUEST_BYTES (GRPC_PREFIX_BYTES + 3 + GRPC_SERVICE_MAX_BYTES)

enum grpc_serving { GRPC_UNKNOWN, GRPC_SERVING, GRPC_NOT_SERVING, GRPC_SERVICE_UNKNOWN };

/* Writes the request for SERVICE, of at most GRPC_SERVICE_MAX_BYTES; "": the whole server. Returns
 * its length. */
size_t grpc_request_write(const char *service, unsigned char out[GRPC_REQUEST_BYTES]);
/* Parses a response of N bytes. Returns false if it is invalid. A status that is not in the enum
 * is GRPC_UNKNOWN. */
bool grpc_response_read(const void *data, size_t n, enum grpc_serving *serving);
/* The name of a status of gRPC: "UNAVAILABLE" for 14. NULL: there is no such status. */
const char *grpc_status_name(int status);

#endif
