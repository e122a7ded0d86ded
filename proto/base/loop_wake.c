// SPDX-License-Identifier: MIT
/* Wakes the loop from outside: by signals, and from other threads. */
#include "proto/base/loop.h"
#include "proto/base/mem.h"

#include <errno.h>
#include <event2/event.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#define POLL_US 20000

struct loop_waker {
	struct event *event;
	void (*run)(void *arg);
	void *arg;
	int fd; /* -1: no descriptor was left, so the loop polls is_woken */
	atomic_bool is_woken;
};

/* ---- signals. libevent's own handler loses a signal that arrives in the last turn before its
 * watcher is stopped. */

static atomic_bool arrived[NSIG];
static struct loop_waker *_Atomic wakers[NSIG];
static bool keeping;

static void catch_signal(int number)
{
	struct loop_waker *waker = wakers[number];
	int error = errno;

	arrived[number] = true;
	if (waker)
		loop_waker_wake(waker);
	errno = error;
}

static void signal_cb(void *arg)
{
	struct loop_signal *w = arg;

	if (atomic_exchange(&arrived[w->signal], false))
		w->run(w->arg, w->signal);
}

void loop_signal_start(struct loop_signal *w, struct loop *loop, int signal_number,
	void (*run)(void *arg, int signal), void *arg)
{
	const struct sigaction action = {.sa_handler = catch_signal, .sa_flags = SA_RESTART};

	*w = (struct loop_signal){.run = run, .arg = arg, .signal = signal_number};
	wakers[signal_number] = loop_waker_new(loop, signal_cb, w);
	keeping = false;
	ensure(sigaction(signal_number, &action, NULL) == 0);
	if (arrived[signal_number])
		loop_waker_wake(wakers[signal_number]);
}

void loop_signal_stop(struct loop_signal *w)
{
	if (!keeping)
		signal(w->signal, SIG_DFL);
	loop_waker_free(atomic_exchange(&wakers[w->signal], NULL));
}

void signals_keep(void)
{
	keeping = true;
}

/* ---- wakers */

static void waker_cb(evutil_socket_t fd, short what, void *arg)
{
	struct loop_waker *w = arg;
	uint64_t wakes;

	(void)what;
	if (w->fd == -1 ? atomic_exchange(&w->is_woken, false)
			: read(fd, &wakes, sizeof(wakes)) == sizeof(wakes))
		w->run(w->arg);
}

struct loop_waker *loop_waker_new(struct loop *loop, void (*run)(void *arg), void *arg)
{
	struct loop_waker *w = mem_alloc(sizeof(*w));

	*w = (struct loop_waker){
		.run = run, .arg = arg, .fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)};
	bool polls = w->fd == -1;
	const struct timeval period = {.tv_usec = POLL_US};

	w->event =
		event_new(loop_base(loop), w->fd, (polls ? 0 : EV_READ) | EV_PERSIST, waker_cb, w);
	ensure(w->event != NULL && event_add(w->event, polls ? &period : NULL) == 0);
	return w;
}

void loop_waker_free(struct loop_waker *w)
{
	if (w == NULL)
		return;
	event_free(w->event);
	if (w->fd != -1)
		close(w->fd);
	free(w);
}

void loop_waker_wake(struct loop_waker *w)
{
	const uint64_t one = 1;

	if (w->fd == -1) {
		w->is_woken = true;
		return;
	}
	ssize_t written = write(w->fd, &one, sizeof(one));

	(void)written; /* if the counter is full, the loop is about to wake anyway */
}
