// SPDX-License-Identifier: MIT
/*
 * The OpenID provider: its discovery document and keys, and the exchange of an authorization code
 * for the claims about a person. Nothing here blocks, so a provider that is down delays neither the
 * start nor an alert. Codes and tokens are never logged or stored.
 */
#ifndef QUORATE_SIGNON_PROVIDER_H
#define QUORATE_SIGNON_PROVIDER_H

#include "coordinator/conf.h"
#include "coordinator/signon/error.h"
#include "coordinator/signon/ticket.h"

#define OIDC_EXCHANGES_MAX 8
#define OIDC_REFRESH_MS    INT64_C(600000) /* of the discovery document and the keys */
#define OIDC_RETRY_MS      INT64_C(60000)  /* the same after a failure, or for an unknown key */

struct curl_loop;
struct loop;
struct oidc_exchange;
struct oidc_provider;

/*
 * CONF is borrowed, and may lack an issuer. SECRET signs the tickets, and is shared by the
 * coordinators of a cluster; with NULL, a random one is used.
 */
struct oidc_provider *oidc_provider_new(struct loop *loop, struct curl_loop *curl,
	const struct sign_on_conf *conf, const char *secret);
/* All exchanges must have ended. P may be NULL. */
void oidc_provider_free(struct oidc_provider *p);
/* To be called when the content of CONF was replaced. Exchanges in progress fail. */
void oidc_provider_reload(struct oidc_provider *p);

/* Whether an issuer is configured. P may be NULL. */
bool oidc_is_enabled(const struct oidc_provider *p);
/* The error of the last attempt to use the provider; NULL: it succeeded. P may be NULL. */
const char *oidc_problem(const struct oidc_provider *p);
const char *oidc_ticket_secret(const struct oidc_provider *p);
/* Whether oidc_authorization_url() can be called without oidc_discover(). */
bool oidc_is_ready(const struct oidc_provider *p);
/* The provider's login URL, from which the browser returns to REDIRECT_URI. The caller frees it. */
char *oidc_authorization_url(
	const struct oidc_provider *p, const struct ticket *ticket, const char *redirect_uri);

/*
 * The end of an exchange. ERROR is NULL after a success. CLAIMS are those of the verified ID token,
 * completed by the userinfo endpoint. Both are borrowed. The catalog that was current at the start
 * of the exchange is current again.
 */
typedef void (*oidc_done_fn)(void *arg, const json_t *claims, const struct oidc_error *error);

/* The authorization response that the browser has brought back from the provider. All fields are
 * copied. */
struct oidc_grant {
	const char *code, *redirect_uri;
	const char *issuer; /* the parameter iss (RFC 9207); NULL: there was none */
	const struct ticket *ticket;
	/* Gets the ARG of the exchange and the claims of the ID token. Missing groups are requested
	 * only if it returns true. */
	bool (*needs_groups)(void *arg, const json_t *claims);
};

/*
 * Both functions start an exchange, or return NULL if OIDC_EXCHANGES_MAX are in progress. DONE is
 * called exactly once, never before they return. oidc_discover() yields no claims.
 */
struct oidc_exchange *oidc_discover(struct oidc_provider *p, oidc_done_fn done, void *arg);
struct oidc_exchange *oidc_redeem(
	struct oidc_provider *p, const struct oidc_grant *grant, oidc_done_fn done, void *arg);
/* Cancels an exchange. DONE is not called afterwards. */
void oidc_cancel(struct oidc_exchange *x);

#endif
