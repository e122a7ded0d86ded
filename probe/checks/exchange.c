// SPDX-License-Identifier: MIT
#include "probe/checks/exchange.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define REPEAT_FIRST_MS 1000 /* doubled each time; less if the time is short */
#define TRIES           3    /* for each address */
#define DATAGRAMS_MAX   16   /* so many are read in one turn of the loop */
#define IGNORED_MAX     256  /* of one address: after so many it is given up */
#define DATAGRAM_BYTES  65536
/* The last address ends before the deadline, because its message has more details than that of the
 * engine. */
#define EARLY_US 2000

static void ask_next(struct datagram_exchange *x);

static struct sockaddr *current(struct datagram_exchange *x)
{
	return &x->address[x->next - 1].any;
}

static void hang_up(struct datagram_exchange *x)
{
	timer_stop(&x->turn);
	timer_stop(&x->repeat);
	if (x->fd == -1)
		return;
	watch_fd_clear(&x->watch);
	close(x->fd);
	x->fd = -1;
}

/* ---- failures of one address */

static void failed(struct datagram_exchange *x, enum reason reason, const char *detail)
{
	bool ours = reason_class(reason) == REASON_CLASS_INTERNAL;
	check_trace(x->check, "%s", detail);
	if (!x->has_failed || !ours || reason_class(x->reason) == REASON_CLASS_INTERNAL) {
		x->reason = reason;
		snprintf(x->detail, sizeof(x->detail), "%s", detail);
	}
	x->has_failed = true;
	if (reason != REASON_INTERNAL_NETWORK)
		mem_set(&x->check->result.address, x->at);
	hang_up(x);
	if (reason == REASON_INTERNAL_RESOURCES)
		check_end(x->check, reason, "%s", detail);
	else if (x->was_silent && x->accepts_silence)
		x->client->failed(x->arg, reason, detail);
	else
		ask_next(x);
}

/* ERROR is the errno of a call, or what a router or the host itself has reported. */
static void failed_with(struct datagram_exchange *x, int error)
{
	char by[NET_ADDRESS_SIZE], detail[RESULT_DETAIL_MAX_BYTES];
	enum reason reason = net_reason(error, current(x)), told;
	bool reported = x->fd != -1 && net_read_icmp_error(x->fd, &told, by);
	if (error == ECONNREFUSED)
		reason = REASON_UDP_REFUSED;
	else if (reported)
		reason = told;
	if (reason == REASON_TCP_FAILED)
		reason = REASON_UDP_NO_ANSWER;
	snprintf(detail, sizeof(detail), "%s: %s%s%s", x->at,
		reason == REASON_UDP_NO_ANSWER ? strerror(error) : reason_text_en(reason),
		reported ? ", says " : "", reported ? by : "");
	failed(x, reason, detail);
}

static void on_turn_over(void *arg)
{
	struct datagram_exchange *x = arg;
	char detail[RESULT_DETAIL_MAX_BYTES];
	if (x->check->ended)
		return;
	snprintf(detail, sizeof(detail), "no answer from %s to %d datagram%s", x->at, x->tries,
		x->tries == 1 ? "" : "s");
	x->was_silent = true;
	failed(x, REASON_UDP_NO_ANSWER, detail);
}

/* ---- questions and answers */

static void on_datagram(void *arg, int fd, int what UNUSED)
{
	struct datagram_exchange *x = arg;
	unsigned char data[DATAGRAM_BYTES];
	for (int i = 0; i < DATAGRAMS_MAX && !x->check->ended; i++) {
		ssize_t n = recv(fd, data, sizeof(data), 0);
		if (n == -1 && (errno == EAGAIN || errno == EINTR))
			return;
		if (n == -1) {
			failed_with(x, errno);
			return;
		}
		check_trace(x->check, "%s answers with %zd bytes", x->at, n);
		mem_set(&x->check->result.address, x->at);
		x->client->take(x->arg, data, (size_t)n);
		if (++x->answers == IGNORED_MAX && !x->check->ended) {
			on_turn_over(x);
			return;
		}
	}
	if (x->check->ended)
		hang_up(x);
}

static void ask(void *arg)
{
	struct datagram_exchange *x = arg;
	size_t n;
	if (x->check->ended)
		return;
	const void *question = x->client->ask(x->arg, &n);
	if (x->check->ended)
		return;
	x->tries++;
	x->asked_at_us = clock_now_us();
	check_trace(x->check, "%zu bytes are sent to %s", n, x->at);
	if (send(x->fd, question, n, MSG_NOSIGNAL) == -1 && errno != EAGAIN) {
		failed_with(x, errno);
		return;
	}
	if (x->tries < TRIES)
		timer_set(&x->repeat, x->repeat_ms);
	x->repeat_ms *= 2;
}

/* Opens a socket to the current address. Returns false after a failure, which is dealt with. */
static bool open_socket(struct datagram_exchange *x)
{
	struct sockaddr *to = current(x);
	const char *source = x->check->monitor->request.source;
	x->fd = socket(to->sa_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (x->fd == -1) {
		failed_with(x, errno);
		return false;
	}
	net_want_icmp_errors(x->fd, to->sa_family);
	watch_fd_init(&x->watch, x->check->loop, x->fd, on_datagram, x);
	if (net_bind_source(x->fd, source) == -1) {
		check_end(x->check, REASON_INTERNAL_SOURCE, "this probe cannot check from %s: %s",
			source, strerror(errno));
		return false;
	}
	if (connect(x->fd, to, net_length(to)) == 0)
		return true;
	failed_with(x, errno);
	return false;
}

static void ask_next(struct datagram_exchange *x)
{
	if (x->next == x->n) {
		x->client->failed(x->arg, x->reason, x->detail);
		return;
	}
	int64_t share_us = check_left_us(x->check) / (x->n - x->next) - EARLY_US;
	if (x->patience_us > 0 && x->patience_us < share_us)
		share_us = x->patience_us;
	struct sockaddr *to = &x->address[x->next++].any;
	net_set_port(to, x->port);
	net_format(to, x->at);
	x->tries = x->answers = 0;
	x->was_silent = false;
	x->repeat_ms = share_us / 4000 < REPEAT_FIRST_MS ? share_us / 4000 + 1 : REPEAT_FIRST_MS;
	if (!open_socket(x))
		return;
	timer_set_us(&x->turn, share_us > 0 ? share_us : 0);
	watch_fd_set(&x->watch, WATCH_READ);
	ask(x);
}

void exchange_finish_within(struct datagram_exchange *x, int64_t wait_us)
{
	int64_t left_us = check_left_us(x->check) - EARLY_US;
	x->accepts_silence = true;
	timer_stop(&x->repeat);
	timer_set_us(&x->turn, wait_us < left_us ? wait_us : left_us > 0 ? left_us : 0);
}

/* ---- start, stop */

static void found_addresses(
	struct datagram_exchange *x, enum reason reason, const struct addresses *found)
{
	struct addresses permitted;
	char detail[RESULT_DETAIL_MAX_BYTES];
	if (reason == REASON_OK) {
		struct check_way way = {.host = x->host, .port = x->port};
		reason = check_police(x->check, &way, found, &permitted, detail);
	} else {
		snprintf(detail, sizeof(detail), "%.150s: %s", x->host, reason_text_en(reason));
	}
	if (reason != REASON_OK) {
		check_end(x->check, reason, "%s", detail);
		return;
	}
	for (x->n = 0; x->n < permitted.n; x->n++) {
		const struct sockaddr *a = (const struct sockaddr *)&permitted.item[x->n];
		memcpy(&x->address[x->n], a, net_length(a));
	}
	ask_next(x);
}

static void on_resolved(void *arg, enum reason reason, const struct addresses *found)
{
	struct datagram_exchange *x = arg;
	x->lookup = NULL;
	x->check->result.phases.resolve_us = clock_now_us() - x->check->started_at_us;
	found_addresses(x, reason, found);
}

void exchange_start(struct datagram_exchange *x, struct check *check, const char *host, int port,
	const struct exchange_client *client, void *arg)
{
	struct addresses found = {.n = 1};
	x->check = check;
	x->client = client;
	x->arg = arg;
	snprintf(x->host, sizeof(x->host), "%s", host);
	x->port = port;
	x->fd = -1;
	timer_init(&x->turn, check->loop, on_turn_over, x);
	timer_init(&x->repeat, check->loop, ask, x);
	if (net_parse_literal(x->host, &found.item[0])) {
		bool fits = check_wants_family(check, found.item[0].ss_family);
		check->result.phases.resolve_us = 0;
		found_addresses(x, fits ? REASON_OK : REASON_DNS_NO_ADDRESS, &found);
		return;
	}
	check_trace_lookup(check, x->host);
	x->lookup = resolver_find(
		engine_resolver(check->engine), x->host, check->family, on_resolved, x);
}

void exchange_stop(struct datagram_exchange *x)
{
	if (x->check == NULL)
		return;
	resolver_cancel(x->lookup);
	hang_up(x);
	timer_clear(&x->turn);
	timer_clear(&x->repeat);
}

enum reason exchange_expired(struct datagram_exchange *x)
{
	if (x->lookup != NULL) {
		x->check->result.phases.resolve_us = clock_now_us() - x->check->started_at_us;
		return REASON_DNS_TIMEOUT;
	}
	mem_set(&x->check->result.address, x->at);
	/* On a busy machine the deadline may come before the end of the address's turn. Silence is
	 * for the client to judge then, too. */
	if (x->accepts_silence)
		on_turn_over(x);
	return REASON_UDP_NO_ANSWER;
}
