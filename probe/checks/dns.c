// SPDX-License-Identifier: MIT
/*
 * dns: checks the response of a name server. The server is the one that the monitor names, to which
 * the address policy applies as to any target, or the machine's own one (resolv.conf), which is
 * used for each look-up anyway.
 *
 * The addresses of a server take part in a race (probe/engine/race.h), which the first valid
 * response wins. A query over UDP is repeated until there is a response. A truncated response is
 * requested again over TCP, and a server that cannot handle EDNS is queried without it (RFC 6891,
 * section 6.2.2). Each address has a connected socket, whose port the kernel chooses, so packets
 * from others do not reach it, and a random id. Packets that do not match the query are counted and
 * ignored.
 *
 * DNS over TLS is DNS over TCP with dns_tls.c in between. DNS over HTTPS is left to dns_https.c.
 */
#include "probe/engine/check.h"
#include "probe/checks/dns_https.h"
#include "probe/checks/dns_judge.h"
#include "probe/checks/dns_tls.h"
#include "probe/engine/race.h"
#include "probe/net/resolver.h"
#include "proto/base/buf.h"
#include "probe/net/waits.h"
#include "proto/base/clock.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/plural.h"
#include "proto/base/rand.h"
#include "proto/monitor/monitor.h"
#include "quorate/sentence.h"

#include <arpa/nameser.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define REPEAT_FIRST_MS 1500 /* doubled each time; less if the time is short */
#define TRIES           3    /* for each address, over UDP */
#define DATAGRAMS_MAX   16   /* the most that are read in one turn of the loop */
#define TCP_MAX_BYTES   (2 + 65535)

enum dns_stage {
	DNS_STAGE_NONE,
	DNS_STAGE_UDP,
	DNS_STAGE_CONNECT,
	DNS_STAGE_HANDSHAKE,
	DNS_STAGE_TCP
};

struct dns_state {
	struct dns_question question;
	struct dns_https *https;      /* NULL: the transport is another one */
	char host[MONITOR_HOST_SIZE]; /* of request.server */
	struct race race;
};

/* The query to one address. */
struct dns_attempt {
	struct race_attempt base;
	struct check *check;
	struct dns_question question;
	struct dns_tls *tls; /* of the open socket; NULL: it has no TLS */
	enum dns_stage stage;
	int fd; /* -1: there is none */
	struct loop_fd watch;
	struct timer repeat;
	int64_t began_at_us, repeat_ms;
	int64_t connect_us, tls_us; /* its phases; UNSET: not completed */
	int tries;
	int foreign;                            /* number of responses to other queries */
	bool truncated;                         /* the response over UDP was truncated */
	unsigned char query[2 + DNS_QUERY_MAX]; /* begins with its length, which only TCP needs */
	size_t query_bytes, sent_bytes;         /* both include the length */
	struct buf in;                          /* for TCP */
};

static void query_over_udp(struct dns_attempt *s);
static void query_over_tcp(struct dns_attempt *s);

static void close_attempt_socket(struct dns_attempt *s)
{
	timer_stop(&s->repeat);
	dns_tls_free(s->tls);
	s->tls = NULL;
	if (s->fd != -1) {
		loop_fd_clear(&s->watch);
		close(s->fd);
	}
	s->fd = -1;
	s->stage = DNS_STAGE_NONE;
}

static void keep_phases(const struct dns_attempt *s)
{
	s->check->result.phases.connect_us = s->connect_us;
	s->check->result.phases.tls_us = s->tls_us;
}

/* ---- failures of one address */

/* Translates REASON, a network failure, which BY has reported. The caller frees *DETAIL. */
static enum reason explain_network_failure(
	const struct dns_attempt *s, enum reason reason, const char *by, char **detail)
{
	bool udp = s->stage == DNS_STAGE_UDP;
	if (udp && reason == REASON_TCP_REFUSED)
		reason = REASON_DNS_UNREACHABLE;
	else if (udp && reason_class(reason) == REASON_CLASS_DOWN &&
		 strncmp(reason_code(reason), "tcp.", 4) == 0)
		reason = REASON_DNS_TIMEOUT;
	*detail = mem_printf("%s: %s%s%s%s", s->base.at,
		reason == REASON_DNS_UNREACHABLE ? "no DNS server is listening there"
						 : reason_text_en(reason),
		by != NULL ? ", reported by " : "", by != NULL ? by : "",
		s->truncated ? "; its UDP response was truncated" : "");
	return s->truncated && reason_class(reason) == REASON_CLASS_DOWN ? REASON_DNS_TRUNCATED
									 : reason;
}

static void fail_with_reason(struct dns_attempt *s, enum reason reason, const char *by)
{
	char *detail;
	reason = explain_network_failure(s, reason, by, &detail);
	race_fail(&s->base, reason, detail);
}

static void fail_with_errno(struct dns_attempt *s, int error)
{
	char *by = s->base.by;
	enum reason reason;
	if (s->fd != -1 && net_read_icmp_error(s->fd, &reason, by)) {
		/* Over UDP, this ICMP error is all that a host sends if no program listens on the
		 * port. */
		if (error == ECONNREFUSED)
			reason = REASON_TCP_REFUSED;
		fail_with_reason(s, reason, error == ECONNREFUSED ? NULL : by);
	} else {
		fail_with_reason(s, net_reason(error, s->base.to), NULL);
	}
}

static enum reason explain_silence(struct race_attempt *base, char **detail)
{
	const struct dns_attempt *s = (const struct dns_attempt *)base;
	if (s->stage != DNS_STAGE_UDP)
		return explain_network_failure(s,
			s->stage == DNS_STAGE_CONNECT     ? REASON_TCP_TIMEOUT
			: s->stage == DNS_STAGE_HANDSHAKE ? REASON_TLS_TIMEOUT
							  : REASON_DNS_TIMEOUT,
			NULL, detail);
	if (s->foreign > 0) {
		*detail = mem_printf("%s responded %d time%s, but never to this query", base->at,
			s->foreign, PLURAL_S(s->foreign));
		return REASON_DNS_BAD_RESPONSE;
	}
	*detail = mem_printf(SAY_QUERIES_LOST, base->at, s->tries, PLURAL(s->tries, "y", "ies"));
	return REASON_DNS_TIMEOUT;
}

static void on_lost(struct race_attempt *base)
{
	keep_phases((const struct dns_attempt *)base);
	check_end(base->race->check, base->reason, "%s", base->detail);
}

/* ---- responses */

static void complete_query(struct dns_attempt *s, const struct dns_answer *a)
{
	struct check *check = s->check;
	const char *transport = dns_transport_names[s->stage == DNS_STAGE_UDP ? TRANSPORT_UDP
						    : s->tls != NULL          ? TRANSPORT_TLS
									      : TRANSPORT_TCP];
	check->result.phases.first_byte_us = clock_now_us() - s->began_at_us;
	check_trace(check, "%s answers over %s", s->base.at, transport);
	race_win(&s->base);
	keep_phases(s);
	mem_set(&check->result.dns.transport, transport);
	if (s->tls != NULL)
		dns_tls_keep_certificate(s->tls);
	close_attempt_socket(s);
	check_judge_response(check, clock_now_us() - check->started_at_us, true, SAY_THE_ANSWER);
	dns_judge(check, &s->question, a, s->base.at);
}

/* Like a lookup, a check without `server` goes on to the machine's next name server if one cannot
 * or will not answer. The response of the last one is evaluated. */
static bool is_for_next_server(const struct dns_attempt *s, int rcode)
{
	const struct monitor *m = s->check->monitor;
	char name[DNS_RCODE_SIZE];
	return (rcode == ns_r_servfail || rcode == ns_r_notimpl || rcode == ns_r_refused) &&
	       m->request->server == NULL && race_has_alternative(&s->base) &&
	       !strings_have(&m->expect->rcode, dns_rcode_name(rcode, name));
}

/* Handles a response. Returns false if it belongs to another query, so that the check keeps
 * waiting. */
static bool handle_dns_response(struct dns_attempt *s, const void *data, size_t size_bytes)
{
	struct dns_answer a;
	const char *why;
	bool udp = s->stage == DNS_STAGE_UDP, used = true;
	enum dns_parsed parsed = dns_answer_parse(&s->question, data, size_bytes, &a, &why);
	if (parsed == DNS_PARSED && a.tc && !udp) {
		parsed = DNS_BAD;
		why = "it is truncated, even over TCP";
	}
	if (parsed == DNS_FOREIGN && udp) {
		s->foreign++;
		used = false;
	} else if (parsed != DNS_PARSED) {
		race_fail(&s->base, REASON_DNS_BAD_RESPONSE,
			mem_printf("the response of %s is invalid: %s", s->base.at,
				parsed == DNS_BAD ? why : "it belongs to another query"));
	} else if (a.tc) {
		check_trace(
			s->check, "the response of %s is truncated: retrying over TCP", s->base.at);
		s->truncated = true;
		query_over_tcp(s);
	} else if ((a.rcode == 1 || a.rcode == 4) && s->question.edns && !a.edns) {
		check_trace(s->check, "%s does not support EDNS: retrying without it", s->base.at);
		s->question.edns = false;
		if (udp)
			query_over_udp(s);
		else
			query_over_tcp(s);
	} else if (is_for_next_server(s, a.rcode)) {
		char name[DNS_RCODE_SIZE];
		race_fail(&s->base, dns_judge_rcode_reason(a.rcode),
			mem_printf("%s from %s", dns_rcode_name(a.rcode, name), s->base.at));
	} else {
		complete_query(s, &a);
	}
	dns_answer_clear(&a);
	return used;
}

/* ---- UDP */

static void on_datagram(void *arg, int fd, int what UNUSED)
{
	struct dns_attempt *s = arg;
	unsigned char data[4096];
	for (int i = 0; i < DATAGRAMS_MAX && !s->check->ended; i++) {
		ssize_t n = recv(fd, data, sizeof(data), 0);
		if (n == -1 && (errno == EAGAIN || errno == EINTR))
			return;
		if (n == -1) {
			fail_with_errno(s, errno);
			return;
		}
		if (handle_dns_response(s, data, (size_t)n))
			return; /* the socket was closed */
	}
}

static void send_udp_query(void *arg)
{
	struct dns_attempt *s = arg;
	if (s->check->ended || s->stage != DNS_STAGE_UDP)
		return;
	s->tries++;
	check_trace(s->check, "querying %s over UDP", s->base.at);
	if (send(s->fd, s->query + 2, s->query_bytes - 2, MSG_NOSIGNAL) == -1 && errno != EAGAIN) {
		fail_with_errno(s, errno);
		return;
	}
	if (s->tries < TRIES)
		timer_set(&s->repeat, s->repeat_ms);
	s->repeat_ms = waits_stretch(2 * s->repeat_ms, s->check->monitor->timeout_ms);
}

/* Opens a socket with a new id, which is as hard to guess as the port. */
static int open_socket(struct dns_attempt *s, int type, void (*ready)(void *arg, int fd, int what))
{
	const struct sockaddr *to = s->base.to;
	close_attempt_socket(s);
	s->stage = type == SOCK_DGRAM ? DNS_STAGE_UDP : DNS_STAGE_CONNECT;
	s->question.id = (uint16_t)rand_below(65536);
	size_t n = dns_question_write(&s->question, s->query + 2);
	ensure(n > 0);
	s->query[0] = (unsigned char)(n >> 8);
	s->query[1] = (unsigned char)n;
	s->query_bytes = n + 2;
	s->sent_bytes = 0;
	s->fd = socket(to->sa_family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (s->fd == -1) {
		fail_with_errno(s, errno);
		return -1;
	}
	net_want_icmp_errors(s->fd, to->sa_family);
	loop_fd_init(&s->watch, s->check->loop, s->fd, ready, s);
	const char *source = s->check->monitor->request->source;
	if (net_bind_source(s->fd, source) == -1) {
		race_fail(&s->base, REASON_INTERNAL_SOURCE,
			mem_printf("this probe cannot check from %s: %s", source, strerror(errno)));
		return -1;
	}
	if (race_fail_if_filtered(&s->base))
		return -1;
	if (connect(s->fd, to, net_length(to)) == 0 || errno == EINPROGRESS)
		return 0;
	fail_with_errno(s, errno);
	return -1;
}

static void query_over_udp(struct dns_attempt *s)
{
	int64_t left_ms = check_left_us(s->check) / 1000;
	s->tries = s->foreign = 0;
	s->repeat_ms = left_ms / 7 < REPEAT_FIRST_MS ? left_ms / 7 + 1 : REPEAT_FIRST_MS;
	if (open_socket(s, SOCK_DGRAM, on_datagram) != 0)
		return;
	loop_fd_set(&s->watch, WATCH_READ);
	send_udp_query(s);
}

/* ---- TCP */

static void read_tcp_response(struct dns_attempt *s)
{
	char data[DNS_TLS_READ_BYTES];
	ssize_t n = s->tls != NULL ? dns_tls_read(s->tls, data, sizeof(data))
				   : recv(s->fd, data, sizeof(data), 0);
	if (n == -1 && (errno == EAGAIN || errno == EINTR))
		return;
	if (n == -1) {
		fail_with_errno(s, errno);
		return;
	}
	if (n == 0) {
		fail_with_reason(s, REASON_TCP_CLOSED_EARLY, NULL);
		return;
	}
	size_t room = TCP_MAX_BYTES - s->in.size_bytes;
	ensure(buf_add(&s->in, data, (size_t)n < room ? (size_t)n : room) == 0);
	const unsigned char *h = (const unsigned char *)s->in.data;
	size_t wanted = s->in.size_bytes >= 2 ? (size_t)(h[0] << 8 | h[1]) : TCP_MAX_BYTES;
	if (s->in.size_bytes >= 2 + wanted)
		(void)handle_dns_response(s, h + 2, wanted);
}

static void write_tcp_query(struct dns_attempt *s)
{
	const unsigned char *rest = s->query + s->sent_bytes;
	size_t left = s->query_bytes - s->sent_bytes;
	ssize_t n = s->tls != NULL ? dns_tls_write(s->tls, rest, left)
				   : send(s->fd, rest, left, MSG_NOSIGNAL);
	if (n == -1 && errno != EAGAIN && errno != EINTR) {
		fail_with_errno(s, errno);
		return;
	}
	s->sent_bytes += n > 0 ? (size_t)n : 0;
	if (s->sent_bytes == s->query_bytes)
		loop_fd_set(&s->watch, WATCH_READ);
}

/* Returns how long the present phase took, and begins the phase NEXT. */
static int64_t next_phase(struct dns_attempt *s, enum dns_stage next)
{
	int64_t began_at_us = s->began_at_us;
	s->stage = next;
	s->began_at_us = clock_now_us();
	return s->began_at_us - began_at_us;
}

static void handshake(struct dns_attempt *s)
{
	if (dns_tls_handshake(s->tls) == 1) {
		s->tls_us = next_phase(s, DNS_STAGE_TCP);
		write_tcp_query(s);
	} else if (errno != EAGAIN) {
		fail_with_errno(s, errno);
	}
}

static void connected(struct dns_attempt *s)
{
	struct check *check = s->check;
	bool tls = check->monitor->request->transport == TRANSPORT_TLS;
	int error = 0;
	socklen_t n = sizeof(error);
	if (getsockopt(s->fd, SOL_SOCKET, SO_ERROR, &error, &n) == -1)
		error = errno;
	if (error != 0) {
		fail_with_errno(s, error);
		return;
	}
	s->connect_us = next_phase(s, tls ? DNS_STAGE_HANDSHAKE : DNS_STAGE_TCP);
	race_hold(&s->base);
	if (!tls) {
		write_tcp_query(s);
		return;
	}
	/* Otherwise the query would wait for the acknowledgement of the handshake's last
	 * message. */
	(void)setsockopt(s->fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
	check_trace(check, "TLS begins");
	s->tls = dns_tls_new(check, s->fd, &s->watch);
	handshake(s);
}

static void on_stream(void *arg, int fd UNUSED, int what UNUSED)
{
	struct dns_attempt *s = arg;
	if (s->check->ended)
		return;
	/* A failure of TLS ends the check at once. */
	mem_set(&s->check->result.address, s->base.at);
	keep_phases(s);
	if (s->stage == DNS_STAGE_CONNECT)
		connected(s);
	else if (s->stage == DNS_STAGE_HANDSHAKE)
		handshake(s);
	else if (s->sent_bytes < s->query_bytes)
		write_tcp_query(s);
	else
		read_tcp_response(s);
}

static void query_over_tcp(struct dns_attempt *s)
{
	buf_reset(&s->in);
	s->began_at_us = clock_now_us();
	if (open_socket(s, SOCK_STREAM, on_stream) != 0)
		return;
	check_trace(s->check, "querying %s over TCP", s->base.at);
	loop_fd_set(&s->watch, WATCH_WRITE);
}

/* ---- the servers */

static void start_attempt(struct race_attempt *base)
{
	struct dns_attempt *s = (struct dns_attempt *)base;
	const struct dns_state *state = base->race->arg;
	const struct request *r = base->race->check->monitor->request;
	s->check = base->race->check;
	s->question = state->question;
	s->question.edns = true;
	s->fd = -1;
	s->began_at_us = base->began_at_us;
	s->connect_us = s->tls_us = UNSET;
	buf_init(&s->in, TCP_MAX_BYTES);
	timer_init(&s->repeat, s->check->loop, send_udp_query, s);
	if (r->transport == TRANSPORT_TCP || r->transport == TRANSPORT_TLS)
		query_over_tcp(s);
	else
		query_over_udp(s);
}

static void stop_attempt(struct race_attempt *base)
{
	struct dns_attempt *s = (struct dns_attempt *)base;
	close_attempt_socket(s);
	timer_clear(&s->repeat);
	buf_clear(&s->in);
}

static const struct race_client attempts = {.attempt_bytes = sizeof(struct dns_attempt),
	.start = start_attempt,
	.stop = stop_attempt,
	.explain = explain_silence,
	.lost = on_lost};

/* The servers of resolv.conf are different ones, in order of preference. So they keep their order,
 * and each has as much time as in a lookup before the next one is queried. */
static void query_system_servers(struct check *check, struct race *race)
{
	struct sockaddr_storage server[ADDRESSES_MAX];
	int n = 0, n_all = resolver_servers(engine_resolver(check->engine), server, ADDRESSES_MAX);
	for (int i = 0; i < n_all; i++)
		if (check_wants_family(check, server[i].ss_family))
			server[n++] = server[i];
	race->delay_us = REPEAT_FIRST_MS * INT64_C(1000);
	if (n > 0)
		race_start(race, server, n);
	else
		check_end(check, REASON_INTERNAL_NETWORK, "this machine has no name server%s%s",
			check->family != FAMILY_AUTO ? " of the family " : "",
			check->family != FAMILY_AUTO ? address_family_names[check->family] : "");
}

static void dns_start(struct check *check)
{
	struct dns_state *s = check->state;
	const struct request *r = check->monitor->request;
	unsigned char query[DNS_QUERY_MAX];
	int port;
	dns_question_init(&s->question, check->monitor->target,
		r->record < 0 ? RECORD_A : (enum dns_record)r->record);
	s->question.recursion = r->recursion;
	s->question.authenticated = check->monitor->expect->authenticated;
	if (dns_question_write(&s->question, query) == 0) {
		check_end(check, REASON_INTERNAL_ERROR, "the target is not a DNS name");
		return;
	}
	if (r->transport == TRANSPORT_HTTPS) {
		s->https = mem_alloc(sizeof(*s->https));
		dns_https_start(s->https, check, &s->question);
		return;
	}
	race_init(&s->race, check, &attempts, s);
	if (r->server == NULL) {
		query_system_servers(check, &s->race);
		return;
	}
	monitor_destination(check->monitor, s->host, &port);
	race_resolve(&s->race, "the name server ", s->host, port);
}

static void dns_stop(struct check *check)
{
	struct dns_state *s = check->state;
	if (s->https != NULL)
		dns_https_stop(s->https);
	free(s->https);
	race_stop(&s->race);
}

static enum reason dns_expired(struct check *check)
{
	struct dns_state *s = check->state;
	return s->https != NULL ? dns_https_expired(s->https) : race_expire(&s->race);
}

const struct check_type check_dns = {
	.kind = CHECK_DNS,
	.state_bytes = sizeof(struct dns_state),
	.memory_kib = 8,
	.memory_with_tls_kib = 8 + HTTP_CHAIN_MEMORY_KIB,
	.start = dns_start,
	.stop = dns_stop,
	.expired = dns_expired,
};
