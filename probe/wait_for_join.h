// SPDX-License-Identifier: MIT
/* For service managers: a probe that is installed, but has not joined yet, waits instead of
 * exiting. */
#ifndef QUORATE_PROBE_WAIT_FOR_JOIN_H
#define QUORATE_PROBE_WAIT_FOR_JOIN_H

#include "probe/conf/conf.h"

/* Whether the probe has a name and a token. */
bool wait_for_join_is_over(const struct probe_conf *conf);
/*
 * Waits until the probe has both. CONF was read from PATH, and is read again after SIGHUP. The
 * probe joins by itself when the file JOIN_FILE is there, with the join string in it; with NULL,
 * somebody else runs `quorate-probe join`. Returns 0, or 1 when a signal has ended the waiting.
 * CONF also follows the edits of PATH, and *IS_OUTDATED says whether the last one had errors.
 */
MUST_CHECK int wait_for_join_run(
	const char *path, const char *join_file, struct probe_conf *conf, bool *is_outdated);

#endif
