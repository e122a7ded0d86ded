// SPDX-License-Identifier: MIT
#include "proto/link/thin_stream.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#ifndef TCP_RTO_MAX_MS /* the headers of Debian 12 do not have it */
#define TCP_RTO_MAX_MS 44
#endif
/* The smallest maximum retransmission timeout that the kernel accepts. After a few losses, its own
 * estimate is often far too high. */
#define PAUSE_MAX_MS 1000

void thin_stream_begin(int fd)
{
	const int on = 1, pause_ms = PAUSE_MAX_MS;

	(void)setsockopt(fd, IPPROTO_TCP, TCP_THIN_LINEAR_TIMEOUTS, &on, sizeof(on));
	(void)setsockopt(fd, IPPROTO_TCP, TCP_RTO_MAX_MS, &pause_ms, sizeof(pause_ms));
}

/*
 * The kernel ignores the option as long as a connection is in its first slow start. BBR, the
 * default of many hosts, never leaves that. Reno does, and every kernel lets every program use it.
 */
void thin_stream_set(int fd)
{
	static const char reno[] = "reno";

	(void)setsockopt(fd, IPPROTO_TCP, TCP_CONGESTION, reno, sizeof(reno) - 1);
}
