// SPDX-License-Identifier: MIT
/*
 * Command-line options for a check's request and expectations: one for each field of `request` and
 * `expect` in the monitor's table, and `timeout`. Names, values and help come from the table, so
 * that a new field is a new option:
 *
 *   expect.body_contains           --body-contains TEXT
 *   expect.response_time.warning   --response-time-warning TIME
 *   expect.status                  --status 2xx,301       (commas make a list)
 *   request.headers                --header 'NAME: VALUE' (one by one; a value may be
 *                                                          '{secret: NAME}')
 *   expect.hops                    --hop 'status: 301'    (one by one, each in YAML)
 *   request.verify                 --no-verify            (a switch away from the default)
 */
#ifndef QUORATE_PROTO_MONITOR_OPTIONS_H
#define QUORATE_PROTO_MONITOR_OPTIONS_H

#include "proto/base/args.h"
#include "proto/schema/schema.h"

struct monitor_options;

struct monitor_options *monitor_options_new(void);
void monitor_options_free(struct monitor_options *o);
/* Returns the option table for args_parse(), borrowed. */
const struct cli_option *monitor_options_table(const struct monitor_options *o);
/* Returns the options of the check type KIND. The caller frees the array with free(); its
 * strings belong to O. */
struct cli_option *monitor_options_of(const struct monitor_options *o, int kind);
/* Copies the options in ARGS into MONITOR (a JSON object). Invalid values are left for the
 * decoder to report. Only a malformed pair ("NAME: VALUE") returns -1, with the option's name in
 * *WRONG. */
MUST_CHECK int monitor_options_apply(const struct monitor_options *o, const struct args *args,
	json_t *monitor, const char **wrong);
/* The name of the option that sets the field at PATH ("expect.status", "request.headers.Accept",
 * "expect.hops[1].status"), without dashes; NULL: none does. Borrowed. */
const char *monitor_options_name(const struct monitor_options *o, const char *path);
/* Returns the name of the first monitor option in ARGS, or NULL if there is none. */
const char *monitor_options_given(const struct monitor_options *o, const struct args *args);

#endif
