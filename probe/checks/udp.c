// SPDX-License-Identifier: MIT
/*
 * udp: sends a datagram, and evaluates the response. UDP has no connections, so only a response
 * shows that a server is there. If nothing listens on the port, the host reports that by ICMP.
 * Some servers never respond, such as log collectors: with expect.silence, only that ICMP error
 * is a failure. Each datagram is evaluated by itself. If the first one is not as expected, the
 * check waits briefly for a few more, since some protocols send a provisional response ("100
 * Trying" in SIP). Forbidden content is a failure in any of them. A datagram is bytes: unlike a
 * web page it has no character set to convert.
 */
#include "probe/engine/check.h"
#include "probe/checks/exchange.h"
#include "probe/net/waits.h"
#include "proto/base/clock.h"
#include "proto/base/escape.h"
#include "proto/base/mem.h"
#include "proto/base/pattern.h"
#include "proto/base/utf8.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SILENCE_US       2000000 /* the wait for an ICMP error */
#define NEXT_RESPONSE_US 1000000 /* the wait for another response, after an unexpected one */
#define RESPONSES_MAX    4       /* the most responses that are evaluated */
#define HIDDEN_MIN       4       /* shorter parts of a sent secret are not redacted */
#define HIDDEN_MAX       512
#define IS_PRINTABLE(c)  ((c) >= ' ' && (c) <= '~')

struct udp_state {
	struct check *check;
	struct datagram_exchange exchange;
	struct buf send;
	int n_responses;
	/* What was wrong with the first response; REASON_OK: there was none. */
	enum reason reason;
	char detail[RESULT_DETAIL_MAX_BYTES];
};

/* A server may echo what it was sent. So each printable part of a secret is redacted separately,
 * since the result does not show the other bytes as escapes. */
static void redact_sent_secret(const struct udp_state *s)
{
	char part[HIDDEN_MAX];
	size_t n = 0;
	for (size_t i = 0; i <= s->send.size_bytes; i++) {
		char c = i < s->send.size_bytes ? s->send.data[i] : '\0';
		if (IS_PRINTABLE(c) && n + 1 < sizeof(part)) {
			part[n++] = c;
			continue;
		}
		part[n] = '\0';
		if (n >= HIDDEN_MIN)
			check_hide(s->check, part);
		n = 0;
	}
}

/* ---- the exchange */

static const void *udp_make_request(void *arg, struct exchange_attempt *a UNUSED, size_t *n)
{
	const struct udp_state *s = arg;
	*n = s->send.size_bytes;
	return buf_text(&s->send);
}

/* Searches for TEXT literally, and with its escapes decoded as in request.send. */
static enum pattern_found find_text(const char *text, const void *data, size_t n)
{
	struct buf bytes;
	buf_init(&bytes, strlen(text));
	bool found = memmem(data, n, text, strlen(text)) != NULL ||
		     (escape_decode(text, &bytes) == 0 &&
			     memmem(data, n, buf_text(&bytes), bytes.size_bytes) != NULL);
	buf_clear(&bytes);
	return found ? PATTERN_FOUND : PATTERN_ABSENT;
}

static enum pattern_found find_regex(
	const char *regex, const void *data, size_t n, int64_t *left_us)
{
	char why[PATTERN_WHY_SIZE];
	struct pattern_span span;
	struct pattern *p = pattern_new(regex, why); /* valid, since the schema has checked it */
	enum pattern_found found =
		p != NULL ? pattern_find(p, data, n, left_us, &span, 1) : PATTERN_GAVE_UP;
	pattern_free(p);
	return found;
}

static enum reason compare(const struct expect *e, const void *data, size_t n, char *detail)
{
	const struct {
		const struct strings *list;
		bool is_regex, wanted;
		const char *failure;
	} rules[] = {{&e->body_not_contains, false, false, SAY_HAS},
		{&e->body_not_regex, true, false, "matches"},
		{&e->body_contains, false, true, SAY_LACKS},
		{&e->body_regex, true, true, "does not match"}};
	int64_t left_us = PATTERN_BUDGET_US;
	for (size_t i = 0; i < ARRAY_LEN(rules); i++)
		for (size_t k = 0; k < rules[i].list->n; k++) {
			const char *text = rules[i].list->item[k];
			enum pattern_found found = rules[i].is_regex
							   ? find_regex(text, data, n, &left_us)
							   : find_text(text, data, n);
			if (found == (rules[i].wanted ? PATTERN_FOUND : PATTERN_ABSENT))
				continue;
			if (found == PATTERN_GAVE_UP) {
				snprintf(detail, RESULT_DETAIL_MAX_BYTES,
					"the body (%zu bytes) could not be searched for \"%.80s\" " PATTERN_WITHIN_LIMITS,
					n, text);
				return REASON_INTERNAL_LIMIT;
			}
			snprintf(detail, RESULT_DETAIL_MAX_BYTES, SAY_BODY "%s \"%.80s\"", n,
				rules[i].failure, text);
			return rules[i].wanted ? REASON_CONTENT_MISSING : REASON_CONTENT_UNWANTED;
		}
	return REASON_OK;
}

static void succeed(struct udp_state *s, const struct exchange_attempt *a, size_t n)
{
	struct check *check = s->check;
	/* A response does not say which of the equal datagrams it belongs to. */
	int64_t took_us = clock_now_us() - a->base.began_at_us;
	mem_set(&check->result.body_excerpt, NULL);
	check->result.bytes = (int64_t)n;
	check->result.phases.first_byte_us = took_us;
	check_judge_response(check, clock_now_us() - check->started_at_us, true, SAY_THE_ANSWER);
	check_end(check, REASON_OK, "%s responds with %zu bytes in %lld.%03lld ms%s", a->base.at, n,
		(long long)took_us / 1000, (long long)took_us % 1000,
		a->tries > 1 ? "; the datagram was retransmitted" : "");
}

static void udp_on_receive(void *arg, struct exchange_attempt *a, const void *data, size_t n)
{
	struct udp_state *s = arg;
	char detail[RESULT_DETAIL_MAX_BYTES];
	race_win(&a->base);
	enum reason reason = compare(s->check->monitor->expect, data, n, detail);
	if (reason == REASON_OK) {
		succeed(s, a, n);
		return;
	}
	bool is_final = reason != REASON_CONTENT_MISSING;
	if (s->n_responses++ == 0 || is_final) {
		free(s->check->result.body_excerpt);
		s->check->result.body_excerpt = utf8_clean(data, n, BODY_EXCERPT_MAX_BYTES);
		s->reason = reason;
		snprintf(s->detail, sizeof(s->detail), "%s", detail);
		s->check->result.bytes = (int64_t)n;
		exchange_finish_within(
			a, waits_stretch(NEXT_RESPONSE_US, s->check->monitor->timeout_ms));
	}
	if (s->n_responses == RESPONSES_MAX || is_final)
		check_end(s->check, s->reason, "%s", s->detail);
}

static void udp_failed(void *arg, const struct exchange_attempt *a)
{
	struct udp_state *s = arg;
	if (s->reason != REASON_OK)
		check_end(s->check, s->reason, "%s", s->detail);
	else if (a->was_silent && s->check->monitor->expect->silence)
		check_end(s->check, REASON_OK, "%s sends neither a response nor an ICMP error",
			a->base.at);
	else
		check_end(s->check, a->base.reason, "%s", a->base.detail);
}

static const struct exchange_client client = {
	.make_request = udp_make_request, .on_receive = udp_on_receive, .failed = udp_failed};

/* ---- start, stop */

static void udp_start(struct check *check)
{
	struct udp_state *s = check->state;
	const struct monitor *m = check->monitor;
	char host[NET_HOST_SIZE];
	int port;
	s->check = check;
	buf_init(&s->send, SEND_MAX_BYTES);
	if (m->request->send.value != NULL &&
		escape_decode(m->request->send.value, &s->send) != 0) {
		check_end(check, REASON_INTERNAL_ERROR, "request.send has an unknown escape");
		return;
	}
	if (m->request->send.secret != NULL)
		redact_sent_secret(s);
	s->exchange.silence_us = m->expect->silence ? waits_stretch(SILENCE_US, m->timeout_ms) : 0;
	if (net_split_target(m->target, host, &port) == 0)
		exchange_start(&s->exchange, check, host, port, &client, s);
	else
		check_end(check, REASON_INTERNAL_ERROR, "the target is not host:port");
}

static void udp_stop(struct check *check)
{
	struct udp_state *s = check->state;
	race_stop(&s->exchange.race);
	buf_clear(&s->send);
}

static enum reason udp_expired(struct check *check)
{
	struct udp_state *s = check->state;
	return race_expire(&s->exchange.race);
}

const struct check_type check_udp = {
	.kind = CHECK_UDP,
	.state_bytes = sizeof(struct udp_state),
	.memory_kib = 8,
	.start = udp_start,
	.stop = udp_stop,
	.expired = udp_expired,
};
