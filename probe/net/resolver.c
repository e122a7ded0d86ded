// SPDX-License-Identifier: MIT
/*
 * Look-ups of names, each with a question per address family.
 *
 * The two answers need not arrive together, or at all: some name servers drop questions for IPv6
 * addresses (RFC 4074), which must not fail a site that every browser can load. So IPv4 addresses
 * that this machine has a route to are enough SHORT_WAIT_MS after they came (RFC 8305, section 3).
 * IPv6 addresses alone are used only after the time in which a lost question for IPv4 is repeated,
 * since a check that knows no IPv4 address cannot fall back to it.
 *
 * A question goes to the name servers in turn, and is repeated with growing intervals until the
 * look-up ends. Earlier queries stay open, so a response counts however late it is. A server that
 * fails (SERVFAIL, REFUSED, NOTIMP, or an error of the network) is not queried again, and the next
 * one is queried at once.
 *
 * c-ares reads its configuration only when a channel is made. So when resolv.conf changes, or a
 * channel is full, new look-ups get new channels while old ones finish on theirs.
 */
#include "probe/net/resolver.h"

#include "probe/net/hosts_cache.h"
#include "probe/net/machine_names.h"
#include "probe/net/net.h"
#include "probe/net/resolver_channel.h"
#include "probe/net/waits.h"
#include "proto/base/file.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <utlist.h>

#define SHORT_WAIT_MS   50
#define LONG_WAIT_MS    2000 /* a question that was lost is repeated after 1.5 s */
#define REPEAT_FIRST_MS 1500 /* doubled with each round over the servers */
#define REPEAT_MAX_MS   6000
#define LIMITED_MS      10500 /* of resolver_limit() */
#define HOSTS_PATH      "/etc/hosts"

/* One list of name servers, with the channels that query them. */
struct config {
	struct config *next;
	struct name_server server[NAME_SERVERS_MAX];
	struct sockaddr_storage address[NAME_SERVERS_MAX]; /* with the scopes that they had then */
	int n_servers;
	struct resolver_channel *channel[NAME_SERVERS_MAX];
	int queries; /* number of look-ups that use the channels */
};

struct resolver {
	struct loop *loop;
	char *path; /* path of resolv.conf */
	int port;
	struct name_server configured[NAME_SERVERS_MAX]; /* replace those of resolv.conf */
	int n_configured;
	struct config *config;  /* used for new queries */
	struct config *retired; /* former ones, which still have open questions */
	struct timer sweep;     /* frees retired configurations without open questions */
	struct stat seen;       /* state of resolv.conf when it was last read */
	bool has_search_list;   /* in that state */
	struct hosts_cache hosts;
	struct resolver_query *queries;
	/* resolver_find() has not returned yet, so no callback may run. A failed send also ends the
	 * queries of other look-ups that share the socket. */
	bool in_call;
};

/* The question for the addresses of one family. */
struct question {
	struct resolver_query *query;
	struct resolver_request request;
	struct timer repeat; /* sends the next query */
	int turn;        /* counts the turns of all servers, including those that were skipped */
	unsigned failed; /* a bit for each server that has failed */
	bool asked, answered;
	enum reason reason;       /* valid once the question is answered */
	enum reason first_reason; /* the first response code of a failed server; REASON_OK: none */
};

struct resolver_query {
	struct resolver_query *prev, *next; /* in the resolver's list of all queries */
	struct resolver *resolver;
	struct config *config; /* NULL: no name server was queried */
	char *host;
	struct question v4, v6;
	/* Addresses of both families, in the order of their arrival; NULL: none yet. */
	struct addresses *found;
	/* The wait for the second family in resolver_find_all(); 0: another function made the
	 * query. */
	int64_t second_family_ms;
	int64_t timeout_ms; /* of the caller */
	enum address_family family;
	int64_t give_up_at_ms;
	resolver_fn done;
	void *arg;
	struct timer timer; /* delivers the addresses that have arrived by then */
};

/* ---- configurations */

static void config_free(struct config *config)
{
	if (config == NULL)
		return;
	for (int i = 0; i < config->n_servers; i++)
		resolver_channel_free(config->channel[i]);
	free(config);
}

static struct config *config_new(struct resolver *r, const struct name_server *servers, int n)
{
	struct config *c = mem_alloc(sizeof(*c));
	c->n_servers = n;
	for (int i = 0; i < n; i++) {
		c->server[i] = servers[i];
		name_server_locate(&c->server[i], &c->address[i]);
		c->channel[i] = resolver_channel_new(r->loop, r->path, &c->address[i]);
		if (c->channel[i] == NULL) {
			config_free(c);
			return NULL;
		}
	}
	return c;
}

static struct config *config_read(struct resolver *r)
{
	struct name_server servers[NAME_SERVERS_MAX];
	r->has_search_list = name_servers_have_search_list(r->path);
	if (r->n_configured > 0)
		return config_new(r, r->configured, r->n_configured);
	return config_new(r, servers, name_servers_read(r->path, r->port, servers));
}

static void sweep(void *arg)
{
	struct resolver *r = arg;
	for (struct config **at = &r->retired; *at != NULL;) {
		struct config *c = *at;
		if (c->queries > 0) {
			at = &c->next;
			continue;
		}
		*at = c->next;
		config_free(c);
	}
}

/* Whether the interface of a link-local server was created, or created again, after C was made. */
static bool has_new_interface(const struct config *c)
{
	struct sockaddr_storage now;
	for (int i = 0; i < c->n_servers; i++) {
		name_server_locate(&c->server[i], &now);
		if (memcmp(&now, &c->address[i], net_length((struct sockaddr *)&now)) != 0)
			return true;
	}
	return false;
}

static void replace_config(struct resolver *r, struct config *fresh)
{
	if (fresh == NULL)
		return; /* the reason is logged, and the old one still works */
	r->config->next = r->retired;
	r->retired = r->config;
	r->config = fresh;
	timer_set(&r->sweep, 0);
}

static void renew_if_full(struct resolver *r)
{
	const struct config *c = r->config;
	for (int i = 0; i < c->n_servers; i++)
		if (resolver_channel_is_full(c->channel[i])) {
			replace_config(r, config_new(r, c->server, c->n_servers));
			return;
		}
}

static void reread_if_changed(struct resolver *r)
{
	struct stat now;
	if (stat(r->path, &now) == -1)
		memset(&now, 0, sizeof(now));
	if (file_is_unchanged(&now, &r->seen) && !has_new_interface(r->config))
		return;
	r->seen = now;
	replace_config(r, config_read(r));
	log_info("resolver.reread file=%s servers=%d", log_quote(r->path), r->config->n_servers);
}

void resolver_set_servers(struct resolver *r, const struct strings *servers)
{
	if (servers->n == 0 && r->n_configured == 0)
		return;
	ensure(servers->n <= NAME_SERVERS_MAX);
	r->n_configured = (int)servers->n;
	for (size_t i = 0; i < servers->n; i++)
		ensure(name_server_parse(servers->item[i], &r->configured[i]));
	replace_config(r, config_read(r));
}

int resolver_servers(struct resolver *r, struct sockaddr_storage *out, int max)
{
	reread_if_changed(r);
	int n = r->config->n_servers < max ? r->config->n_servers : max;
	memcpy(out, r->config->address, (size_t)n * sizeof *out);
	return n;
}

bool resolver_has_search_list(const struct resolver *r)
{
	return r->has_search_list;
}

int64_t resolver_failover_ms(const struct resolver *r)
{
	return (int64_t)(r->config->n_servers - 1) * REPEAT_FIRST_MS;
}

/* ---- interpreting responses */

/* Whether this machine has no route to any of its name servers. */
static bool has_no_route_to_servers(const struct config *config)
{
	for (int i = 0; i < config->n_servers; i++)
		if (net_has_route((const struct sockaddr *)&config->address[i]))
			return false;
	return true;
}

/*
 * Whether REASON is a fault of one name server, so that another one may know the answer. For c-ares
 * 1.34, a REFUSED without the question, as Unbound sends it, is a malformed response.
 */
static bool is_server_fault(enum reason reason)
{
	return reason == REASON_DNS_SERVFAIL || reason == REASON_DNS_REFUSED ||
	       reason == REASON_DNS_RCODE || reason == REASON_DNS_BAD_RESPONSE;
}

static bool is_open(const struct question *q)
{
	return q->asked && !q->answered;
}

/* Whether Q has found an address of FAMILY that this machine has a route to. */
static bool can_reach(const struct resolver_query *q, int family)
{
	for (int i = 0; q->found != NULL && i < q->found->n; i++) {
		const struct sockaddr *a = (const struct sockaddr *)&q->found->item[i];
		if (a->sa_family == family && net_has_route(a))
			return true;
	}
	return false;
}

/* A short timeout still leaves time to repeat a query, and to use the family that has responded. */
static int64_t first_repeat_ms(const struct resolver_query *q)
{
	return q->timeout_ms / 4 < REPEAT_FIRST_MS ? q->timeout_ms / 4 : REPEAT_FIRST_MS;
}

static int64_t long_wait_ms(const struct resolver_query *q)
{
	int64_t ms = waits_stretch(LONG_WAIT_MS, q->timeout_ms);
	return q->timeout_ms / 3 < ms ? q->timeout_ms / 3 : ms;
}

/* The time to wait for a missing answer. 0: both have arrived; -1: until the look-up ends. */
static int64_t wait_ms(const struct resolver_query *q)
{
	if (!is_open(&q->v4) && !is_open(&q->v6))
		return 0;
	if (q->second_family_ms > 0 && q->found != NULL)
		return q->second_family_ms;
	if (q->found == NULL && q->v4.reason != REASON_DNS_NXDOMAIN)
		return -1;
	return is_open(&q->v4) ? long_wait_ms(q) : SHORT_WAIT_MS;
}

/* Whether Q may do without a missing answer after wait_ms(). A test of a route costs a socket, so
 * it is not made earlier: the second answer nearly always comes in time. */
static bool has_enough(const struct resolver_query *q)
{
	if ((!is_open(&q->v4) && !is_open(&q->v6)))
		return true;
	if (!is_open(&q->v4)) /* a name that does not exist has no IPv6 address either */
		return q->v4.reason == REASON_DNS_NXDOMAIN || can_reach(q, AF_INET);
	return can_reach(q, AF_INET6);
}

/* The reason why no address was found. If one family has no address and the question for the other
 * one failed, the failure counts. */
static enum reason failure_of(const struct resolver_query *q)
{
	if (q->v6.answered && !q->v4.answered)
		return q->v6.reason;
	bool failed = q->v6.answered && q->v6.reason != REASON_DNS_NXDOMAIN;
	return q->v4.reason == REASON_DNS_NO_ADDRESS && failed ? q->v6.reason : q->v4.reason;
}

/* ---- delivering the result */

static void question_clear(struct question *q)
{
	if (!q->asked)
		return;
	resolver_request_abandon(&q->request);
	timer_clear(&q->repeat);
}

static void query_free(struct resolver_query *q)
{
	struct resolver *r = q->resolver;
	DL_DELETE(r->queries, q);
	question_clear(&q->v4);
	question_clear(&q->v6);
	if (q->config != NULL && --q->config->queries == 0 && q->config != r->config)
		timer_set(&r->sweep, 0);
	timer_clear(&q->timer);
	free(q->host);
	free(q->found);
	free(q);
}

/* Sorts IPv6 addresses before IPv4 ones, as RFC 6724 does by default. Within a family the server's
 * order is kept, since it may have a meaning. */
static void sort_addresses(const struct addresses *found, struct addresses *out)
{
	static const int order[] = {AF_INET6, AF_INET};
	out->n = 0;
	out->left_out = found != NULL ? found->left_out : 0;
	for (size_t i = 0; found != NULL && i < ARRAY_LEN(order); i++)
		for (int k = 0; k < found->n; k++)
			if (found->item[k].ss_family == order[i])
				out->item[out->n++] = found->item[k];
}

/* Frees the query ARG, and delivers its result. */
static void deliver_result(void *arg)
{
	struct resolver_query *q = arg;
	resolver_fn done = q->done;
	void *callers = q->arg;
	struct addresses found;
	if (q->second_family_ms > 0 && q->found != NULL)
		found = *q->found;
	else
		sort_addresses(q->found, &found);
	enum reason reason = found.n > 0 ? REASON_OK : failure_of(q);
	query_free(q);
	done(callers, reason, &found);
}

static void waited_cb(void *arg)
{
	if (has_enough(arg))
		deliver_result(arg);
}

/* ---- querying */

/* An IPv4-mapped address (::ffff:192.0.2.1) is reached by IPv4, so it counts as that IPv4 address.
 * Returns REASON_OK if FOUND has an address of the wanted family. */
static enum reason add_addresses(struct resolver_query *q, const struct addresses *found)
{
	enum reason reason = REASON_DNS_NO_ADDRESS;
	for (int i = 0; i < found->n; i++) {
		struct sockaddr_storage address = found->item[i];
		net_unmap(&address);
		if (q->family == FAMILY_IPV6 && address.ss_family != AF_INET6)
			continue;
		if (q->found == NULL)
			q->found = mem_alloc(sizeof(*q->found));
		if (q->second_family_ms > 0)
			addresses_add_sorted(q->found, (struct sockaddr *)&address);
		else
			addresses_add(q->found, (struct sockaddr *)&address);
		reason = REASON_OK;
	}
	if (q->found != NULL)
		q->found->left_out += found->left_out;
	return reason;
}

/* Ends Q. Its look-up may be freed afterwards. */
static void conclude(struct question *q, enum reason reason)
{
	struct resolver_query *query = q->query;
	resolver_request_abandon(&q->request);
	timer_stop(&q->repeat);
	if (reason == REASON_DNS_UNREACHABLE && has_no_route_to_servers(query->config))
		reason = REASON_INTERNAL_NETWORK;
	q->reason = reason != REASON_OK && q->first_reason != REASON_OK ? q->first_reason : reason;
	q->answered = true;
	int64_t ms = wait_ms(query);
	if (ms == 0 && !query->resolver->in_call)
		deliver_result(query);
	else if (ms >= 0)
		timer_set(&query->timer, ms);
}

/* Queries the next server that has not failed. The look-up may be freed afterwards. */
static void query_next_server(void *arg)
{
	struct question *q = arg;
	const struct config *config = q->query->config;
	int64_t left_ms = q->query->give_up_at_ms - clock_now_ms(), ms = first_repeat_ms(q->query);
	if (left_ms <= 0) {
		conclude(q, REASON_DNS_TIMEOUT);
		return;
	}
	ensure(config->n_servers > 0);
	while ((q->failed >> q->turn % config->n_servers & 1) != 0)
		q->turn++;
	for (int round = q->turn / config->n_servers; round > 0 && ms < REPEAT_MAX_MS; round--)
		ms *= 2;
	timer_set(&q->repeat, ms < left_ms ? ms : left_ms);
	resolver_channel_send(config->channel[q->turn++ % config->n_servers], &q->request);
}

static void on_server_failed(
	struct question *q, const struct resolver_channel *channel, enum reason reason)
{
	const struct config *config = q->query->config;
	if (is_server_fault(reason) && q->first_reason == REASON_OK)
		q->first_reason = reason;
	for (int i = 0; i < config->n_servers; i++)
		if (config->channel[i] == channel)
			q->failed |= 1U << i;
	if (q->failed == (1U << config->n_servers) - 1)
		conclude(q, reason);
	else if (q->turn < config->n_servers) /* otherwise the others have open queries */
		query_next_server(q);
}

static void on_channel_response(void *arg, const struct resolver_channel *channel,
	enum reason reason, const struct addresses *found)
{
	struct question *q = arg;
	if (is_server_fault(reason) || reason == REASON_DNS_UNREACHABLE)
		on_server_failed(q, channel, reason);
	else if (reason != REASON_DNS_TIMEOUT) /* only query_next_server() gives up */
		conclude(q, found != NULL ? add_addresses(q->query, found) : reason);
}

static void start_question(struct resolver_query *query, struct question *q, int family)
{
	*q = (struct question){.query = query,
		.request = {.host = query->host,
			.family = family,
			.sorted = query->second_family_ms > 0,
			.done = on_channel_response,
			.arg = q},
		.asked = true};
	timer_init(&q->repeat, query->resolver->loop, query_next_server, q);
	query_next_server(q);
}

/* ---- names that need no query */

static const int families[] = {
	[FAMILY_AUTO] = AF_UNSPEC, [FAMILY_IPV4] = AF_INET, [FAMILY_IPV6] = AF_INET6};

static void add_known(
	const struct sockaddr_storage *literal, enum address_family family, struct addresses *found)
{
	if (families[family] == AF_UNSPEC || families[family] == literal->ss_family)
		addresses_add(found, (const struct sockaddr *)literal);
}

bool resolver_literal(
	const char *host, enum address_family family, enum reason *reason, struct addresses *found)
{
	struct sockaddr_storage literal;
	found->n = found->left_out = 0;
	/* RFC 6761. */
	if (strcasecmp(host, "localhost") == 0 || strcasecmp(host, "localhost.") == 0) {
		ensure(net_parse_literal("::1", &literal));
		add_known(&literal, family, found);
		ensure(net_parse_literal("127.0.0.1", &literal));
		add_known(&literal, family, found);
	} else if (net_parse_literal(host, &literal)) {
		add_known(&literal, family, found);
	} else {
		return false;
	}
	*reason = found->n > 0 ? REASON_OK : REASON_DNS_NO_ADDRESS;
	return true;
}

/* ---- the interface */

static struct resolver_query *find(struct resolver *r, const char *host, enum address_family family,
	int64_t second_family_ms, int64_t timeout_ms, resolver_fn done, void *arg)
{
	struct resolver_query *q = mem_alloc(sizeof(*q));
	struct addresses known;
	q->resolver = r;
	q->host = mem_strdup(host);
	q->family = family;
	q->second_family_ms = second_family_ms;
	q->timeout_ms = timeout_ms;
	q->done = done;
	q->arg = arg;
	timer_init(&q->timer, r->loop, waited_cb, q);
	DL_APPEND(r->queries, q);
	r->in_call = true;
	if (resolver_literal(host, family, &q->v4.reason, &known) ||
		(hosts_cache_may_have(&r->hosts, HOSTS_PATH, host) &&
			hosts_find(HOSTS_PATH, host, families[family], &known))) {
		q->v4.reason = add_addresses(q, &known);
	} else {
		reread_if_changed(r);
		renew_if_full(r);
		q->config = r->config;
		q->config->queries++;
		q->give_up_at_ms = clock_now_ms() + CHANNEL_PATIENCE_MS;
		// NOLINTBEGIN(clang-analyzer-unix.Malloc): Q is not freed while `in_call` is set
		if (family != FAMILY_IPV6)
			start_question(q, &q->v4, AF_INET);
		if (family != FAMILY_IPV4)
			start_question(q, &q->v6, AF_INET6);
	}
	r->in_call = false;
	if (wait_ms(q) >= 0)
		timer_set(&q->timer, wait_ms(q));
	return q;
	// NOLINTEND(clang-analyzer-unix.Malloc)
}

struct resolver_query *resolver_find(struct resolver *r, const char *host,
	enum address_family family, resolver_fn done, void *arg)
{
	return find(r, host, family, 0, WAITS_TIMEOUT_MS, done, arg);
}

struct resolver_query *resolver_find_within(struct resolver *r, const char *host,
	enum address_family family, int64_t timeout_ms, resolver_fn done, void *arg)
{
	return find(r, host, family, 0, timeout_ms, done, arg);
}

struct resolver_query *resolver_find_all(struct resolver *r, const char *host,
	enum address_family family, int64_t timeout_ms, resolver_fn done, void *arg)
{
	int64_t ms = waits_stretch(LONG_WAIT_MS, timeout_ms);
	ensure(timeout_ms > 1);
	return find(
		r, host, family, timeout_ms / 2 < ms ? timeout_ms / 2 : ms, timeout_ms, done, arg);
}

void resolver_limit(struct resolver_query *query)
{
	query->give_up_at_ms = clock_now_ms() + LIMITED_MS;
}

enum reason resolver_expired(const struct resolver_query *query)
{
	if (query == NULL)
		return REASON_DNS_TIMEOUT;
	const struct question *q = is_open(&query->v4) ? &query->v4 : &query->v6;
	return q->first_reason != REASON_OK ? q->first_reason : REASON_DNS_TIMEOUT;
}

void resolver_cancel(struct resolver_query *query)
{
	if (query != NULL)
		query_free(query);
}

struct resolver *resolver_new_with(struct loop *loop, const char *resolv_conf, int port)
{
	struct resolver *r = mem_alloc(sizeof(*r));
	r->loop = loop;
	r->path = mem_strdup(resolv_conf);
	r->port = port != 0 ? port : NAME_SERVER_PORT;
	timer_init(&r->sweep, loop, sweep, r);
	if (stat(r->path, &r->seen) == -1)
		memset(&r->seen, 0, sizeof(r->seen));
	r->config = config_read(r);
	if (r->config == NULL) {
		resolver_free(r);
		return NULL;
	}
	return r;
}

struct resolver *resolver_new(struct loop *loop)
{
	return resolver_new_with(loop, "/etc/resolv.conf", 0);
}

void resolver_free(struct resolver *r)
{
	struct resolver_query *q, *next;
	if (r == NULL)
		return;
	DL_FOREACH_SAFE (r->queries, q, next)
		query_free(q);
	config_free(r->config);
	while (r->retired != NULL) {
		struct config *c = r->retired;
		r->retired = c->next;
		config_free(c);
	}
	timer_clear(&r->sweep);
	hosts_cache_clear(&r->hosts);
	free(r->path);
	free(r);
}
