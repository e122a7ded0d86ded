// SPDX-License-Identifier: MIT
/* A long response that a handler writes incrementally. It is compressed on the fly if the client
 * accepts gzip. */
#ifndef QUORATE_API_PACKED_H
#define QUORATE_API_PACKED_H

#include "coordinator/api/api.h"

#include "proto/base/buf.h"

struct packed {
	struct gzip *gzip; /* NULL: the client does not accept gzip */
	struct buf text;   /* what was written, unless it is compressed */
	bool in_list;      /* the next entry needs a comma before it */
};

/* Whether the header Accept-Encoding has gzip, and does not forbid it with q=0. */
bool packed_is_accepted(const struct api_request *r);
void packed_begin(struct packed *p, const struct api_request *r);
void packed_add(struct packed *p, const char *text);
/* Adds TEXT as an entry of a list. Any packed_add() ends the list. */
void packed_add_entry(struct packed *p, const char *text);
/* Adds VALUE as a JSON list entry, and takes ownership of it. */
void packed_add_json(struct packed *p, json_t *value);
/* Ends the request with what was written. P is empty afterwards. */
void packed_reply(struct packed *p, struct api_request *r);
/* Discards an abandoned response. P may be empty. */
void packed_clear(struct packed *p);

#endif
