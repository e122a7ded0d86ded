// SPDX-License-Identifier: MIT
/*
 * Each coordinator keeps a profile in the database: the digests of its settings (settings.h), its
 * reload state, and the offset of its clock from the database's. It serves warnings only.
 * All functions run in the beat thread.
 */
#ifndef QUORATE_CLUSTER_PROFILES_H
#define QUORATE_CLUSTER_PROFILES_H

#include "coordinator/store/postgres/runs.h"

/*
 * Reads the profiles of all runs, and updates that of this run, for which FACTS is the JSON text
 * {"settings", "reload"}. Returns the JSON text {ADDRESS: {"settings", "reload", "clock_ms"}},
 * which the caller frees, or NULL if the database has failed.
 */
char *profiles_exchange(struct runs *runs, const char *address, const char *facts);

#endif
