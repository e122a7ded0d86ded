// SPDX-License-Identifier: MIT
/* discover.yml: the sources of targets, and the templates that turn a target into a monitor. */
#ifndef QUORATE_DISCOVER_CONF_H
#define QUORATE_DISCOVER_CONF_H

#include "proto/schema/schema.h"

#include <jansson.h>
#include <stdint.h>
#include <stdio.h>

#define DISCOVER_TARGETS_MAX 20000     /* of one source, whatever its file allows */
#define DISCOVER_BYTES_MAX   (4 << 20) /* of all documents of one source */

struct discover_source {
	char *name;
	/* Exactly one of these three is set. */
	struct strings file_sd; /* patterns of file names */
	char *http_sd;          /* a URL */
	struct strings program; /* its path or name, and its arguments */

	char *token_file; /* of http_sd; NULL: no token is sent */
	int64_t interval_ms, timeout_ms;
	int64_t max_targets;
	double max_loss; /* percent of the source's monitors that may disappear at once */
	int64_t remove_after_ms;
	char *organization; /* NULL: the key's, else `default` */
	json_t *template;   /* a monitor with placeholders */
};

struct discover_conf {
	/* Of the coordinator, as on the command line; may be NULL. */
	char *url, *key_file, *pin, *ca;
	struct list sources; /* of struct discover_source */
};
extern const struct schema discover_conf_schema;

/* Reads the file PATH. Returns -1 after printing each error, with its position, to ERR. */
MUST_CHECK int discover_conf_load(const char *path, struct discover_conf *out, FILE *err);
void discover_conf_clear(struct discover_conf *conf);

#endif
