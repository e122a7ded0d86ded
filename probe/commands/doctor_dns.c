// SPDX-License-Identifier: MIT
/*
 * Queries each name server separately, with a query that every resolver can answer, because
 * c-ares, which the checks use, only reports that one of them has responded. Then sends the
 * control query, which shows whether they reach the rest of the DNS.
 */
#include "probe/commands/doctor_internal.h"

#include "probe/net/machine_names.h"
#include "probe/net/net.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define RESEND_MS 1000
#define TRIES     4 /* with RESEND_MS this takes 4 s at most */

struct dns_server {
	struct doctor *d;
	struct sockaddr_storage address;
	char name[NET_ADDRESS_SIZE];
	int fd; /* -1: closed */
	struct loop_fd watch;
	struct timer again;
	int tries, error; /* errno */
	uint16_t id;
	int64_t sent_at_us, took_us; /* took_us is -1 without a response */
	int code;                    /* the RCODE of the response */
};

static void end(struct dns_server *s)
{
	if (s->fd == -1)
		return;
	loop_fd_clear(&s->watch);
	timer_stop(&s->again);
	close(s->fd);
	s->fd = -1;
	doctor_done(s->d);
}

static void send_root_query(void *arg)
{
	struct dns_server *s = arg;
	/* A query: id, recursion desired, one question for the name servers of the root. */
	unsigned char question[17] = {0, 0, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 1};
	memcpy(question, &s->id, 2);
	if (s->tries++ == TRIES) {
		end(s);
		return;
	}
	s->sent_at_us = clock_now_us();
	if (send(s->fd, question, sizeof question, 0) == -1)
		s->error = errno;
	timer_set(&s->again, RESEND_MS);
}

static void on_dns_response(void *arg, int fd, int what UNUSED)
{
	struct dns_server *s = arg;
	unsigned char answer[1500];
	ssize_t n = recv(fd, answer, sizeof answer, 0);
	if (n == -1) {
		if (errno == EAGAIN || errno == EINTR)
			return;
		s->error = errno; /* an ICMP error: there is no name server */
		end(s);
	} else if (n >= 12 && memcmp(answer, &s->id, 2) == 0 && answer[2] & 0x80) {
		s->took_us = clock_now_us() - s->sent_at_us;
		s->code = answer[3] & 0x0f;
		end(s);
	}
}

static void begin_one(struct doctor *d, struct dns_server *s)
{
	s->d = d;
	s->took_us = -1;
	struct sockaddr_storage named = s->address;
	/* The usual port is not shown. */
	if (net_port((struct sockaddr *)&named) == NAME_SERVER_PORT)
		net_set_port((struct sockaddr *)&named, 0);
	net_format((struct sockaddr *)&named, s->name);
	timer_init(&s->again, d->loop, send_root_query, s);
	rand_bytes(&s->id, sizeof s->id);
	s->fd = socket(s->address.ss_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (s->fd == -1 || connect(s->fd, (struct sockaddr *)&s->address,
				   net_length((struct sockaddr *)&s->address)) == -1) {
		s->error = errno;
		if (s->fd != -1)
			close(s->fd);
		s->fd = -1;
		return;
	}
	d->pending++;
	loop_fd_init(&s->watch, d->loop, s->fd, on_dns_response, s);
	loop_fd_set(&s->watch, WATCH_READ);
	send_root_query(s);
}

static void on_control(void *arg, const struct control_outcome *outcome)
{
	struct doctor *d = arg;
	d->control_outcome = *outcome;
	doctor_done(d);
}

void doctor_dns_begin(struct doctor *d)
{
	struct sockaddr_storage address[NAME_SERVERS_MAX];
	control_query_init(&d->control, d->loop, on_control, d);
	if (!d->checks_resolver)
		return;
	resolver_set_servers(d->checks_resolver, &d->conf.name_servers);
	d->pending++;
	d->control_outcome.reason = REASON_DNS_TIMEOUT;
	control_query_start(&d->control, d->checks_resolver);
	d->n_servers = resolver_servers(d->checks_resolver, address, NAME_SERVERS_MAX);
	d->servers = mem_array((size_t)d->n_servers, sizeof *d->servers);
	for (int i = 0; i < d->n_servers; i++) {
		d->servers[i].address = address[i];
		begin_one(d, &d->servers[i]);
	}
}

void doctor_dns_free(struct doctor *d)
{
	for (int i = 0; i < d->n_servers; i++) {
		end(&d->servers[i]);
		timer_clear(&d->servers[i].again);
	}
	control_query_clear(&d->control);
	free(d->servers);
	d->servers = NULL;
	d->n_servers = 0;
}

/* ---- findings */

static bool has_valid_response(const struct dns_server *s)
{
	return s->took_us >= 0 && (s->code == 0 || s->code == 3);
}

static void report_name_server(struct doctor *d, const struct dns_server *s, bool another)
{
	static const char *const codes[] = {
		"NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"};
	const char *file = d->conf.name_servers.n    ? "name_servers"
			   : d->options->resolv_conf ? d->options->resolv_conf
						     : "/etc/resolv.conf";
	if (has_valid_response(s)) {
		doctor_add_finding(d, MARK_OK, "dns", "%s responds in %.1f ms", s->name,
			(double)s->took_us / 1000);
		return;
	}
	if (s->took_us >= 0)
		doctor_add_finding(d, another ? MARK_WARN : MARK_FAIL, "dns",
			"%s responds, but with %s", s->name,
			s->code < (int)ARRAY_LEN(codes) ? codes[s->code] : "an error");
	else
		doctor_add_finding(d, another ? MARK_WARN : MARK_FAIL, "dns",
			"%s does not answer%s%s", s->name, s->error ? ": " : " within 4 s",
			s->error ? strerror(s->error) : "");
	if (another)
		doctor_advise(d,
			"remove it from %s, or repair it: lookups are slower while it is queried first",
			file);
	else
		doctor_advise(d,
			"%s must name a server that responds; otherwise checks of host names fail",
			file);
}

static void report_control(struct doctor *d)
{
	const struct control_outcome *c = &d->control_outcome;
	if (c->reason == REASON_OK) {
		doctor_add_finding(d, MARK_OK, "control",
			"the control query for a random name was resolved in %lld ms",
			(long long)c->took_ms);
	} else if (c->reason == REASON_DNS_REFUSED) {
		doctor_add_finding(d, MARK_NOTE, "control",
			"the control query for a random name was refused: only internal names "
			"resolve");
	} else {
		doctor_add_finding(d, MARK_WARN, "control",
			"the control query for a random name failed with %s",
			reason_code(c->reason));
		doctor_advise(
			d, "check the resolver's upstream: until then, failed lookups do not vote");
	}
}

/* Root can read every file, so for another user's probe the mode has to decide. */
static bool may_probe_read(const struct doctor *d, const char *path)
{
	struct stat st;
	if (stat(path, &st) == -1)
		return errno != EACCES || geteuid() != d->owner;
	if (geteuid() == d->owner)
		return access(path, R_OK) == 0;
	return d->owner == 0 || (st.st_mode & (st.st_uid == d->owner                ? S_IRUSR
						      : st.st_gid == d->owner_group ? S_IRGRP
										    : S_IROTH));
}

static void examine_resolv_conf(struct doctor *d)
{
	const char *path = d->options->resolv_conf ? d->options->resolv_conf : "/etc/resolv.conf";
	if (may_probe_read(d, path))
		return;
	doctor_add_finding(d, d->conf.name_servers.n ? MARK_WARN : MARK_FAIL, "dns",
		"%s cannot be read by user %s, so the probe does not use its name servers", path,
		d->owner_name);
	doctor_advise(d, "chmod a+r %s", path);
}

void doctor_dns_report(struct doctor *d)
{
	int good = 0;
	examine_resolv_conf(d);
	for (int i = 0; i < d->n_servers; i++)
		good += has_valid_response(&d->servers[i]);
	for (int i = 0; i < d->n_servers; i++)
		report_name_server(d, &d->servers[i], good > 0);
	if (d->checks_resolver)
		report_control(d);
}

enum reach doctor_dns_ipv6(const struct doctor *d, const char **address)
{
	enum reach reach = REACH_UNTRIED;
	for (int i = 0; i < d->n_servers && reach != REACH_WORKS; i++) {
		const struct dns_server *s = &d->servers[i];
		if (s->address.ss_family != AF_INET6)
			continue;
		reach = s->took_us >= 0 ? REACH_WORKS : REACH_FAILS;
		*address = s->name;
	}
	return reach;
}
