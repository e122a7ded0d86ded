// SPDX-License-Identifier: MIT
/*
 * The data of OpenSSL's callbacks, for a context that libcurl has made. libcurl can keep a
 * connection, and call into it, after the transfer has ended and its data was freed. So the owner
 * of the data holds a reference to the context, and detaches from it in the end. Callbacks then get
 * NULL.
 */
#ifndef QUORATE_PROTO_TLS_OWNER_H
#define QUORATE_PROTO_TLS_OWNER_H

struct ssl_ctx_st;
struct ssl_st;

/* Embedded in the data; zeroed at first. */
struct tls_owner {
	struct ssl_ctx_st *ctx; /* NULL: it is not attached */
};

/* Attaches DATA to the connections of CTX. Detaches OWNER from an earlier context. */
void tls_owner_attach(struct tls_owner *owner, struct ssl_ctx_st *ctx, void *data);
/* To be called before the data is freed. May be called twice. */
void tls_owner_detach(struct tls_owner *owner);
/* For callbacks. Returns NULL if nothing is attached to the context of SSL. */
void *tls_owner_data(const struct ssl_st *ssl);

#endif
