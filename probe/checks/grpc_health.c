// SPDX-License-Identifier: MIT
#include "probe/checks/grpc_health.h"

#include "quorate/attr.h"

#include <stdint.h>
#include <string.h>

/* The types of fields in Protocol Buffers. */
enum wire { WIRE_VARINT = 0, WIRE_64_BIT = 1, WIRE_BYTES = 2, WIRE_32_BIT = 5 };

#define FIELD_SERVICE (1 << 3 | WIRE_BYTES)
#define FIELD_STATUS  (1 << 3 | WIRE_VARINT)

size_t grpc_request_write(const char *service, unsigned char out[GRPC_REQUEST_BYTES])
{
	size_t n = strnlen(service, GRPC_SERVICE_MAX_BYTES), at = GRPC_PREFIX_BYTES;

	if (n > 0) {
		out[at++] = FIELD_SERVICE;
		if (n > 127)
			out[at++] = (unsigned char)(n & 127) | 128;
		out[at++] = (unsigned char)(n > 127 ? n >> 7 : n);
		memcpy(out + at, service, n);
		at += n;
	}
	memset(out, 0, GRPC_PREFIX_BYTES); /* not compressed, and shorter than 64 KiB */
	out[3] = (unsigned char)((at - GRPC_PREFIX_BYTES) >> 8);
	out[4] = (unsigned char)(at - GRPC_PREFIX_BYTES);
	return at;
}

/* What is left of a message. */
struct rest {
	const unsigned char *at, *end;
};

static bool read_varint(struct rest *r, uint64_t *out)
{
	*out = 0;
	for (int shift = 0; shift < 64 && r->at < r->end; shift += 7) {
		unsigned char byte = *r->at++;

		*out |= (uint64_t)(byte & 127) << shift;
		if (byte < 128)
			return true;
	}
	return false;
}

static bool skip(struct rest *r, uint64_t n)
{
	if (n > (uint64_t)(r->end - r->at))
		return false;
	r->at += n;
	return true;
}

/* Skips a field that a newer server may have. */
static bool skip_field(struct rest *r, enum wire type)
{
	uint64_t n;

	switch (type) {
	case WIRE_VARINT:
		return read_varint(r, &n);
	case WIRE_64_BIT:
		return skip(r, 8);
	case WIRE_BYTES:
		return read_varint(r, &n) && skip(r, n);
	case WIRE_32_BIT:
		return skip(r, 4);
	default:
		return false;
	}
}

static bool read_message(struct rest *r, uint64_t *status)
{
	uint64_t field;

	*status = GRPC_UNKNOWN; /* a field that is left out has the value 0 */
	while (r->at < r->end) {
		if (!read_varint(r, &field))
			return false;
		if (field == FIELD_STATUS ? !read_varint(r, status)
					  : !skip_field(r, (enum wire)(field & 7)))
			return false;
	}
	return true;
}

bool grpc_response_read(const void *data, size_t n, enum grpc_serving *serving)
{
	const unsigned char *head = data;
	uint64_t status;

	if (n < GRPC_PREFIX_BYTES || head[0] != 0)
		return false;
	size_t size =
		(size_t)head[1] << 24 | (size_t)head[2] << 16 | (size_t)head[3] << 8 | head[4];
	struct rest rest = {head + GRPC_PREFIX_BYTES, head + n};
	if (size != n - GRPC_PREFIX_BYTES || !read_message(&rest, &status))
		return false;
	*serving = status <= GRPC_SERVICE_UNKNOWN ? (enum grpc_serving)status : GRPC_UNKNOWN;
	return true;
}

const char *grpc_status_name(int status)
{
	static const char *const names[] = {"OK", "CANCELLED", "UNKNOWN", "INVALID_ARGUMENT",
		"DEADLINE_EXCEEDED", "NOT_FOUND", "ALREADY_EXISTS", "PERMISSION_DENIED",
		"RESOURCE_EXHAUSTED", "FAILED_PRECONDITION", "ABORTED", "OUT_OF_RANGE",
		"UNIMPLEMENTED", "INTERNAL", "UNAVAILABLE", "DATA_LOSS", "UNAUTHENTICATED"};

	return status >= 0 && status < (int)ARRAY_LEN(names) ? names[status] : NULL;
}
