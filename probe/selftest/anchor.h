// SPDX-License-Identifier: MIT
/*
 * An anchor: a host in the probe's configuration that always responds. It is checked like the
 * target of a monitor, but the address policy does not apply to it.
 */
#ifndef QUORATE_PROBE_ANCHOR_H
#define QUORATE_PROBE_ANCHOR_H

#include "probe/engine/check.h"
#include "probe/selftest/self_test.h"
#include "proto/monitor/monitor.h"

#define ANCHOR_TIMEOUT_MS 3000

struct anchor {
	/* The target, at the index of its check's type; the others are NULL. */
	char *target[CHECK_KIND_COUNT];
	enum address_family family; /* -1: that of the address, and IPv4 for a name */
	char *proxy;                /* name of a proxy in the same file; NULL: none */
};
extern const struct schema anchor_schema;

const char *anchor_target(const struct anchor *a);
/* Makes the job that checks A every EVERY_MS. The caller releases it with job_unref(). A has to be
 * valid by the schema. */
struct job *anchor_job(const struct anchor *a, int64_t every_ms);
/* The part of the self-test that A belongs to: SELF_TEST_IPV4 or SELF_TEST_IPV6. */
int anchor_family(const struct anchor *a);
/* Writes the name of A's host to OUT. Returns false when the probe does not look a name up: for an
 * address, and with a proxy. */
bool anchor_name(const struct anchor *a, char out[MONITOR_HOST_SIZE]);

#endif
