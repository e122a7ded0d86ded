// SPDX-License-Identifier: MIT
/* The end of a program's standard output. */
#ifndef QUORATE_OUTPUT_H
#define QUORATE_OUTPUT_H

/* Flushes standard output. If this or an earlier write has failed, it prints an error in the name
 * of PROGRAM, and returns -1. */
int output_flush(const char *program);

#endif
