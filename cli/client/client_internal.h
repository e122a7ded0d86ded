// SPDX-License-Identifier: MIT
/* What client.c (requests, answers, the stream), client_endpoint.c (to whom, with which key) and
 * client_trust.c (which certificate is believed) share. */
#ifndef QUORATE_CLI_CLIENT_INTERNAL_H
#define QUORATE_CLI_CLIENT_INTERNAL_H

#include "cli/client/client.h"
#include "cli/client/login_file.h"
#include "proto/base/buf.h"
#include "proto/http_request.h"
#include "proto/pin.h"
#include "proto/tls_owner.h"

#include <stdbool.h>
#include <stdio.h>

#define CLIENT_KEY_FILE "/var/lib/quorate-coordinator/admin.key"

struct client {
	CURL *curl;
	FILE *err;
	const struct args *args; /* see client_options */
	long timeout_ms;
	char *url;    /* as the user wrote it */
	char *base;   /* what requests begin with */
	char *socket; /* unix socket; NULL: none */
	const char
		*denied; /* the local socket that was skipped for lack of permission; NULL: none */
	char *key;       /* NULL: none found */
	char *key_from;  /* for messages */
	bool local;      /* unix socket or loopback: the key may be sent in the clear */
	struct login login; /* empty unless URL is the address that `quorate login` has saved */
	char *pins;         /* of the keys that are believed, separated by ";"; NULL: any */
	char *ca;           /* file of the authorities that are believed; NULL: the system's */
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

/* A line for people, on the client's err. */
void client_say(const struct client *c, const char *format, ...) PRINTF_LIKE(2, 3);
/* Fill in login, url, base, socket and local; key and key_from. 0, or -1 after saying what is wrong. */
MUST_CHECK int client_take_url(struct client *c, const struct client_options *options);
MUST_CHECK int client_take_key(struct client *c, const struct client_options *options);
bool client_has_tls(const struct client *c);

/* Fills in pins and ca. 0, or -1 after saying what is wrong. */
MUST_CHECK int client_take_trust(struct client *c, const struct client_options *options);
/* Sets on the handle which certificate is believed. */
void client_set_trust(struct client *c);
/* Says so when CODE means that the certificate was not believed, and how to accept it. */
bool client_say_distrust(struct client *c, CURLcode code, const char *curl_says);

#endif
