// SPDX-License-Identifier: MIT
/*
 * Reads a list of monitors as spreadsheets write it: cells separated by tabs, commas or semicolons,
 * quotes as in RFC 4180, and an optional header row. The result accounts for every line and column:
 * it is used, skipped, or an error. Nothing is stored or looked up, and a monitor is validated only
 * as far as its columns go, because clients add options of their own.
 */
#ifndef QUORATE_LISTS_LIST_H
#define QUORATE_LISTS_LIST_H

#include "coordinator/registry/names/names.h"

#include <jansson.h>

#define LIST_ROWS_MAX 20000 /* that are not empty */
#define MESSAGE_SIZE  640

struct list_reader;

/* The functions of registry/names/names.h. They are passed in because the command line lacks their
 * library. */
struct list_name_rules {
	char *(*form)(const char *name);
	bool (*hides)(const char *name, char why[NAME_WHY_SIZE]);
};

/*
 * Returns the BYTES of a file as UTF-8 with "\n" as the line end, which the caller frees; or NULL
 * and a message in WHY. CHARSET is the name that the user gave. If it is NULL, the file has to be
 * UTF-8, or UTF-16 with a byte order mark.
 */
char *list_decode(
	const char *bytes, size_t size_bytes, const char *charset, char why[MESSAGE_SIZE]);

/* Copies TEXT, which comes from list_decode(). Without RULES, which are borrowed, names are
 * compared byte by byte. */
struct list_reader *list_reader_new(const char *text, const struct list_name_rules *rules);
void list_reader_free(struct list_reader *r);
/* Reads one row, so that a long list does not block the event loop. Returns whether there is more
 * to do. */
bool list_reader_step(struct list_reader *r);
/* After the last step: the object `parsed_list` of the API, borrowed. Messages are in the current
 * language. */
json_t *list_reader_result(const struct list_reader *r);

/*
 * Parses a whole list at once, without the limit LIST_ROWS_MAX, which protects the coordinator.
 * Returns a new reference to the result.
 */
json_t *list_parse(const char *text, const struct list_name_rules *rules);

/*
 * Reads one typed target as a list reads that of a row. Returns a new monitor with a name, a type
 * and a target. Otherwise it returns NULL and a message in WHY, which is empty if TEXT does not
 * resemble a target. TYPE may be empty.
 */
json_t *list_read_target(const char *text, const char *type, char why[MESSAGE_SIZE]);
/*
 * Makes the HTTP check MONITOR a TCP check if it has options that only TCP has, and was TYPED as
 * NAME:PORT. TYPED is NULL if it is not known.
 */
void list_keep_port_check(json_t *monitor, const char *typed);

#endif
