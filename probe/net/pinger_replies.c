// SPDX-License-Identifier: MIT
/*
 * The receiving half of the pinger.
 *
 * Round trips: the time of sending is monotonic, but the kernel's receive timestamp is wall-clock
 * time. So only the timestamp's age is used: it is the difference of two wall-clock readings that
 * are microseconds apart, and is subtracted from the monotonic time of reading. If the clock is set
 * in between, the age is impossible, and the time of reading counts instead.
 *
 * ICMP errors come from the socket's error queue and quote the beginning of the packet, whose
 * cookie says which one it was. Some routers quote only eight bytes. Then only the sequence number
 * is left, which several packets may share, and the one sent to the quoted address is meant.
 */
#include "probe/net/pinger_internal.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <errno.h>
#include <linux/errqueue.h>
#include <string.h>

#define READS        4   /* batches read per turn of the loop, so that other work gets its turn */
#define ERRORS       256 /* errors read per turn of the loop */
#define READ_BYTES   (60 + ICMP_HEADER_BYTES + ICMP_COOKIE_SIZE) /* 60: IPv4 header with options */
#define STAMP_ROOM   CMSG_SPACE(sizeof(struct timespec))
#define CONTROL_ROOM 128 /* room for an error with its address, and for a timestamp */
#define SEQUENCES    65536

/* Buffers for one batch. Those used for each reply are close together in memory, since replies
 * come by the hundred thousand. */
struct in_packet {
	struct iovec iov;
	alignas(struct cmsghdr) char control[STAMP_ROOM];
	union net_address from;
	unsigned char data[READ_BYTES];
};

struct ping_inbox {
	struct mmsghdr message[IN_BATCH];
	struct in_packet packet[IN_BATCH];
};

/* Whether messages on this socket begin with their IPv4 header. */
static bool is_framed(const struct ping_channel *c)
{
	return c->raw && c->family == AF_INET;
}

/* Restores the sizes that the kernel has overwritten, before each call. */
static void reset_message_sizes(struct msghdr *m)
{
	m->msg_namelen = m->msg_name != NULL ? sizeof(union net_address) : 0;
	m->msg_controllen = STAMP_ROOM;
}

struct ping_inbox *pinger_inbox_new(const struct ping_channel *c)
{
	struct ping_inbox *in = mem_alloc(sizeof(*in));
	for (int i = 0; i < IN_BATCH; i++) {
		struct in_packet *p = &in->packet[i];
		p->iov = (struct iovec){.iov_base = p->data, .iov_len = READ_BYTES};
		in->message[i].msg_hdr = (struct msghdr){.msg_name = is_framed(c) ? NULL : &p->from,
			.msg_iov = &p->iov,
			.msg_iovlen = 1,
			.msg_control = p->control};
		reset_message_sizes(&in->message[i].msg_hdr);
	}
	return in;
}

/* ---- matching a message to its packet */

static bool was_sent_to(const struct ping_slot *slot, const struct sockaddr *address)
{
	if (slot->v6)
		return address->sa_family == AF_INET6 &&
		       memcmp(&((const struct sockaddr_in6 *)(const void *)address)->sin6_addr,
			       slot->to, 16) == 0;
	return address->sa_family == AF_INET &&
	       memcmp(&((const struct sockaddr_in *)(const void *)address)->sin_addr, slot->to,
		       4) == 0;
}

/* The slot that ECHO's cookie names, if it still holds the same packet; otherwise NULL. */
static struct ping_slot *slot_of_cookie(const struct ping_channel *c, const struct icmp_echo *echo)
{
	uint32_t number, used;
	memcpy(&number, echo->cookie, 4);
	memcpy(&used, echo->cookie + 4, 4);
	struct ping_slot *slot = pinger_slot(&c->slots, ntohl(number));
	if (slot == NULL || slot->state == SLOT_FREE || slot->used != ntohl(used))
		return NULL;
	return slot;
}

/* A raw socket also receives the packets of other programs. */
static bool has_our_id(const struct ping_channel *c, const struct icmp_echo *echo)
{
	return !c->raw || echo->id == c->id || echo->id == c->former_id;
}

static bool is_ours(
	const struct ping_channel *c, const struct icmp_echo *echo, const struct ping_slot *slot)
{
	uint64_t nonce; /* the part of the cookie that was not needed to find SLOT */
	memcpy(&nonce, echo->cookie + 8, sizeof(nonce));
	return echo->sequence == (slot->number & (SEQUENCES - 1)) && has_our_id(c, echo) &&
	       nonce == slot->nonce;
}

/* Finds the slot of a packet by its sequence number and destination, for errors that quote no
 * cookie. */
static struct ping_slot *waiting_at(
	const struct ping_channel *c, const struct icmp_echo *echo, const struct sockaddr *to)
{
	struct ping_slot *slot;
	if (!has_our_id(c, echo))
		return NULL;
	for (uint32_t n = echo->sequence; (slot = pinger_slot(&c->slots, n)) != NULL;
		n += SEQUENCES)
		if (slot->state == SLOT_WAITING && was_sent_to(slot, to))
			return slot;
	return NULL;
}

/* ---- replies */

static int64_t round_trip_us(struct msghdr *m, const struct clock_pair *at, int64_t sent_at_us)
{
	int64_t longest_us = at->now_us - sent_at_us;
	for (struct cmsghdr *k = CMSG_FIRSTHDR(m); k != NULL; k = CMSG_NXTHDR(m, k)) {
		struct timespec stamp;
		if (k->cmsg_level != SOL_SOCKET || k->cmsg_type != SCM_TIMESTAMPNS)
			continue;
		memcpy(&stamp, CMSG_DATA(k), sizeof(stamp));
		int64_t age_us =
			at->wall_us - ((int64_t)stamp.tv_sec * 1000000 + stamp.tv_nsec / 1000);
		/* The time of sending is exact only to the length of a batch's call, so the
		 * difference can be slightly negative. */
		if (age_us >= 0 && age_us <= longest_us + 1000)
			return age_us < longest_us ? longest_us - age_us : 0;
	}
	return longest_us > 0 ? longest_us : 0;
}

/* Whether the reply comes from the address that SLOT has pinged. */
static bool source_matches(
	const struct ping_slot *slot, const struct icmp_echo *echo, const struct msghdr *m)
{
	return echo->from != NULL ? memcmp(echo->from, slot->to, 4) == 0
				  : was_sent_to(slot, m->msg_name);
}

void pinger_handle_reply(
	struct ping_channel *c, struct msghdr *m, size_t n, const struct clock_pair *at)
{
	struct icmp_echo echo;
	if (icmp_parse(c->family, is_framed(c), m->msg_iov->iov_base, n, &echo) != 0 ||
		!echo.reply || !echo.has_cookie)
		return;
	struct ping_slot *slot = slot_of_cookie(c, &echo);
	if (slot == NULL)
		return;
	struct ping_listener *listener = slot->listener;
	if (!is_ours(c, &echo, slot) || !source_matches(slot, &echo, m)) {
		listener->strays++;
	} else if (slot->state == SLOT_ANSWERED) {
		listener->duplicates++;
	} else if (slot->state == SLOT_WAITING) {
		slot->state = SLOT_ANSWERED;
		listener->reply(listener->arg, slot->index, round_trip_us(m, at, slot->sent_at_us),
			at->now_us);
	}
}

/* Reads one batch. Returns the number of replies, 0 when there was none, or -1 when an error has to
 * be read first. */
static int read_replies(struct ping_channel *c, int fd)
{
	struct ping_inbox *in = c->inbox;
	int n = recvmmsg(fd, in->message, IN_BATCH, MSG_DONTWAIT, NULL);
	if (n == -1)
		return errno == EAGAIN || errno == EBADF || errno == ENOTSOCK || errno == EINVAL
			       ? 0
			       : -1;
	struct clock_pair at = clock_read_both();
	for (int i = 0; i < n; i++) {
		struct msghdr *m = &in->message[i].msg_hdr;
		pinger_handle_reply(c, m, in->message[i].msg_len, &at);
		reset_message_sizes(m);
	}
	return n;
}

/* ---- errors */

/* Finds the first extended error in the message M. Writes the address of its sender to OFFENDER. */
static bool error_of(
	struct msghdr *m, struct sock_extended_err *out, struct sockaddr_storage *offender)
{
	memset(offender, 0, sizeof(*offender));
	for (struct cmsghdr *k = CMSG_FIRSTHDR(m); k != NULL; k = CMSG_NXTHDR(m, k)) {
		bool v4 = k->cmsg_level == IPPROTO_IP && k->cmsg_type == IP_RECVERR;
		if (!v4 && !(k->cmsg_level == IPPROTO_IPV6 && k->cmsg_type == IPV6_RECVERR))
			continue;
		size_t n = k->cmsg_len - CMSG_LEN(sizeof(*out));
		memcpy(out, CMSG_DATA(k), sizeof(*out));
		memcpy(offender, CMSG_DATA(k) + sizeof(*out),
			n < sizeof(*offender) ? n : sizeof(*offender));
		return true;
	}
	return false;
}

void pinger_handle_error(struct ping_channel *c, struct msghdr *m, size_t n)
{
	struct icmp_echo echo;
	struct sock_extended_err error;
	struct sockaddr_storage offender;
	if (!error_of(m, &error, &offender))
		return;
	if (error.ee_origin == SO_EE_ORIGIN_LOCAL && error.ee_errno == EMSGSIZE)
		c->local_mtu = error.ee_info;
	if (error.ee_origin != SO_EE_ORIGIN_ICMP && error.ee_origin != SO_EE_ORIGIN_ICMP6)
		return;
	struct ping_error failure = {
		.reason = net_icmp_reason(c->family, error.ee_type, error.ee_code),
		.by = (struct sockaddr *)&offender};
	if (failure.reason == REASON_OK ||
		icmp_parse(c->family, false, m->msg_iov->iov_base, n, &echo) != 0 || echo.reply)
		return;
	if (failure.reason == REASON_L3_FRAGMENTATION_NEEDED)
		failure.mtu = error.ee_info;
	struct ping_slot *slot =
		echo.has_cookie ? slot_of_cookie(c, &echo) : waiting_at(c, &echo, m->msg_name);
	if (slot == NULL || slot->state != SLOT_WAITING)
		return;
	if ((echo.has_cookie && !is_ours(c, &echo, slot)) || !was_sent_to(slot, m->msg_name))
		slot->listener->strays++;
	else
		pinger_fail(slot, &failure);
}

void pinger_read_errors(struct ping_channel *c, int fd)
{
	for (int left = ERRORS; left > 0; left--) {
		/* Has room for an IPv4 address, too. */
		struct sockaddr_in6 from = {.sin6_family = AF_UNSPEC};
		unsigned char data[READ_BYTES];
		union {
			struct cmsghdr align;
			char bytes[CONTROL_ROOM];
		} control;
		struct iovec iov = {.iov_base = data, .iov_len = sizeof(data)};
		struct msghdr m = {.msg_name = &from,
			.msg_namelen = sizeof(from),
			.msg_iov = &iov,
			.msg_iovlen = 1,
			.msg_control = control.bytes,
			.msg_controllen = sizeof(control)};
		ssize_t n = recvmsg(fd, &m, MSG_DONTWAIT | MSG_ERRQUEUE);
		if (n == -1)
			return;
		pinger_handle_error(c, &m, (size_t)n);
	}
}

/* The socket is also readable when it has errors. They are read when there is no reply, or
 * when an error has to be read before the next reply. */
void pinger_read(void *arg, int fd, int what UNUSED)
{
	struct ping_channel *c = arg;
	for (int left = READS; left > 0; left--) {
		int n = read_replies(c, fd);
		if (n <= 0)
			pinger_read_errors(c, fd);
		if (n >= 0 && n < IN_BATCH)
			return;
	}
}
