// SPDX-License-Identifier: MIT
/*
 * The only file that uses c-ares. The library gets the true address and port of the server, and
 * reads its responses unchanged.
 *
 * A program that was built on Debian 12 (c-ares 1.18) also runs with later versions, which behave
 * differently. So the header decides only which functions can be called, and the loaded library
 * decides everything else. `make check-libraries` tests both combinations.
 */
#include "probe/net/resolver_channel.h"

#include "probe/net/address_records.h"
#include "probe/net/net.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <ares.h>
#include <arpa/inet.h>
#include <dlfcn.h>
#include <errno.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <utlist.h>

#define ERROR_TRIES 3 /* after a socket error, such as a TCP connection that the server closed */
/* timeouts that double from 250 ms, less jitter, exceed CHANNEL_PATIENCE_MS */
#define ADAPTIVE_TRIES 9
#define OPEN_MAX       1024 /* with their repetitions, far fewer than the 65536 ids of DNS */

#define CARES_VERSION(major, minor)   ((major) << 16 | (minor) << 8)
#define HEADER_AT_LEAST(major, minor) (ARES_VERSION >= CARES_VERSION(major, minor))

/* Parts of the documented interface of later versions. */
#define CARES_ENOSERVER 26 /* ARES_ENOSERVER, an enumerator since 1.25 */
#ifndef ARES_OPT_QUERY_CACHE
#define ARES_OPT_QUERY_CACHE (1 << 21)
#endif
#if !HEADER_AT_LEAST(1, 34)
#define ARES_FD_EVENT_READ            (1 << 0)
#define ARES_FD_EVENT_WRITE           (1 << 1)
#define ARES_PROCESS_FLAG_SKIP_NON_FD (1 << 0)
typedef struct {
	ares_socket_t fd;
	unsigned events;
} ares_fd_events_t;
#endif

/* The loaded library. */
static struct {
	int version;
	/* ares_process_fds(); NULL before 1.34. */
	int (*process_fds)(ares_channel, const ares_fd_events_t *, size_t n, unsigned flags);
} library;

/* A query that c-ares has not ended yet. */
struct channel_query {
	struct channel_query *next; /* of the same request */
	struct resolver_channel *channel;
	struct resolver_request *request; /* NULL: the query is abandoned */
};

struct channel_socket {
	struct channel_socket *next;
	struct loop_fd watch;
	struct resolver_channel *channel;
};

struct resolver_channel {
	struct loop *loop;
	const struct sockaddr_storage *server; /* borrowed */
	ares_channel ares;
	int open, abandoned;            /* numbers of queries; the abandoned ones are open, too */
	struct timer tidy;              /* calls tidy() outside the callbacks of c-ares */
	struct channel_socket *sockets; /* the sockets that c-ares has opened */
};

/* ---- readiness */

/* Cancels the queries if all are abandoned, and lets c-ares close idle sockets, so that the next
 * query has a new source port. */
static void tidy(void *arg)
{
	struct resolver_channel *c = arg;
	if (c->open > c->abandoned)
		return;
	if (c->open > 0)
		ares_cancel(c->ares);
	if (c->sockets != NULL)
		ares_process_fd(c->ares, ARES_SOCKET_BAD, ARES_SOCKET_BAD);
}

/*
 * Since 1.32, c-ares replaces the configured timeout by one that follows the server's usual
 * latency, down to 250 ms, and a late response can find its socket closed. So timeouts are not
 * processed.
 */
static void on_ready(void *arg, int fd, int what)
{
	struct channel_socket *s = arg;
	struct resolver_channel *c = s->channel; /* S may be freed during the call */
	bool readable = (what & WATCH_READ) != 0, writable = (what & WATCH_WRITE) != 0;
	ares_fd_events_t ready = {.fd = fd,
		.events = (readable ? ARES_FD_EVENT_READ : 0U) |
			  (writable ? ARES_FD_EVENT_WRITE : 0U)};
	if (library.process_fds != NULL)
		library.process_fds(c->ares, &ready, 1, ARES_PROCESS_FLAG_SKIP_NON_FD);
	else
		ares_process_fd(
			c->ares, readable ? fd : ARES_SOCKET_BAD, writable ? fd : ARES_SOCKET_BAD);
	tidy(c);
}

static void forget_socket(struct channel_socket **at)
{
	struct channel_socket *gone = *at;
	*at = gone->next;
	loop_fd_clear(&gone->watch);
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
		loop_fd_init(&(*at)->watch, c->loop, fd, on_ready, *at);
	}
	loop_fd_set(&(*at)->watch,
		(readable != 0 ? WATCH_READ : 0) | (writable != 0 ? WATCH_WRITE : 0));
}

/* ---- the server */

#if !HEADER_AT_LEAST(1, 34) /* Older versions need socket functions for the two cases below. */

static ares_socket_t open_socket(int family, int type, int protocol, void *arg UNUSED)
{
	return socket(family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, protocol);
}

static int close_socket(ares_socket_t fd, void *arg UNUSED)
{
	return close(fd);
}

/* Before 1.24 the list of servers cannot hold the interface of a link-local address
 * (fe80::1%eth0). */
static int connect_socket(ares_socket_t fd, const struct sockaddr *to UNUSED,
	ares_socklen_t size_bytes UNUSED, void *arg)
{
	const struct resolver_channel *c = arg;
	const struct sockaddr *server = (const void *)c->server;
	return connect(fd, server, net_length(server));
}

static ares_ssize_t receive(ares_socket_t fd, void *data, size_t size_bytes, int flags,
	struct sockaddr *from, ares_socklen_t *from_bytes, void *arg UNUSED)
{
	return recvfrom(fd, data, size_bytes, flags, from, from_bytes);
}

/* All queries to one server share a socket. The kernel reports the ICMP error of one query at the
 * next send(), which c-ares treats as a failure of the second query alone: the first would wait for
 * its timeout. The repeated datagram causes another error, which c-ares reads from the socket and
 * applies to all queries. a_refusal_is_told_at_once in resolver_test.c fails if that changes. */
static ares_ssize_t send_parts(ares_socket_t fd, const struct iovec *part, int n, void *arg UNUSED)
{
	struct msghdr message = {
		.msg_iov = (struct iovec *)(uintptr_t)part, .msg_iovlen = (size_t)n};
	ssize_t sent = sendmsg(fd, &message, MSG_NOSIGNAL);
	return sent == -1 && errno == ECONNREFUSED ? sendmsg(fd, &message, MSG_NOSIGNAL) : sent;
}

#endif

static int set_server(struct resolver_channel *c)
{
	char text[NET_ADDRESS_SIZE + IF_NAMESIZE], interface[IF_NAMESIZE];
	union net_address bare;
	unsigned scope = 0;
	memcpy(&bare, c->server, sizeof bare);
	if (bare.any.sa_family == AF_INET6) {
		scope = bare.v6.sin6_scope_id;
		bare.v6.sin6_scope_id = 0;
	}
	net_format(&bare.any, text);
	if (scope != 0 && library.version >= CARES_VERSION(1, 24) &&
		if_indextoname(scope, interface) != NULL)
		stpcpy(stpcpy(text + strlen(text), "%"), interface);
#if !HEADER_AT_LEAST(1, 34)
	static const struct ares_socket_functions sockets = {
		open_socket, close_socket, connect_socket, receive, send_parts};
	if (library.version < CARES_VERSION(1, 34))
		ares_set_socket_functions(c->ares, &sockets, c);
#endif
	return ares_set_servers_ports_csv(c->ares, text);
}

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
	case CARES_ENOSERVER: /* a link-local address whose interface does not exist */
	case ARES_ECONNREFUSED:
		return net_out_of_fds() ? REASON_INTERNAL_RESOURCES : REASON_DNS_UNREACHABLE;
	default: /* a mistake in the call (EBADQUERY, EBADFAMILY, ENOTINITIALIZED, …) */
		return REASON_INTERNAL_ERROR;
	}
}

/* c-ares 1.27 also reports ARES_ETIMEOUT when all tries were refused. TIMEOUTS is 0 then. */
static int true_status(int status, size_t timeouts)
{
	return status == ARES_ETIMEOUT && timeouts == 0 ? ARES_ECONNREFUSED : status;
}

/* Frees Q, which has ended with STATUS. Returns its request, for which RECORDS is initialized; or
 * NULL if nobody waits for Q. */
static struct resolver_request *end_query(
	struct channel_query *q, int status, struct address_records *records)
{
	struct resolver_request *request = q->request;
	q->channel->open--;
	if (request == NULL)
		q->channel->abandoned--;
	else
		LL_DELETE(request->open, q);
	free(q);
	if (request == NULL || status == ARES_EDESTRUCTION)
		return NULL;
	address_records_init(records, request->host, request->family);
	records->sorted = request->sorted;
	return request;
}

static void complete(const struct resolver_channel *c, const struct resolver_request *request,
	int status, const struct addresses *found)
{
	if (status == ARES_SUCCESS && found->n > 0)
		request->done(request->arg, c, REASON_OK, found);
	else
		request->done(request->arg, c, reason_of(status), NULL);
}

#if HEADER_AT_LEAST(1, 28)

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
	void *arg, ares_status_t status, size_t timeouts, const ares_dns_record_t *response)
{
	struct channel_query *q = arg;
	const struct resolver_channel *c = q->channel;
	struct address_records records;
	const struct resolver_request *request = end_query(q, (int)status, &records);
	if (request == NULL)
		return;
	size_t n =
		status == ARES_SUCCESS ? ares_dns_record_rr_cnt(response, ARES_SECTION_ANSWER) : 0;
	for (size_t i = 0; i < n; i++)
		add_record(
			&records, ares_dns_record_rr_get_const(response, ARES_SECTION_ANSWER, i));
	complete(c, request, true_status((int)status, timeouts), &records.found);
}

static void send_query(struct resolver_channel *c, struct channel_query *q)
{
	ares_query_dnsrec(c->ares, q->request->host, ARES_CLASS_IN,
		q->request->family == AF_INET ? ARES_REC_TYPE_A : ARES_REC_TYPE_AAAA, on_response,
		q, NULL);
}

#else

static void on_response(
	void *arg, int status, int timeouts, unsigned char *response, int size_bytes)
{
	struct channel_query *q = arg;
	const struct resolver_channel *c = q->channel;
	struct address_records records;
	const struct resolver_request *request = end_query(q, status, &records);
	if (request == NULL)
		return;
	if (status == ARES_SUCCESS &&
		address_records_add_message(&records, response, (size_t)size_bytes) == -1)
		status = ARES_EBADRESP;
	complete(c, request, true_status(status, (size_t)timeouts), &records.found);
}

static void send_query(struct resolver_channel *c, struct channel_query *q)
{
	ares_query(c->ares, q->request->host, ns_c_in,
		q->request->family == AF_INET ? ns_t_a : ns_t_aaaa, on_response, q);
}

#endif

void resolver_channel_send(struct resolver_channel *c, struct resolver_request *request)
{
	struct channel_query *q = mem_alloc(sizeof *q);
	*q = (struct channel_query){.channel = c, .request = request};
	LL_PREPEND(request->open, q);
	c->open++;
	send_query(c, q);
}

bool resolver_channel_is_full(const struct resolver_channel *c)
{
	return c->open >= OPEN_MAX;
}

void resolver_request_abandon(struct resolver_request *request)
{
	for (struct channel_query *q = request->open; q != NULL; q = q->next) {
		q->request = NULL;
		if (++q->channel->abandoned == q->channel->open)
			timer_set(&q->channel->tidy, 0);
	}
	request->open = NULL;
}

/* ---- the channel */

#if HEADER_AT_LEAST(1, 34)
static int process_fds(ares_channel ares, const ares_fd_events_t *events, size_t n, unsigned flags)
{
	return (int)ares_process_fds(ares, events, n, flags);
}
#endif

static int init_library(void)
{
	static int status = ARES_ENOTINITIALIZED;
	if (status == ARES_SUCCESS)
		return status;
	ares_version(&library.version);
#if HEADER_AT_LEAST(1, 34) /* dlsym() finds nothing in a static program */
	library.process_fds = process_fds;
#else
	void *function = dlsym(RTLD_DEFAULT, "ares_process_fds");
	memcpy(&library.process_fds, &function, sizeof function);
#endif
	return status = ares_library_init(ARES_LIB_INIT_ALL);
}

static int init_ares(struct resolver_channel *c, const char *path)
{
	int status = init_library();
	if (status != ARES_SUCCESS)
		return status;
	/* Later versions append fields to the struct, and read those that the mask names. */
	struct {
		struct ares_options known;
		char later[128];
	} o;
	memset(&o, 0, sizeof o);
	bool adaptive = library.version >= CARES_VERSION(1, 32) && library.process_fds == NULL;
	/* reports SERVFAIL, REFUSED and NOTIMP as they are */
	o.known.flags = ARES_FLAG_NOCHECKRESP;
	o.known.timeout = CHANNEL_PATIENCE_MS;
	o.known.tries = adaptive ? ADAPTIVE_TRIES : ERROR_TRIES;
	o.known.sock_state_cb = on_wanted;
	o.known.sock_state_cb_data = c;
	o.known.resolvconf_path = (char *)(uintptr_t)path;
	int mask = ARES_OPT_FLAGS | ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES | ARES_OPT_SOCK_STATE_CB |
		   ARES_OPT_RESOLVCONF;
	/* A TTL of 0 disables the cache: each check has to notice when its name stops resolving. */
	if (library.version >= CARES_VERSION(1, 31))
		mask |= ARES_OPT_QUERY_CACHE;
	status = ares_init_options(&c->ares, &o.known, mask);
	if (status == ARES_SUCCESS && (status = set_server(c)) != ARES_SUCCESS)
		ares_destroy(c->ares);
	return status;
}

struct resolver_channel *resolver_channel_new(
	struct loop *loop, const char *path, const struct sockaddr_storage *server)
{
	struct resolver_channel *c = mem_alloc(sizeof *c);
	*c = (struct resolver_channel){.loop = loop, .server = server};
	int status = init_ares(c, path);
	if (status != ARES_SUCCESS) {
		log_error("resolver.open file=%s error=%s", log_quote(path),
			log_quote(ares_strerror(status)));
		free(c);
		return NULL;
	}
	timer_init(&c->tidy, loop, tidy, c);
	return c;
}

void resolver_channel_free(struct resolver_channel *c)
{
	if (c == NULL)
		return;
	ares_destroy(c->ares);
	while (c->sockets != NULL)
		forget_socket(&c->sockets);
	timer_clear(&c->tidy);
	free(c);
}
