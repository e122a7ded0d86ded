// SPDX-License-Identifier: MIT
/*
 * Opens a TLS 1.3 connection to the coordinator with libcurl, through an HTTP proxy if there is
 * one, and to the first address of the name that responds. It does not know what is sent. Only the
 * probe's own communication uses this; checks have their own connections.
 */
#ifndef QUORATE_PROBE_DIAL_H
#define QUORATE_PROBE_DIAL_H

#include "probe/conf/conf.h"
#include "probe/net/net.h"
#include "proto/curl_loop.h"
#include "proto/pin.h"

#include <sys/types.h>

#define DIAL_MS 15000 /* limit for name, proxy, TCP and TLS together */
/* The connection ends when sent bytes are not acknowledged for this time. */
#define DIAL_SILENCE_MS 20000
/* Subject of certificates that coordinators create themselves. */
#define DIAL_OWN_SUBJECT "CN = quorate"

struct dial_config { /* borrowed as long as the connection exists */
	const struct door_address *coordinator;
	const char *proxy_password; /* may be NULL */
	bool curious;               /* collects everything in struct dial_facts */
};

/* Sets on EASY what the link and `join` have in common: the URL https://…PATH of ADDRESS, how the
 * coordinator is recognized, the proxy, and socket options. The caller frees *SCRATCH after EASY.
 * Returns 0, or -1. */
struct curl_slist;
MUST_CHECK int dial_set(CURL *easy, const struct dial_config *config, const char *address,
	const char *path, struct curl_slist **scratch);
/* Makes EASY a POST of the JSON text BODY. BODY and RESPONSE are borrowed. Returns the headers,
 * which the caller frees after EASY. */
struct http_response;
struct curl_slist *dial_post(CURL *easy, const char *body, struct http_response *response);
/* Returns a readable message for the error CODE. SAYS is the content of CURLOPT_ERRORBUFFER. The
 * message never contains a secret. */
const char *dial_error(CURLcode code, const char *says);

struct dial;

/* ERROR is NULL when the connection is open, otherwise a sentence, borrowed during the call. */
typedef void (*dial_done_fn)(void *arg, const char *error);
/* DONE is called exactly once, from the loop, unless dial_free() is called before. It may call
 * dial_free() itself. */
struct dial *dial_start(struct curl_loop *cl, const struct dial_config *config, const char *address,
	dial_done_fn done, void *arg);
/* The same without resolving the host of ADDRESS, for which it uses the literal IP (may be
 * NULL). */
struct dial *dial_start_at(struct curl_loop *cl, const struct dial_config *config,
	const char *address, const char *ip, dial_done_fn done, void *arg);
void dial_free(struct dial *d); /* closes the connection; accepts NULL */
/* Whether the attempt failed because of the server's certificate or key. To be called after
 * DONE. */
bool dial_distrusts(const struct dial *d);
/* The descriptor to watch. TLS buffers data, so after a readable event call dial_recv() until it
 * returns 0. */
int dial_fd(const struct dial *d);

/* Diagnostics of an attempt to connect to the coordinator. Members of steps that were not
 * reached are "" or 0. */
struct dial_facts {
	CURLcode code;
	/* The name (of the proxy, if any) was found; TCP was connected. */
	bool looked_up, connected;
	/* the connected address, without port; of the proxy, if any */
	char address[NET_ADDRESS_SIZE];
	/* Variable of the environment from which the proxy was taken (with `curious`). */
	char proxy_variable[16];
	long os_errno;     /* errno of the last attempt to connect */
	long proxy_status; /* status of the proxy's response to CONNECT */
	long proxy_auth;   /* the authentication that the proxy asks for, CURLAUTH_… */
	char subject[256], issuer[256]; /* of the certificate that was shown */
	char pin[PIN_SIZE];             /* pin of the certificate's key */
	long verify;                    /* X509_V_…, OpenSSL's verification result */
	bool tls, alpn;                 /* the handshake was completed; with quorate's protocol */
};
/* To be called after DONE. If no proxy is mentioned, the address is the coordinator's own. */
void dial_facts(const struct dial *d, struct dial_facts *out);

/* Return the number of bytes, 0 if nothing can be done now, or -1 if the connection is closed. What
 * dial_send() did not accept has to be given again from the same byte on. */
ssize_t dial_recv(struct dial *d, void *out, size_t size_bytes);
ssize_t dial_send(struct dial *d, const void *data, size_t size_bytes);

#endif
