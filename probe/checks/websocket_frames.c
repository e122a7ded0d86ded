// SPDX-License-Identifier: MIT
#include "probe/checks/websocket_frames.h"

#include <string.h>

#define FIN        0x80
#define RESERVED   0x70
#define OPCODE     0x0f
#define MASKED     0x80
#define LENGTH     0x7f
#define LENGTH_16  126 /* the length follows in two bytes */
#define LENGTH_64  127 /* in eight */
#define IS_CONTROL 0x08

void websocket_reader_init(struct websocket_reader *r, size_t max_bytes)
{
	memset(r, 0, sizeof(*r));
	buf_init(&r->message, max_bytes);
}

void websocket_reader_clear(struct websocket_reader *r)
{
	buf_clear(&r->message);
}

/* ---- the head of a frame */

static size_t head_size(const struct websocket_reader *r)
{
	if (r->head_bytes < 2)
		return 2;
	int length = r->head[1] & LENGTH;
	return length == LENGTH_16 ? 4 : length == LENGTH_64 ? 10 : 2;
}

static uint64_t content_size(const struct websocket_reader *r)
{
	uint64_t size = 0;

	if ((r->head[1] & LENGTH) < LENGTH_16)
		return r->head[1] & LENGTH;
	for (size_t i = 2; i < r->head_bytes; i++)
		size = size << 8 | r->head[i];
	return size;
}

static bool is_control(const struct websocket_reader *r)
{
	return (r->head[0] & IS_CONTROL) != 0;
}

/* Whether a frame with this head may come now. */
static bool is_allowed(const struct websocket_reader *r)
{
	int opcode = r->head[0] & OPCODE;

	if ((r->head[0] & RESERVED) != 0 || (r->head[1] & MASKED) != 0)
		return false;
	if (is_control(r))
		return opcode <= WEBSOCKET_PONG && (r->head[0] & FIN) != 0 &&
		       content_size(r) <= WEBSOCKET_CONTROL_MAX;
	return opcode <= WEBSOCKET_BINARY && (opcode == WEBSOCKET_CONTINUATION) == r->in_message;
}

static void begin_frame(struct websocket_reader *r)
{
	r->left = content_size(r);
	if (is_control(r)) {
		r->control_bytes = 0;
		return;
	}
	if (r->complete)
		buf_reset(&r->message);
	r->complete = false;
	r->in_message = true;
}

/* ---- its content */

static enum websocket_event end_frame(struct websocket_reader *r)
{
	int opcode = r->head[0] & OPCODE;
	bool last = (r->head[0] & FIN) != 0;

	r->head_bytes = 0;
	r->control[r->control_bytes] = '\0';
	if (opcode == WEBSOCKET_PING)
		return WEBSOCKET_PINGED;
	if (opcode == WEBSOCKET_CLOSE)
		return WEBSOCKET_CLOSED;
	if (opcode == WEBSOCKET_PONG || !last)
		return WEBSOCKET_MORE;
	r->in_message = false;
	r->complete = true;
	return WEBSOCKET_MESSAGE;
}

/* Consumes up to N bytes at DATA. Returns how many, or -1 if the message exceeds its limit. */
static int64_t consume_payload(struct websocket_reader *r, const char *data, size_t n)
{
	n = n < r->left ? n : (size_t)r->left;
	if (is_control(r)) {
		memcpy(r->control + r->control_bytes, data, n);
		r->control_bytes += n;
	} else if (buf_add(&r->message, data, n) != 0) {
		return -1;
	}
	r->left -= n;
	return (int64_t)n;
}

enum websocket_event websocket_read(struct websocket_reader *r, const char **data, size_t *n)
{
	enum websocket_event event = WEBSOCKET_MORE;

	while (event == WEBSOCKET_MORE && *n > 0) {
		size_t head = head_size(r);

		if (r->head_bytes < head) {
			r->head[r->head_bytes++] = (unsigned char)**data;
			(*data)++;
			(*n)--;
			if (r->head_bytes < head_size(r))
				continue;
			if (!is_allowed(r))
				return WEBSOCKET_INVALID;
			begin_frame(r);
		} else {
			int64_t taken = consume_payload(r, *data, *n);

			if (taken == -1)
				return WEBSOCKET_TOO_LARGE;
			*data += taken;
			*n -= (size_t)taken;
		}
		if (r->left == 0)
			event = end_frame(r);
	}
	return event;
}

int websocket_close_code(const struct websocket_reader *r)
{
	return r->control_bytes >= 2 ? r->control[0] << 8 | r->control[1] : 0;
}

/* ---- writing */

int websocket_write(
	struct buf *out, enum websocket_opcode opcode, const void *data, size_t n, uint32_t mask)
{
	unsigned char head[8] = {(unsigned char)(FIN | (int)opcode)},
		      key[4] = {(unsigned char)(mask >> 24), (unsigned char)(mask >> 16),
			      (unsigned char)(mask >> 8), (unsigned char)mask};
	const unsigned char *bytes = data;
	size_t at = 2;

	if (n > UINT16_MAX)
		return -1;
	head[1] = MASKED | (unsigned char)(n < LENGTH_16 ? n : LENGTH_16);
	if (n >= LENGTH_16) {
		head[at++] = (unsigned char)(n >> 8);
		head[at++] = (unsigned char)n;
	}
	memcpy(head + at, key, sizeof(key));
	if (buf_add(out, head, at + sizeof(key)) != 0)
		return -1;
	for (size_t i = 0; i < n; i++) {
		unsigned char masked = bytes[i] ^ key[i % 4];

		if (buf_add(out, &masked, 1) != 0)
			return -1;
	}
	return 0;
}
