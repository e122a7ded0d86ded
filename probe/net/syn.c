// SPDX-License-Identifier: MIT
#include "probe/net/syn.h"

#include <errno.h>
#include <unistd.h>

/* The kernel retransmits a SYN after a second, which would falsify the round-trip time. */
#define LIFETIME_MS 900

static void abandon(void *arg)
{
	struct syn *s = arg;
	if (s->fd == -1)
		return;
	timer_stop(&s->expiry);
	watch_once_stop(&s->watch);
	close(s->fd);
	s->fd = -1;
}

static enum reason handshake_reason(int fd)
{
	int error = 0;
	socklen_t n = sizeof(error);
	if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &n) == -1)
		error = errno;
	/* ECONNRESET follows an accepted SYN. A reset in its place is ECONNREFUSED. */
	return error == 0 || error == ECONNRESET ? REASON_OK : net_reason(error, NULL);
}

static void read_response(void *arg, int fd, int what UNUSED)
{
	struct syn *s = arg;
	char by[NET_ADDRESS_SIZE];
	enum reason reason;
	bool is_icmp = net_read_icmp_error(fd, &reason, by);
	if (!is_icmp)
		reason = handshake_reason(fd);
	abandon(s);
	s->responded(s->arg, reason, is_icmp ? by : NULL);
}

static int set_ttl(int fd, int family, int ttl)
{
	return family == AF_INET6
		       ? setsockopt(fd, IPPROTO_IPV6, IPV6_UNICAST_HOPS, &ttl, sizeof(ttl))
		       : setsockopt(fd, IPPROTO_IP, IP_TTL, &ttl, sizeof(ttl));
}

static enum reason start_handshake(int fd, const struct sockaddr *to, const char *source, int ttl)
{
	net_want_icmp_errors(fd, to->sa_family);
	net_stay_half_open(fd);
	if (set_ttl(fd, to->sa_family, ttl) == -1)
		return REASON_INTERNAL_ERROR;
	if (net_bind_source(fd, source) == -1)
		return REASON_INTERNAL_SOURCE;
	if (connect(fd, to, net_length(to)) == -1 && errno != EINPROGRESS)
		return net_reason(errno, to);
	return REASON_OK;
}

enum reason syn_send(struct syn *s, const struct sockaddr *to, const char *source, int ttl)
{
	abandon(s);
	int fd = socket(to->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd == -1)
		return net_reason(errno, to);
	enum reason reason = start_handshake(fd, to, source, ttl);
	if (reason != REASON_OK) {
		close(fd);
		return reason;
	}
	s->fd = fd;
	watch_once_start(&s->watch, s->loop, fd, WATCH_WRITE, read_response, s);
	timer_set(&s->expiry, LIFETIME_MS);
	return REASON_OK;
}

void syn_init(struct syn *s, struct loop *loop,
	void (*responded)(void *arg, enum reason reason, const char *by), void *arg)
{
	*s = (struct syn){.responded = responded, .arg = arg, .loop = loop, .fd = -1};
	timer_init(&s->expiry, loop, abandon, s);
}

void syn_clear(struct syn *s)
{
	abandon(s);
	timer_clear(&s->expiry);
}
