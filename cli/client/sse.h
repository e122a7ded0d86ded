// SPDX-License-Identifier: MIT
/* Parses a stream of server-sent events (WHATWG HTML, section 9.2) from its bytes. It does not deal
 * with the connection. */
#ifndef QUORATE_CLI_SSE_H
#define QUORATE_CLI_SSE_H

#include "proto/base/buf.h"
#include "quorate/attr.h"

#include <stdint.h>

#define SSE_EVENT_MAX_BYTES (1u << 20)

/* Called for each complete event. ID is the last id on the stream; "": none yet. All texts are
 * borrowed. */
typedef void (*sse_event_fn)(void *arg, const char *id, const char *type, const char *data);

struct sse {
	sse_event_fn fn;
	void *arg;
	struct buf line, data;
	/* Id of the last complete event, after which the stream continues when the connection was
	 * lost. */
	char id[64];
	char next_id[64]; /* id of the incomplete event */
	char type[64];
	int64_t retry_ms; /* the time that the server wants before a new connection; 0: none */
	bool after_cr;
};

void sse_init(struct sse *sse, sse_event_fn fn, void *arg);
/* Forgets an incomplete event. To be called before a new connection. The last id is kept. */
void sse_reset(struct sse *sse);
void sse_clear(struct sse *sse);
/* Returns 0, or -1 when an event is larger than SSE_EVENT_MAX_BYTES. */
MUST_CHECK int sse_feed(struct sse *sse, const void *data, size_t size_bytes);

#endif
