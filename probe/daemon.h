// SPDX-License-Identifier: MIT
/* The running probe, which connects schedule, engine and agent. */
#ifndef QUORATE_PROBE_DAEMON_H
#define QUORATE_PROBE_DAEMON_H

#include "probe/conf/enrolment.h"

/*
 * Runs until SIGTERM or SIGINT. TAKE is the configuration read from CONF_PATH, which now belongs to
 * this function. SIGHUP reads the file again. ENROLMENT (may be NULL) is borrowed; with it the
 * probe enrols first, and leaves at the end. Returns the exit status: 0, or 1 after logging why.
 * IS_OUTDATED says that the file has errors by now, so that TAKE is from an earlier version.
 */
int daemon_run(const char *conf_path, struct probe_conf *take, struct enrolment *enrolment,
	bool is_outdated);

#endif
