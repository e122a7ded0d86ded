// SPDX-License-Identifier: MIT
/*
 * The frames of the WebSocket protocol (RFC 6455, section 5), as a client reads and writes them.
 * Pure: bytes in, messages out. The frames of a message are put together, up to a limit.
 */
#ifndef QUORATE_PROBE_WEBSOCKET_FRAMES_H
#define QUORATE_PROBE_WEBSOCKET_FRAMES_H

#include "proto/base/buf.h"

#include <stddef.h>
#include <stdint.h>

#define WEBSOCKET_CONTROL_MAX 125 /* bytes in a control frame */

enum websocket_opcode {
	WEBSOCKET_CONTINUATION = 0,
	WEBSOCKET_TEXT = 1,
	WEBSOCKET_BINARY = 2,
	WEBSOCKET_CLOSE = 8,
	WEBSOCKET_PING = 9,
	WEBSOCKET_PONG = 10
};

enum websocket_event {
	WEBSOCKET_MORE,      /* more data is needed */
	WEBSOCKET_MESSAGE,   /* reader->message is complete, until the next call */
	WEBSOCKET_PINGED,    /* reader->control has to be sent back in a pong */
	WEBSOCKET_CLOSED,    /* reader->control has the code, and a text */
	WEBSOCKET_TOO_LARGE, /* the message is larger than the limit */
	WEBSOCKET_INVALID    /* the data breaks the rules of the protocol */
};

struct websocket_reader {
	struct buf message;
	bool complete;   /* the message was delivered, and is removed before the next one */
	bool in_message; /* its first frame has begun, and its last one has not ended */
	unsigned char control[WEBSOCKET_CONTROL_MAX + 1];
	size_t control_bytes;
	/* The present frame: */
	unsigned char head[10];
	size_t head_bytes;
	uint64_t left; /* of its content */
};

void websocket_reader_init(struct websocket_reader *r, size_t max_bytes);
void websocket_reader_clear(struct websocket_reader *r);
/* Reads from *DATA up to the next event, and advances *DATA and *N past it. After TOO_LARGE and
 * INVALID nothing more can be read. */
enum websocket_event websocket_read(struct websocket_reader *r, const char **data, size_t *n);
/* The code with which the server has closed; 0: it has given none. */
int websocket_close_code(const struct websocket_reader *r);

/* Adds a frame with the N bytes at DATA to OUT. A client has to mask its frames. MASK should be
 * random. */
MUST_CHECK int websocket_write(
	struct buf *out, enum websocket_opcode opcode, const void *data, size_t n, uint32_t mask);

#endif
