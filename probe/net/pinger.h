// SPDX-License-Identifier: MIT
/*
 * Sends the echo requests of all ping checks over one ICMP socket per address family. The sockets
 * are unprivileged where net.ipv4.ping_group_range allows it, and raw (CAP_NET_RAW) otherwise.
 *
 * A packet is identified by the first 16 bytes of its payload: an index into a table, the number of
 * times that this index was used, and 64 random bits. So a million packets can wait for replies at
 * once, in spite of ICMP's sequence numbers of 16 bits. A reply counts when its payload and its
 * sender fit a waiting packet. Repeated and altered replies are counted, and all others ignored.
 *
 * Packets are sent in batches, after the present callbacks of the loop, and replies are read in
 * batches.
 */
#ifndef QUORATE_PROBE_PINGER_H
#define QUORATE_PROBE_PINGER_H

#include "probe/net/net.h"
#include "proto/base/loop.h"
#include "quorate/reason.h"

#include <stddef.h>
#include <sys/socket.h>

/* Opens an ICMP socket, unprivileged if possible. *RAW says which kind it is. Returns -1 and errno
 * when neither is allowed. */
MUST_CHECK int pinger_socket(int family, bool *raw);

struct pinger;
struct pinger *pinger_new(struct loop *loop);
void pinger_free(struct pinger *pinger);
bool pinger_works(const struct pinger *pinger, int family);
/* Opens the sockets for which the permission was missing. Returns whether one is new. */
bool pinger_retry(struct pinger *pinger, struct loop *loop);
/* Whether this machine has dropped replies since SINCE_US because they were not read in time. A
 * missing reply is then no loss of the network. */
bool pinger_overflowed(struct pinger *pinger, int family, int64_t since_us);

/*
 * Gives further packets of FAMILY another ICMP identifier, because a target was silent: a firewall
 * may hold a dead session for the present one. Replies to earlier packets still count. Has an
 * effect once in TIMEOUT_MAX_MS.
 */
void pinger_renew(struct pinger *pinger, int family);

/* Why a packet gets no reply. */
struct ping_error {
	enum reason reason;
	/* For L3_FRAGMENTATION_NEEDED: the MTU that the router names; 0: it names none. */
	int64_t mtu;
	const struct sockaddr *by; /* the sender of the ICMP error; NULL: this machine */
};

/* Receives the replies of one check. Embedded in the check's state; pinger_forget() has to be
 * called before that memory is freed. */
struct ping_listener {
	/* A reply to the packet INDEX has come. RTT_US is the time from sending to the kernel's
	 * receive timestamp, READ_AT_US the instant at which the reply was read. */
	void (*reply)(void *arg, int index, int64_t rtt_us, int64_t read_at_us);
	/* An ICMP error came for the packet INDEX, or it could not be sent. No reply follows. */
	void (*error)(void *arg, int index, const struct ping_error *error);
	void *arg;
	/* Counted by the pinger: repeated replies, and replies from others or altered ones. */
	int64_t duplicates, strays;
	struct ping_slot *slots; /* list of this check's packets, kept by the pinger */
};

struct ping_packet {
	const struct sockaddr *to;
	const struct sockaddr *source; /* NULL: the system's choice */
	int index;                     /* chosen by the caller, below 65536 */
	/* Length of the payload, from ICMP_COOKIE_SIZE to PING_SIZE_MAX. */
	int size;
	int ttl; /* 0: the system's */
	bool df; /* must not be fragmented */
};
/* Queues one packet, which is sent after the present callback. Returns REASON_OK, or the internal
 * reason for which it cannot be sent. Later failures are reported to the listener. */
MUST_CHECK enum reason pinger_send(
	struct pinger *pinger, const struct ping_packet *packet, struct ping_listener *listener);
/* Sends the queued packets at once. To be called when no more packets will be queued for the
 * moment. */
void pinger_flush(struct pinger *pinger);
/* Ends all callbacks of LISTENER. Its queued packets are not sent. */
void pinger_forget(struct pinger *pinger, struct ping_listener *listener);

/* ---- for the pinger and its fuzzer: bytes from the network */

#define ICMP_COOKIE_SIZE 16
struct icmp_echo {
	bool reply; /* false: a request, which an ICMP error quotes */
	unsigned id, sequence;
	const unsigned char
		/* The sender's address in the IPv4 header, four bytes; NULL: there is no such
		 * header. */
		*from;
	bool has_cookie;
	unsigned char cookie[ICMP_COOKIE_SIZE];
};
/* Parses DATA as an echo message. Raw IPv4 sockets deliver it with its IP header. Returns 0, or -1
 * when it is no echo message. */
MUST_CHECK int icmp_parse(
	int family, bool has_ip_header, const void *data, size_t size_bytes, struct icmp_echo *out);

#endif
