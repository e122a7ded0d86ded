// SPDX-License-Identifier: MIT
/*
 * The order of one certificate for one host name (RFC 8555, section 7), validated by TLS-ALPN-01
 * (RFC 8737). It is a state machine without I/O or a clock: it takes a response, and determines the
 * next request. client.c performs the requests.
 *
 * With `query`, it instead reads a certificate's renewal information (RFC 9773), starting from the
 * same directory.
 */
#ifndef QUORATE_ACME_ORDER_H
#define QUORATE_ACME_ORDER_H

#include "coordinator/acme/schedule.h"

#include <jansson.h>
#include <openssl/types.h>
#include <stdint.h>

#define ACME_RESPONSE_MAX_BYTES 65536
#define ACME_REQUESTS_MAX       100 /* of one order, with all polls and repetitions */
#define ACME_WHY_SIZE           400

/* The request that is under way. */
enum acme_step {
	ACME_DIRECTORY,
	ACME_RENEWAL_INFO,
	ACME_NONCE,
	ACME_ACCOUNT,
	ACME_CONTACT,
	ACME_NEW_ORDER,
	ACME_AUTHORIZATION,
	ACME_CHALLENGE,
	ACME_VALIDATION,
	ACME_ORDER,
	ACME_FINALIZE,
	ACME_DOWNLOAD,
	ACME_ISSUED,
	ACME_INFORMED, /* the end of a query */
	ACME_FAILED
};

/* The parameters of an order, which copies all of them. */
struct acme_setup {
	const char *directory, *name;
	const char *email; /* may be NULL */
	EVP_PKEY *account_key, *certificate_key;
	const char *eab_key_id; /* NULL: no external account binding */
	EVP_PKEY *eab_key;
	/* Of the certificate that is replaced or queried; may be NULL in an order. */
	const char *certificate_id;
	bool query;
};

struct acme_response {
	long status;
	const char *nonce, *location; /* headers; NULL: missing */
	int64_t retry_after_s;        /* 0: missing */
	const char *body;
};

/* All pointers are owned. */
struct acme_order {
	enum acme_step step;
	char *name, *email, *eab_key_id, *certificate_id;
	EVP_PKEY *account_key, *certificate_key, *eab_key;
	json_t *directory;
	char *nonce, *account_url, *order_url, *authorization_url;
	int requests;
	bool query, finalized;

	/* The next request, and the delay before it. At the end, the delay that the CA requests
	 * before the next order or query. */
	char *url;
	json_t *payload;
	int64_t wait_ms;

	char *key_authorization;   /* from ACME_CHALLENGE on, the door has to present it */
	char *chain;               /* with ACME_ISSUED: PEM, not checked yet */
	char why[ACME_WHY_SIZE];   /* with ACME_FAILED: printable ASCII */
	bool temporary;            /* with ACME_FAILED: there was no response, or a server error */
	struct acme_window window; /* with ACME_INFORMED */
	char *explanation_url;     /* of the window; may be NULL */
};

void acme_order_init(struct acme_order *o, const struct acme_setup *setup);
void acme_order_clear(struct acme_order *o);
/* The signed body of the next request, which the caller frees. NULL: the request is a GET. */
char *acme_order_body(const struct acme_order *o);
/* Processes the response to the current request. */
void acme_order_take(struct acme_order *o, const struct acme_response *response);
/* Ends the order because the request got no response. */
void acme_order_abort(struct acme_order *o, const char *why);

/* Whether URL, which may be NULL, is an https:// URL without credentials and of a reasonable
 * length. */
bool acme_is_url(const char *url);

#endif
