// SPDX-License-Identifier: MIT
/*
 * ntp: checks that a time server responds, is synchronized, and has the right time.
 *
 * The right time is that of the probe's own clock, which may be wrong itself. So a difference is a
 * failure only if it is larger than the round trip could explain, and if the coordinator's
 * clock, as far as the probe knows it, disagrees with the server as well. If only the probe's clock
 * disagrees, the probe does not vote.
 *
 * After a kiss-o'-death a monitor sends nothing to that address for a while (RFC 5905, section
 * 7.4). Its checks go on to the next address meanwhile, or repeat the finding, so that confirmation
 * rounds do not add to the load of the server.
 */
#include "probe/checks/exchange.h"
#include "probe/checks/ntp_message.h"
#include "probe/engine/check.h"
#include "probe/engine/check_cache.h"
#include "probe/tls/certs.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/plural.h"
#include "proto/base/rand.h"
#include "proto/monitor/monitor.h"
#include "quorate/sentence.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BACKOFF_MIN_MS   64000 /* the default poll interval of NTP clients */
#define BACKOFF_MAX_MS   3600000
#define BACKOFF_KEY_SIZE (NET_ADDRESS_SIZE + 96)

#define ROOT_DISTANCE_DEFAULT_MS 3000 /* as chrony's maxdistance */

struct ntp_request {
	uint64_t cookie;
	int64_t sent_at_us;
};

/* A kiss-o'-death, in the engine's cache. The entry outlasts the pause, so that the next pause can
 * be longer. */
struct backoff {
	char code[NTP_CODE_SIZE];
	int64_t pause_ms, until_at_ms;
};

struct ntp_state {
	struct check *check;
	struct datagram_exchange exchange;
	/* The requests to each address. On a slow path the response to one arrives after the next
	 * was sent. */
	struct ntp_request requests[ADDRESSES_MAX][EXCHANGE_TRIES];
	unsigned char question[NTP_MESSAGE_BYTES];
};

/* The comparison of the clocks when a response arrives. */
struct comparison {
	int64_t took_us;  /* from the request to its response */
	int64_t ahead_us; /* how far the server's clock is ahead of the probe's; negative: behind */
	int64_t error_us; /* the uncertainty of ahead_us: half of the network delay */
	/* like ahead_us, but relative to the coordinator's clock */
	int64_t ahead_of_coordinator_us;
};

/* ---- the clocks */

static struct comparison compare(
	const struct ntp_state *s, const struct ntp_request *request, const struct ntp_response *a)
{
	struct clock_pair at = clock_read_both();
	int64_t took_us = at.now_us - request->sent_at_us;
	int64_t delay_us = took_us - (a->sent_wall_us - a->received_wall_us);
	struct comparison c = {.took_us = took_us};

	c.ahead_us =
		(a->received_wall_us - (at.wall_us - took_us) + a->sent_wall_us - at.wall_us) / 2;
	if (delay_us > took_us) /* timestamps in the wrong order must not excuse an offset */
		delay_us = took_us;
	c.error_us = delay_us > 0 ? delay_us / 2 : 0;
	c.ahead_of_coordinator_us =
		c.ahead_us - 1000 * certs_clock_offset_ms(engine_certs(s->check->engine));
	return c;
}

static bool is_beyond(int64_t ahead_us, const struct comparison *c, int64_t limit_ms)
{
	return llabs(ahead_us) - c->error_us > 1000 * limit_ms;
}

/* Writes "1.234 s ahead of" or "0.003 s behind". */
static const char *format_offset(int64_t ahead_us, char out[64])
{
	long long us = llabs(ahead_us);

	snprintf(out, 64, "%lld.%03lld s %s", us / 1000000, us / 1000 % 1000,
		ahead_us >= 0 ? "ahead of" : "behind");
	return out;
}

/* ---- kiss-o'-death */

/* The key has the revision, so that changing the monitor ends the pause. */
static const char *backoff_key(const struct race_attempt *server, char out[BACKOFF_KEY_SIZE])
{
	const struct monitor *m = server->race->check->monitor;
	char id[ID_TEXT_SIZE];

	id_format(&m->id, id);
	snprintf(out, BACKOFF_KEY_SIZE, "ntp %s %s %lld", server->at, id, (long long)m->revision);
	return out;
}

static const struct backoff *backoff_find(const struct race_attempt *server)
{
	char key[BACKOFF_KEY_SIZE];

	return check_cache_find(
		engine_cache(server->race->check->engine), backoff_key(server, key), NULL);
}

/* A rate limit says that the server is there, and nothing about its clock: no vote. */
static void backoff_fail(struct race_attempt *server, const struct backoff *b, int64_t left_ms)
{
	race_fail(server,
		strcmp(b->code, "RATE") == 0 ? REASON_INTERNAL_RATE_LIMITED : REASON_NTP_REFUSED,
		mem_printf(
			"%s responds with %s: %s; the next request is sent in %lld s at the earliest",
			server->at, b->code, ntp_kiss_meaning(b->code),
			(long long)(left_ms + 999) / 1000));
}

static int64_t rate_pause_ms(const struct race_attempt *server, const struct ntp_response *a)
{
	const struct backoff *before = backoff_find(server);
	int64_t ms = 2 * server->race->check->monitor->interval_ms;
	int64_t wanted_ms = a->poll > 0 ? INT64_C(1000) << (a->poll < 12 ? a->poll : 12) : 0;

	if (before != NULL && ms < 2 * before->pause_ms)
		ms = 2 * before->pause_ms;
	if (ms < wanted_ms)
		ms = wanted_ms;
	return ms < BACKOFF_MIN_MS ? BACKOFF_MIN_MS : ms < BACKOFF_MAX_MS ? ms : BACKOFF_MAX_MS;
}

/* A client that is denied has to stop permanently. A monitor has to notice the repair, so it tries
 * once in the longest pause. */
static void backoff_begin(struct race_attempt *server, const struct ntp_response *a)
{
	struct backoff b = {.pause_ms = strcmp(a->code, "RATE") == 0 ? rate_pause_ms(server, a)
								     : BACKOFF_MAX_MS};
	char key[BACKOFF_KEY_SIZE];

	memcpy(b.code, a->code, sizeof(b.code));
	b.until_at_ms = clock_now_ms() + b.pause_ms;
	check_cache_put(engine_cache(server->race->check->engine), backoff_key(server, key), &b,
		sizeof(b), 2 * b.pause_ms);
	backoff_fail(server, &b, b.pause_ms);
}

/* ---- the result */

static void add_measure(struct list *measures, const char *name, const char *unit, double value)
{
	struct measure *m = measures->item =
		mem_resize(measures->item, measures->n + 1, sizeof(struct measure));

	m[measures->n++] = (struct measure){.name = mem_strdup(name),
		.unit = unit != NULL ? mem_strdup(unit) : NULL,
		.value = value,
		.min = NAN,
		.max = NAN};
}

static void keep_facts(
	struct ntp_state *s, const struct ntp_response *a, const struct comparison *c)
{
	struct result *r = &s->check->result;

	r->phases.first_byte_us = c->took_us;
	add_measure(&r->measures, "offset", "s", (double)c->ahead_us / 1e6);
	add_measure(&r->measures, "stratum", NULL, a->stratum);
	add_measure(&r->measures, "root_distance", "s", (double)a->root_distance_us / 1e6);
}

static bool is_kiss_of_death(const struct ntp_response *a)
{
	return a->unsynchronized && (strcmp(a->code, "RATE") == 0 || strcmp(a->code, "DENY") == 0 ||
					    strcmp(a->code, "RSTR") == 0);
}

static void report_unsynchronized(struct ntp_state *s, const struct ntp_response *a)
{
	const char *meaning = ntp_kiss_meaning(a->code), *at = s->exchange.race.winner->at;

	if (meaning != NULL)
		check_end(s->check, REASON_NTP_REFUSED, "%s answers %s: %s", at, a->code, meaning);
	else
		check_end(s->check, REASON_NTP_UNSYNCHRONIZED,
			"the clock of %s is not synchronized%s%s", at,
			a->code[0] != '\0' ? ", it says " : "", a->code);
}

static void evaluate_clock(
	struct ntp_state *s, const struct ntp_response *a, const struct comparison *c)
{
	struct check *check = s->check;
	int64_t limit_ms = check->monitor->expect->clock_offset_ms;
	int64_t given_ms = check->monitor->expect->root_distance_ms;
	int64_t distance_max_ms = given_ms > 0 ? given_ms : ROOT_DISTANCE_DEFAULT_MS;
	const char *at = s->exchange.race.winner->at;
	char words[64];

	format_offset(c->ahead_us, words);
	if (a->root_distance_us > 1000 * distance_max_ms) {
		check_end(check, REASON_NTP_ROOT_DISTANCE,
			"%s reports that its clock may be wrong by %lld ms (root distance); allowed: %lld ms",
			at, (long long)(a->root_distance_us + 999) / 1000,
			(long long)distance_max_ms);
	} else if (!is_beyond(c->ahead_us, c, limit_ms)) {
		check_judge_response(
			check, clock_now_us() - check->started_at_us, true, SAY_THE_ANSWER);
		check_end(check, REASON_OK, "stratum %d; the clock of %s is %s this probe's",
			a->stratum, at, words);
	} else if (!is_beyond(c->ahead_of_coordinator_us, c, limit_ms)) {
		check_end(check, REASON_INTERNAL_CLOCK,
			"the clock of %s is %s this probe's, but agrees with the coordinator's: "
			"the probe's is wrong",
			at, words);
	} else {
		check_end(check, REASON_NTP_OFFSET,
			"the clock of %s is %s this probe's; allowed: %lld ms", at, words,
			(long long)limit_ms);
	}
}

/* ---- the exchange */

static const void *ntp_make_request(void *arg, struct exchange_attempt *server, size_t *n)
{
	struct ntp_state *s = arg;
	struct ntp_request *request = &s->requests[server->base.index][server->tries];
	const struct backoff *b = backoff_find(&server->base);

	if (b != NULL && clock_now_ms() < b->until_at_ms) {
		backoff_fail(&server->base, b, b->until_at_ms - clock_now_ms());
		return NULL;
	}
	request->cookie = (uint64_t)rand_below(UINT32_MAX) << 32 | rand_below(UINT32_MAX);
	request->sent_at_us = clock_now_us();
	ntp_request_write(request->cookie, s->question);
	*n = sizeof(s->question);
	return s->question;
}

static void ntp_on_receive(void *arg, struct exchange_attempt *server, const void *data, size_t n)
{
	struct ntp_state *s = arg;
	const struct ntp_request *sent = s->requests[server->base.index], *request = NULL;
	struct ntp_response a;

	for (int i = 0; i < server->tries && request == NULL; i++)
		if (ntp_response_read(data, n, sent[i].cookie, clock_wall_us(), &a))
			request = &sent[i];
	if (request == NULL)
		return; /* the datagram responds to none of the requests */
	if (is_kiss_of_death(&a)) {
		backoff_begin(&server->base, &a);
		return;
	}
	race_win(&server->base);
	if (a.unsynchronized) {
		report_unsynchronized(s, &a);
		return;
	}
	struct comparison c = compare(s, request, &a);
	keep_facts(s, &a, &c);
	evaluate_clock(s, &a, &c);
}

static void ntp_failed(void *arg, const struct exchange_attempt *server)
{
	struct ntp_state *s = arg;

	if (server->base.reason == REASON_UDP_NO_ANSWER && server->answers > 0)
		check_end(s->check, REASON_NTP_MALFORMED,
			"%s responded %d time%s, but never with a valid NTP response to this request",
			server->base.at, server->answers, PLURAL_S(server->answers));
	else
		check_end(s->check, server->base.reason, "%s", server->base.detail);
}

static const struct exchange_client client = {
	.make_request = ntp_make_request, .on_receive = ntp_on_receive, .failed = ntp_failed};

/* ---- start, stop */

static void ntp_start(struct check *check)
{
	struct ntp_state *s = check->state;
	char host[MONITOR_HOST_SIZE];
	int port;

	s->check = check;
	monitor_destination(check->monitor, host, &port);
	exchange_start(&s->exchange, check, host, port, &client, s);
}

static void ntp_stop(struct check *check)
{
	struct ntp_state *s = check->state;

	race_stop(&s->exchange.race);
}

static enum reason ntp_expired(struct check *check)
{
	struct ntp_state *s = check->state;

	return race_expire(&s->exchange.race);
}

const struct check_type check_ntp = {
	.kind = CHECK_NTP,
	.state_bytes = sizeof(struct ntp_state),
	.memory_kib = 8,
	.start = ntp_start,
	.stop = ntp_stop,
	.expired = ntp_expired,
};
