// SPDX-License-Identifier: MIT
/*
 * websocket: checks that a server changes to the WebSocket protocol (RFC 6455). If the monitor has
 * a text, it is sent, and a message must arrive that meets the expectations. Earlier ones are
 * skipped, since many servers send a greeting or updates. At the end the connection is closed with
 * a close frame, so that the server logs no error.
 *
 * The handshake is a request of http_chain.c, so that certificates, log-ins, proxies and the
 * address policy are those of HTTP checks.
 */
#include "probe/checks/websocket_frames.h"
#include "probe/engine/check.h"
#include "probe/http/http_chain.h"
#include "probe/http/http_upgrade.h"
#include "proto/base/clock.h"
#include "proto/base/encoding.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/plural.h"
#include "proto/base/rand.h"
#include "proto/base/utf8.h"

#include <openssl/evp.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define KEY_BYTES         16
#define KEY_SIZE          25 /* in base64, and NUL */
#define ACCEPT_SIZE       29 /* SHA-1 in base64, and NUL */
#define MAGIC             "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
#define PIECE_BYTES       16384      /* of a message, on their way from the reader to the body */
#define MESSAGES_MAX      1000       /* messages */
#define EVALUATION_MAX_US 1000000    /* processor time for all of them */
#define CLOSE_OK          "\x03\xe8" /* 1000 */
#define SHOWN_MAX         80
/* What may wait to be sent: the text, and pongs. */
#define OUT_MAX_BYTES (SEND_MAX_BYTES + 4096)

struct websocket_state {
	struct http_chain chain;
	struct pairs headers;
	char key[KEY_SIZE];
	struct websocket_reader reader;
	struct buf out;
	size_t sent;
	/* The last ping that has no pong yet. */
	bool pinged;
	char ping[WEBSOCKET_CONTROL_MAX];
	size_t ping_bytes;
	bool closing; /* the close frame is written, or the server has closed */
	int n_evaluated;
	int64_t evaluation_us;
	size_t message_bytes; /* of the message that is as expected */
	/* The outcome of the exchange; OK: the expected message has arrived, or none yet. */
	enum reason reason;
	char detail[RESULT_DETAIL_MAX_BYTES];
};

/* ---- the handshake */

static void make_key(char key[KEY_SIZE])
{
	unsigned char bytes[KEY_BYTES];
	for (size_t i = 0; i < sizeof(bytes); i++)
		bytes[i] = (unsigned char)rand_below(256);
	base64_encode(key, bytes, sizeof(bytes));
}

/* The Sec-WebSocket-Accept value for KEY. It shows that the server supports the protocol. */
static void accept_of(const char *key, char out[ACCEPT_SIZE])
{
	char text[KEY_SIZE + sizeof(MAGIC)];
	unsigned char digest[EVP_MAX_MD_SIZE];
	unsigned n = 0;
	snprintf(text, sizeof(text), "%s" MAGIC, key);
	ensure(EVP_Digest(text, strlen(text), digest, &n, EVP_sha1(), NULL) == 1);
	base64_encode(out, digest, n);
}

/* Headers that were copied from a browser include those of its own handshake, which servers reject
 * as duplicates. With its extensions they would compress their messages. */
static bool is_of_handshake(const char *name)
{
	static const char *const names[] = {"Upgrade", "Sec-WebSocket-Key", "Sec-WebSocket-Version",
		"Sec-WebSocket-Extensions"};
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (strcasecmp(name, names[i]) == 0)
			return true;
	return false;
}

static void make_headers(struct websocket_state *s, const struct pairs *own)
{
	make_key(s->key);
	pairs_add(&s->headers, "Connection", mem_strdup("Upgrade"));
	pairs_add(&s->headers, "Upgrade", mem_strdup("websocket"));
	pairs_add(&s->headers, "Sec-WebSocket-Version", mem_strdup("13"));
	pairs_add(&s->headers, "Sec-WebSocket-Key", mem_strdup(s->key));
	for (size_t i = 0; i < own->n; i++)
		if (is_of_handshake(own->item[i].name))
			check_trace(s->chain.check,
				"the check generates the handshake: the monitor's header %s is not sent",
				own->item[i].name);
		else if (own->item[i].value != NULL)
			pairs_add(&s->headers, own->item[i].name, mem_strdup(own->item[i].value));
}

/* ---- the exchange of messages */

static bool expects_message(const struct monitor *m)
{
	const struct expect *e = m->expect;
	return m->request->send.value != NULL || e->body_contains.n > 0 ||
	       e->body_not_contains.n > 0 || e->body_regex.n > 0 || e->body_not_regex.n > 0;
}

static void write_frame(
	struct websocket_state *s, enum websocket_opcode opcode, const void *data, size_t n)
{
	uint32_t mask = (uint32_t)rand_below(UINT32_MAX);
	/* A server that sends pings, and reads no pongs, gets no more of them. */
	(void)websocket_write(&s->out, opcode, data, n, mask);
}

static void send_close_frame(struct websocket_state *s)
{
	if (!s->closing)
		write_frame(s, WEBSOCKET_CLOSE, CLOSE_OK, 2);
	s->closing = true;
}

static void fail(struct websocket_state *s, enum reason reason, const char *detail)
{
	s->reason = reason;
	snprintf(s->detail, sizeof(s->detail), "%s", detail);
	send_close_frame(s);
}

/* Counts a message that is not the expected one, which the check skips. */
static void skip_message(struct websocket_state *s)
{
	char detail[RESULT_DETAIL_MAX_BYTES];
	http_hop_begin_body(&s->chain.hop);
	if (++s->n_evaluated < MESSAGES_MAX && s->evaluation_us < EVALUATION_MAX_US)
		return;
	snprintf(detail, sizeof(detail),
		"none of %d messages is as expected, and the limit is %d messages or 1 s of evaluation; the first one: %.130s",
		s->n_evaluated, MESSAGES_MAX, s->detail);
	fail(s, REASON_INTERNAL_LIMIT, detail);
}

static void evaluate_message(struct websocket_state *s)
{
	struct check *check = s->chain.check;
	struct http_body *body = &s->chain.hop.body;
	char detail[RESULT_DETAIL_MAX_BYTES];
	double value;
	int64_t began_us = clock_spent_us();
	enum reason reason = http_body_judge(body, &value, detail);
	s->evaluation_us += clock_spent_us() - began_us;
	/* A forbidden message is final: a later one cannot make the check succeed. */
	bool is_final = reason != REASON_CONTENT_MISSING;
	if (reason == REASON_OK) {
		s->reason = REASON_OK;
		s->message_bytes = body->bytes;
		mem_set(&check->result.body_excerpt, NULL);
	} else if (s->n_evaluated == 0 || is_final) {
		s->reason = reason;
		snprintf(s->detail, sizeof(s->detail), "%s", detail);
		free(check->result.body_excerpt);
		check->result.body_excerpt = http_body_excerpt(body);
	}
	if (is_final)
		send_close_frame(s);
	else
		skip_message(s);
}

/* Reads up to the next event. A message is searched like a body while it arrives, and ends where
 * that is cut. */
static enum websocket_event read_event(struct websocket_state *s, const char **data, size_t *n)
{
	struct buf *piece = &s->reader.message;
	size_t given = *n < PIECE_BYTES ? *n : PIECE_BYTES, left = given;
	enum websocket_event event = websocket_read(&s->reader, data, &left);
	*n -= given - left;
	int rc = http_body_take(&s->chain.hop.body, buf_text(piece), piece->size_bytes);
	buf_reset(piece);
	return rc == 0 ? event : WEBSOCKET_MESSAGE;
}

static void server_closed(struct websocket_state *s)
{
	int code = websocket_close_code(&s->reader);
	char detail[RESULT_DETAIL_MAX_BYTES],
		*why = utf8_clean((const char *)s->reader.control + 2,
			s->reader.control_bytes > 2 ? s->reader.control_bytes - 2 : 0, SHOWN_MAX);
	snprintf(detail, sizeof(detail), "the server closes with code %d%s%s%s", code,
		*why != '\0' ? " (" : "", why, *why != '\0' ? ")" : "");
	free(why);
	if (s->reason == REASON_OK)
		fail(s, REASON_WEBSOCKET_CLOSED, detail);
	else
		send_close_frame(s);
}

static void begin(struct websocket_state *s)
{
	const struct monitor *m = s->chain.check->monitor;
	const char *text = m->request->send.value;
	check_trace(s->chain.check, "the server supports the WebSocket protocol");
	if (text != NULL)
		write_frame(s, WEBSOCKET_TEXT, text, strlen(text));
	if (!expects_message(m))
		send_close_frame(s);
}

static void note_ping(struct websocket_state *s)
{
	s->pinged = true;
	s->ping_bytes = s->reader.control_bytes;
	memcpy(s->ping, s->reader.control, s->ping_bytes);
}

/* Of several pings that have come at once, only the last one needs a pong (RFC 6455, section
 * 5.5.3). A server that floods with them cannot keep the probe busy. */
static void send_pong(struct websocket_state *s)
{
	if (s->pinged && !s->closing)
		write_frame(s, WEBSOCKET_PONG, s->ping, s->ping_bytes);
	s->pinged = false;
}

static void upgraded_receive(void *arg, const char *data, size_t n)
{
	struct websocket_state *s = arg;
	if (n == 0)
		begin(s);
	while (n > 0 && !s->closing) {
		switch (read_event(s, &data, &n)) {
		case WEBSOCKET_MORE:
			break;
		case WEBSOCKET_MESSAGE:
			evaluate_message(s);
			break;
		case WEBSOCKET_PINGED:
			note_ping(s);
			break;
		case WEBSOCKET_CLOSED:
			server_closed(s);
			break;
		case WEBSOCKET_TOO_LARGE: /* cannot happen, since the reader holds one piece */
		case WEBSOCKET_INVALID:
			fail(s, REASON_WEBSOCKET_MALFORMED,
				"the received data violates the WebSocket protocol");
			break;
		}
	}
	send_pong(s);
}

static size_t upgraded_send(void *arg, char *out, size_t room)
{
	struct websocket_state *s = arg;
	size_t left = s->out.size_bytes - s->sent, n = left < room ? left : room;
	if (n == 0)
		return 0;
	memcpy(out, s->out.data + s->sent, n);
	s->sent += n;
	if (s->sent == s->out.size_bytes) {
		buf_reset(&s->out);
		s->sent = 0;
	}
	return n;
}

static bool upgraded_is_over(void *arg)
{
	const struct websocket_state *s = arg;
	return s->closing && s->out.size_bytes == 0;
}

static const struct http_upgrade talk = {
	.receive = upgraded_receive, .send = upgraded_send, .is_over = upgraded_is_over};

/* ---- the end */

static void succeed(struct check *check, const struct websocket_state *s)
{
	if (s->message_bytes > 0 || expects_message(check->monitor))
		check_end(check, REASON_OK, "a message of %zu bytes arrived as expected",
			s->message_bytes);
	else
		check_end(check, REASON_OK, "the server supports the WebSocket protocol");
}

static void evaluate_session(struct check *check, struct websocket_state *s)
{
	const struct http_hop *hop = &s->chain.hop;
	char *accept = http_hop_header(hop, "Sec-WebSocket-Accept"), wanted[ACCEPT_SIZE];
	accept_of(s->key, wanted);
	if (hop->status != 101)
		check_end(check, REASON_WEBSOCKET_REFUSED,
			"status %lld instead of 101: the server does not upgrade to WebSocket%s%.100s",
			(long long)hop->status, hop->location != NULL ? ", but redirects to " : "",
			hop->location != NULL ? hop->location : "");
	else if (accept == NULL || strcmp(accept, wanted) != 0)
		check_end(check, REASON_WEBSOCKET_REFUSED,
			"the server upgrades the protocol, but its Sec-WebSocket-Accept does not match the key");
	else if (s->reason != REASON_OK)
		check_end(check, s->reason, "%s", s->detail);
	else if (!s->closing)
		check_end(check, REASON_WEBSOCKET_CLOSED,
			"the connection closed before a message arrived");
	else
		succeed(check, s);
	free(accept);
}

static void on_end(
	struct check *check, struct http_chain *chain, enum reason reason, const char *detail)
{
	struct websocket_state *s = check->state;
	/* After the status 101 the server may end the connection in any way. */
	bool was_upgraded = chain->hop.talks && reason != REASON_HTTP_TOO_LARGE &&
			    reason_class(reason) != REASON_CLASS_INTERNAL;
	http_chain_judge(chain, reason == REASON_OK);
	if (reason == REASON_OK || was_upgraded)
		evaluate_session(check, s);
	else
		check_end(check, reason, "%s", detail != NULL ? detail : reason_text_en(reason));
}

/* ---- start, stop */

static void websocket_start(struct check *check)
{
	const struct chain_rules rules = {.expect = check->monitor->expect, .extends_body = true};
	struct websocket_state *s = check->state;
	buf_init(&s->out, OUT_MAX_BYTES);
	websocket_reader_init(&s->reader, PIECE_BYTES);
	if (http_chain_open(&s->chain, check) == -1)
		return;
	make_headers(s, &check->monitor->request->headers);
	const struct chain_request request = {.url = s->chain.target_url,
		.method = METHOD_GET,
		.headers = &s->headers,
		.http_version = HTTP_1_1,
		.talk = &talk,
		.talk_arg = s};
	http_chain_ask(&s->chain, &rules, &request, on_end);
}

static void websocket_stop(struct check *check)
{
	struct websocket_state *s = check->state;
	http_chain_stop(&s->chain);
	websocket_reader_clear(&s->reader);
	buf_clear(&s->out);
	pairs_clear(&s->headers);
}

static enum reason websocket_expired(struct check *check)
{
	struct websocket_state *s = check->state;
	bool talks = s->chain.hop.talks;
	enum reason reason = http_chain_expired(&s->chain);
	if (!talks)
		return reason;
	if (s->reason != REASON_OK)
		check_end(check, REASON_CONTENT_TIMEOUT,
			"%d message%s arrived, and none is as expected; the first one: %.160s",
			s->n_evaluated, PLURAL_S(s->n_evaluated), s->detail);
	else
		check_end(check, REASON_CONTENT_TIMEOUT, "no message arrived in time");
	return REASON_CONTENT_TIMEOUT;
}

const struct check_type check_websocket = {
	.kind = CHECK_WEBSOCKET,
	.state_bytes = sizeof(struct websocket_state),
	.memory_kib = HTTP_CHAIN_MEMORY_KIB + 16,
	.memory_with_tls_kib = HTTP_CHAIN_MEMORY_KIB + 16,
	.start = websocket_start,
	.stop = websocket_stop,
	.expired = websocket_expired,
};
