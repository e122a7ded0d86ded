// SPDX-License-Identifier: MIT
/*
 * How many checks fit into the memory that this process may use. The estimates are on the safe side
 * and come from measurements (make bench T=memory). A check is counted with all that it may ever
 * hold, from its start on.
 */
#ifndef QUORATE_PROBE_MEMORY_H
#define QUORATE_PROBE_MEMORY_H

#include "quorate/monitor.h"

/*
 * The smallest memory limit of the control groups that this process is in (MemoryMax= of its unit,
 * or a container's), in bytes; INT64_MAX when there is none. ROOT is "", or a directory that
 * replaces / in tests.
 */
int64_t memory_limit(const char *root);
/* The part of LIMIT_BYTES that is left for running checks, beside the program and so many scheduled
 * MONITORS. */
int64_t memory_for_checks(int64_t limit_bytes, int64_t monitors);
/* The most that a check of M may hold while it runs, in bytes. */
int64_t memory_of_check(const struct monitor *m);
/* What all bodies together may hold beyond body_max, if checks have CHECKS_BYTES (0: no limit). */
size_t memory_for_bodies(int64_t checks_bytes);

#endif
