// SPDX-License-Identifier: MIT
/*
 * Text for terminals: width in columns, safe printing, times and durations, and values inside of
 * documents. All text from the network is printed through these functions, so that control
 * characters and direction marks never reach a terminal.
 */
#ifndef QUORATE_BASE_TEXT_H
#define QUORATE_BASE_TEXT_H

#include "quorate/attr.h"

#include <jansson.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>

/* The number of columns that text_print() needs for TEXT. Wide East Asian characters take two. */
int text_width(const char *text);
/* Prints TEXT, with U+FFFD in place of characters that a terminal would act upon. */
void text_print(FILE *out, const char *text);
/* Like text_print(), for a whole message. Line breaks are kept if FORMAT itself has some. */
void text_printf(FILE *out, const char *format, ...) PRINTF_LIKE(2, 3);
void text_vprintf(FILE *out, const char *format, va_list args) PRINTF_LIKE(2, 0);
/* Prints VALUE as JSON, with the FLAGS of jansson. The same characters are escaped, so the value
 * does not change. */
void text_print_json(FILE *out, const json_t *value, size_t flags);
/* Like text_print(), but cut to COLUMNS, with an ellipsis at the end. */
void text_print_cut(FILE *out, const char *text, int columns);
/* Like text_print(), in lines of at most COLUMNS. Each line after the first begins with INDENT
 * blanks. On a terminal (terminal.h), its width replaces COLUMNS. */
void text_print_wrapped(FILE *out, const char *text, int columns, int indent);

#define TEXT_SIZE 64
/* Writes "812 ms", "3.2 s", "4m 10s", "2h 5m" or "3d 4h". Returns TEXT. */
char *text_duration(char text[TEXT_SIZE], int64_t ms);
/* Writes how long ago a time was: "just now", "3m ago", "in 5 s"; "-" if it is not an RFC 3339 time.
 * Returns TEXT. */
char *text_ago(char text[TEXT_SIZE], const char *rfc3339);
/* Writes a time in the user's time zone: "2026-11-21 18:30:49 UTC". Returns TEXT. */
char *text_local(char text[TEXT_SIZE], const char *rfc3339);
/* Writes "18:30:49" for a time within half a day, otherwise with the date. Returns TEXT. */
char *text_clock(char text[TEXT_SIZE], const char *rfc3339);

/* Whether the strings A and B are equal. NULL equals "". */
bool text_same(const char *a, const char *b);
/* Whether NAME is URL, with or without "https://" and a final slash. */
bool text_repeats_url(const char *name, const char *url);
/* Whether LINE is one of the lines of LINES. */
bool text_has_line(const char *lines, const char *line);

/* Write the non-negative number N, and microseconds as milliseconds ("1.234"), faster than
 * printf(). OUT needs up to 21 bytes. Both return a pointer to the terminating NUL. */
char *text_put_number(char *out, int64_t n);
char *text_put_ms(char *out, int64_t us);
/* Writes VALUE with few digits that parse back to the same value: "0.1", "12345678901". 32 bytes
 * are enough. Returns OUT. */
char *text_double(char out[32], double value);

/* The value at PATH ("monitor.name") in DOCUMENT, borrowed; NULL: there is none. */
json_t *value_at(const json_t *document, const char *path);
/* Returns the value at PATH as a string, or OTHERWISE if it is missing or null. Numbers and
 * booleans are converted into a few rotating buffers of the calling thread. */
const char *value_text(const json_t *document, const char *path, const char *otherwise);
int64_t value_int(const json_t *document, const char *path, int64_t otherwise);
/* Formats any value briefly: a list as "[a, b]", an object as JSON, null as "none". The caller
 * frees the result. */
char *value_words(const json_t *value);
/* The value_text() of each item of LIST, with SEPARATOR between them. The caller frees the result. */
char *value_join(const json_t *list, const char *separator);

#endif
