// SPDX-License-Identifier: MIT
/*
 * tls: checks the certificate and the TLS connection of a server on any port, also after STARTTLS.
 * The first permitted address that accepts a connection is evaluated. Only a goodbye is sent after
 * the handshake.
 */
#include "probe/engine/check.h"
#include "probe/checks/connect.h"
#include "probe/checks/tcp_session.h"
#include "proto/monitor/monitor.h"

struct tls_state {
	struct check *check;
	struct connect connect;
	struct tcp_session *session; /* NULL: not connected yet */
};

static void on_connected(void *arg, int fd)
{
	struct tls_state *s = arg;
	s->session = tcp_session_start(&s->connect, fd, true);
}

static void on_failed(void *arg, enum reason reason, bool contacted UNUSED, const char *detail)
{
	struct tls_state *s = arg;
	check_end(s->check, reason, "%s", detail);
}

static void tls_start(struct check *check)
{
	struct tls_state *s = check->state;
	char host[MONITOR_HOST_SIZE];
	int port;
	s->check = check;
	monitor_destination(check->monitor, host, &port);
	connect_start(&s->connect, check, host, port, on_connected, on_failed, s);
}

static void tls_stop(struct check *check)
{
	struct tls_state *s = check->state;
	connect_stop(&s->connect);
	tcp_session_free(s->session);
}

static enum reason tls_expired(struct check *check)
{
	struct tls_state *s = check->state;
	return s->session != NULL ? tcp_session_expired(s->session) : connect_expired(&s->connect);
}

const struct check_type check_tls = {
	.kind = CHECK_TLS,
	.state_bytes = sizeof(struct tls_state),
	.memory_with_tls_kib = 56,
	.start = tls_start,
	.stop = tls_stop,
	.expired = tls_expired,
};
