// SPDX-License-Identifier: MIT
#include "probe/checks/tls_stream.h"

#include "probe/engine/revocation.h"
#include "probe/engine/same.h"
#include "probe/tls/tls_judge.h"
#include "proto/base/mem.h"

#include <openssl/err.h>

#include <errno.h>

void tls_stream_open(
	struct tls_stream *s, struct check *check, const char *host, int fd, struct loop_fd *watch)
{
	s->check = check;
	s->watch = watch;
	tls_setup_init(&s->cert, check->monitor, host, true);
	s->ssl = tls_setup_client(engine_certs(check->engine), &s->cert);
	SSL_set_mode(s->ssl, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
	ensure(SSL_set_fd(s->ssl, fd) == 1);
	s->guard.turn = &s->turn;
	tls_guard_filter(s->ssl, &s->guard);
}

void tls_stream_close(struct tls_stream *s)
{
	if (s->ssl == NULL)
		return;
	if (s->established)
		(void)SSL_shutdown(s->ssl);
	SSL_free(s->ssl);
	s->ssl = NULL;
	ERR_clear_error();
	cert_check_clear(&s->cert);
}

SSL *tls_stream_release(struct tls_stream *s)
{
	SSL *ssl = s->established || s->rejected ? s->ssl : NULL;
	if (ssl == NULL) {
		tls_stream_close(s);
		return NULL;
	}
	certs_release_connection(ssl);
	s->ssl = NULL;
	cert_check_clear(&s->cert);
	return ssl;
}

void tls_stream_keep_certificate(struct tls_stream *s)
{
	struct certificate *kept = &s->check->result.certificate;
	const struct certificate former = *kept;
	if (!s->cert.seen)
		return;
	revocation_note(s->check, &s->cert);
	*kept = s->cert.facts;
	s->cert.facts = former;
	s->cert.seen = false;
	check_judge_days(s->check, s->cert.host);
}

static void clear_errors(void)
{
	ERR_clear_error();
	errno = 0;
}

static int fail_with(int error)
{
	errno = error;
	return -1;
}

/* Translates RC, the result of a call of OpenSSL, as the header describes. */
static int translate(struct tls_stream *s, int rc)
{
	int error = errno;
	if (rc > 0)
		return rc;
	int why = SSL_get_error(s->ssl, rc);
	if (why == SSL_ERROR_WANT_READ || why == SSL_ERROR_WANT_WRITE) {
		loop_fd_set(s->watch, why == SSL_ERROR_WANT_READ ? WATCH_READ : WATCH_WRITE);
		s->turn++;
		return fail_with(EAGAIN);
	}
	bool was_established = s->established;
	/* SSL_shutdown() must not follow an error. */
	s->established = was_established && why == SSL_ERROR_ZERO_RETURN;
	if (why == SSL_ERROR_SYSCALL && error != 0)
		return fail_with(error);
	if (was_established && s->cert.alert_received == UNSET)
		return 0;
	s->reason = cert_check_failure(&s->cert, ERR_peek_last_error(), s->detail);
	return fail_with(EPROTO);
}

int tls_stream_handshake(struct tls_stream *s)
{
	const struct certificate *facts = &s->cert.facts;
	clear_errors();
	int rc = translate(s, SSL_do_handshake(s->ssl));
	if (s->cert.finishes && cert_check_rejects(&s->cert)) {
		s->rejected = rc == 1 || errno == EAGAIN;
		s->reason = cert_check_failure(&s->cert, 0, s->detail);
		return fail_with(EPROTO);
	}
	if (rc != 1)
		return -1;
	s->established = true;
	tls_setup_established(&s->cert, s->ssl);
	same_record_certificate(s->check, s->ssl);
	check_trace(s->check,
		"%s is established; the certificate of %s is valid for %lld more days",
		facts->tls_version, facts->subject != NULL ? facts->subject : "?",
		(long long)facts->days);
	s->reason = tls_judge(s->check->monitor->expect, &s->cert, s->ssl, s->detail);
	return s->reason == REASON_OK ? 1 : fail_with(EPROTO);
}

ssize_t tls_stream_read(struct tls_stream *s, void *data, size_t size_bytes)
{
	clear_errors();
	return translate(s, SSL_read(s->ssl, data, (int)size_bytes));
}

ssize_t tls_stream_write(struct tls_stream *s, const void *data, size_t size_bytes)
{
	clear_errors();
	return translate(s, SSL_write(s->ssl, data, (int)size_bytes));
}
