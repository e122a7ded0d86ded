// SPDX-License-Identifier: MIT
/*
 * A program that this probe runs for checks, such as a Nagios plugin, as probe.yml names it. A monitor
 * chooses one by its name, and may fill in what the file leaves open. Nothing else can be run.
 */
#ifndef QUORATE_PROBE_PROGRAM_H
#define QUORATE_PROBE_PROGRAM_H

#include "proto/schema/schema.h"
#include "quorate/limits.h"
#include "quorate/list.h"

struct program {
	char *name;
	/* the path and its arguments; {NAME} stands for what a monitor fills in */
	struct strings command;
	struct pairs arguments; /* what a monitor may fill in: NAME -> the pattern of its values */
	int64_t timeout_ms;     /* it runs no longer, whatever the monitor says */
};
extern const struct schema program_schema;

/* The one of PROGRAMS (struct program) called NAME; NULL: there is none. */
const struct program *program_find(const struct list *programs, const char *name);

/* What a monitor fills in. */
struct program_values {
	const char *host;              /* as the monitor names it; NULL: it names none */
	const char *address;           /* to which HOST leads, without brackets */
	const struct pairs *arguments; /* NAME -> value */
};
#define PROGRAM_WHY_SIZE 256
/* Writes the command of P with VALUES to OUT, which is cleared with program_drop_command(). Returns -1, and
 * in WHY what this probe's file does not accept, as a part of a sentence. */
MUST_CHECK int program_make_command(const struct program *p, const struct program_values *values,
	struct strings *out, char why[PROGRAM_WHY_SIZE]);
void program_drop_command(struct strings *command);

#endif
