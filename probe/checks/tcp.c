// SPDX-License-Identifier: MIT
/*
 * tcp: checks that a port is open, or closed. "open" ends with the first address that accepts a
 * connection. "closed" has to try all addresses, and no answer is as good as a refusal.
 *
 * tcp_session.c handles TLS and dialogues.
 */
#include "probe/engine/check.h"
#include "probe/checks/connect.h"
#include "probe/checks/tcp_session.h"
#include "probe/engine/closing.h"
#include "proto/base/clock.h"
#include "proto/base/text.h"
#include "proto/monitor/login_services.h"
#include "quorate/sentence.h"

#include <string.h>
#include <unistd.h>

struct tcp_state {
	struct check *check;
	struct connect connect;
	struct tcp_session *session; /* NULL: nothing is sent, or there is no connection yet */
};

static bool must_be_closed(const struct check *check)
{
	return check->monitor->expect->port == PORT_CLOSED;
}

/* Ends a connection on which nothing was sent. */
static void hang_up(const struct tcp_state *s, int fd)
{
	struct goodbye goodbye;
	goodbye_at_port(&goodbye, s->connect.port, false);
	if (s->connect.connector.stays_half_open)
		close(fd);
	else
		closing_start(s->check, fd, NULL, &goodbye);
}

/* Writes, for example, "connected to 192.0.2.1:80 in 1.234 ms". Most checks do this, so it avoids
 * printf(). */
static void describe_success(const struct tcp_state *s, char *out)
{
	out = stpcpy(stpcpy(stpcpy(out, "connected to "), s->connect.connector.at), " in ");
	stpcpy(text_put_ms(out, s->check->result.phases.connect_us), " ms");
}

static void on_connected(void *arg, int fd)
{
	struct tcp_state *s = arg;
	struct check *check = s->check;
	char detail[RESULT_DETAIL_MAX_BYTES];
	if (!must_be_closed(check) && tcp_session_is_wanted(check->monitor)) {
		s->session = tcp_session_start(&s->connect, fd, check->monitor->request->tls);
		return;
	}
	if (must_be_closed(check)) {
		check_end(check, REASON_TCP_OPEN, "%s accepts connections but must be closed",
			s->connect.connector.at);
	} else {
		check_judge_response(
			check, clock_now_us() - check->started_at_us, true, SAY_THE_CONNECTION);
		describe_success(s, detail);
		check_end(check, REASON_OK, "%s", detail);
	}
	hang_up(s, fd);
}

static void on_failed(void *arg, enum reason reason, bool contacted, const char *detail)
{
	struct tcp_state *s = arg;
	if (must_be_closed(s->check) && contacted && reason_class(reason) != REASON_CLASS_INTERNAL)
		check_end(s->check, REASON_OK, "closed: %s", detail);
	else
		check_end(s->check, reason, "%s", detail);
}

static void tcp_start(struct check *check)
{
	struct tcp_state *s = check->state;
	struct connector *c = &s->connect.connector;
	char host[NET_HOST_SIZE];
	int port;
	s->check = check;
	if (net_split_target(check->monitor->target, host, &port) != 0) {
		check_end(check, REASON_INTERNAL_ERROR, "the target is not host:port");
		return;
	}
	c->says_nothing = must_be_closed(check) || !tcp_session_is_wanted(check->monitor);
	c->stays_half_open =
		c->says_nothing && login_service_needs_half_open(port, closing_greeted_as(check));
	connect_start(&s->connect, check, host, port, on_connected, on_failed, s);
}

static void tcp_stop(struct check *check)
{
	struct tcp_state *s = check->state;
	connect_stop(&s->connect);
	tcp_session_free(s->session);
}

static enum reason tcp_expired(struct check *check)
{
	struct tcp_state *s = check->state;
	return s->session != NULL ? tcp_session_expired(s->session) : connect_expired(&s->connect);
}

const struct check_type check_tcp = {
	.kind = CHECK_TCP,
	.state_bytes = sizeof(struct tcp_state),
	.memory_kib = 8,
	.memory_with_tls_kib = 56,
	.anchor_request = "{}",
	.start = tcp_start,
	.stop = tcp_stop,
	.expired = tcp_expired,
};
