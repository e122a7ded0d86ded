// SPDX-License-Identifier: MIT
/* Structs and functions that pinger.c (sending) and pinger_replies.c (receiving) share. */
#ifndef QUORATE_PROBE_PINGER_INTERNAL_H
#define QUORATE_PROBE_PINGER_INTERNAL_H

#include "probe/net/pinger.h"
#include "proto/base/clock.h"

#include <netinet/in.h>
#include <stdint.h>

#define ICMP_HEADER_BYTES 8
#define OUT_BATCH         128 /* packets sent with one system call */
#define IN_BATCH          64  /* replies read with one system call */
/* Bytes of a packet that are stored in the batch: all of a usual one. */
#define HEAD_BYTES 64

enum slot_state : uint8_t {
	SLOT_FREE,
	SLOT_QUEUED,  /* the packet is in the batch */
	SLOT_WAITING, /* the packet was sent, and waits for its reply */
	/* The reply has come; the slot is kept until the check ends, to count repeated replies. */
	SLOT_ANSWERED,
};

/* The state of one packet. Slots never move, since the table grows by blocks. A slot fits into one
 * line of the processor's cache, because it is used again only after a thousand others. */
struct ping_slot {
	alignas(64) struct ping_listener *listener;
	/* Next packet of the same listener; or next free slot, the one that has been free for
	 * longest first. */
	struct ping_slot *next;
	int64_t sent_at_us;
	uint64_t nonce;
	uint32_t number, used; /* its index in the table, and how often it was used */
	uint16_t index;        /* the index that the listener gave it */
	enum slot_state state;
	bool v6;
	unsigned char to[16]; /* address that it was sent to */
};

#define BLOCK_SLOTS 1024
#define BLOCKS_MAX  1024 /* 1,048,576 packets */

struct ping_slots {
	struct ping_slot *block[BLOCKS_MAX]; /* owned */
	uint32_t n;                          /* number of slots in all blocks */
	struct ping_slot *free, *last_free;
};

/* One packet that waits to be sent. */
struct out_packet {
	struct ping_slot *slot; /* NULL: the check has ended before it was sent */
	int size;               /* length of the whole ICMP message */
	int discover;           /* setting of path MTU discovery that it needs; -1: any */
	size_t control_bytes;
	unsigned char head[HEAD_BYTES];
	union net_address to;
	union {
		struct cmsghdr align;
		char bytes[80];
	} control; /* TTL and source */
};

struct ping_channel {
	bool is_denied; /* the first attempt to open the socket lacked the permission */
	/* One watches `fd`. The other one is zeroed, or has the socket that pinger_renew() has
	 * replaced. */
	struct loop_fd watch[2];
	struct timer flush;
	int family, fd; /* fd is -1 where pings are not allowed */
	bool raw;
	/* Of a raw socket; for others the kernel chooses one for each socket. */
	unsigned id, former_id;
	int64_t renewable_at_ms; /* no packet with the former identifier is awaited after this */
	int discover;            /* the socket's present setting of path MTU discovery */
	struct ping_slots slots;
	struct out_packet out[OUT_BATCH];
	unsigned n_out;
	struct ping_inbox *inbox; /* owned */
	/* The MTU of this machine's last error about a packet that was too large. */
	int64_t local_mtu;
	uint32_t drops;      /* number of dropped replies when the socket was last queried */
	int64_t drops_at_us; /* the last instant at which that number had risen */
	unsigned char random[2048];
	size_t random_left;
};

struct pinger {
	struct ping_channel v4, v6;
};

/* The cookie of a packet as it is sent: the slot's index, its number of uses, and the random bits.
 */
struct ping_cookie {
	uint32_t number, used;
	uint64_t nonce;
};
static_assert(sizeof(struct ping_cookie) == ICMP_COOKIE_SIZE, "no holes");
struct ping_cookie pinger_cookie(const struct ping_slot *slot);
/* NULL: there is no such slot. */
struct ping_slot *pinger_slot(const struct ping_slots *slots, uint32_t number);
void pinger_fail(struct ping_slot *slot, const struct ping_error *error);

/* The caller frees it with free(). */
struct ping_inbox *pinger_inbox_new(const struct ping_channel *channel);
/* Reads the replies and errors of FD, a socket of the channel. Callbacks may send new packets. */
void pinger_read(void *channel, int fd, int what);
void pinger_read_errors(struct ping_channel *channel, int fd);
/* Handles one reply, or one entry of the error queue, of N bytes, read at the instant AT. The bytes
 * come from the network; the fuzzer calls this, too. */
void pinger_handle_reply(
	struct ping_channel *channel, struct msghdr *m, size_t n, const struct clock_pair *at);
void pinger_handle_error(struct ping_channel *channel, struct msghdr *m, size_t n);

#endif
