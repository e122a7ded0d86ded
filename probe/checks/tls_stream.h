// SPDX-License-Identifier: MIT
/* TLS on a connected socket, for the check types that do not use libcurl. probe/tls/tls_setup.h
 * decides the settings. */
#ifndef QUORATE_PROBE_TLS_STREAM_H
#define QUORATE_PROBE_TLS_STREAM_H

#include "probe/engine/check.h"
#include "probe/tls/tls_setup.h"

#include <sys/types.h>

/* Embedded; zeroed at first. It must not move while it is open. */
struct tls_stream {
	struct check *check;
	struct loop_fd *watch;
	SSL *ssl; /* NULL: the stream is not open */
	struct cert_check cert;
	struct tls_guard guard;
	uint64_t turn;    /* counts the waits for the socket, for the guard */
	bool established; /* the handshake is complete, and no error has followed */
	bool rejected;    /* the certificate was rejected, but the connection can carry a goodbye */
	/* Why a call has failed with EPROTO. */
	enum reason reason;
	char detail[RESULT_DETAIL_MAX_BYTES];
};

/* HOST is the name that the certificate must have. It is borrowed, as are FD and WATCH, which
 * watches FD. */
void tls_stream_open(
	struct tls_stream *s, struct check *check, const char *host, int fd, struct loop_fd *watch);
/* Sends close_notify without waiting, so FD must still be open. Accepts a stream that was never
 * opened. */
void tls_stream_close(struct tls_stream *s);
/* Closes the stream, and returns its connection for closing_start(); NULL: it can carry nothing
 * more. */
SSL *tls_stream_release(struct tls_stream *s);

/*
 * These work like the calls of a non-blocking socket. With EAGAIN the watch is set to what TLS
 * needs. EPROTO is a failure of TLS itself. The handshake returns 1 when it is complete and meets
 * the monitor's expectations. The other two return 0 at the end of the stream, with or without
 * close_notify.
 */
int tls_stream_handshake(struct tls_stream *s);
ssize_t tls_stream_read(struct tls_stream *s, void *data, size_t size_bytes);
ssize_t tls_stream_write(struct tls_stream *s, const void *data, size_t size_bytes);
/* Moves the certificate, if one was seen, to the result, and applies expect.certificate_days. */
void tls_stream_keep_certificate(struct tls_stream *s);

#endif
