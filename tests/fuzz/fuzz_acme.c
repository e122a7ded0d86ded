// SPDX-License-Identifier: MIT
/*
 * The responses of a CA to one order. Each is "STATUS RETRY-AFTER NONCE LOCATION", a line break and the body; a form feed separates
 * them. An input that begins with "?" is for a query of renewal information.
 * The order requests only https:// URLs, waits for a limited time, and fails with printable text.
 */
#include "coordinator/acme/crypto.h"
#include "coordinator/acme/order.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

static EVP_PKEY *the_key(void)
{
	static EVP_PKEY *key;

	if (!key) {
		json_t *pem = acme_key_generate();
		key = acme_key_parse(json_string_value(pem));
		json_decref(pem);
	}
	return key;
}

static void respond(struct acme_order *o, char *text)
{
	char *head = strsep(&text, "\n");
	struct acme_response r = {.body = text ? text : ""};

	r.status = strtol(strsep(&head, " "), NULL, 10);
	r.retry_after_s = head ? strtoll(strsep(&head, " "), NULL, 10) : 0;
	r.nonce = strsep(&head, " ");
	r.location = head;
	ensure(acme_is_url(o->url));
	free(acme_order_body(o));
	acme_order_take(o, &r);
	ensure(o->wait_ms >= 0 && o->wait_ms <= (o->step > ACME_ISSUED ? DAY_MS : MINUTE_MS));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	char *all = mem_strndup((const char *)data, size_bytes), *rest = all + (*all == '?');
	struct acme_order o;
	struct acme_chain chain;

	acme_order_init(&o, &(struct acme_setup){.directory = "https://ca.invalid/",
				    .name = "a.example",
				    .email = "ops@a.example",
				    .certificate_id = "AQ.Ag",
				    .query = *all == '?',
				    .account_key = the_key(),
				    .certificate_key = the_key()});
	while (rest && o.step < ACME_ISSUED)
		respond(&o, strsep(&rest, "\f"));
	ensure(o.requests <= ACME_REQUESTS_MAX && (o.step == ACME_FAILED) == (o.why[0] != '\0'));
	for (const char *p = o.why; *p; p++)
		ensure(*p >= ' ' && *p <= '~');
	ensure(o.window.start_wall_ms <= o.window.end_wall_ms);
	if (o.step == ACME_ISSUED) { /* the fuzzer cannot know the key */
		ensure(acme_chain_parse(&chain, o.chain, o.name, the_key()));
		acme_chain_clear(&chain);
	}
	acme_order_clear(&o);
	free(all);
	return 0;
}
