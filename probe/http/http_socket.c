// SPDX-License-Identifier: MIT
/*
 * The socket of a transfer. libcurl opens none itself: it gets the one that the connector has connected. So it cannot
 * bypass the address policy, and all received bytes can be counted.
 */
#include "probe/http/http_hop.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/curl_loop.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

/* In one turn of the loop. libcurl delivers every chunk by itself, and would deliver 30,000 chunks of one
 * byte before other checks have a turn. Ordinary bodies have a hundred pieces in a turn. */
#define PIECES_MAX 2000

/* libcurl 7.88 does not notice the end of an answer by HTTP/2 that comes before the request's body is
 * sent, and may stop with the rest of a body in its own buffer. So it has to look at the transfer again. */
#define LOOK_EVERY_US 50000

/* Opens another socket for the address that won, and for no other. libcurl connects it. This happens when the server
 * closes the connection between the two requests of a digest login. */
static int open_again(struct http_hop *hop, const struct sockaddr *to)
{
	const struct sockaddr *won = hop->connector.to;
	if (!net_same_host(to, won) || net_port(to) != net_port(won) ||
		!connector_permits(&hop->connector, to))
		return -1;
	int fd = socket(to->sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd != -1 && net_bind_source(fd, hop->check->monitor->request->source) == 0)
		return fd;
	hop->socket_errno = errno;
	if (fd != -1)
		close(fd);
	return -1;
}

static curl_socket_t open_socket(
	void *arg, curlsocktype purpose UNUSED, struct curl_sockaddr *address)
{
	struct http_hop *hop = arg;
	hop->fd_is_connected = hop->offers_fd;
	if (hop->offers_fd) {
		hop->offers_fd = false;
		hop->opened_at_us = clock_now_us();
		hop->check->lost_us += hop->opened_at_us - hop->transfer_at_us;
	} else if (hop->opened_at_us != 0) {
		hop->fd = open_again(hop, &address->addr);
	} else {
		hop->wants_fd = true;
		return CURL_SOCKET_BAD;
	}
	return hop->fd == -1 ? CURL_SOCKET_BAD : hop->fd;
}

/* libcurl 7.88 calls connect() nevertheless (its issue 10626). Linux lets that call succeed, because it is the first one
 * after a non-blocking connect() has completed. So nothing else may call connect() on the socket again. */
static int prepare_socket(void *arg, curl_socket_t fd UNUSED, curlsocktype purpose UNUSED)
{
	const struct http_hop *hop = arg;
	return hop->fd_is_connected ? CURL_SOCKOPT_ALREADY_CONNECTED : CURL_SOCKOPT_OK;
}

static bool speaks_http2(const struct http_hop *hop)
{
	long version = 0;
	curl_easy_getinfo(hop->easy, CURLINFO_HTTP_VERSION, &version);
	return version == CURL_HTTP_VERSION_2_0;
}

/* Ends a pause of the transfer, which makes libcurl look at it at once. This is only possible outside of
 * its callbacks. A transfer by HTTP/2 may have no pause, so one has to begin first.
 * Undocumented: that a pause and its end have this effect at any stage. Test: grpc in tests/e2e. */
static void go_on(void *arg)
{
	struct http_hop *hop = arg;
	if (hop->easy == NULL)
		return;
	bool http2 = hop->request.http_version == HTTP_2 || speaks_http2(hop);
	hop->pieces = 0;
	if (http2)
		(void)curl_easy_pause(hop->easy, CURLPAUSE_SEND);
	(void)curl_easy_pause(hop->easy, CURLPAUSE_CONT);
	if (!hop->headers_ended && hop->header_looks > 0) {
		hop->header_looks--;
		http_socket_go_on(hop, 0);
	} else if (http2) {
		http_socket_go_on(hop, LOOK_EVERY_US);
	}
}

/* libcurl 7.88 delivers one buffer of the headers that it has received, and then waits for the socket, which may have
 * nothing more. The immediate looks are limited, because a newer libcurl may really be waiting for the server. */
void http_socket_await_headers(struct http_hop *hop)
{
	hop->header_looks = HTTP_HEADER_BYTES_MAX / HTTP_READ_BYTES + 1;
	http_socket_go_on(hop, 0);
}

void http_socket_go_on(struct http_hop *hop, int64_t delay_us)
{
	if (hop->go_on.loop == NULL)
		timer_init(&hop->go_on, hop->check->loop, go_on, hop);
	timer_set_us(&hop->go_on, delay_us);
}

int64_t http_socket_arrival_us(const struct http_hop *hop)
{
	int64_t at_us =
		hop->https ? hop->guard.came_at_us
			   : curl_loop_arrival_us(engine_curl(hop->check->engine), hop->guard.fd);
	return hop->asked_at_us != 0 && at_us >= hop->asked_at_us ? at_us : 0;
}

bool http_socket_must_rest(struct http_hop *hop)
{
	uint32_t turn = (uint32_t)*curl_loop_turn(engine_curl(hop->check->engine));
	if (hop->pieces_turn != turn) {
		hop->pieces_turn = turn;
		hop->pieces = 0;
	}
	if (hop->pieces == 0 && speaks_http2(hop))
		http_socket_go_on(hop, 0);
	if (++hop->pieces <= PIECES_MAX)
		return false;
	http_socket_go_on(hop, 0);
	return true;
}

/* A connection of a journey outlives its hop, but the next hop has the same address in memory. */
static int close_socket(void *arg, curl_socket_t fd)
{
	struct http_hop *hop = arg;
	if (hop->fd == fd)
		hop->fd = -1;
	return close(fd);
}

void http_socket_adopt(struct http_hop *hop, int fd)
{
	hop->fd = fd;
	hop->received_before = net_bytes_read(fd);
}

long long http_socket_received(const struct http_hop *hop)
{
	return net_bytes_read(hop->fd) - hop->received_before;
}

void http_socket_set(CURL *easy)
{
	curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, open_socket);
	curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, prepare_socket);
	curl_easy_setopt(easy, CURLOPT_CLOSESOCKETFUNCTION, close_socket);
}

void http_socket_attach(struct http_hop *hop)
{
	curl_easy_setopt(hop->easy, CURLOPT_OPENSOCKETDATA, hop);
	curl_easy_setopt(hop->easy, CURLOPT_SOCKOPTDATA, hop);
	curl_easy_setopt(hop->easy, CURLOPT_CLOSESOCKETDATA, hop);
}

void http_socket_clear(struct http_hop *hop)
{
	timer_clear(&hop->go_on);
	if (hop->offers_fd)
		close(hop->fd);
	hop->offers_fd = false;
}
