// SPDX-License-Identifier: MIT
/*
 * The protocol between the probe and its helper process. The probe is large and must never
 * block, so it starts no program itself: a small process of the same executable does (helper.c).
 * Each run has a process that watches the program (supervisor.c). The probe sends one order,
 * with one end of a connection, on which the supervisor responds once. When the probe closes its
 * end, the supervisor kills the program and all of its descendants.
 */
#ifndef QUORATE_PROBE_PROGRAMS_ORDER_H
#define QUORATE_PROBE_PROGRAMS_ORDER_H

#include <stdint.h>

#define ORDER_MAX_BYTES      65536
#define ORDER_WORDS_MAX      64
#define PROGRAM_OUTPUT_BYTES 65536 /* the limit of standard output and error together */

/* Followed by the words of the command, each with a NUL at its end. */
struct order_head {
	int64_t limit_ms;
};

enum program_end : int {
	PROGRAM_EXITED, /* with the status `number` */
	PROGRAM_KILLED, /* by the signal `number` */
	PROGRAM_TIMED_OUT,
	PROGRAM_OUTPUT_EXCEEDED,
	PROGRAM_NOT_STARTED, /* with the errno `number` */
	PROGRAM_NO_SANDBOX   /* the sandbox could not be set up: errno `number` */
};

/* The response. It is followed by the program's standard output, and then its standard error. */
struct response_head {
	enum program_end end;
	int32_t number;
	uint32_t output_bytes, error_bytes;
};

#endif
