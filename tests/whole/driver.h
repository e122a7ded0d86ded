// SPDX-License-Identifier: MIT
/*
 * Plays a history against the coordinator's own main(). Each run of the coordinator is a process, so
 * that a kill is a real one, and nothing but the files survives it.
 */
#ifndef QUORATE_TESTS_WHOLE_DRIVER_H
#define QUORATE_TESTS_WHOLE_DRIVER_H

#include "tests/whole/history.h"

enum {
	PLAY_TRACES = 1, /* actions and messages are printed as comments */
	PLAY_LOGS = 2,   /* the coordinator's log is shown */
	PLAY_FINDS_LEAKS = 4
};

/*
 * Plays H in the current directory, which is empty, and leaves the record there.
 * Returns false if the coordinator has crashed or hung, or has refused a request.
 */
bool driver_play(const struct history *h, unsigned options);

#endif
