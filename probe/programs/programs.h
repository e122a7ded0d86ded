// SPDX-License-Identifier: MIT
/*
 * Runs programs for checks, a few at a time; the others are queued. The probe's event loop never
 * blocks: a helper process starts and watches the programs (order.h).
 */
#ifndef QUORATE_PROBE_PROGRAMS_H
#define QUORATE_PROBE_PROGRAMS_H

#include "probe/programs/order.h"
#include "probe/programs/program.h"
#include "proto/base/buf.h"
#include "proto/base/loop.h"

struct programs;

/* LIST is of struct program, and is borrowed, as after programs_set(). HIDDEN are the paths of the
 * probe's secrets. */
struct programs *programs_new(
	struct loop *loop, const struct list *list, int64_t at_once, const struct strings *hidden);
void programs_free(struct programs *p);
void programs_set(struct programs *p, const struct list *list, int64_t at_once);
const struct program *programs_named(const struct programs *p, const char *name);

/* How a program exited. OUTPUT is its standard output or, if that is empty, its standard error. */
struct program_outcome {
	enum program_end end;
	int number; /* status, signal or errno */
	const char *output;
	size_t output_bytes;
};
/* ANSWER is valid during the call. NULL: the helper process has failed. */
typedef void (*program_done_fn)(void *arg, const struct program_outcome *answer);

/* One run, embedded in the state of a check. After program_run_stop() there is no callback. */
struct program_run {
	struct programs *programs; /* NULL: not started, or over */
	struct strings command;    /* owned */
	int64_t until_us;          /* the program's deadline (monotonic) */
	int64_t began_at_us;       /* 0: still queued */
	program_done_fn done;
	void *arg;
	int fd; /* to the supervisor; -1: none */
	struct loop_fd watch;
	struct buf answer;
	struct program_run *prev, *next;
};
/* TAKE is a command as program_make_command() writes it. DONE is called once, and never before this
 * has returned. */
void program_run_start(struct program_run *run, struct programs *p, struct strings *take,
	int64_t until_us, program_done_fn done, void *arg);
/* Terminates the program if it is still running. Does nothing for a run that was never started. */
void program_run_stop(struct program_run *run);

#endif
