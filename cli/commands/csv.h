// SPDX-License-Identifier: MIT
/* Cells of a CSV file (RFC 4180) that people open with a spreadsheet. */
#ifndef QUORATE_CLI_CSV_H
#define QUORATE_CLI_CSV_H

#include <stdio.h>

/*
 * Prints TEXT as a cell (NULL: an empty one). A spreadsheet takes a cell that begins with one of = + - @, a tab or a line break for a
 * formula, which could send other cells away or run programs. Such a text gets an apostrophe before it, so it stays a text.
 */
void csv_text(FILE *out, const char *text);

#endif
