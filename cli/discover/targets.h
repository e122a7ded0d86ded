// SPDX-License-Identifier: MIT
/*
 * The documents of a source and the targets in them, in the format of Prometheus's file_sd: a list
 * of groups {"targets": ["HOST:PORT", …], "labels": {"NAME": "VALUE", …}}, as JSON or YAML.
 */
#ifndef QUORATE_DISCOVER_TARGETS_H
#define QUORATE_DISCOVER_TARGETS_H

#include "proto/base/buf.h"
#include "quorate/attr.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

#define DISCOVER_WHY_SIZE 640 /* the size of an error message */

/* The content of a source: one document, or one for each of its files. */
struct texts {
	struct text {
		char *name; /* for messages: a path, a URL, a program */
		struct buf content;
	} * item;
	size_t n, size_bytes;
};
/* Adds an empty document for the reader to fill, limited to the source's remaining size. */
struct text *texts_add(struct texts *texts, const char *name);
/* Call this when the document that was added last is complete. */
void texts_end(struct texts *texts);
void texts_clear(struct texts *texts);
/* Returns a hash of TEXTS, never 0. */
uint64_t texts_digest(const struct texts *texts);

struct discovered_target {
	const char *address;  /* borrowed from `documents` */
	const json_t *labels; /* likewise borrowed; NULL: it has none */
};
struct targets {
	struct discovered_target *item;
	size_t n, room, max;
	json_t *documents;
};
/* Finds the targets of TEXTS, at most MAX. Returns -1 and WHY if a document is invalid or there are
 * too many. OUT must be cleared in both cases. */
MUST_CHECK int targets_parse(
	const struct texts *texts, size_t max, struct targets *out, char why[DISCOVER_WHY_SIZE]);
void targets_clear(struct targets *targets);

#endif
