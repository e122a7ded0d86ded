// SPDX-License-Identifier: MIT
/*
 * With each read, TCP reports the time of the last packet that was touched. A read that neither
 * consumes bytes (MSG_PEEK) nor copies them (MSG_TRUNC) touches all waiting ones. The time is that
 * of the wall clock. Therefore only its difference to the present wall-clock time is used.
 *
 * That packet is the last one of the stream, not the last one to arrive. If an earlier one was lost
 * or overtaken, nothing could be read until the gap was filled. TCP also notes when it last got
 * readable data, though only in ticks of the kernel, and this limits the age of the bytes.
 */
#include "proto/base/arrival.h"

#include "proto/base/clock.h"
#include "quorate/limits.h"

#include <linux/sockios.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <time.h>

#define TICK_MAX_US 10000 /* with CONFIG_HZ=100 */
/* Nearly all bytes are younger than this. Their timestamp is used without a further system call. */
#define TRUSTED_AGE_US 2000

static int enable_timestamps(int fd)
{
	const int on = 1;
	return setsockopt(fd, SOL_SOCKET, SO_TIMESTAMPNS, &on, sizeof(on));
}

/* The kernel notes the time of packets while at least one socket of the machine asks for it.
 * Switching that on and off is expensive, since the kernel modifies its own code. So an unused
 * socket keeps it on, and the sockets of checks ask as late as possible. */
static void keep_timestamps_enabled(void)
{
	static int keeper = -1;
	if (keeper != -1)
		return;
	keeper = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (keeper != -1)
		(void)enable_timestamps(keeper);
}

int64_t arrival_instant_us(int64_t now_us, int64_t wall_us, int64_t stamp_us)
{
	int64_t age_us = wall_us - stamp_us;
	return age_us >= 0 && age_us <= (int64_t)TIMEOUT_MAX_MS * 1000 ? now_us - age_us : 0;
}

/*
 * Returns AT_US, or a later instant if the bytes of FD may not have been readable since then. Linux
 * counts packets that are out of order since 5.4. Before that, a gap of two ticks can go unnoticed.
 */
static int64_t readable_since_us(int fd, int64_t at_us, int64_t now_us)
{
	struct tcp_info info = {0};
	socklen_t n = sizeof(info);
	if (at_us == 0 || now_us - at_us <= TRUSTED_AGE_US)
		return at_us;
	if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &n) == -1)
		return 0;
	int64_t noted_at_us = now_us - (int64_t)info.tcpi_last_data_recv * 1000;
	if (info.tcpi_rcv_ooopack == 0 && at_us >= noted_at_us - TICK_MAX_US)
		return at_us;
	return noted_at_us + TICK_MAX_US < now_us ? noted_at_us + TICK_MAX_US : now_us;
}

static int64_t read_stamp_us(int fd, struct msghdr *m)
{
	struct timespec stamp;
	struct cmsghdr *c = CMSG_FIRSTHDR(m);
	if (c == NULL || c->cmsg_level != SOL_SOCKET || c->cmsg_type != SCM_TIMESTAMPNS)
		return 0;
	memcpy(&stamp, CMSG_DATA(c), sizeof(stamp));
	struct clock_pair at = clock_read_both();
	int64_t at_us = arrival_instant_us(
		at.now_us, at.wall_us, (int64_t)stamp.tv_sec * 1000000 + stamp.tv_nsec / 1000);
	return readable_since_us(fd, at_us, at.now_us);
}

int64_t arrival_newest_us(int fd, size_t *bytes)
{
	union {
		struct cmsghdr align;
		char bytes[CMSG_SPACE(sizeof(struct timespec))];
	} control;
	struct iovec nowhere = {0};
	struct msghdr m = {.msg_iov = &nowhere,
		.msg_iovlen = 1,
		.msg_control = control.bytes,
		.msg_controllen = sizeof(control.bytes)};
	int waiting = 0;
	keep_timestamps_enabled();
	/* If no bytes are waiting, reading would consume an error, such as a reset, from the
	 * connection. */
	if (ioctl(fd, SIOCINQ, &waiting) == -1 || waiting <= 0)
		return 0;
	*bytes = nowhere.iov_len = (size_t)waiting;
	if (enable_timestamps(fd) == -1 ||
		recvmsg(fd, &m, MSG_PEEK | MSG_TRUNC | MSG_DONTWAIT) <= 0)
		return 0;
	return read_stamp_us(fd, &m);
}
