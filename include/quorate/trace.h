// SPDX-License-Identifier: MIT
/* The path to a host: which routers answer on the way there. A probe finds it out once when it is asked to. */
#ifndef QUORATE_TRACE_H
#define QUORATE_TRACE_H

#include "quorate/id.h"
#include "quorate/list.h"

#include <stdbool.h>
#include <stdint.h>

#define TRACE_HOPS_MAX    30
#define TRACES_MAX        16 /* in one message */
#define TRACE_ERROR_BYTES 200

struct trace_hop {
	char *address;  /* of the router that answered, or of the host; NULL: nobody did */
	int64_t rtt_us; /* UNSET with a NULL address */
};

struct trace {
	struct id id; /* of the request */
	char *address; /* to which the path leads; NULL: the host has none that the probe may contact */
	bool reached; /* the host itself answered: it is the last hop */
	/* of struct trace_hop, the nearest first; hops behind the last answer are left out */
	struct list hops;
	char *error; /* why there is no path, or why it ends early; NULL */
};

#endif
