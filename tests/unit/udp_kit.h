// SPDX-License-Identifier: MIT
/* A server of datagrams in a thread, which a function scripts. It waits for questions, never for
 * time. */
#ifndef TESTS_UNIT_UDP_KIT_H
#define TESTS_UNIT_UDP_KIT_H

#include "tests/unit/check_kit.h"

struct udp_server {
	int fd, port;
	pthread_t thread;
	/* Gets each datagram of N bytes at Q, and answers with udp_say(). */
	void (*answer)(struct udp_server *s, const char *q, size_t n);
	void *arg;
	int questions; /* read after udp_server_stop() */
	struct sockaddr_storage from;
	socklen_t from_bytes;
};

UNUSED static void udp_say(struct udp_server *s, const void *data, size_t n)
{
	sendto(s->fd, data, n, 0, (struct sockaddr *)&s->from, s->from_bytes);
}

static void *udp_server_main(void *arg)
{
	struct udp_server *s = arg;
	for (;;) {
		char q[8192];
		s->from_bytes = sizeof(s->from);
		ssize_t n = recvfrom(
			s->fd, q, sizeof(q), 0, (struct sockaddr *)&s->from, &s->from_bytes);
		if (n == 5 && memcmp(q, "stop!", 5) == 0)
			return NULL;
		if (n == -1)
			continue;
		s->questions++;
		s->answer(s, q, (size_t)n);
	}
}

UNUSED static void udp_server_start(
	struct udp_server *s, void (*answer)(struct udp_server *, const char *, size_t), void *arg)
{
	struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t n = sizeof(a);
	*s = (struct udp_server){.answer = answer, .arg = arg};
	s->fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	assert_int_equal(bind(s->fd, (struct sockaddr *)&a, n), 0);
	assert_int_equal(getsockname(s->fd, (struct sockaddr *)&a, &n), 0);
	s->port = ntohs(a.sin_port);
	assert_int_equal(pthread_create(&s->thread, NULL, udp_server_main, s), 0);
}

UNUSED static void udp_server_stop(struct udp_server *s)
{
	struct sockaddr_in a = {.sin_family = AF_INET,
		.sin_port = htons((uint16_t)s->port),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	sendto(fd, "stop!", 5, 0, (struct sockaddr *)&a, sizeof(a));
	close(fd);
	pthread_join(s->thread, NULL);
	close(s->fd);
}

#endif
