// SPDX-License-Identifier: MIT
/* A traceroute: the routers that respond on the path to a host. A probe runs it once, on
 * request, with pings or with TCP SYNs to a port. */
#ifndef QUORATE_TRACE_H
#define QUORATE_TRACE_H

#include "quorate/id.h"
#include "quorate/list.h"

#include <stdint.h>

#define TRACE_HOPS_MAX    30
#define TRACES_MAX        16 /* in one message */
#define TRACE_ERROR_BYTES 200
/* A probe declines further traces. Those by ICMP and those by TCP are counted separately. */
#define TRACES_AT_ONCE    4
#define TRACES_PER_MINUTE 12

/* The final response to a trace by TCP. */
enum trace_outcome : int {
	TRACE_SILENT,      /* there was none, except from the routers on the way */
	TRACE_OPEN,        /* the port accepts connections */
	TRACE_REFUSED,     /* a TCP reset */
	TRACE_UNREACHABLE, /* the last hop sent the ICMP error of this name */
	TRACE_PROHIBITED,  /* the last hop sent the ICMP error "administratively prohibited" */
};
extern const char *const trace_outcome_names[]; /* NULL-terminated */

/* The result of the pings that accompany a trace by TCP. */
enum trace_ping : int { TRACE_PING_UNKNOWN, TRACE_PING_RESPONDS, TRACE_PING_SILENT };
extern const char *const trace_ping_names[]; /* NULL-terminated */

struct trace_hop {
	char *address;  /* of the responding router or host; NULL: no response */
	int64_t rtt_us; /* UNSET with a NULL address */
};

struct trace {
	struct id id; /* of the request */
	/* The destination; NULL: the host has no address that the probe may contact. */
	char *address;
	bool reached; /* the host itself responded, and is the last hop */
	/* A list of struct trace_hop, the nearest first. Hops after the last response are
	 * omitted. */
	struct list hops;
	char *error; /* why there is no path, or why it ends early; may be NULL */
	/* The rest is for a trace by TCP. If it has an error, it was not completed. */
	int64_t port; /* less than 1: the trace used ICMP */
	enum trace_outcome outcome;
	enum trace_ping ping;
};

#endif
