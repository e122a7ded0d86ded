// SPDX-License-Identifier: MIT
/*
 * The event loop, based on libevent. Each program has one loop, on its main thread. Other threads
 * may call loop_waker_wake() only. A callback never runs before the call that set it up has
 * returned, nor after the matching stop or free.
 */
#ifndef QUORATE_BASE_LOOP_H
#define QUORATE_BASE_LOOP_H

#include "quorate/attr.h"

#include <stddef.h>
#include <stdint.h>

struct loop;
struct event_base;

struct loop *loop_new(void);       /* from now on SIGPIPE is ignored */
void loop_free(struct loop *loop); /* runs deferred calls first */
/* Runs until loop_stop(). If that was called before, returns at once. */
void loop_run(struct loop *loop);
void loop_stop(struct loop *loop);
/* For files that need libevent itself (evhttp, bufferevents). Borrowed. */
struct event_base *loop_base(struct loop *loop);
/* The largest delay of a timer since the last call. It shows how overloaded this program is.
 * Results and heartbeats carry it. */
int64_t loop_lag_us(struct loop *loop);

/* Timers run once. They are embedded in other structs, and must be cleared before these are freed.
 * Setting a timer again moves it. */
struct event;
struct timer {
	struct loop *loop;
	size_t place; /* index in the loop's heap, from 1; 0: not set */
	void (*run)(void *arg);
	void *arg;
	int64_t due_at_us;
};
static inline void timer_init(struct timer *t, struct loop *loop, void (*run)(void *arg), void *arg)
{
	*t = (struct timer){.loop = loop, .run = run, .arg = arg};
}
void timer_set(struct timer *t, int64_t delay_ms);
void timer_set_us(struct timer *t, int64_t delay_us);
/* Like timer_set(), with an instant instead of a delay. */
void timer_set_at(struct timer *t, int64_t due_at_us);
void timer_stop(struct timer *t); /* does nothing if the timer is not set */
static inline bool timer_is_set(const struct timer *t)
{
	return t->place != 0;
}
void timer_clear(struct timer *t);

/* Watches a file descriptor (level-triggered) until it is closed. */
#define WATCH_READ  1
#define WATCH_WRITE 2
struct loop_fd {
	struct event *event;
	void (*run)(void *arg, int fd, int what);
	void *arg;
	int fd, what;
	struct loop *loop;
};
void loop_fd_init(struct loop_fd *w, struct loop *loop, int fd,
	void (*run)(void *arg, int fd, int what), void *arg);
/* WHAT is WATCH_READ | WATCH_WRITE. 0 stops watching. */
void loop_fd_set(struct loop_fd *w, int what);
void loop_fd_clear(struct loop_fd *w);

/* Watches a socket once: RUN is called one time, when the socket is ready for WHAT or has failed
 * (WATCH_FAILED). After that nothing is watched until RUN asks again. This takes a third of the
 * work of loop_fd. There must be no duplicate of the descriptor, since the kernel forgets the
 * socket when it is closed. A loop_fd of the same socket is not affected. */
#define WATCH_FAILED 4
struct watch_once {
	void (*run)(void *arg, int fd, int what);
	void *arg;
	struct loop *loop;
	int fd;
	uint32_t number; /* 0: nothing is watched */
};
void watch_once_start(struct watch_once *w, struct loop *loop, int fd, int what,
	void (*run)(void *arg, int fd, int what), void *arg);
/* Watches the same socket again, instead of what was watched until now. */
void watch_once_again(struct watch_once *w, int what);
void watch_once_stop(struct watch_once *w); /* does nothing if the socket is not watched */

/* Handles a signal in the loop. A signal has at most one watcher. */
struct loop_signal {
	void (*run)(void *arg, int signal);
	void *arg;
	int signal;
};
void loop_signal_start(struct loop_signal *w, struct loop *loop, int signal,
	void (*run)(void *arg, int signal), void *arg);
void loop_signal_stop(struct loop_signal *w);
/* For a program that goes on with other watchers: a signal whose watcher is stopped now waits for the next one. */
void signals_keep(void);

/* Calls RUN in the thread of the loop, soon after any thread has called loop_waker_wake(). Several
 * calls may lead to a single one of RUN. */
struct loop_waker;
struct loop_waker *loop_waker_new(struct loop *loop, void (*run)(void *arg), void *arg);
void loop_waker_free(struct loop_waker *w);
/* Can be called from any thread, and from a signal handler. */
void loop_waker_wake(struct loop_waker *w);

/* Calls RUN(arg) once, after the current callback has returned. For tests. */
void loop_defer(struct loop *loop, void (*run)(void *arg), void *arg);

#endif
