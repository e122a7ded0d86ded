// SPDX-License-Identifier: MIT
#include "probe/checks/whois.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

static void query(struct whois *w, const char *server);

static void disconnect(struct whois *w)
{
	if (w->fd == -1)
		return;
	loop_fd_clear(&w->watch);
	close(w->fd);
	w->fd = -1;
}

static void fail(struct whois *w, const char *error)
{
	disconnect(w);
	w->done(w->arg, NULL, error);
}

static void handle_whois_response(struct whois *w)
{
	struct whois_response r;

	disconnect(w);
	check_trace(w->check, "%s responds with %zu bytes", w->host, w->response.size_bytes);
	whois_response_read(buf_text(&w->response), w->response.size_bytes, w->domain, &r);
	if (r.found || r.referral[0] == '\0' || w->referred) {
		w->done(w->arg, &r, NULL);
		return;
	}
	w->referred = true;
	connect_stop(&w->connect);
	memset(&w->connect, 0, sizeof(w->connect));
	buf_reset(&w->response);
	query(w, r.referral);
}

/* The server ends its response by closing the connection. */
static void on_readable(void *arg, int fd, int what UNUSED)
{
	struct whois *w = arg;
	char data[8192];

	if (w->check->ended)
		return;
	ssize_t n = recv(fd, data, sizeof(data), 0);
	if (n == 0)
		handle_whois_response(w);
	else if (n == -1 && errno != EAGAIN && errno != EINTR)
		fail(w, strerror(errno));
	else if (n > 0 && buf_add(&w->response, data, (size_t)n) == -1)
		fail(w, "the response is larger than 64 KiB");
}

static void on_connected(void *arg, int fd)
{
	struct whois *w = arg;
	char line[WHOIS_QUERY_SIZE];

	w->fd = fd;
	loop_fd_init(&w->watch, w->check->loop, fd, on_readable, w);
	whois_query_write(w->host, w->domain, line);
	/* One line always fits into the buffer of a new socket. */
	if (send(fd, line, strlen(line), MSG_NOSIGNAL) == -1)
		fail(w, strerror(errno));
	else
		loop_fd_set(&w->watch, WATCH_READ);
}

static void on_failed(
	void *arg, enum reason reason UNUSED, bool contacted UNUSED, const char *detail)
{
	fail(arg, detail);
}

static void query(struct whois *w, const char *server)
{
	int port;

	if (!domain_whois_split(server, w->host, &port)) {
		fail(w, "the referral is not a host name");
		return;
	}
	check_trace(w->check, "querying %s for %s by WHOIS", w->host, w->domain);
	connect_start(&w->connect, w->check, w->host, port, on_connected, on_failed, w);
}

void whois_start(struct whois *w, struct check *check, const char *server, const char *domain,
	whois_fn done, void *arg)
{
	w->check = check;
	w->domain = domain;
	w->done = done;
	w->arg = arg;
	w->fd = -1;
	buf_init(&w->response, WHOIS_RESPONSE_MAX_BYTES);
	query(w, server);
}

void whois_stop(struct whois *w)
{
	if (w->check == NULL)
		return;
	disconnect(w);
	connect_stop(&w->connect);
	buf_clear(&w->response);
}
