// SPDX-License-Identifier: MIT
/* Performs the requests of one ACME order (order.h) on the event loop. It stores nothing, and does
 * not retry a failed order. */
#ifndef QUORATE_ACME_CLIENT_H
#define QUORATE_ACME_CLIENT_H

#include "coordinator/acme/order.h"

struct acme_client;
struct curl_loop;
struct loop;

struct acme_hooks {
	/* The door has to present KEY_AUTHORIZATION from now on. Returns how long to wait before
	 * the CA validates it. */
	int64_t (*challenge)(void *arg, const char *key_authorization);
	/* Comes once, with ACME_ISSUED, ACME_INFORMED or ACME_FAILED. The client is freed
	 * afterwards. */
	void (*done)(void *arg, const struct acme_order *order);
	void *arg;
};

/* CA_FILE, which is copied, has the root certificates for the connections; NULL: those of the
 * system. */
struct acme_client *acme_client_start(struct loop *loop, struct curl_loop *curl,
	const struct acme_setup *setup, const char *ca_file, const struct acme_hooks *hooks);
/* Frees CLIENT, which may be NULL. No hook is called any more. */
void acme_client_stop(struct acme_client *client);

#endif
