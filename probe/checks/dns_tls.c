// SPDX-License-Identifier: MIT
#include "probe/checks/dns_tls.h"

#include "probe/checks/tcp_session_internal.h"
#include "probe/engine/revocation.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"

#include <openssl/err.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

struct dns_tls {
	struct check *check;
	struct watch_fd *watch;
	SSL *ssl;
	struct cert_check cert;
	char host[MONITOR_HOST_SIZE]; /* the name that the certificate must have */
	bool established;
};

struct dns_tls *dns_tls_new(struct check *check, int fd, struct watch_fd *watch)
{
	const struct request *r = &check->monitor->request;
	struct dns_tls *t = mem_alloc(sizeof(*t));
	int port;
	t->check = check;
	t->watch = watch;
	if (r->server_name != NULL)
		snprintf(t->host, sizeof(t->host), "%s", r->server_name);
	else
		monitor_destination(check->monitor, t->host, &port);
	cert_check_init(&t->cert, t->host, r->verify);
	t->ssl = certs_client(engine_certs(check->engine), &t->cert);
	tcp_session_prepare_tls(check, t->ssl);
	ensure(SSL_set_fd(t->ssl, fd) == 1);
	return t;
}

void dns_tls_free(struct dns_tls *t)
{
	if (t == NULL)
		return;
	if (t->established)
		(void)SSL_shutdown(t->ssl); /* sends close_notify, and does not wait */
	SSL_free(t->ssl);
	ERR_clear_error();
	cert_check_clear(&t->cert);
	free(t);
}

void dns_tls_judge(struct dns_tls *t)
{
	struct certificate *kept = &t->check->result.certificate;
	const struct certificate former = *kept;
	if (!t->cert.seen)
		return;
	revocation_note(t->check, &t->cert);
	*kept = t->cert.facts;
	t->cert.facts = former;
	t->cert.seen = false;
	check_judge_days(t->check, t->host);
}

static void clear_errors(void)
{
	ERR_clear_error();
	errno = 0;
}

/* Translates RC, the result of a call of OpenSSL, as the header describes. */
static int translate(struct dns_tls *t, int rc)
{
	char detail[RESULT_DETAIL_MAX_BYTES];
	int error = errno;
	if (rc > 0)
		return rc;
	int why = SSL_get_error(t->ssl, rc);
	if (why == SSL_ERROR_WANT_READ || why == SSL_ERROR_WANT_WRITE) {
		watch_fd_set(t->watch, why == SSL_ERROR_WANT_READ ? WATCH_READ : WATCH_WRITE);
		errno = EAGAIN;
		return -1;
	}
	bool was_established = t->established;
	t->established = false; /* SSL_shutdown() must not follow an error */
	if (why == SSL_ERROR_SYSCALL && error != 0) {
		errno = error;
		return -1;
	}
	if (was_established && t->cert.alert_received == UNSET)
		return 0;
	enum reason reason = cert_check_failure(&t->cert, ERR_peek_last_error(), detail);
	dns_tls_judge(t);
	watch_fd_set(t->watch, 0);
	check_end(t->check, reason, "%s", detail);
	errno = EAGAIN;
	return -1;
}

int dns_tls_handshake(struct dns_tls *t)
{
	clear_errors();
	int rc = translate(t, SSL_do_handshake(t->ssl));
	if (rc == 1) {
		t->established = true;
		cert_check_connected(&t->cert, t->ssl);
	}
	return rc;
}

ssize_t dns_tls_read(struct dns_tls *t, void *data, size_t size_bytes)
{
	clear_errors();
	return translate(t, SSL_read(t->ssl, data, (int)size_bytes));
}

ssize_t dns_tls_write(struct dns_tls *t, const void *data, size_t size_bytes)
{
	clear_errors();
	int rc = translate(t, SSL_write(t->ssl, data, (int)size_bytes));
	if (rc == 0)
		errno = EPIPE;
	return rc == 0 ? -1 : rc;
}
