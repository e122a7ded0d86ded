// SPDX-License-Identifier: MIT
/*
 * The only file that uses c-ares. The library gets the true addresses and ports of the servers, and
 * reads their responses unchanged. Its interface changed between Debian 12 (1.18) and 1.34, so the
 * calls that differ come in two versions; `make check-next` tests the newer one.
 */
#include "probe/net/resolver_channel.h"

#include "probe/net/address_records.h"
#include "probe/net/machine_names.h"
#include "probe/net/net.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <ares.h>
#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define EXACT_TRIES 3

#define CARES_AT_LEAST(major, minor) (ARES_VERSION >= ((major) << 16 | (minor) << 8))

struct channel_socket {
	struct channel_socket *next;
	struct watch_fd watch;
	struct resolver_channel *channel;
};

struct resolver_channel {
	struct loop *loop;
	const struct sockaddr_storage *servers; /* borrowed */
	int n_servers;
	int last_server; /* index of the server that the last socket was connected to */
	ares_channel ares;
	struct timer timer;             /* calls c-ares when it has to retry, or to give up */
	struct channel_socket *sockets; /* the sockets that c-ares has opened */
};

/* ---- time and readiness */

static void rearm(struct resolver_channel *c)
{
	struct timeval left;
	if (ares_timeout(c->ares, NULL, &left) == NULL)
		timer_stop(&c->timer);
	else /* rounded up, since a timer that fires too early would be set again and again */
		timer_set(&c->timer, (int64_t)left.tv_sec * 1000 + left.tv_usec / 1000 + 1);
}

static void on_ready(void *arg, int fd, int what)
{
	struct channel_socket *s = arg;
	struct resolver_channel *c = s->channel; /* S may be freed during the call */
	ares_process_fd(c->ares, (what & WATCH_READ) != 0 ? fd : ARES_SOCKET_BAD,
		(what & WATCH_WRITE) != 0 ? fd : ARES_SOCKET_BAD);
	rearm(c);
}

static void on_timer(void *arg)
{
	struct resolver_channel *c = arg;
	ares_process_fd(c->ares, ARES_SOCKET_BAD, ARES_SOCKET_BAD);
	rearm(c);
}

static void forget_socket(struct channel_socket **at)
{
	struct channel_socket *gone = *at;
	*at = gone->next;
	watch_fd_clear(&gone->watch);
	free(gone);
}

/* c-ares wants to know when FD is readable or writable; neither: it is about to close FD. */
static void on_wanted(void *arg, ares_socket_t fd, int readable, int writable)
{
	struct resolver_channel *c = arg;
	struct channel_socket **at = &c->sockets;
	while (*at != NULL && (*at)->watch.fd != fd)
		at = &(*at)->next;
	if (readable == 0 && writable == 0) {
		if (*at != NULL)
			forget_socket(at);
		return;
	}
	if (*at == NULL) {
		*at = mem_alloc(sizeof(**at));
		(*at)->channel = c;
		watch_fd_init(&(*at)->watch, c->loop, fd, on_ready, *at);
	}
	watch_fd_set(&(*at)->watch,
		(readable != 0 ? WATCH_READ : 0) | (writable != 0 ? WATCH_WRITE : 0));
}

/* ---- servers */

#if CARES_AT_LEAST(1, 34)

static int set_servers(struct resolver_channel *c)
{
	char list[NAME_SERVERS_MAX * (NET_ADDRESS_SIZE + 1)] = "", *end = list;
	for (int i = 0; i < c->n_servers; i++) {
		const struct sockaddr_in6 *v6 = (const void *)&c->servers[i];
		struct sockaddr_storage bare = c->servers[i];
		char address[NET_ADDRESS_SIZE], interface[IF_NAMESIZE];
		bool scoped = bare.ss_family == AF_INET6 && v6->sin6_scope_id != 0;
		if (scoped)
			((struct sockaddr_in6 *)(void *)&bare)->sin6_scope_id = 0;
		end = stpcpy(stpcpy(end, i > 0 ? "," : ""),
			net_format((struct sockaddr *)&bare, address));
		if (scoped && if_indextoname(v6->sin6_scope_id, interface) != NULL)
			end = stpcpy(stpcpy(end, "%"), interface);
	}
	return ares_set_servers_ports_csv(c->ares, list);
}

#else /* Older versions need socket functions for the two cases that are explained below. */

static ares_socket_t open_socket(int family, int type, int protocol, void *arg UNUSED)
{
	return socket(family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, protocol);
}

static int close_socket(ares_socket_t fd, void *arg UNUSED)
{
	return close(fd);
}

/* The list of servers cannot hold the interface of a link-local address (fe80::1%eth0), so it is
 * added here. Servers that differ only in their interface take turns. */
static int connect_socket(
	ares_socket_t fd, const struct sockaddr *to, ares_socklen_t size_bytes, void *arg)
{
	struct resolver_channel *c = arg;
	for (int i = 0; i < c->n_servers; i++) {
		c->last_server = (c->last_server + 1) % c->n_servers;
		const struct sockaddr *server = (const void *)&c->servers[c->last_server];
		if (net_same_host(server, to) && net_port(server) == net_port(to))
			return connect(fd, server, net_length(server));
	}
	return connect(fd, to, size_bytes);
}

static ares_ssize_t receive(ares_socket_t fd, void *data, size_t size_bytes, int flags,
	struct sockaddr *from, ares_socklen_t *from_bytes, void *arg UNUSED)
{
	return recvfrom(fd, data, size_bytes, flags, from, from_bytes);
}

/* All queries to one server share a socket. The kernel reports the ICMP error of one query at the
 * next send(), which c-ares takes for a failure of the second query alone: the first would wait for
 * its timeout. The repeated datagram causes another error, which c-ares reads from the socket and
 * applies to all queries. a_refusal_is_told_at_once in resolver_test.c fails if that changes. */
static ares_ssize_t send_parts(ares_socket_t fd, const struct iovec *part, int n, void *arg UNUSED)
{
	struct msghdr message = {
		.msg_iov = (struct iovec *)(uintptr_t)part, .msg_iovlen = (size_t)n};
	ssize_t sent = sendmsg(fd, &message, MSG_NOSIGNAL);
	return sent == -1 && errno == ECONNREFUSED ? sendmsg(fd, &message, MSG_NOSIGNAL) : sent;
}

static int set_servers(struct resolver_channel *c)
{
	static const struct ares_socket_functions sockets = {
		open_socket, close_socket, connect_socket, receive, send_parts};
	struct ares_addr_port_node node[NAME_SERVERS_MAX] = {{0}};
	for (int i = 0; i < c->n_servers; i++) {
		const union net_address *a = (const void *)&c->servers[i];
		node[i].next = i + 1 < c->n_servers ? &node[i + 1] : NULL;
		node[i].family = a->any.sa_family;
		node[i].udp_port = node[i].tcp_port = net_port(&a->any);
		if (a->any.sa_family == AF_INET)
			node[i].addr.addr4 = a->v4.sin_addr;
		else
			memcpy(&node[i].addr.addr6, &a->v6.sin6_addr, sizeof a->v6.sin6_addr);
	}
	c->last_server = c->n_servers - 1;
	ares_set_socket_functions(c->ares, &sockets, c);
	return ares_set_servers_ports(c->ares, node);
}

#endif

/* ---- queries */

static enum reason reason_of(int status)
{
	switch (status) {
	case ARES_SUCCESS:
	case ARES_ENODATA:
		return REASON_DNS_NO_ADDRESS;
	case ARES_ENOTFOUND:
	case ARES_EBADNAME:
		return REASON_DNS_NXDOMAIN;
	case ARES_EREFUSED:
		return REASON_DNS_REFUSED;
	case ARES_ESERVFAIL:
		return REASON_DNS_SERVFAIL;
	case ARES_ENOTIMP:
		return REASON_DNS_RCODE;
	case ARES_ETIMEOUT:
		return REASON_DNS_TIMEOUT;
	case ARES_EBADRESP:
	case ARES_EFORMERR:
	case ARES_EOF: /* of a TCP connection */
		return REASON_DNS_BAD_RESPONSE;
	case ARES_ENOMEM:
		return REASON_INTERNAL_RESOURCES;
	case ARES_ECONNREFUSED: /* no name server could be reached */
		return net_out_of_fds() ? REASON_INTERNAL_RESOURCES : REASON_DNS_UNREACHABLE;
	default: /* a mistake in the call (EBADQUERY, EBADFAMILY, ENOTINITIALIZED, …) */
		return REASON_INTERNAL_ERROR;
	}
}

static void complete(struct resolver_channel_query *q, int status, const struct addresses *found)
{
	if (status == ARES_SUCCESS && found->n > 0)
		q->done(q->arg, REASON_OK, found);
	else
		q->done(q->arg, reason_of(status), NULL);
}

#if CARES_AT_LEAST(1, 28)

static void add_record(struct address_records *records, const ares_dns_rr_t *rr)
{
	const char *owner = ares_dns_rr_get_name(rr);
	ares_dns_rec_type_t type = ares_dns_rr_get_type(rr);
	if (ares_dns_rr_get_class(rr) != ARES_CLASS_IN)
		return;
	if (type == ARES_REC_TYPE_CNAME)
		address_records_add_alias(
			records, owner, ares_dns_rr_get_str(rr, ARES_RR_CNAME_CNAME));
	else if (type == ARES_REC_TYPE_A)
		address_records_add_address(
			records, owner, AF_INET, ares_dns_rr_get_addr(rr, ARES_RR_A_ADDR));
	else if (type == ARES_REC_TYPE_AAAA)
		address_records_add_address(
			records, owner, AF_INET6, ares_dns_rr_get_addr6(rr, ARES_RR_AAAA_ADDR));
}

static void on_response(
	void *arg, ares_status_t status, size_t timeouts UNUSED, const ares_dns_record_t *response)
{
	struct resolver_channel_query *q = arg;
	struct address_records records;
	if (status == ARES_EDESTRUCTION)
		return;
	address_records_init(&records, q->host, q->family);
	records.sorted = q->sorted;
	size_t n =
		status == ARES_SUCCESS ? ares_dns_record_rr_cnt(response, ARES_SECTION_ANSWER) : 0;
	for (size_t i = 0; i < n; i++)
		add_record(
			&records, ares_dns_record_rr_get_const(response, ARES_SECTION_ANSWER, i));
	complete(q, (int)status, &records.found);
}

static void send_query(struct resolver_channel *c, struct resolver_channel_query *q)
{
	ares_query_dnsrec(c->ares, q->host, ARES_CLASS_IN,
		q->family == AF_INET ? ARES_REC_TYPE_A : ARES_REC_TYPE_AAAA, on_response, q, NULL);
}

#else

static void on_response(
	void *arg, int status, int timeouts UNUSED, unsigned char *response, int size_bytes)
{
	struct resolver_channel_query *q = arg;
	struct address_records records;
	if (status == ARES_EDESTRUCTION)
		return;
	address_records_init(&records, q->host, q->family);
	records.sorted = q->sorted;
	if (status == ARES_SUCCESS &&
		address_records_add_message(&records, response, (size_t)size_bytes) == -1)
		status = ARES_EBADRESP;
	complete(q, status, &records.found);
}

static void send_query(struct resolver_channel *c, struct resolver_channel_query *q)
{
	ares_query(c->ares, q->host, ns_c_in, q->family == AF_INET ? ns_t_a : ns_t_aaaa,
		on_response, q);
}

#endif

void resolver_channel_query(struct resolver_channel *c, struct resolver_channel_query *query)
{
	send_query(c, query);
	rearm(c);
}

/* ---- the channel */

static int init_library(void)
{
	static int status = ARES_ENOTINITIALIZED;
	if (status != ARES_SUCCESS)
		status = ares_library_init(ARES_LIB_INIT_ALL);
	return status;
}

static int init_ares(struct resolver_channel *c, enum resolver_channel_kind kind, const char *path)
{
	struct ares_options o = {.flags = kind == CHANNEL_EXACT ? ARES_FLAG_NOCHECKRESP : 0,
		.timeout = CHANNEL_FIRST_TRY_MS,
		.tries = kind == CHANNEL_EXACT ? EXACT_TRIES : 1,
		.sock_state_cb = on_wanted,
		.sock_state_cb_data = c,
		.resolvconf_path = (char *)(uintptr_t)path};
	int mask = ARES_OPT_FLAGS | ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES | ARES_OPT_SOCK_STATE_CB |
		   ARES_OPT_RESOLVCONF;
#ifdef ARES_OPT_QUERY_CACHE
	/* A TTL of 0 disables the cache: each check has to notice when its name stops resolving. */
	mask |= ARES_OPT_QUERY_CACHE;
#endif
	int status = init_library();
	if (status == ARES_SUCCESS)
		status = ares_init_options(&c->ares, &o, mask);
	if (status == ARES_SUCCESS && (status = set_servers(c)) != ARES_SUCCESS)
		ares_destroy(c->ares);
	return status;
}

struct resolver_channel *resolver_channel_new(struct loop *loop, enum resolver_channel_kind kind,
	const char *path, const struct sockaddr_storage *servers, int n_servers)
{
	struct resolver_channel *c = mem_alloc(sizeof *c);
	*c = (struct resolver_channel){.loop = loop, .servers = servers, .n_servers = n_servers};
	int status = init_ares(c, kind, path);
	if (status != ARES_SUCCESS) {
		log_error("resolver.open file=%s error=%s", log_quote(path),
			log_quote(ares_strerror(status)));
		free(c);
		return NULL;
	}
	timer_init(&c->timer, loop, on_timer, c);
	return c;
}

void resolver_channel_free(struct resolver_channel *c)
{
	if (c == NULL)
		return;
	ares_destroy(c->ares);
	while (c->sockets != NULL)
		forget_socket(&c->sockets);
	timer_clear(&c->timer);
	free(c);
}
