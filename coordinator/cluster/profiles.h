// SPDX-License-Identifier: MIT
/*
 * Each coordinator keeps a profile in the database: the digests of its settings (settings.h), and
 * the offset of its clock from the database's. It serves warnings only. Versions up to 0.8.0 keep
 * none. All functions run in the beat thread.
 */
#ifndef QUORATE_CLUSTER_PROFILES_H
#define QUORATE_CLUSTER_PROFILES_H

#include "coordinator/store/postgres/runs.h"

/*
 * Reads the profiles of all runs, and updates that of this run, whose settings have the JSON text
 * DIGESTS. Returns the JSON text {ADDRESS: {"settings", "clock_ms"}}, which the caller frees, or
 * NULL if the database has failed.
 */
char *profiles_exchange(struct runs *runs, const char *address, const char *digests);

#endif
