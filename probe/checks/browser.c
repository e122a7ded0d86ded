// SPDX-License-Identifier: MIT
/*
 * browser: opens a page in Chromium, and performs the monitor's steps. The browser runs in
 * quorate-browser, another program under another user. This file waits for a turn, and exchanges
 * the messages of proto/browser/message.h.
 *
 * The monitor's timeout begins when the browser is ready. A failure before that is not a vote.
 */
#include "probe/checks/browser_judge.h"
#include "probe/checks/browser_order.h"
#include "probe/engine/browsers.h"
#include "probe/engine/screenshots.h"

#include <errno.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum browser_phase {
	PHASE_WAITING, /* for its turn */
	PHASE_STARTING,
	PHASE_VISITING,
	PHASE_ENDING /* the outcome has arrived; a picture may follow, and the browser exits */
};

struct browser_check {
	struct check *check;
	enum browser_phase phase;
	struct browser_turn turn;
	int fd; /* -1: none */
	struct loop_fd watch;
	struct browser_connections connections;
	struct browser_message outcome;
	bool has_picture;
};

/* ---- messages */

/* Returns whether M was expected. May take ownership of its content. */
static bool handle_browser_message(struct browser_check *b, struct browser_message *m)
{
	struct check *check = b->check;
	if (m->type == BROWSER_CONNECT) {
		browser_connections_open(&b->connections, &m->connect);
	} else if (m->type == BROWSER_READY && b->phase == PHASE_STARTING) {
		b->phase = PHASE_VISITING;
		check_restart_clock(
			check, (check->monitor->timeout_ms + BROWSER_AFTERMATH_MS) * 1000);
		check_trace(check, "%s has started; the timer restarts", m->ready.version);
	} else if (m->type == BROWSER_OUTCOME &&
		   (b->phase == PHASE_VISITING ||
			   (b->phase == PHASE_STARTING && m->outcome.end == BROWSER_END_BROKEN))) {
		b->phase = PHASE_ENDING;
		b->outcome = *m;
		*m = (struct browser_message){0};
	} else if (m->type == BROWSER_PICTURE && b->phase == PHASE_ENDING) {
		b->has_picture = true;
		screenshots_set(
			check->engine, &check->monitor->id, m->picture.jpeg, m->picture.size_bytes);
	} else {
		return false;
	}
	return true;
}

/* The last screenshot stays until there is a newer verdict, because an alert may still ask for
 * it. */
static void finish(struct browser_check *b, const char *otherwise)
{
	if (b->phase == PHASE_ENDING && !b->has_picture &&
		b->outcome.outcome.end != BROWSER_END_BROKEN)
		screenshots_set(b->check->engine, &b->check->monitor->id, NULL, 0);
	if (b->phase == PHASE_ENDING)
		browser_judge(&b->connections, &b->outcome.outcome);
	else
		check_end(b->check, REASON_INTERNAL_BROWSER, "%s", otherwise);
}

static void on_readable(void *arg, int fd, int what UNUSED)
{
	struct browser_check *b = arg;
	struct browser_message m = {0};
	struct problems problems = {0};
	if (b->check->ended)
		return;
	enum browser_receipt receipt = browser_message_receive(fd, &m, NULL, &problems);
	if (receipt == RECEIPT_CLOSED)
		finish(b,
			"quorate-browser has exited without a result; see journalctl -u 'quorate-browser@*'");
	else if (receipt == RECEIPT_INVALID)
		check_end(b->check, REASON_INTERNAL_BROWSER,
			"quorate-browser has sent an invalid message: %s %s", problems.item[0].path,
			problems.item[0].message);
	else if (receipt == RECEIPT_MESSAGE && !handle_browser_message(b, &m))
		check_end(b->check, REASON_INTERNAL_BROWSER,
			"quorate-browser has sent a message out of order");
	browser_message_clear(&m);
}

/* ---- the start */

static int connect_to(struct browser_check *b, const char *path)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
	b->fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (b->fd == -1)
		return -1;
	loop_fd_init(&b->watch, b->check->loop, b->fd, on_readable, b);
	browser_connections_init(&b->connections, b->check, b->fd);
	return connect(b->fd, (struct sockaddr *)&address, sizeof(address));
}

static void send_order(struct browser_check *b, const struct browsers *browsers)
{
	struct browser_message order;
	const char *why;
	if (browser_order_make(b->check->monitor,
		    browsers->pictures_of_all ? PICTURE_ALWAYS : PICTURE_OF_FAILURE, &order,
		    &why) == -1)
		check_end(b->check, REASON_INTERNAL_UNSUPPORTED,
			"a URL of the monitor cannot be used: %s", why);
	else if (browser_message_send(b->fd, &order, -1) == -1)
		check_end(b->check, REASON_INTERNAL_BROWSER,
			"the steps could not be sent to quorate-browser: %s", strerror(errno));
	else
		loop_fd_set(&b->watch, WATCH_READ);
	browser_message_clear(&order);
}

/* Called when it is this check's turn to use a browser. */
static void browser_wake(struct check *check)
{
	struct browser_check *b = check->state;
	const struct browsers *browsers = engine_browsers(check->engine);
	b->phase = PHASE_STARTING;
	check_restart_clock(check, BROWSER_START_MS * 1000);
	if (connect_to(b, browsers->socket) == 0)
		send_order(b, browsers);
	else
		check_end(check, REASON_INTERNAL_BROWSER, "%s: %s; %s", browsers->socket,
			strerror(errno),
			errno == EACCES ? "only root and the probe's group may use the browser"
					: "browser checks need the package quorate-browser");
}

static void browser_start(struct check *check)
{
	struct browser_check *b = check->state;
	struct browsers *browsers = engine_browsers(check->engine);
	b->check = check;
	b->fd = -1;
	if (browsers->at_once == 0) {
		check_end(check, REASON_INTERNAL_POLICY, "this probe runs no browser");
		return;
	}
	check_restart_clock(check, check->monitor->interval_ms * 1000 / 2);
	browsers_join(browsers, &b->turn, check);
}

static void browser_stop(struct check *check)
{
	struct browser_check *b = check->state;
	browser_connections_clear(&b->connections);
	browser_message_clear(&b->outcome);
	if (b->fd != -1) {
		loop_fd_clear(&b->watch);
		close(b->fd);
	}
	browsers_leave(engine_browsers(check->engine), &b->turn);
}

/* quorate-browser itself reports a page that is too slow. So a timeout here says nothing about the
 * target. */
static enum reason browser_expired(struct check *check)
{
	struct browser_check *b = check->state;
	if (b->phase == PHASE_WAITING)
		check_end(check, REASON_INTERNAL_OVERLOAD,
			"it waited for a browser for half of its interval (browsers_at_once)");
	else
		finish(b, b->phase == PHASE_STARTING
				  ? "the browser did not start in time"
				  : "quorate-browser has sent no result in time");
	return (enum reason)check->result.reason;
}

const struct check_type check_browser = {
	.kind = CHECK_BROWSER,
	.state_bytes = sizeof(struct browser_check),
	/* A packet and the connections. The browser's memory is that of another unit. */
	.memory_kib = 640,
	.start = browser_start,
	.stop = browser_stop,
	.expired = browser_expired,
	.wake = browser_wake,
};
