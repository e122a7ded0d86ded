// SPDX-License-Identifier: MIT
/*
 * The address policy: which addresses and ports may be contacted. The allow list of the probe's
 * local configuration applies first. After it, the addresses of this machine and of the
 * coordinator are denied, as are special-purpose addresses (loopback, private, link-local,
 * metadata, CGNAT, documentation, multicast, mapped and translated forms; see policy.c).
 *
 * The probe applies the policy to every resolved address, and again to the address actually
 * connected to. The coordinator cannot change it. It applies the announced part of the policy to
 * literal addresses, to predict the probe's decision.
 */
#ifndef QUORATE_PROTO_POLICY_H
#define QUORATE_PROTO_POLICY_H

#include "proto/base/url.h"
#include "quorate/attr.h"

#include <stddef.h>
#include <netinet/in.h>
#include <sys/socket.h>

struct cidr {
	int family; /* AF_INET, AF_INET6 */
	unsigned char address[16];
	int bits;
};

struct port_range {
	int first, last;
};

#define POLICY_LEARNED_MAX 64

struct policy {
	struct cidr *allow; /* owned */
	size_t n_allow;
	struct cidr *deny; /* owned; evaluated after allow */
	size_t n_deny;
	struct cidr *learned;     /* owned; POLICY_LEARNED_MAX entries or NULL; treated like deny */
	size_t n_learned;         /* the total ever learned */
	struct port_range *ports; /* owned; none: all ports */
	size_t n_ports;
};

/* Parses "192.0.2.0/24" or "fd00::/8". A bare address is a /32 or /128, and host bits must be
 * zero. Returns 0, or -1 with a static error message in *WHY. */
MUST_CHECK int cidr_parse(const char *text, struct cidr *out, const char **why);
/* Whether C contains ADDRESS. An IPv4 address is given in mapped form (::ffff:192.0.2.1). */
bool cidr_has(const struct cidr *c, const struct in6_addr *address);
MUST_CHECK int policy_allow(struct policy *policy, const char *cidr, const char **why);
/* Denies the machine's current addresses, including public ones, unless the allow list has them. */
void policy_deny_own(struct policy *policy);
/* Denies one more ADDRESS, an IPv4 or IPv6 literal. Any other string is ignored. */
void policy_deny(struct policy *policy, const char *address);
/* Parses "443" or "8000-8099". Returns 0, or -1 with a static error message in *WHY. */
MUST_CHECK int port_range_parse(const char *text, struct port_range *out, const char **why);
MUST_CHECK int policy_allow_ports(struct policy *policy, const char *range, const char **why);
/*
 * Denies an address that turned out to be the coordinator's. The latest POLICY_LEARNED_MAX are
 * kept, since the addresses of a name change over time.
 */
void policy_learn(struct policy *policy, const struct sockaddr *address);
/* Clears the policy, but keeps the learned addresses. */
void policy_reset(struct policy *policy);
void policy_clear(struct policy *policy);
/* Copies FROM to TO, which is overwritten. Another thread may use the copy. */
void policy_copy(struct policy *to, const struct policy *from);
/* Whether ADDRESS may be contacted. Its port is ignored. */
bool policy_permits(const struct policy *policy, const struct sockaddr *address);
/* Whether TEXT is an IP address that is public, and not one of this machine. */
bool policy_literal_is_public(const char *text);
bool policy_permits_port(const struct policy *policy, int port);
/* The ports that receivers of notifications may use without receivers.ports. Ends with NULL. */
extern const char *const policy_receiver_ports[];

/* Whether ADDRESS is ::1, or in 127.0.0.0/8. An IPv4 address is given in mapped form. */
bool policy_address_is_loopback(const struct in6_addr *address);
/* Whether HOST is such an address as a URL has it: IPv4, or IPv6 in brackets. A name is none. */
bool policy_literal_is_loopback(struct url_part host);
/* Whether the host of a URL, or of "host:port", is such an address or "localhost". Other names,
 * including "localhost.", do not count, because a name server may decide where they lead. */
bool policy_host_is_loopback(const char *text);

#endif
