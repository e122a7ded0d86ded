// SPDX-License-Identifier: MIT
/* Traceroute requests and their responses, as the link carries them. */
#ifndef QUORATE_PROTO_TRACE_H
#define QUORATE_PROTO_TRACE_H

#include "proto/schema/schema.h"
#include "quorate/monitor.h"
#include "quorate/trace.h"

/* Asks a probe for the path to HOST. */
struct trace_order {
	struct id id;
	char *host; /* a name or an address */
	enum address_family family;
	int64_t port; /* to trace by TCP; less than 1: by ICMP */
	char *source; /* a local address for a trace by TCP; may be NULL */
};
extern const struct schema trace_order_schema, trace_schema;
void trace_clear(struct trace *trace);

#endif
