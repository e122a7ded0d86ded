// SPDX-License-Identifier: MIT
#include "probe/browser/relay.h"

#include "probe/browser/socks.h"
#include "proto/base/mem.h"
#include "proto/browser/message.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <unistd.h>
#include <utlist.h>

/* open at a time; two descriptors each stay below the usual limit of 1024 */
#define TUNNELS_MAX  400
#define BUFFER_BYTES 32768

/* One socket of a tunnel, and what was read from it and is not yet written to the other one. */
struct side {
	int fd; /* -1: none yet */
	struct loop_fd watch;
	bool has_ended;
	size_t begin, end;
	unsigned char bytes[BUFFER_BYTES];
};

enum tunnel_state { TUNNEL_GREETING, TUNNEL_REQUEST, TUNNEL_CONNECTING, TUNNEL_OPEN };

struct tunnel {
	struct relay *relay;
	int64_t id;
	enum tunnel_state state;
	struct side browser, server;
	struct tunnel *prev, *next;
};

struct relay {
	struct loop *loop;
	int probe_fd, fd, port;
	struct loop_fd watch;
	struct tunnel *tunnels;
	int n_tunnels;
	int64_t last_id;
};

static void on_ready(void *arg, int fd, int what);

static void open_side(struct tunnel *t, struct side *side, int fd)
{
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
	side->fd = fd;
	loop_fd_init(&side->watch, t->relay->loop, fd, on_ready, t);
}

static void close_side(struct side *side)
{
	if (side->fd == -1)
		return;
	loop_fd_clear(&side->watch);
	close(side->fd);
}

static void tunnel_free(struct tunnel *t)
{
	close_side(&t->browser);
	close_side(&t->server);
	DL_DELETE(t->relay->tunnels, t);
	t->relay->n_tunnels--;
	free(t);
}

/* ---- the handshake */

/* The socket's buffer is empty during the handshake, so a reply always fits. */
static bool reply(struct tunnel *t, const char *bytes, size_t size_bytes)
{
	return send(t->browser.fd, bytes, size_bytes, MSG_NOSIGNAL) == (ssize_t)size_bytes;
}

static bool request_connection(struct tunnel *t, char *host, int port)
{
	struct browser_message m = {.type = BROWSER_CONNECT, .connect = {t->id, host, port}};
	t->state = TUNNEL_CONNECTING;
	loop_fd_set(&t->browser.watch, 0);
	return browser_message_send(t->relay->probe_fd, &m, -1) == 0;
}

/* Returns whether the tunnel goes on. A client waits for each reply, so nothing may follow its
 * messages. */
static bool continue_handshake(struct tunnel *t)
{
	struct side *s = &t->browser;
	char host[SOCKS_HOST_SIZE];
	int port = 0;
	ssize_t n = read(s->fd, s->bytes + s->end, sizeof(s->bytes) - s->end);
	if (n <= 0)
		return n == -1 && errno == EAGAIN;
	s->end += (size_t)n;
	int length = t->state == TUNNEL_GREETING
			     ? socks_parse_greeting(s->bytes, s->end)
			     : socks_parse_request(s->bytes, s->end, host, &port);
	if (length != (int)s->end)
		return length == 0;
	s->end = 0;
	if (t->state == TUNNEL_REQUEST)
		return request_connection(t, host, port);
	t->state = TUNNEL_REQUEST;
	return reply(t, SOCKS_WELCOME, sizeof(SOCKS_WELCOME) - 1);
}

/* ---- copying */

static bool is_empty(const struct side *side)
{
	return side->begin == side->end;
}

/* Returns false if TO has failed. A failure of FROM counts as its end, so that the bytes before it
 * arrive. */
static bool copy(struct side *from, struct side *to)
{
	if (is_empty(from) && !from->has_ended) {
		ssize_t n = recv(from->fd, from->bytes, sizeof(from->bytes), MSG_DONTWAIT);
		from->begin = 0;
		from->end = n > 0 ? (size_t)n : 0;
		from->has_ended = n == 0 || (n == -1 && errno != EAGAIN);
		if (from->has_ended)
			shutdown(to->fd, SHUT_WR);
	}
	if (is_empty(from))
		return true;
	ssize_t n = send(to->fd, from->bytes + from->begin, from->end - from->begin,
		MSG_DONTWAIT | MSG_NOSIGNAL);
	from->begin += n > 0 ? (size_t)n : 0;
	return n != -1 || errno == EAGAIN;
}

static void watch_side(struct side *side, const struct side *other)
{
	loop_fd_set(&side->watch, (is_empty(side) && !side->has_ended ? WATCH_READ : 0) |
					  (is_empty(other) ? 0 : WATCH_WRITE));
}

static bool copy_both(struct tunnel *t)
{
	if (!copy(&t->server, &t->browser) || !copy(&t->browser, &t->server))
		return false;
	watch_side(&t->browser, &t->server);
	watch_side(&t->server, &t->browser);
	return !t->browser.has_ended; /* a browser that closes wants no more */
}

static void on_ready(void *arg, int fd UNUSED, int what UNUSED)
{
	struct tunnel *t = arg;
	if (!(t->state == TUNNEL_OPEN ? copy_both(t) : continue_handshake(t)))
		tunnel_free(t);
}

void relay_connected(struct relay *relay, int64_t id, int take_fd)
{
	struct tunnel *t;
	DL_SEARCH_SCALAR(relay->tunnels, t, id, id);
	if (t == NULL || t->state != TUNNEL_CONNECTING) {
		if (take_fd != -1)
			close(take_fd);
		return;
	}
	if (take_fd == -1) {
		reply(t, SOCKS_REFUSED, sizeof(SOCKS_REFUSED) - 1);
		tunnel_free(t);
		return;
	}
	open_side(t, &t->server, take_fd);
	t->state = TUNNEL_OPEN;
	if (!reply(t, SOCKS_CONNECTED, sizeof(SOCKS_CONNECTED) - 1) || !copy_both(t))
		tunnel_free(t);
}

/* ---- the server */

static void on_client(void *arg, int fd, int what UNUSED)
{
	struct relay *relay = arg;
	int client = accept4(fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
	if (client == -1)
		return;
	if (relay->n_tunnels == TUNNELS_MAX) {
		close(client);
		return;
	}
	struct tunnel *t = mem_alloc(sizeof(*t));
	t->relay = relay;
	t->id = ++relay->last_id;
	t->server.fd = -1;
	open_side(t, &t->browser, client);
	loop_fd_set(&t->browser.watch, WATCH_READ);
	DL_APPEND(relay->tunnels, t);
	relay->n_tunnels++;
}

struct relay *relay_new(struct loop *loop, int probe_fd)
{
	struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t length = sizeof(at);
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd == -1)
		return NULL;
	if (bind(fd, (struct sockaddr *)&at, length) == -1 || listen(fd, TUNNELS_MAX) == -1 ||
		getsockname(fd, (struct sockaddr *)&at, &length) == -1) {
		close(fd);
		return NULL;
	}
	struct relay *relay = mem_alloc(sizeof(*relay));
	*relay = (struct relay){
		.loop = loop, .probe_fd = probe_fd, .fd = fd, .port = ntohs(at.sin_port)};
	loop_fd_init(&relay->watch, loop, fd, on_client, relay);
	loop_fd_set(&relay->watch, WATCH_READ);
	return relay;
}

void relay_free(struct relay *relay)
{
	struct tunnel *t, *next;
	if (relay == NULL)
		return;
	DL_FOREACH_SAFE (relay->tunnels, t, next) {
		tunnel_free(t);
	}
	loop_fd_clear(&relay->watch);
	close(relay->fd);
	free(relay);
}

int relay_port(const struct relay *relay)
{
	return relay->port;
}
