// SPDX-License-Identifier: MIT
/* Shared by client.c (requests, responses, the event stream), client_endpoint.c (URL and API
 * key) and client_trust.c (certificate verification). */
#ifndef QUORATE_CLI_CLIENT_INTERNAL_H
#define QUORATE_CLI_CLIENT_INTERNAL_H

#include "cli/client/client.h"
#include "cli/client/login_file.h"
#include "proto/base/buf.h"
#include "proto/http_request.h"
#include "proto/pin.h"
#include "proto/tls_owner.h"

#include <stdio.h>

#define CLIENT_KEY_FILE "/var/lib/quorate-coordinator/admin.key"

struct client {
	CURL *curl;
	FILE *err;
	const struct args *args; /* see client_options */
	long timeout_ms;
	char *url;    /* as the user wrote it */
	char *base;   /* the prefix of request URLs */
	char *socket; /* unix socket; NULL: none */
	/* The local socket that was skipped for lack of permission; NULL: none. */
	const char *denied;
	char *key;          /* NULL: none found */
	char *key_from;     /* the source of the key, for messages */
	bool local;         /* unix socket or loopback: the key may be sent in the clear */
	struct login login; /* empty unless URL is the address that `quorate login` has saved */
	char *pins;         /* of the trusted public keys, separated by ";"; NULL: no pinning */
	char *ca;           /* file of trusted CAs; NULL: the system's */
	char seen_pin[PIN_SIZE]; /* of the server of the last handshake; "": there was none */
	struct tls_owner tls;
	char problem[CURL_ERROR_SIZE + 128];
};

/* Sets up what all requests have in common. Returns the header list, owned by the caller. */
struct curl_slist *client_prepare(struct client *c, const char *method, const char *path);
/* Initializes BODY, which receives the response. */
void client_collect(struct client *c, struct buf *body);
/* The result of a transfer that has ended with CODE, as client_request() returns it. */
int client_finish(struct client *c, CURLcode code, const struct buf *body, json_t **answer);

/* Prints one error line to the client's `err`. */
void client_say(const struct client *c, const char *format, ...) PRINTF_LIKE(2, 3);
/* The first sets login, url, base, socket and local; the second key and key_from. Both return 0, or
 * -1 after printing an error. */
MUST_CHECK int client_load_url(struct client *c, const struct client_options *options);
MUST_CHECK int client_load_key(struct client *c, const struct client_options *options);
bool client_has_tls(const struct client *c);

/* Sets pins and ca. Returns 0, or -1 after printing an error. */
MUST_CHECK int client_load_trust(struct client *c, const struct client_options *options);
/* Configures certificate verification on the curl handle. */
void client_set_trust(struct client *c);
/* If CODE means that the certificate is not trusted, prints that and how to accept it, and returns
 * true. */
bool client_report_untrusted(struct client *c, CURLcode code, const char *curl_message);

#endif
