// SPDX-License-Identifier: MIT
/*
 * A session has four phases, and the loop moves it on:
 *
 *   STARTTLS   requests TLS in its own protocol (starttls.c)
 *   HANDSHAKE  TLS
 *   DIALOGUE   what is expected and sent (dialogue.c); one of its steps may lead to HANDSHAKE
 *   CONSENT    waits to see if a server that has asked for a certificate accepts this client
 *
 * feed() passes received data to the phase. The phase sets `next`, which applies when all of its
 * own data is sent.
 */
#include "probe/checks/tcp_session.h"

#include "probe/checks/tls_stream.h"
#include "probe/dialogue/dialogue.h"
#include "probe/dialogue/starttls.h"
#include "probe/engine/closing.h"
#include "probe/engine/small_hello.h"
#include "probe/net/net.h"
#include "probe/net/waits.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"
#include "proto/monitor/login_services.h"
#include "quorate/sentence.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define OUT_MAX_BYTES ((size_t)DIALOGUE_STEPS_MAX * SEND_MAX_BYTES)
#define READ_BYTES    4096

/*
 * In TLS 1.3 the handshake ends for the client before the server has seen its certificate, or that
 * it has none. A server that accepts the client confirms that at once, by a session ticket or data
 * of its own, or never.
 */
#define CONSENT_WAIT_US 1000000

enum phase { PHASE_STARTTLS, PHASE_HANDSHAKE, PHASE_DIALOGUE, PHASE_CONSENT };
enum next { NEXT_READ, NEXT_TLS, NEXT_END };
enum turn { TURN_ON, TURN_WAIT }; /* WAIT: for an event of the loop, or the session is over */

struct tcp_session {
	struct check *check;
	int fd, port;
	struct loop_fd watch;
	char host[NET_HOST_SIZE]; /* the name that the certificate must have */
	char at[NET_ADDRESS_SIZE];
	char self[NET_ADDRESS_SIZE]; /* the client's address, as mail clients write it */
	enum phase phase;
	enum next next;
	struct tls_stream tls; /* not open: there is no TLS yet */
	struct starttls starttls;
	struct dialogue dialogue;
	struct goodbye goodbye; /* what is sent if the check ends now */
	bool begins_with_tls;
	bool expired;
	struct buf out; /* data to be sent */
	size_t sent;
	int64_t tls_at_us;    /* start of STARTTLS or the handshake; 0: not yet */
	int64_t ready_at_us;  /* start of the dialogue */
	int64_t first_at_us;  /* when its first byte arrived; 0: not yet */
	int64_t paused_us;    /* the handshake of a step `starttls` after that byte */
	int64_t done_at_us;   /* start of PHASE_CONSENT */
	bool consented;       /* the server has sent data after the handshake */
	struct timer silence; /* ends PHASE_CONSENT if the server is silent */
};

bool tcp_session_is_wanted(const struct monitor *m)
{
	return m->request->tls || m->request->starttls >= 0 || m->request->dialogue.n > 0;
}

/* ---- the end */

/* When the session ended. Waiting in PHASE_CONSENT is not a part of the response time. */
static int64_t ended_at_us(const struct tcp_session *t)
{
	return t->phase == PHASE_CONSENT ? t->done_at_us : clock_now_us();
}

static void measure(struct tcp_session *t)
{
	struct phases *p = &t->check->result.phases;
	int64_t now_us = ended_at_us(t);
	if (t->tls_at_us != 0 && p->tls_us == UNSET)
		p->tls_us = now_us - t->tls_at_us;
	if (t->phase < PHASE_DIALOGUE || t->dialogue.n_steps == 0)
		return;
	p->first_byte_us = (t->first_at_us != 0 ? t->first_at_us : now_us) - t->ready_at_us;
	if (t->first_at_us != 0)
		p->transfer_us = now_us - t->first_at_us - t->paused_us;
}

/* A server that expects plain text responds to a handshake with text, or closes the connection, or
 * waits for more. */
static void suggest_starttls(
	const struct tcp_session *t, enum reason reason, char *out, size_t size)
{
	int protocol = goodbye_protocol_at(t->port, false);
	if (t->phase != PHASE_HANDSHAKE || !t->begins_with_tls)
		return;
	if (protocol != -1 && (reason == REASON_TLS_NOT_TLS || reason == REASON_TLS_CLOSED_EARLY ||
				      reason == REASON_TCP_RESET || reason == REASON_TLS_TIMEOUT))
		snprintf(out, size, "; this port usually needs request.starttls: %s",
			starttls_names[protocol]);
	else if (reason == REASON_TLS_NOT_TLS)
		snprintf(out, size, "; if it begins in plain text, set request.starttls");
}

/* Ends the check in any phase, and writes the evidence to the result. */
static enum turn end_session(struct tcp_session *t, enum reason reason, const char *detail)
{
	struct result *r = &t->check->result;
	measure(t);
	if (t->phase == PHASE_HANDSHAKE && t->begins_with_tls)
		small_hello_note(t->check, &t->tls.cert, t->at, reason);
	if (t->tls.ssl != NULL)
		tls_stream_keep_certificate(&t->tls);
	if (t->dialogue.n_steps > 0)
		r->bytes = (int64_t)t->dialogue.received;
	if (reason != REASON_OK && t->dialogue.excerpt_bytes > 0 && r->body_excerpt == NULL)
		r->body_excerpt = utf8_clean(
			t->dialogue.excerpt, t->dialogue.excerpt_bytes, BODY_EXCERPT_MAX_BYTES);
	check_judge_response(t->check, ended_at_us(t) - t->check->started_at_us,
		reason == REASON_OK,
		t->dialogue.n_steps > 0 ? SAY_THE_DIALOGUE : SAY_THE_CONNECTION);
	if (t->phase == PHASE_CONSENT)
		t->check->lost_us += clock_now_us() - t->done_at_us;
	/* Servers reject a client in many ways: a reset, an error in their own protocol. */
	char note[CERT_IDENTITY_NOTE_SIZE] = "";
	if (reason != REASON_OK && t->tls.cert.identity != NULL &&
		t->tls.cert.alert_received == UNSET)
		cert_check_identity_note(&t->tls.cert, note);
	suggest_starttls(t, reason, note, sizeof(note));
	check_end(t->check, reason, "%s%s", detail, strstr(detail, note) == NULL ? note : "");
	return TURN_WAIT;
}

static char *success_text(const struct tcp_session *t)
{
	const struct result *r = &t->check->result;
	const struct certificate *c = &t->tls.cert.facts;
	long long took_us = r->phases.connect_us;
	char *banner =
		utf8_clean(t->dialogue.banner, t->dialogue.banner_bytes, DIALOGUE_BANNER_BYTES);
	char *said = *banner != '\0' ? mem_printf("; it says \"%s\"", banner) : mem_strdup("");
	char *text = t->tls.ssl == NULL
			     ? mem_printf("connected to %s in %lld.%03lld ms%s", t->at,
				       took_us / 1000, took_us % 1000, said)
			     : mem_printf("%s with %s; the certificate is valid for %lld more "
					  "days%s",
				       c->tls_version != NULL ? c->tls_version : "TLS", t->at,
				       (long long)c->days, said);
	free(said);
	free(banner);
	return text;
}

static enum turn succeed(struct tcp_session *t)
{
	char *text = success_text(t);
	(void)end_session(t, REASON_OK, text);
	free(text);
	return TURN_WAIT;
}

/* The connection has ended. ERROR is an errno; 0: it was closed normally. */
static enum turn handle_disconnect(struct tcp_session *t, int error)
{
	char detail[RESULT_DETAIL_MAX_BYTES];
	enum reason reason = error != 0 ? net_reason(error, NULL) : REASON_TCP_CLOSED_EARLY;
	if (error == 0 && t->phase == PHASE_DIALOGUE) {
		reason = dialogue_give_up(&t->dialogue, true);
		return end_session(t, reason, t->dialogue.detail);
	}
	if (error == 0)
		snprintf(
			detail, sizeof(detail), "%s closed the connection before TLS began", t->at);
	else
		snprintf(detail, sizeof(detail), "%s: %s", t->at, reason_text_en(reason));
	return end_session(t, reason, detail);
}

/* ---- TLS */

/* Handles RC, the result of a call of the stream that has made no progress: waits, or ends the
 * session. */
static enum turn tls_stopped(struct tcp_session *t, ssize_t rc)
{
	if (rc == 0)
		return handle_disconnect(t, 0);
	if (errno == EPROTO)
		return end_session(t, t->tls.reason, t->tls.detail);
	return errno == EAGAIN ? TURN_WAIT : handle_disconnect(t, errno);
}

static enum turn handshake(struct tcp_session *t)
{
	if (tls_stream_handshake(&t->tls) != 1)
		return tls_stopped(t, -1);
	int64_t now_us = clock_now_us();
	t->phase = PHASE_DIALOGUE;
	t->check->result.phases.tls_us = now_us - t->tls_at_us;
	if (t->first_at_us == 0)
		t->ready_at_us = now_us;
	else
		t->paused_us = now_us - t->tls_at_us;
	return TURN_ON;
}

static enum turn begin_tls(struct tcp_session *t)
{
	const struct credential *identity = &t->check->monitor->request->client_certificate;
	if (identity->secret != NULL && identity->value == NULL)
		return end_session(t, REASON_INTERNAL_ERROR,
			"the value of the client certificate's secret was not sent by the coordinator");
	check_trace(t->check, "TLS begins");
	tls_stream_open(&t->tls, t->check, t->host, t->fd, &t->watch);
	t->tls.cert.finishes =
		t->check->monitor->request->starttls >= 0 || t->goodbye.state != GOODBYE_NONE;
	t->phase = PHASE_HANDSHAKE;
	t->next = NEXT_READ;
	if (t->tls_at_us == 0)
		t->tls_at_us = clock_now_us();
	return TURN_ON;
}

static bool may_be_rejected(const struct tcp_session *t)
{
	return t->tls.ssl != NULL && t->tls.cert.client_certificate && !t->consented &&
	       SSL_version(t->tls.ssl) == TLS1_3_VERSION;
}

static void on_silence(void *arg)
{
	struct tcp_session *t = arg;
	if (t->check->ended)
		return;
	check_trace(t->check, "the server sent no error");
	(void)succeed(t);
	loop_fd_set(&t->watch, 0);
}

static enum turn await_acceptance(struct tcp_session *t)
{
	int64_t wait_us = waits_stretch(CONSENT_WAIT_US, t->check->monitor->timeout_ms) +
			  t->check->result.phases.connect_us;
	int64_t half_us = check_left_us(t->check) / 2;
	check_trace(t->check, "it asked for a client certificate; does it accept the client?");
	t->phase = PHASE_CONSENT;
	t->done_at_us = clock_now_us();
	timer_init(&t->silence, t->check->loop, on_silence, t);
	timer_set_us(&t->silence, wait_us < half_us ? wait_us : half_us);
	return TURN_ON;
}

static enum turn read_acceptance(struct tcp_session *t)
{
	char byte, detail[RESULT_DETAIL_MAX_BYTES], note[CERT_IDENTITY_NOTE_SIZE];
	ssize_t n = tls_stream_read(&t->tls, &byte, 1);
	if (n > 0 && t->goodbye.state == GOODBYE_GREETING)
		goodbye_feed(&t->goodbye, &byte, 1);
	if (n > 0 || SSL_SESSION_has_ticket(SSL_get0_session(t->tls.ssl)))
		return succeed(t);
	if (n == -1)
		return tls_stopped(t, n);
	snprintf(detail, sizeof(detail),
		"the server asked for a client certificate, and closed the connection%s",
		t->tls.cert.identity != NULL ? cert_check_identity_note(&t->tls.cert, note)
					     : " without one");
	return end_session(t, REASON_TLS_CLIENT_CERTIFICATE, detail);
}

/* ---- receiving and sending */

static enum turn feed(struct tcp_session *t, const void *data, size_t n)
{
	if (t->phase == PHASE_STARTTLS) {
		switch (starttls_feed(&t->starttls, data, n, &t->out)) {
		case STARTTLS_WAIT:
			return TURN_ON;
		case STARTTLS_READY:
			goodbye_after_starttls(&t->goodbye, &t->starttls, true);
			t->next = NEXT_TLS;
			return TURN_ON;
		case STARTTLS_FAILED:
			goodbye_after_starttls(&t->goodbye, &t->starttls, false);
			return end_session(t, t->starttls.reason, t->starttls.detail);
		}
	}
	if (n > 0 && t->first_at_us == 0)
		t->first_at_us = clock_now_us();
	enum dialogue_state state = dialogue_feed(&t->dialogue, data, n, &t->out);
	/* A dialogue that sends has to end the conversation itself: in an unknown state, QUIT could
	 * be mistaken for a password. */
	if (t->out.size_bytes > 0 || state == DIALOGUE_TLS)
		t->goodbye = (struct goodbye){0};
	else if (t->goodbye.state == GOODBYE_GREETING)
		goodbye_feed(&t->goodbye, data, n);
	switch (state) {
	case DIALOGUE_WAIT:
		return TURN_ON;
	case DIALOGUE_TLS:
		t->next = NEXT_TLS;
		return TURN_ON;
	case DIALOGUE_DONE:
		t->next = NEXT_END;
		return TURN_ON;
	case DIALOGUE_FAILED:
		break;
	}
	return end_session(t, t->dialogue.reason, t->dialogue.detail);
}

/* Whether the operation should be repeated later. */
static bool should_retry(int error)
{
	return error == EAGAIN || error == EWOULDBLOCK || error == EINTR;
}

static enum turn receive(struct tcp_session *t)
{
	char data[READ_BYTES];
	ssize_t n = t->tls.ssl != NULL ? tls_stream_read(&t->tls, data, sizeof(data))
				       : recv(t->fd, data, sizeof(data), 0);
	if (n > 0) {
		check_trace(t->check, "%zd bytes come", n);
		t->consented = t->tls.ssl != NULL;
		return feed(t, data, (size_t)n);
	}
	if (t->tls.ssl != NULL)
		return tls_stopped(t, n);
	if (n == -1 && should_retry(errno)) {
		loop_fd_set(&t->watch, WATCH_READ);
		return TURN_WAIT;
	}
	return handle_disconnect(t, n == -1 ? errno : 0);
}

static enum turn flush(struct tcp_session *t)
{
	const char *data = buf_text(&t->out) + t->sent;
	size_t left = t->out.size_bytes - t->sent;
	ssize_t n = t->tls.ssl != NULL ? tls_stream_write(&t->tls, data, left)
				       : send(t->fd, data, left, MSG_NOSIGNAL);
	if (n > 0) {
		check_trace(t->check, "%zd bytes are sent", n);
		t->sent += (size_t)n;
		if (t->sent == t->out.size_bytes) {
			explicit_bzero(t->out.data, t->out.size_bytes); /* it may have a password */
			buf_reset(&t->out);
			t->sent = 0;
		}
		return TURN_ON;
	}
	if (t->tls.ssl != NULL)
		return tls_stopped(t, n);
	if (should_retry(errno)) {
		loop_fd_set(&t->watch, WATCH_WRITE);
		return TURN_WAIT;
	}
	return handle_disconnect(t, errno);
}

/* ---- advancing the session */

static enum turn turn(struct tcp_session *t)
{
	if (t->phase == PHASE_HANDSHAKE) {
		enum turn on = handshake(t);
		return on == TURN_ON ? feed(t, NULL, 0) : on; /* the dialogue begins or continues */
	}
	if (t->phase == PHASE_CONSENT)
		return read_acceptance(t);
	if (t->sent < t->out.size_bytes)
		return flush(t);
	switch (t->next) {
	case NEXT_TLS:
		return begin_tls(t);
	case NEXT_END:
		return may_be_rejected(t) ? await_acceptance(t) : succeed(t);
	case NEXT_READ:
		break;
	}
	return receive(t);
}

static void run(struct tcp_session *t)
{
	while (!t->check->ended && turn(t) == TURN_ON)
		;
	if (t->check->ended)
		loop_fd_set(&t->watch, 0);
}

static void on_ready(void *arg, int fd UNUSED, int what UNUSED)
{
	struct tcp_session *t = arg;
	if (!t->check->ended)
		run(t);
}

static void format_local_address(int fd, char out[NET_ADDRESS_SIZE])
{
	struct sockaddr_storage own = {.ss_family = AF_INET};
	socklen_t n = sizeof(own);
	char text[NET_ADDRESS_SIZE];
	(void)getsockname(fd, (struct sockaddr *)&own, &n);
	net_set_port((struct sockaddr *)&own, 0);
	net_format((struct sockaddr *)&own, text);
	text[strcspn(text, "%")] = '\0';
	snprintf(
		out, NET_ADDRESS_SIZE, "[%s%.50s]", own.ss_family == AF_INET6 ? "IPv6:" : "", text);
}

static size_t max_bytes(const struct check *check)
{
	int64_t bound = engine_limits(check->engine)->body_max_bytes;
	return bound < DIALOGUE_MAX_BYTES ? (size_t)bound : DIALOGUE_MAX_BYTES;
}

struct tcp_session *tcp_session_start(const struct connect *to, int fd, bool tls)
{
	struct check *check = to->check;
	const struct request *request = check->monitor->request;
	struct tcp_session *t = mem_alloc(sizeof(*t));
	t->check = check;
	t->fd = fd;
	t->port = to->port;
	snprintf(t->host, sizeof(t->host), "%s",
		request->server_name != NULL ? request->server_name : to->host);
	snprintf(t->at, sizeof(t->at), "%s", to->connector.at);
	net_want_icmp_errors(fd, AF_INET); /* for IPv6 this was done when the socket was created */
	loop_fd_init(&t->watch, check->loop, fd, on_ready, t);
	buf_init(&t->out, OUT_MAX_BYTES);
	dialogue_init(&t->dialogue, &request->dialogue, max_bytes(check));
	t->ready_at_us = clock_now_us();
	t->phase = PHASE_DIALOGUE;
	if (request->starttls >= 0) {
		format_local_address(fd, t->self);
		starttls_init(
			&t->starttls, (enum starttls_protocol)request->starttls, t->host, t->self);
		t->phase = PHASE_STARTTLS;
		t->tls_at_us = t->ready_at_us;
		check_trace(check, "requesting TLS in %s", starttls_names[request->starttls]);
	} else {
		goodbye_at_port(&t->goodbye, to->port, tls);
	}
	t->begins_with_tls = tls && request->starttls < 0;
	if (t->begins_with_tls)
		t->next = NEXT_TLS;
	else
		(void)feed(t, NULL, 0);
	run(t);
	return t;
}

/* A goodbye needs a working connection. A server that has used up the timeout gets more time only
 * if a goodbye is due. */
static void close_session(struct tcp_session *t)
{
	bool is_due = t->goodbye.state == GOODBYE_REPLY || t->goodbye.state == GOODBYE_LAST;
	bool needs_tls = t->tls.ssl != NULL || t->next == NEXT_TLS;
	if (t->expired && !is_due)
		tls_stream_close(&t->tls);
	SSL *ssl = tls_stream_release(&t->tls);
	if (ssl != NULL || (!needs_tls && (is_due || !t->expired)))
		closing_start(t->check, t->fd, ssl, &t->goodbye);
	else if (!t->expired)
		closing_start(t->check, t->fd, NULL, NULL);
	else
		closing_now(t->fd);
}

void tcp_session_free(struct tcp_session *t)
{
	if (t == NULL)
		return;
	loop_fd_clear(&t->watch);
	timer_clear(&t->silence);
	close_session(t);
	starttls_clear(&t->starttls);
	dialogue_clear(&t->dialogue);
	if (t->out.data != NULL)
		explicit_bzero(t->out.data, t->out.size_bytes);
	buf_clear(&t->out);
	free(t);
}

enum reason tcp_session_expired(struct tcp_session *t)
{
	char detail[RESULT_DETAIL_MAX_BYTES];
	enum reason reason = REASON_TLS_TIMEOUT;
	t->expired = true;
	if (t->phase == PHASE_DIALOGUE) {
		reason = dialogue_give_up(&t->dialogue, false);
		bool lacks_greeting = t->dialogue.received == 0 &&
				      login_service_awaits_default_greeting(t->check->monitor);
		(void)end_session(t, reason, lacks_greeting ? SAY_NO_GREETING : t->dialogue.detail);
		return reason;
	}
	if (t->phase == PHASE_CONSENT) {
		(void)succeed(t);
		return REASON_OK;
	}
	if (t->phase == PHASE_STARTTLS)
		snprintf(detail, sizeof(detail), "%s %s", t->at,
			t->starttls.n_received == 0 ? "sent nothing, so TLS could not be requested"
						    : "did not accept the TLS request in time");
	else
		snprintf(detail, sizeof(detail), "%s did not finish the TLS handshake in time",
			t->at);
	(void)end_session(t, reason, detail);
	return reason;
}
