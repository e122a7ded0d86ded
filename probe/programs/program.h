// SPDX-License-Identifier: MIT
/*
 * A program that this probe runs for checks, such as a Nagios plugin, as defined in probe.yml. A
 * monitor selects one by name, and may fill in its placeholders. Nothing else can be run.
 */
#ifndef QUORATE_PROBE_PROGRAM_H
#define QUORATE_PROBE_PROGRAM_H

#include "proto/schema/schema.h"
#include "quorate/limits.h"
#include "quorate/list.h"

#include <stdio.h>

struct program {
	char *name;
	/* The path and the arguments. {NAME} is a placeholder that a monitor fills in. */
	struct strings command;
	struct pairs arguments; /* what a monitor may fill in: NAME -> the pattern of its values */
	int64_t timeout_ms;     /* the maximum run time, whatever the monitor's timeout */
};
extern const struct schema program_schema;

/* Returns the item of PROGRAMS (struct program) called NAME, or NULL. */
const struct program *program_find(const struct list *programs, const char *name);

/* Warns on OUT of each of PROGRAMS that cannot be executed. PATH is that of probe.yml. */
void program_warn_of_unusable(FILE *out, const char *path, const struct list *programs);

/* The values that a monitor supplies for the placeholders. */
struct program_values {
	const char *host;              /* as the monitor names it; NULL: it names none */
	const char *address;           /* the resolved address of HOST, without brackets */
	const struct pairs *arguments; /* NAME -> value */
};
#define PROGRAM_WHY_SIZE 256
/* Writes the command of P with VALUES to OUT, which is cleared with strings_clear().
 * Returns -1 if the probe's configuration does not accept the values; WHY then has the reason,
 * as part of a sentence. */
MUST_CHECK int program_make_command(const struct program *p, const struct program_values *values,
	struct strings *out, char why[PROGRAM_WHY_SIZE]);

#endif
