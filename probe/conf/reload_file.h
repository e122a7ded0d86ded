// SPDX-License-Identifier: MIT
/*
 * The running probe's reload state, as a file in its state directory. `doctor` reads it there,
 * because the probe has no socket to ask. The file exists only while something is pending.
 */
#ifndef QUORATE_PROBE_RELOAD_FILE_H
#define QUORATE_PROBE_RELOAD_FILE_H

#include "proto/reload_state.h"

/* Writes STATE, or removes the file if nothing is pending or STATE is NULL. A failure is ignored,
 * since a probe may run without a writable directory. */
void reload_file_write(const char *state_dir, const struct reload_state *state);
/* Fills OUT, which needs schema_clear(). Without a valid file, nothing is pending. */
void reload_file_read(const char *state_dir, struct reload_state *out);

#endif
