// SPDX-License-Identifier: MIT
/*
 * ping: sends N echo requests to an address, and applies thresholds to loss, round trip time and
 * jitter.
 *
 * Jitter is the mean absolute difference between the round trip times of successive packets that
 * were both answered. This is the mean of |IPDV| in RFC 3393, with the round trip as delay. (The
 * value in RFC 3550 is a running estimate, which a few packets are not enough for.)
 *
 * Each address of a name gets its own series of packets, in a race (probe/engine/race.h). The first
 * reply wins, and only the series of that address is completed and judged. The packets are sent at the
 * interval packet_interval, whatever is answered. The check ends when each packet was answered by a
 * reply or an ICMP error, or some time after the last one (wait_for_last_us()), but at the deadline
 * at the latest. Without any answer it waits until then, because the path may be slow. A packet whose
 * reply was not due before the deadline counts neither as lost nor as sent.
 */
#include "probe/engine/check.h"
#include "probe/engine/race.h"
#include "probe/net/net.h"
#include "probe/net/pinger.h"
#include "probe/net/waits.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "quorate/minmax.h"
#include "quorate/sentence.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PACKETS_DEFAULT    5
#define SPACING_DEFAULT_MS 200
#define SIZE_DEFAULT       56 /* as in ping(8) */
#define UNANSWERED         (-1)
#define REFUSED            (-2)
#define WAIT_FOR_LAST_MS   2000
#define DUE_AT_LEAST_US    10000 /* a reply is never missed earlier, however near the target is */

struct sent_packet {
	int64_t at_us;
	int64_t rtt_us; /* round trip time, UNANSWERED or REFUSED */
};

/* The packets to one address. */
struct series {
	struct check *check;
	struct ping_attempt *attempt; /* NULL: there is no race */
	union net_address source;
	struct ping_packet packet;
	const char *at; /* packet.to as text; borrowed */
	struct ping_listener listener;
	int64_t packets, spacing_ms;
	int64_t sent, received, refused; /* `refused`: answered by an ICMP error */
	/* Sent packets whose reply is not due yet; 0 before the deadline. */
	int64_t under_way;
	double sum_us, sum_of_squares_us;
	int64_t min_us, max_us;
	int64_t last_sent_at_us;
	struct sent_packet *each; /* NULL: there is only one packet */
	enum reason error;        /* reason of the last ICMP error */
	int64_t error_mtu;
	union net_address error_by; /* its sender; AF_UNSPEC: this machine */
};

struct ping_attempt {
	struct race_attempt base;
	struct series series;
	struct timer next; /* sends the next packet */
};

/* A target that is an address needs no race, and is checked without its allocations. */
struct ping_state {
	struct race *race; /* NULL: `only` is used */
	struct series only;
};

/* ---- judging */

static int64_t jitter_us(const struct series *s)
{
	int64_t sum_us = 0, n = 0;
	for (int64_t i = 1; s->each != NULL && i < s->sent; i++) {
		int64_t before_us = s->each[i - 1].rtt_us, us = s->each[i].rtt_us;
		if (us < 0 || before_us < 0)
			continue;
		sum_us += us > before_us ? us - before_us : before_us - us;
		n++;
	}
	return n > 0 ? (sum_us + n / 2) / n : UNSET;
}

/* The number of packets whose replies were due. */
static int64_t counted(const struct series *s)
{
	return s->sent - s->under_way;
}

static void keep_facts(struct series *s)
{
	struct ping_facts *f = &s->check->result.ping;
	f->sent = counted(s);
	f->received = s->received;
	f->jitter_us = jitter_us(s);
	f->duplicates = s->listener.duplicates > 0 ? s->listener.duplicates : UNSET;
	f->strays = s->listener.strays > 0 ? s->listener.strays : UNSET;
	if (s->received == 0)
		return;
	f->min_us = s->min_us;
	f->max_us = s->max_us;
	f->avg_us = s->min_us;
	f->stddev_us = 0;
	if (s->min_us == s->max_us)
		return;
	double n = (double)s->received, mean = s->sum_us / n;
	double variance = s->sum_of_squares_us / n - mean * mean;
	f->avg_us = (int64_t)llround(mean);
	f->stddev_us = variance > 0 ? (int64_t)llround(sqrt(variance)) : 0;
}

static void judge_loss(struct series *s)
{
	const struct threshold_percent *t = &s->check->monitor->expect->loss;
	int64_t lost = counted(s) - s->received;
	if (lost == 0)
		return;
	double loss = 100.0 * (double)lost / (double)counted(s);
	bool critical = t->critical >= 0 && loss >= t->critical;
	bool warning = t->warning >= 0 && loss >= t->warning;
	if (critical || warning)
		check_cross(s->check, THRESHOLD_LOSS,
			critical ? SEVERITY_CRITICAL : SEVERITY_WARNING, REASON_L3_LOSS,
			SAY_PINGS_LOST, (long long)lost, (long long)counted(s), s->at, loss,
			critical ? "critical" : "warning", critical ? t->critical : t->warning);
}

static void judge_jitter(struct series *s, const struct threshold_ms *t, int64_t us)
{
	bool critical = t->critical_ms != UNSET && us >= t->critical_ms * 1000;
	if (!critical && (t->warning_ms == UNSET || us < t->warning_ms * 1000))
		return;
	check_cross(s->check, THRESHOLD_SLOW, critical ? SEVERITY_CRITICAL : SEVERITY_WARNING,
		REASON_SLOW_JITTER, SAY_JITTER, s->at, (long long)us / 1000, (long long)us % 1000,
		critical ? "critical" : "warning",
		(long long)(critical ? t->critical_ms : t->warning_ms));
}

static void judge_times(struct series *s)
{
	const struct ping_facts *f = &s->check->result.ping;
	const struct expect *expect = s->check->monitor->expect;
	check_judge_time(s->check, THRESHOLD_SLOW, &expect->rtt, f->avg_us, REASON_SLOW_RTT,
		SAY_THE_ROUND_TRIP);
	if (f->jitter_us != UNSET)
		judge_jitter(s, &expect->jitter, f->jitter_us);
}

/* Whether this machine has dropped replies. They do not count as lost. */
static bool lost_here(struct series *s)
{
	return s->received + s->refused < counted(s) &&
	       pinger_overflowed(engine_pinger(s->check->engine), s->packet.to->sa_family,
		       s->check->started_at_us);
}

/* The sender of the last ICMP error. OUT has room for NET_ADDRESS_SIZE. */
static const char *teller(const struct series *s, char *out)
{
	if (s->error_by.any.sa_family == AF_UNSPEC)
		return "this machine"; /* by its own routes, as a router would */
	return net_format(&s->error_by.any, out);
}

/* Describes the last ICMP error. */
static char *describe_error(const struct series *s)
{
	char by[NET_ADDRESS_SIZE];
	if (s->error != REASON_L3_FRAGMENTATION_NEEDED || s->error_mtu == 0)
		return mem_printf(
			"%s: %s, reported by %s", s->at, reason_text_en(s->error), teller(s, by));
	int headers = s->packet.to->sa_family == AF_INET6 ? 48 : 28;
	return mem_printf(
		"%s: a packet of %d bytes (%d of payload) must be fragmented to fit into %lld, according to %s",
		s->at, s->packet.size + headers, s->packet.size, (long long)s->error_mtu,
		teller(s, by));
}

/* Returns, for example, "5 of 5 replies from 192.0.2.1, 1.234 ms on average". Each check does this,
 * so it avoids printf(). */
static char *describe_success(const struct series *s)
{
	char text[RESULT_DETAIL_MAX_BYTES], *end;
	end = stpcpy(text_put_number(text, s->received), " of ");
	end = stpcpy(text_put_number(end, counted(s)), " replies from ");
	end = stpcpy(stpcpy(end, s->at), ", ");
	end = stpcpy(text_put_ms(end, s->check->result.ping.avg_us), " ms on average");
	if (s->under_way > 0)
		end += sprintf(end, "; %lld more were outstanding at the timeout",
			(long long)s->under_way);
	return mem_copy(text, (size_t)(end - text));
}

/* Returns the reason for which S has failed, with a *DETAIL that the caller frees; or REASON_OK. */
static enum reason failure_of(struct series *s, char **detail)
{
	if (lost_here(s)) {
		*detail = mem_printf(
			"%lld of %lld replies from %s: this machine dropped others before reading them",
			(long long)s->received, (long long)s->sent, s->at);
		return REASON_INTERNAL_OVERLOAD;
	}
	if (s->received > 0)
		return REASON_OK;
	if (s->refused > 0) {
		*detail = describe_error(s);
		return s->error;
	}
	pinger_renew(engine_pinger(s->check->engine), s->packet.to->sa_family);
	*detail = mem_printf("none of %lld pings got a reply from %s", (long long)s->sent, s->at);
	return REASON_L3_NO_REPLY;
}

/* Ends the check with the findings of S. DETAIL is taken, and is not used with REASON_OK. */
static void end_check(struct series *s, enum reason reason, char *detail)
{
	bool is_judged = reason_class(reason) != REASON_CLASS_INTERNAL;
	if (is_judged || reason == REASON_INTERNAL_OVERLOAD)
		keep_facts(s);
	if (is_judged)
		judge_loss(s);
	if (reason == REASON_OK) {
		judge_times(s);
		free(detail);
		detail = describe_success(s);
	} else if (reason == s->error && s->error_by.any.sa_family != AF_UNSPEC) {
		mem_set(&s->check->result.reported_by, teller(s, (char[NET_ADDRESS_SIZE]){}));
	}
	check_end_taking(s->check, reason, detail);
}

static void end_series(struct series *s, enum reason reason, char *detail)
{
	if (s->attempt != NULL && reason != REASON_OK)
		race_fail(&s->attempt->base, reason, detail);
	else
		end_check(s, reason, detail);
}

static void conclude(struct series *s)
{
	char *detail = NULL;
	enum reason reason = failure_of(s, &detail);
	end_series(s, reason, detail);
}

/* The wait is at least twice the longest round trip that was seen, or that a threshold names. */
static int64_t wait_for_last_us(const struct series *s)
{
	const struct monitor *m = s->check->monitor;
	int64_t threshold_ms = max_i64(m->expect->rtt.critical_ms, m->expect->rtt.warning_ms);
	return max_i64(2 * max_i64(1000 * threshold_ms, s->max_us),
		1000 * waits_stretch(WAIT_FOR_LAST_MS, m->timeout_ms));
}

static void next_at(struct series *s, int64_t at_us)
{
	if (s->attempt != NULL)
		timer_set_at(&s->attempt->next, at_us);
	else
		check_wake_at(s->check, at_us);
}

/* Ends S if all packets are answered, or limits the wait for the others. AT_US is when the last answer arrived; 0: now. */
static void take_answer(struct series *s, int64_t at_us)
{
	if (s->sent < s->packets)
		return;
	if (s->received + s->refused < s->sent) {
		next_at(s, s->last_sent_at_us + wait_for_last_us(s));
		return;
	}
	s->check->ended_at_us = at_us;
	conclude(s);
}

/* ---- answers */

static void on_reply(void *arg, int index, int64_t rtt_us, int64_t read_at_us)
{
	struct series *s = arg;
	double us = (double)rtt_us;
	if (s->check->ended)
		return;
	if (s->attempt != NULL)
		race_win(&s->attempt->base);
	s->min_us = s->received == 0 || rtt_us < s->min_us ? rtt_us : s->min_us;
	s->max_us = s->received == 0 || rtt_us > s->max_us ? rtt_us : s->max_us;
	s->received++;
	if (s->each != NULL)
		s->each[index].rtt_us = rtt_us;
	check_trace(s->check, "a reply after %lld.%03lld ms", (long long)rtt_us / 1000,
		(long long)rtt_us % 1000);
	s->sum_us += us;
	s->sum_of_squares_us += us * us;
	take_answer(s, read_at_us);
}

/* Ends S, because the fault is at this machine, and would affect the other packets as well. */
static void not_sent(struct series *s, enum reason reason)
{
	end_series(s, reason,
		reason == REASON_INTERNAL_SOURCE ? mem_printf("this probe has no address %s",
							   s->check->monitor->request->source)
						 : mem_printf("%s: the ping could not be sent: %s",
							   s->at, reason_text_en(reason)));
}

static void on_error(void *arg, int index, const struct ping_error *error)
{
	struct series *s = arg;
	if (s->check->ended)
		return;
	char by[NET_ADDRESS_SIZE];
	bool foreign_source =
		error->by == NULL && s->packet.source != NULL && !net_is_own(s->packet.source);
	if (foreign_source || reason_class(error->reason) == REASON_CLASS_INTERNAL) {
		not_sent(s, foreign_source ? REASON_INTERNAL_SOURCE : error->reason);
		return;
	}
	s->error_by = (union net_address){.any.sa_family = AF_UNSPEC};
	if (error->by != NULL)
		memcpy(&s->error_by, error->by, net_length(error->by));
	s->refused++;
	if (s->each != NULL)
		s->each[index].rtt_us = REFUSED;
	s->error = error->reason;
	s->error_mtu = error->mtu;
	check_trace(s->check, "%s, reported by %s", reason_text_en(s->error), teller(s, by));
	take_answer(s, 0);
}

/* ---- sending */

static void send_at(struct series *s, int64_t now_us)
{
	struct check *check = s->check;
	if (check->ended)
		return;
	if (s->sent == s->packets) { /* the wait after the last packet is over */
		conclude(s);
		return;
	}
	/* Counted before it is sent, because sending may report an error at once. */
	s->packet.index = (int)s->sent++;
	if (s->each != NULL)
		s->each[s->packet.index] =
			(struct sent_packet){.at_us = now_us, .rtt_us = UNANSWERED};
	s->last_sent_at_us = now_us;
	if (s->sent < s->packets)
		next_at(s, now_us + 1000 * s->spacing_ms);
	else if (s->received + s->refused > 0)
		next_at(s, now_us + wait_for_last_us(s));
	check_trace(check, "ping %lld to %s is sent", (long long)s->sent, s->at);
	enum reason reason = pinger_send(engine_pinger(check->engine), &s->packet, &s->listener);
	if (reason != REASON_OK)
		not_sent(s, reason);
}

static void on_next(void *arg)
{
	send_at(arg, clock_now_us());
}

static void ping_wake(struct check *check)
{
	struct ping_state *state = check->state;
	on_next(&state->only);
}

/* ---- a series */

static void take_source(struct series *s, const char *text)
{
	struct sockaddr_storage found;
	if (!net_parse_literal(text, &found))
		return;
	memcpy(&s->source, &found, sizeof(s->source));
	s->packet.source = &s->source.any;
}

/* TO and its text AT are borrowed. */
static void series_init(
	struct series *s, struct check *check, const struct sockaddr *to, const char *at)
{
	const struct request *request = check->monitor->request;
	s->check = check;
	s->packet.to = to;
	s->at = at;
	s->listener = (struct ping_listener){.reply = on_reply, .error = on_error, .arg = s};
	s->packets = request->packets > 0 ? request->packets : PACKETS_DEFAULT;
	s->spacing_ms =
		request->packet_interval_ms > 0 ? request->packet_interval_ms : SPACING_DEFAULT_MS;
	s->packet.size = (int)(request->size > 0 ? request->size : SIZE_DEFAULT);
	s->packet.ttl = request->ttl > 0 ? (int)request->ttl : 0;
	s->packet.df = request->df;
	if (request->source != NULL)
		take_source(s, request->source);
	if (s->packets > 1)
		s->each = mem_array((size_t)s->packets, sizeof(*s->each));
}

static void series_clear(struct series *s)
{
	pinger_forget(engine_pinger(s->check->engine), &s->listener);
	free(s->each);
	s->each = NULL;
}

/* ---- the race */

static struct series *series_of(struct race_attempt *base)
{
	return &((struct ping_attempt *)base)->series;
}

static void start_attempt(struct race_attempt *base)
{
	struct ping_attempt *a = (struct ping_attempt *)base;
	struct series *s = &a->series;
	series_init(s, base->race->check, base->to, base->at);
	s->attempt = a;
	timer_init(&a->next, s->check->loop, on_next, s);
	if (!engine_can_ping(s->check->engine, base->to->sa_family))
		race_fail(base, REASON_INTERNAL_PERMISSION,
			mem_strdup(
				"this probe may not send pings: net.ipv4.ping_group_range or CAP_NET_RAW"));
	else if (s->packet.source != NULL && s->packet.source->sa_family != base->to->sa_family)
		not_sent(s, REASON_INTERNAL_NETWORK);
	else
		send_at(s, base->began_at_us);
}

static void stop_attempt(struct race_attempt *base)
{
	timer_clear(&((struct ping_attempt *)base)->next);
	series_clear(series_of(base));
}

static enum reason explain_attempt(struct race_attempt *base, char **detail)
{
	return failure_of(series_of(base), detail);
}

static void on_lost(struct race_attempt *base)
{
	mem_set(&base->race->check->result.address, base->at);
	end_check(series_of(base), base->reason, mem_strdup(base->detail));
}

static const struct race_client attempts = {.attempt_bytes = sizeof(struct ping_attempt),
	.start = start_attempt,
	.stop = stop_attempt,
	.explain = explain_attempt,
	.lost = on_lost};

/* ---- start, stop */

/* Whether TO can be pinged without further steps. The race prints those, and explains a refusal. */
static bool is_ready(const struct check *check, const struct sockaddr *to)
{
	return !check->traced && check_wants_family(check, to->sa_family) &&
	       check_permits(check, to) && engine_can_ping(check->engine, to->sa_family);
}

static void ping_start(struct check *check)
{
	struct ping_state *state = check->state;
	const struct net_literal *literal = check->job->literal;
	if (literal != NULL && is_ready(check, &literal->address.any)) {
		check->result.phases.resolve_us = 0;
		check->result.address = mem_copy(literal->text, literal->bytes);
		series_init(&state->only, check, &literal->address.any, literal->text);
		send_at(&state->only, check->started_at_us);
		return;
	}
	state->race = mem_alloc(sizeof(*state->race));
	race_init(state->race, check, &attempts, NULL);
	race_resolve(state->race, "", literal != NULL ? literal->text : check->monitor->target, 0);
}

static void ping_stop(struct check *check)
{
	struct ping_state *state = check->state;
	if (state->race == NULL) {
		series_clear(&state->only);
		return;
	}
	race_stop(state->race);
	free(state->race);
}

/* The number of packets whose reply is not due yet: less than twice the longest round trip time so
 * far has passed. If the target has never answered, there are none. */
static int64_t count_under_way(const struct series *s, int64_t now_us)
{
	int64_t due_after_us = max_i64(2 * s->max_us, DUE_AT_LEAST_US), n = 0;
	for (int64_t i = 0; s->each != NULL && s->received > 0 && i < s->sent; i++)
		n += s->each[i].rtt_us == UNANSWERED && now_us - s->each[i].at_us < due_after_us;
	return n;
}

static enum reason ping_expired(struct check *check)
{
	struct ping_state *state = check->state;
	if (state->race != NULL && state->race->winner == NULL)
		return race_expire(state->race);
	struct series *s = state->race != NULL ? series_of(state->race->winner) : &state->only;
	s->under_way = count_under_way(s, clock_now_us());
	conclude(s);
	return (enum reason)check->result.reason;
}

const struct check_type check_ping = {
	.kind = CHECK_PING,
	.state_bytes = sizeof(struct ping_state),
	.memory_kib = 8,
	/* One packet may be lost. */
	.anchor_request = "{\"packets\": 3, \"packet_interval\": \"100ms\"}",
	.start = ping_start,
	.stop = ping_stop,
	.expired = ping_expired,
	.wake = ping_wake,
};
