// SPDX-License-Identifier: MIT
#include "probe/checks/dns_tls.h"

#include "probe/checks/tls_stream.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

struct dns_tls {
	struct tls_stream stream;
	char host[MONITOR_HOST_SIZE]; /* the name that the certificate must have */
};

struct dns_tls *dns_tls_new(struct check *check, int fd, struct loop_fd *watch)
{
	const char *server_name = check->monitor->request->server_name;
	struct dns_tls *t = mem_alloc(sizeof(*t));
	int port;
	if (server_name != NULL)
		snprintf(t->host, sizeof(t->host), "%s", server_name);
	else
		monitor_destination(check->monitor, t->host, &port);
	tls_stream_open(&t->stream, check, t->host, fd, watch);
	return t;
}

void dns_tls_free(struct dns_tls *t)
{
	if (t == NULL)
		return;
	tls_stream_close(&t->stream);
	free(t);
}

void dns_tls_keep_certificate(struct dns_tls *t)
{
	tls_stream_keep_certificate(&t->stream);
}

/* Ends the check if RC, the result of a call of the stream, is a failure of TLS itself. */
static ssize_t end_if_failed(struct tls_stream *s, ssize_t rc)
{
	if (rc != -1 || errno != EPROTO)
		return rc;
	tls_stream_keep_certificate(s);
	loop_fd_set(s->watch, 0);
	check_end(s->check, s->reason, "%s", s->detail);
	errno = EAGAIN;
	return -1;
}

int dns_tls_handshake(struct dns_tls *t)
{
	return (int)end_if_failed(&t->stream, tls_stream_handshake(&t->stream));
}

ssize_t dns_tls_read(struct dns_tls *t, void *data, size_t size_bytes)
{
	return end_if_failed(&t->stream, tls_stream_read(&t->stream, data, size_bytes));
}

ssize_t dns_tls_write(struct dns_tls *t, const void *data, size_t size_bytes)
{
	ssize_t n = end_if_failed(&t->stream, tls_stream_write(&t->stream, data, size_bytes));
	if (n == 0)
		errno = EPIPE;
	return n == 0 ? -1 : n;
}
