// SPDX-License-Identifier: MIT
/*
 * Runs a program for events, such as one that restarts a server: without a shell, with the event as
 * JSON on its standard input. A thread starts the programs, so that the caller never waits for
 * them. At most one runs for a subject at a time, and its further events wait. Runs are
 * rate-limited, in case the program does not fix the problem: each type of event has a limit for
 * each subject and kind of alert, so that warnings do not use up the runs of an outage.
 */
#ifndef QUORATE_CLI_RUNNER_H
#define QUORATE_CLI_RUNNER_H

#include "quorate/attr.h"

#include <stdint.h>
#include <sys/types.h>

struct runner_limits {
	int runs;          /* for a subject, a kind of alert and a type of event … */
	int64_t period_ms; /* … within this time */
};
extern const struct runner_limits runner_limits_standard;

/* Reports that the program failed or was not run for an event of this TYPE and SUBJECT; WHAT is the
 * reason. May be called from any thread. */
typedef void (*runner_note_fn)(void *arg, const char *subject, const char *type, const char *what);

struct runner;
/* PROGRAM is a path, or a name that is looked for in PATH. LIMITS and PROGRAM are borrowed. */
struct runner *runner_new(
	const char *program, const struct runner_limits *limits, runner_note_fn note, void *arg);
/* Runs the program for the event TEXT; all texts are copied. */
void runner_add(struct runner *r, const char *subject, const char *kind, const char *type,
	const char *text);
/* Reports each queued event through the note callback, and waits until none is queued. */
void runner_start_queued(struct runner *r);
/* Waits until the program has run for all events, and frees R. */
void runner_end(struct runner *r);

/* Whether PROGRAM, a path or a name in PATH, is a file that this user can execute. */
bool runner_finds(const char *program);
/*
 * Starts a program without the API key in its environment, and in a process group of its own, so
 * that Ctrl-C ends only the caller. INPUT -1: /dev/null; OUTPUT -1: ours. Returns 0 or an errno.
 */
int runner_spawn(char *const *argv, int input, int output, pid_t *pid);

#endif
