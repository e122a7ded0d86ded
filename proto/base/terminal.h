// SPDX-License-Identifier: MIT
/*
 * A stream that fits its lines to the width of a terminal. A long line is wrapped at blanks, and
 * continues below its last column. Nothing is cut. Words, quoted text and commands stay in one
 * piece, because people copy them; one that is wider than the terminal is left for the terminal to
 * wrap. Files and pipes get no such stream, and all functions accept an ordinary one.
 */
#ifndef QUORATE_BASE_TERMINAL_H
#define QUORATE_BASE_TERMINAL_H

#include <stdio.h>

/*
 * Returns a stream that writes to OUT, for the terminal SCREEN, which is usually OUT itself.
 * Returns OUT if SCREEN is no terminal with a known width. Both are borrowed until
 * terminal_close().
 */
FILE *terminal_open(FILE *out, FILE *screen);
/* Closes STREAM if terminal_open() has made it. */
void terminal_close(FILE *stream);
/* The current width for STREAM; 0: its lines have no limit. */
int terminal_columns(FILE *stream);
/* The underlying stream of STREAM: for data that must not be wrapped, and for prompts, since STREAM
 * holds a line back until it ends. */
FILE *terminal_raw(FILE *stream);
/* Sets the hanging indent of the current line to INDENT columns. */
void terminal_hang(FILE *stream, int indent);
/* Shortens "status 503 from URL" in TEXT to "status 503" if SUBJECT has that URL. If SUBJECT is
 * TEXT itself, the part before counts. The stream does this for each line. */
void terminal_drop_url(char *text, const char *subject);

#endif
