// SPDX-License-Identifier: MIT
/*
 * The browsers of a probe: the socket that starts them, and whose turn it is to use one. A browser
 * needs hundreds of megabytes, so few run at a time. Other checks never wait for them.
 */
#ifndef QUORATE_PROBE_BROWSERS_H
#define QUORATE_PROBE_BROWSERS_H

#include "probe/engine/check.h"

/* A check's place in the queue. It is embedded in the state of the check. */
struct browser_turn {
	struct check *check;
	bool has_come;
	struct browser_turn *prev, *next;
};

struct browsers { /* zeroed: there are none */
	char *socket;
	int64_t at_once, running;
	struct browser_turn *waiting;
	bool pictures_of_all; /* a screenshot is taken also of checks that succeed */
};

struct browsers *engine_browsers(struct engine *engine); /* borrowed */

/* SOCKET is copied. Checks that have a browser keep it. */
void browsers_set(struct browsers *b, const char *socket, int64_t at_once);
void browsers_clear(struct browsers *b);
/* Whether browsers are allowed, and this process may use their socket. No browser is started. */
bool browsers_usable(const struct browsers *b);

/* Queues CHECK; confirmation rounds go first. When the turn has come, the wake() of the check's
 * type is called. */
void browsers_join(struct browsers *b, struct browser_turn *turn, struct check *check);
/* Gives up the turn, or the place in the queue. Does nothing for a TURN that is zeroed. */
void browsers_leave(struct browsers *b, struct browser_turn *turn);

#endif
