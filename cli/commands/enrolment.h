// SPDX-License-Identifier: MIT
/* The commands of `quorate enrolment`. */
#ifndef QUORATE_CLI_ENROLMENT_H
#define QUORATE_CLI_ENROLMENT_H

#include "cli/commands/cli.h"

extern const struct command enrolment_commands[];

#endif
