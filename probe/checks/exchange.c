// SPDX-License-Identifier: MIT
#include "probe/checks/exchange.h"

#include "probe/net/waits.h"
#include "proto/base/mem.h"
#include "quorate/sentence.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define REPEAT_FIRST_MS 1000 /* doubled each time; less if the time is short */
#define DATAGRAMS_MAX   16   /* the most that are read in one turn of the loop */
#define IGNORED_MAX     256  /* after this many ignored datagrams, an address is given up */
#define DATAGRAM_BYTES  65536

static bool is_running(const struct exchange_attempt *a)
{
	return a->base.is_pending && !a->base.race->check->ended;
}

/* ---- failures of one address */

/* ERROR is the errno of a call, or what a router or the host itself has reported. */
static void fail_with(struct exchange_attempt *a, int error)
{
	char *by = a->base.by;
	enum reason reason = net_reason(error, a->base.to), icmp_reason;
	bool reported = a->fd != -1 && net_read_icmp_error(a->fd, &icmp_reason, by);
	if (error == ECONNREFUSED)
		reason = REASON_UDP_REFUSED;
	else if (reported)
		reason = icmp_reason;
	if (reason == REASON_TCP_FAILED)
		reason = REASON_UDP_NO_ANSWER;
	race_fail(&a->base, reason,
		mem_printf("%s: %s%s%s", a->base.at,
			reason == REASON_UDP_NO_ANSWER ? strerror(error) : reason_text_en(reason),
			reported ? ", reported by " : "", reported ? by : ""));
}

static enum reason explain_silence(struct race_attempt *base, char **detail)
{
	struct exchange_attempt *a = (struct exchange_attempt *)base;
	a->was_silent = true;
	*detail = mem_printf(SAY_DATAGRAMS_LOST, base->at, a->tries, a->tries == 1 ? "" : "s");
	return REASON_UDP_NO_ANSWER;
}

static void give_up(struct exchange_attempt *a)
{
	char *detail;
	enum reason reason = explain_silence(&a->base, &detail);
	race_fail(&a->base, reason, detail);
}

static void on_wait_over(void *arg)
{
	struct exchange_attempt *a = arg;
	if (!is_running(a))
		return;
	race_win(&a->base);
	give_up(a);
}

static void on_lost(struct race_attempt *base)
{
	const struct datagram_exchange *x = base->race->arg;
	x->client->failed(x->arg, (const struct exchange_attempt *)base);
}

/* ---- requests and responses */

static void on_datagram(void *arg, int fd, int what UNUSED)
{
	struct exchange_attempt *a = arg;
	const struct datagram_exchange *x = a->base.race->arg;
	unsigned char data[DATAGRAM_BYTES];
	for (int i = 0; i < DATAGRAMS_MAX && is_running(a); i++) {
		ssize_t n = recv(fd, data, sizeof(data), 0);
		if (n == -1 && (errno == EAGAIN || errno == EINTR))
			return;
		if (n == -1) {
			fail_with(a, errno);
			return;
		}
		check_trace(x->race.check, "%s responds with %zd bytes", a->base.at, n);
		x->client->on_receive(x->arg, a, data, (size_t)n);
		if (is_running(a) && ++a->answers == IGNORED_MAX)
			give_up(a);
	}
}

static void send_datagram(void *arg)
{
	struct exchange_attempt *a = arg;
	const struct datagram_exchange *x = a->base.race->arg;
	size_t n;
	const void *request = is_running(a) ? x->client->make_request(x->arg, a, &n) : NULL;
	if (request == NULL)
		return;
	a->tries++;
	check_trace(x->race.check, "%zu bytes are sent to %s", n, a->base.at);
	if (send(a->fd, request, n, MSG_NOSIGNAL) == -1 && errno != EAGAIN) {
		fail_with(a, errno);
		return;
	}
	if (a->tries < EXCHANGE_TRIES)
		timer_set(&a->repeat, a->repeat_ms);
	/* The wait for silence is over before a stretched interval would be. */
	a->repeat_ms = x->silence_us > 0 ? 2 * a->repeat_ms
					 : waits_stretch(2 * a->repeat_ms,
						   x->race.check->monitor->timeout_ms);
}

/* Returns false after a failure, which it has reported to the race. */
static bool open_socket(struct exchange_attempt *a)
{
	const struct check *check = a->base.race->check;
	const struct sockaddr *to = a->base.to;
	const char *source = check->monitor->request->source;
	a->fd = socket(to->sa_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (a->fd == -1) {
		fail_with(a, errno);
		return false;
	}
	net_want_icmp_errors(a->fd, to->sa_family);
	loop_fd_init(&a->watch, check->loop, a->fd, on_datagram, a);
	if (net_bind_source(a->fd, source) == -1)
		race_fail(&a->base, REASON_INTERNAL_SOURCE,
			mem_printf("this probe cannot check from %s: %s", source, strerror(errno)));
	else if (connect(a->fd, to, net_length(to)) == -1)
		fail_with(a, errno);
	return a->base.is_pending;
}

/* ---- start, stop */

static void start_attempt(struct race_attempt *base)
{
	struct exchange_attempt *a = (struct exchange_attempt *)base;
	const struct datagram_exchange *x = base->race->arg;
	int64_t left_us = check_left_us(x->race.check);
	timer_init(&a->repeat, x->race.check->loop, send_datagram, a);
	timer_init(&a->wait_timer, x->race.check->loop, on_wait_over, a);
	if (x->silence_us > 0) {
		left_us = x->silence_us < left_us ? x->silence_us : left_us;
		timer_set_us(&a->wait_timer, left_us);
	}
	a->repeat_ms = left_us / 4000 < REPEAT_FIRST_MS ? left_us / 4000 + 1 : REPEAT_FIRST_MS;
	if (!open_socket(a))
		return;
	loop_fd_set(&a->watch, WATCH_READ);
	send_datagram(a);
}

static void stop_attempt(struct race_attempt *base)
{
	struct exchange_attempt *a = (struct exchange_attempt *)base;
	timer_clear(&a->repeat);
	timer_clear(&a->wait_timer);
	if (a->fd == -1)
		return;
	loop_fd_clear(&a->watch);
	close(a->fd);
	a->fd = -1;
}

void exchange_finish_within(struct exchange_attempt *a, int64_t wait_us)
{
	timer_stop(&a->repeat);
	timer_set_us(&a->wait_timer, wait_us);
}

void exchange_start(struct datagram_exchange *x, struct check *check, const char *host, int port,
	const struct exchange_client *client, void *arg)
{
	static const struct race_client attempts = {
		.attempt_bytes = sizeof(struct exchange_attempt),
		.start = start_attempt,
		.stop = stop_attempt,
		.explain = explain_silence,
		.lost = on_lost};
	x->client = client;
	x->arg = arg;
	snprintf(x->host, sizeof(x->host), "%s", host);
	race_init(&x->race, check, &attempts, x);
	if (x->silence_us > 0)
		x->race.delay_us = 0;
	race_resolve(&x->race, "", x->host, port);
}
