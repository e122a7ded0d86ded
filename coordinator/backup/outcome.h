// SPDX-License-Identifier: MIT
/*
 * How the regular backups are: the command `backup --keep` writes down what came of it, in a file
 * of the state folder, and the coordinator reads it every few seconds. So a backup that fails, and
 * one that was not made at all, is reported like every other trouble of the coordinator.
 */
#ifndef QUORATE_BACKUP_OUTCOME_H
#define QUORATE_BACKUP_OUTCOME_H

#include "proto/base/loop.h"

/* Notes that a backup of NOW_WALL_MS has succeeded (PROBLEM NULL) or failed. What cannot be written
 * is said on standard error. */
void backup_outcome_write(const char *state_dir, int64_t now_wall_ms, const char *problem);
/* What is wrong at NOW_WALL_MS, a sentence that the caller owns; NULL: nothing, or there are no
 * regular backups. */
char *backup_outcome_problem(const char *state_dir, int64_t now_wall_ms);

/* PROBLEM: what is wrong from now on; NULL: all is well again. */
typedef void (*backup_trouble_fn)(void *arg, const char *problem);
struct backup_watch {
	struct loop *loop;
	struct thread_task *reading; /* NULL: no thread reads the record */
	char *found;                 /* by that thread */
	struct timer timer;
	char *state_dir;
	char *problem; /* the newest that was told; NULL: none */
	backup_trouble_fn fn;
	void *arg;
};
void backup_watch_start(struct backup_watch *w, struct loop *loop, const char *state_dir,
	backup_trouble_fn fn, void *arg);
void backup_watch_stop(struct backup_watch *w);

#endif
