// SPDX-License-Identifier: MIT
/* Keeps a probe from running twice with the same files, because the coordinator would reject both
 * processes as twins. */
#ifndef QUORATE_PROBE_INSTANCE_LOCK_H
#define QUORATE_PROBE_INSTANCE_LOCK_H

#include "probe/conf/conf.h"

/*
 * Acquires the lock for the name in CONF and TOKEN, and keeps it until the process ends or
 * acquires another one. Returns -1
 * after logging why if another process still has it after WAIT_MS. Otherwise returns 0, also if the
 * file system has no locks.
 */
MUST_CHECK int instance_lock_acquire(const struct probe_conf *conf, const char *token, int wait_ms);

#endif
