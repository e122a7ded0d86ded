// SPDX-License-Identifier: MIT
/* Cells of a CSV file (RFC 4180) that people open with a spreadsheet. */
#ifndef QUORATE_CLI_CSV_H
#define QUORATE_CLI_CSV_H

#include <stdio.h>

/*
 * Prints TEXT as a cell (NULL: an empty one). A spreadsheet treats a cell that begins with one
 * of = + - @, a tab or a line break as a formula, which could leak other cells or run programs.
 * Such a string is prefixed with an apostrophe, so it stays text.
 */
void csv_text(FILE *out, const char *text);

/* The first bytes of a file for spreadsheets. Without them Excel reads the file in the local code
 * page. */
#define CSV_BYTE_ORDER_MARK "\xef\xbb\xbf"
/*
 * Prints TEXT as a cell that a spreadsheet shows unchanged. Quotes do not keep 0123, 1E5 or 3-4
 * from becoming numbers and dates, so such a text is written as a formula that consists of one
 * string: ="0123". The dashboard does the same in csv.js.
 */
void csv_spreadsheet_text(FILE *out, const char *text);

#endif
