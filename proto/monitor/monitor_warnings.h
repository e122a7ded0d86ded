// SPDX-License-Identifier: MIT
/* Settings that are valid, and that stored monitors may have, but that cannot do what their author
 * wants. */
#ifndef QUORATE_PROTO_MONITOR_WARNINGS_H
#define QUORATE_PROTO_MONITOR_WARNINGS_H

#include "proto/monitor/monitor.h"

/* Adds a warning for each such setting of M, which is valid. */
void monitor_warn_of_check(const struct monitor *m, const char *path, struct problems *warnings);
/* Adds advice that suits only some targets. It is given when M is added, so that no later apply
 * repeats it. */
void monitor_warn_of_new(const struct monitor *m, const char *path, struct problems *warnings);
/* The part of monitor_warn_of_check() that concerns request.dialogue. */
void monitor_warn_of_dialogue(const struct monitor *m, const char *path, struct problems *warnings);
/* Why M can have no second opinion, as a clause; NULL: it can. */
const char *monitor_second_opinion_obstacle(const struct monitor *m);

#endif
