// SPDX-License-Identifier: MIT
/* Changes the log level of a running program: SIGUSR1 switches debug messages on, and SIGUSR2
 * returns to the configured level. */
#ifndef QUORATE_BASE_LOG_SWITCH_H
#define QUORATE_BASE_LOG_SWITCH_H

#include "proto/base/loop.h"

struct log_switch {
	struct loop_signal on, off;
	const int *configured; /* points to an enum log_level; borrowed, read at each SIGUSR2 */
};
void log_switch_start(struct log_switch *s, struct loop *loop, const int *configured);
void log_switch_stop(struct log_switch *s);

#endif
