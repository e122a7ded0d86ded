// SPDX-License-Identifier: MIT
/* Monitors that were removed. They are needed for reports about the time when they were watched, and nothing else. */
#ifndef QUORATE_REGISTRY_FORMER_H
#define QUORATE_REGISTRY_FORMER_H

#include "proto/schema/schema.h"
#include "quorate/monitor.h"

struct registry;
struct store_batch;

struct former_monitor {
	char *organization, *name, *service;
	struct pairs labels;
	int64_t removed_wall_ms;
};
/* The documents of STORE_FORMER. */
extern const struct schema former_monitor_schema;

/* Decodes DOCUMENT, and gives OUT the name that its organization has now (past.h). The caller clears OUT, also after -1. */
MUST_CHECK int former_decode(
	struct registry *r, const json_t *document, struct former_monitor *out);

/* Adds to B that M is removed now: it is a former monitor from then on. */
void former_store(struct store_batch *b, const struct monitor *m);

#endif
