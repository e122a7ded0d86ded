// SPDX-License-Identifier: MIT
#include "probe/engine/closing.h"

#include "probe/engine/engine_internal.h"
#include "probe/tls/guard.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <openssl/err.h>

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <uthash.h>
#include <utlist.h>

#define READ_BYTES 4096

/* The outcome of one step. */
enum step { STEP_AGAIN, STEP_WAIT, STEP_CLOSE };

struct closing {
	struct closings *all;
	struct closing *next, *prev;
	/* A reference, to note what the greeting reveals; NULL except for tcp without TLS. */
	struct job *job;
	int fd;
	SSL *ssl; /* NULL: there is no TLS, or it has ended */
	struct tls_guard guard;
	uint64_t turn; /* counts the waits for the socket, for the guard */
	struct goodbye goodbye;
	bool is_shut; /* nothing more is sent */
	bool is_over; /* the server has closed the connection, so nothing is unread */
	size_t received;
	struct loop_fd watch;
	struct timer limit;
};

struct greeting {
	UT_hash_handle hh;
	enum login_service service;
	char target[];
};

static enum login_service greeted_as(const struct closings *all, const char *target)
{
	const struct greeting *g;

	HASH_FIND_STR(all->greetings, target, g);
	return g != NULL ? g->service : LOGIN_SERVICE_NONE;
}

enum login_service closing_greeted_as(const struct check *check)
{
	return greeted_as(&check->engine->closings, check->monitor->target);
}

static void forget_oldest_greeting(struct closings *all)
{
	struct greeting *g = all->greetings;

	HASH_DEL(all->greetings, g);
	free(g);
}

static void note_greeting(struct closings *all, const char *target, enum login_service service)
{
	if (service == LOGIN_SERVICE_NONE || greeted_as(all, target) != LOGIN_SERVICE_NONE)
		return;
	if (HASH_COUNT(all->greetings) >= GREETINGS_MAX)
		forget_oldest_greeting(all);
	size_t length = strlen(target);
	struct greeting *g = mem_alloc(sizeof(*g) + length + 1);

	g->service = service;
	memcpy(g->target, target, length + 1);
	HASH_ADD_KEYPTR(hh, all->greetings, g->target, length, g);
}

void closing_now(int fd)
{
	char data[READ_BYTES];
	for (int i = 0; i < CLOSING_MAX_BYTES / READ_BYTES; i++)
		if (recv(fd, data, sizeof(data), MSG_DONTWAIT) != READ_BYTES)
			break;
	close(fd);
}

static void drop(struct closings *all, struct closing *c)
{
	DL_DELETE(all->first, c);
	if (--all->n == 0 && all->stops_loop)
		loop_stop(c->limit.loop);
	timer_clear(&c->limit);
	loop_fd_clear(&c->watch);
	job_unref(c->job);
	SSL_free(c->ssl);
	if (c->is_over)
		close(c->fd);
	else
		closing_now(c->fd);
	free(c);
}

static void on_limit(void *arg)
{
	struct closing *c = arg;
	drop(c->all, c);
}

/* From now on the server has only to close the connection. */
static void linger(struct closing *c)
{
	int64_t at_us = clock_now_us() + CLOSING_LINGER_US;
	if (at_us < c->limit.due_at_us)
		timer_set_at(&c->limit, at_us);
}

static enum step wait_for(struct closing *c, int what)
{
	loop_fd_set(&c->watch, what);
	return STEP_WAIT;
}

/* Handles RC, the result of a call that has made no progress. A plain socket has to be ready for
 * WHAT. */
static enum step stopped(struct closing *c, ssize_t rc, int what)
{
	if (c->ssl == NULL)
		return rc == -1 && (errno == EAGAIN || errno == EINTR) ? wait_for(c, what)
								       : STEP_CLOSE;
	int why = SSL_get_error(c->ssl, (int)rc);
	if (why == SSL_ERROR_WANT_READ || why == SSL_ERROR_WANT_WRITE)
		return wait_for(c, why == SSL_ERROR_WANT_READ ? WATCH_READ : WATCH_WRITE);
	if (why == SSL_ERROR_ZERO_RETURN)
		(void)SSL_shutdown(c->ssl);
	return STEP_CLOSE;
}

static enum step flush(struct closing *c)
{
	struct goodbye *g = &c->goodbye;
	ssize_t n = c->ssl != NULL ? SSL_write(c->ssl, g->out, (int)g->out_bytes)
				   : send(c->fd, g->out, g->out_bytes, MSG_NOSIGNAL);
	if (n <= 0)
		return stopped(c, n, WATCH_WRITE);
	g->out_bytes -= (size_t)n;
	memmove(g->out, g->out + n, g->out_bytes);
	return STEP_AGAIN;
}

static enum step receive(struct closing *c)
{
	char data[READ_BYTES];
	ssize_t n = c->ssl != NULL ? SSL_read(c->ssl, data, sizeof(data))
				   : recv(c->fd, data, sizeof(data), 0);
	c->is_over = n == 0 && c->ssl == NULL;
	if (n <= 0)
		return stopped(c, n, WATCH_READ);
	if (c->job != NULL && c->received == 0)
		note_greeting(c->all, c->job->monitor->target,
			login_service_of_greeting(data, (size_t)n));
	c->received += (size_t)n;
	goodbye_feed(&c->goodbye, data, (size_t)n);
	return STEP_AGAIN;
}

/* Ends the sending direction. What still arrives is discarded, so it need not be decrypted. */
static enum step shut(struct closing *c)
{
	if (c->ssl != NULL) {
		int rc = SSL_do_handshake(c->ssl);
		if (rc != 1)
			return stopped(c, rc, WATCH_READ);
		(void)SSL_shutdown(c->ssl);
		SSL_free(c->ssl);
		c->ssl = NULL;
	}
	c->is_shut = true;
	linger(c);
	return shutdown(c->fd, SHUT_WR) == 0 ? STEP_AGAIN : STEP_CLOSE;
}

static enum step step(struct closing *c)
{
	const struct goodbye *g = &c->goodbye;
	if (c->received > CLOSING_MAX_BYTES || c->guard.total > CLOSING_MAX_BYTES)
		return STEP_CLOSE;
	if (g->state == GOODBYE_NONE && !c->is_shut)
		return shut(c);
	if (g->state != GOODBYE_GREETING && g->out_bytes > 0)
		return flush(c);
	if (g->state == GOODBYE_LAST)
		linger(c);
	return receive(c);
}

static void on_ready(void *arg, int fd UNUSED, int what UNUSED)
{
	struct closing *c = arg;
	enum step next;
	c->turn++;
	ERR_clear_error();
	while ((next = step(c)) == STEP_AGAIN)
		;
	ERR_clear_error();
	if (next == STEP_CLOSE || c->guard.total > CLOSING_MAX_BYTES)
		drop(c->all, c);
}

/* Evicts a connection, preferably one with nothing left to send: plain port checks can be many, and
 * must not displace the goodbye to another server. */
static void make_room(struct closings *all)
{
	struct closing *c = all->first;
	ensure(c != NULL);
	while (c != NULL && !c->is_shut)
		c = c->next;
	drop(all, c != NULL ? c : all->first);
}

void closing_start(const struct check *check, int fd, SSL *ssl, const struct goodbye *goodbye)
{
	struct closings *all = &check->engine->closings;
	int64_t timeout_us = check->monitor->timeout_ms * 1000;
	if (all->n >= CLOSING_MAX || all->n >= check->engine->limits.in_flight_max)
		make_room(all);
	struct closing *c = mem_alloc(sizeof(*c));
	c->all = all;
	c->job = ssl == NULL && check->monitor->type == CHECK_TCP ? job_ref(check->job) : NULL;
	c->fd = fd;
	c->ssl = ssl;
	if (goodbye != NULL)
		c->goodbye = *goodbye;
	c->guard.turn = &c->turn;
	if (ssl != NULL)
		tls_guard_replace(ssl, &c->guard);
	DL_APPEND(all->first, c);
	all->n++;
	loop_fd_init(&c->watch, check->loop, fd, on_ready, c);
	timer_init(&c->limit, check->loop, on_limit, c);
	timer_set_us(&c->limit, timeout_us < CLOSING_MAX_US ? timeout_us : CLOSING_MAX_US);
	on_ready(c, fd, 0);
}

void closings_wait(struct engine *engine)
{
	engine->closings.stops_loop = true;
	if (engine->closings.n > 0)
		loop_run(engine->loop);
	engine->closings.stops_loop = false;
}

void closings_clear(struct closings *all)
{
	while (all->first != NULL)
		drop(all, all->first);
	while (all->greetings != NULL)
		forget_oldest_greeting(all);
}
