// SPDX-License-Identifier: MIT
/*
 * A coordinator with a door on loopback, on the memory store, and clients of it in the same thread:
 * sockets that do not block, TLS by OpenSSL, the loop turned in between. Every wait is for a
 * condition, on virtual time.
 */
#ifndef QUORATE_TESTS_DOOR_WORLD_H
#define QUORATE_TESTS_DOOR_WORLD_H

#include "proto/base/rand.h"
#include "proto/pin.h"
#include "proto/link/preface.h"
#include "tests/unit/world_kit.h"
#include "tests/unit/virtual_time.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* Virtual time that a condition may take: less than any deadline of the door. */
#define WAIT_MAX_MS 999

/* ---- the world */

#define world_wait(w, condition) (test_advance_until((w)->c.loop, condition) <= WAIT_MAX_MS)

static inline void world_settle(struct world *w)
{
	assert_true(world_wait(w, w->done));
	w->done = false;
}

static inline struct door_counts world_counts(const struct world *w)
{
	struct door_counts counts;

	door_counts(w->c.door, &counts);
	return counts;
}

static inline int64_t world_ended(const struct world *w, enum door_end why)
{
	return world_counts(w).ended[why];
}

/* ---- a client */

struct client {
	struct world *w;
	int fd;
	SSL_CTX *context;
	SSL *ssl;            /* NULL: plain bytes */
	const char *name;    /* of the server that it asks for (SNI); NULL: none */
	bool closed, failed; /* by the door; the handshake */
	char in[8192];
	size_t size;
};

/* FROM: the last number of its address, 127.0.0.FROM. */
static inline void client_open(struct client *c, struct world *w, int from)
{
	struct sockaddr_in mine = {.sin_family = AF_INET,
				   .sin_addr.s_addr = htonl(0x7f000000 | (uint32_t)from)},
			   theirs = {.sin_family = AF_INET,
				   .sin_port = htons((uint16_t)door_port(w->c.door)),
				   .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};

	memset(c, 0, sizeof(*c));
	c->w = w;
	c->fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	ensure(c->fd != -1 && bind(c->fd, (struct sockaddr *)&mine, sizeof(mine)) == 0);
	/* Bytes that the kernel delays would look like silence in virtual time. */
	ensure(setsockopt(c->fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)) == 0);
	ensure(connect(c->fd, (struct sockaddr *)&theirs, sizeof(theirs)) == 0 ||
		errno == EINPROGRESS);
}

static inline void client_close(struct client *c)
{
	SSL_free(c->ssl);
	SSL_CTX_free(c->context);
	close(c->fd);
}

static inline int client_receive(struct client *c, char *to, size_t room)
{
	int n, error;

	if (!c->ssl)
		return (int)recv(c->fd, to, room, 0);
	n = SSL_read(c->ssl, to, (int)room);
	error = SSL_get_error(c->ssl, n);
	ERR_clear_error();
	if (n > 0)
		return n;
	errno = EAGAIN;
	return error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE ? -1 : 0;
}

static inline void client_turn(struct client *c)
{
	int n;

	test_turn(c->w->c.loop);
	while (!c->closed && !c->failed && c->size < sizeof(c->in) - 1) {
		n = client_receive(c, c->in + c->size, sizeof(c->in) - 1 - c->size);
		if (n == 0 || (n == -1 && errno != EAGAIN && errno != ENOTCONN))
			c->closed = true;
		if (n <= 0)
			return;
		c->size += (size_t)n;
		c->in[c->size] = '\0';
	}
}

#define client_wait(c, condition) world_wait((c)->w, (client_turn(c), (condition)))

/* Continues the handshake. Returns whether it has ended. */
static inline bool client_handshake(struct client *c)
{
	int rc = SSL_connect(c->ssl), error = SSL_get_error(c->ssl, rc);

	ERR_clear_error();
	c->failed = rc != 1;
	return error != SSL_ERROR_WANT_READ && error != SSL_ERROR_WANT_WRITE &&
	       !(error == SSL_ERROR_SYSCALL && errno == ENOTCONN);
}

/* ALPN: "\x09quorate/1", NULL for none; VERSION: the newest that it speaks. */
static inline void client_tls(struct client *c, const char *alpn, int version)
{
	c->context = SSL_CTX_new(TLS_client_method());
	SSL_CTX_set_max_proto_version(c->context, version);
	c->ssl = SSL_new(c->context);
	if (c->name)
		SSL_set_tlsext_host_name(c->ssl, (char *)(uintptr_t)c->name);
	if (alpn)
		SSL_set_alpn_protos(c->ssl, (const unsigned char *)alpn, (unsigned)strlen(alpn));
	SSL_set_fd(c->ssl, c->fd);
	assert_true(world_wait(c->w, client_handshake(c)));
}

#define LINK_ALPN "\x09" PREFACE_ALPN

static inline void client_send(struct client *c, const void *bytes, size_t size)
{
	const char *at = bytes;
	int64_t until_ms = clock_now_ms() + WAIT_MAX_MS;

	while (size > 0 && clock_now_ms() < until_ms) {
		int n = c->ssl ? SSL_write(c->ssl, at, (int)size)
			       : (int)send(c->fd, at, size, MSG_NOSIGNAL);
		if (n > 0) {
			at += n;
			size -= (size_t)n;
		} else {
			ERR_clear_error();
			test_advance(c->w->c.loop, 1);
			client_turn(c);
			if (c->closed)
				return;
		}
	}
}

static inline void client_preface(
	struct client *c, int stream, const char *probe, const char *token, int version)
{
	char line[PREFACE_MAX_BYTES + 1];
	struct preface p = {.version = version,
		.stream = stream,
		.probe = mem_strdup(probe),
		.token = mem_strdup(token)};
	int size = preface_encode(&p, line, sizeof(line));

	ensure(size > 0);
	client_send(c, line, (size_t)size);
	preface_clear(&p);
}

/* A whole link of tokyo-1, up to "accepted". */
static inline void client_link(struct client *c, struct world *w, enum link_stream stream)
{
	client_open(c, w, 1);
	client_tls(c, LINK_ALPN, 0);
	assert_false(c->failed);
	client_preface(c, stream, "tokyo-1", w->token, PREFACE_VERSION);
	assert_true(client_wait(c, strchr(c->in, '\n') || c->closed));
	assert_string_equal(c->in, "{\"type\":\"accepted\"}\n");
	c->size = 0;
	c->in[0] = '\0';
}

#endif
