// SPDX-License-Identifier: MIT
#include "proto/tls_owner.h"

#include "proto/base/mem.h"

#include <openssl/ssl.h>

void tls_owner_attach(struct tls_owner *owner, SSL_CTX *ctx, void *data)
{
	ensure(SSL_CTX_up_ref(ctx) == 1);
	tls_owner_detach(owner);
	ensure(SSL_CTX_set_app_data(ctx, data) == 1);
	owner->ctx = ctx;
}

void tls_owner_detach(struct tls_owner *owner)
{
	if (owner->ctx == NULL)
		return;
	SSL_CTX_set_app_data(owner->ctx, NULL);
	SSL_CTX_free(owner->ctx);
	owner->ctx = NULL;
}

void *tls_owner_data(const SSL *ssl)
{
	return SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl));
}
