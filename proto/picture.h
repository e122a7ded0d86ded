// SPDX-License-Identifier: MIT
/* Requests for the screenshot of a failed browser check, and their responses, as the link carries
 * them. */
#ifndef QUORATE_PROTO_PICTURE_H
#define QUORATE_PROTO_PICTURE_H

#include "proto/schema/schema.h"
#include "quorate/id.h"

#define PICTURE_ORDERS_MAX 16 /* in one message */

struct picture_order {
	struct id id;
	struct id monitor;
};

struct picture {
	struct id id; /* of the request */
	char *jpeg;   /* in base64; NULL: the probe has none */
	int64_t taken_wall_ms;
};

extern const struct schema picture_order_schema, picture_schema;

#endif
