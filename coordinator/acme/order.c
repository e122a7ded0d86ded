// SPDX-License-Identifier: MIT
#include "coordinator/acme/order.h"

#include "coordinator/acme/crypto.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "quorate/attr.h"
#include "quorate/duration.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define URL_MAX_BYTES    2048
#define TOKEN_MAX_BYTES  512
#define POLL_MS          2000
#define POLL_MAX_MS      30000
#define ERROR_TYPE(name) "urn:ietf:params:acme:error:" name
#define BASE64URL        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"

static const char *const step_names[] = {[ACME_DIRECTORY] = "reading the CA's directory",
	[ACME_RENEWAL_INFO] = "reading the renewal information",
	[ACME_NONCE] = "getting a nonce",
	[ACME_ACCOUNT] = "registering the account",
	[ACME_CONTACT] = "updating the account",
	[ACME_NEW_ORDER] = "placing the order",
	[ACME_AUTHORIZATION] = "reading the authorization",
	[ACME_CHALLENGE] = "requesting the validation",
	[ACME_VALIDATION] = "validation",
	[ACME_ORDER] = "reading the order",
	[ACME_FINALIZE] = "finalizing the order",
	[ACME_DOWNLOAD] = "downloading the certificate"};

bool acme_is_url(const char *url)
{
	if (!url_is_https(url) || strlen(url) > URL_MAX_BYTES)
		return false;
	for (const char *p = url; *p; p++)
		if ((unsigned char)*p <= ' ' || (unsigned char)*p > '~')
			return false;
	return url_has_host_without_user(url);
}

static bool is_token(const char *text)
{
	return text && *text && !text[strspn(text, BASE64URL)] && strlen(text) <= TOKEN_MAX_BYTES;
}

static bool has(const json_t *object, const char *name, const char *value)
{
	return strcmp(member_text_or_empty(object, name), value) == 0;
}

/* ---- the two ways in which the step changes */

/* The text may be the CA's, and goes into logs, JSON and notifications. */
static void fail(struct acme_order *o, const char *format, ...) PRINTF_LIKE(2, 3);
static void fail(struct acme_order *o, const char *format, ...)
{
	int n = snprintf(o->why, sizeof(o->why), "%s failed: ", step_names[o->step]);
	va_list args;

	va_start(args, format);
	vsnprintf(o->why + n, sizeof(o->why) - (size_t)n, format, args);
	va_end(args);
	for (char *p = o->why; *p; p++)
		if ((unsigned char)*p < ' ' || (unsigned char)*p > '~')
			*p = '?';
	o->step = ACME_FAILED;
}

/* Takes PAYLOAD. */
static void request(struct acme_order *o, enum acme_step step, const char *url, json_t *payload)
{
	json_decref(o->payload);
	o->payload = payload;
	o->step = step;
	if (acme_is_url(url))
		mem_set(&o->url, url);
	else
		fail(o, "the CA named no https:// URL for it");
}

static void poll_later(struct acme_order *o, enum acme_step step, const char *url)
{
	request(o, step, url, NULL);
	if (o->wait_ms < POLL_MS)
		o->wait_ms = POLL_MS;
}

/* ---- responses */

static json_t *contact_of(const struct acme_order *o)
{
	return o->email ? json_pack("[s+]", "mailto:", o->email) : NULL;
}

static void take_directory(struct acme_order *o, json_t *body)
{
	const char *base = member_text_or_empty(body, "renewalInfo");

	o->directory = json_incref(body);
	if (!*base)
		mem_set(&o->certificate_id, NULL);
	if (!o->query) {
		request(o, ACME_NONCE, member_text_or_empty(body, "newNonce"), NULL);
	} else if (!o->certificate_id) {
		o->step = ACME_INFORMED;
	} else {
		char *url = mem_printf("%s%s%s", base, base[strlen(base) - 1] == '/' ? "" : "/",
			o->certificate_id);

		request(o, ACME_RENEWAL_INFO, url, NULL);
		free(url);
	}
}

static void take_renewal_info(struct acme_order *o, const json_t *body)
{
	const json_t *window = json_object_get(body, "suggestedWindow");
	struct acme_window w;

	if (time_parse(member_text_or_empty(window, "start"), &w.start_wall_ms) == -1 ||
		time_parse(member_text_or_empty(window, "end"), &w.end_wall_ms) == -1 ||
		w.start_wall_ms >= w.end_wall_ms) {
		fail(o, "the response has no valid suggestedWindow");
		return;
	}
	o->window = w;
	if (acme_is_url(member_text_or_empty(body, "explanationURL")))
		mem_set(&o->explanation_url, member_text_or_empty(body, "explanationURL"));
	o->step = ACME_INFORMED;
}

/* For a key that it knows, the CA returns the existing account, so its URL need not be stored. It
 * then ignores the binding, whose key may have been valid only once (section 7.3.1). */
static void register_account(struct acme_order *o)
{
	const char *url = member_text_or_empty(o->directory, "newAccount");

	request(o, ACME_ACCOUNT, url,
		json_pack("{s:b, s:o*, s:o*}", "termsOfServiceAgreed", 1, "contact", contact_of(o),
			"externalAccountBinding",
			o->eab_key ? acme_eab(o->eab_key, o->eab_key_id, url, o->account_key)
				   : NULL));
}

static void place_order(struct acme_order *o)
{
	request(o, ACME_NEW_ORDER, member_text_or_empty(o->directory, "newOrder"),
		json_pack("{s:[{s:s, s:s}], s:s*}", "identifiers", "type", "dns", "value", o->name,
			"replaces", o->certificate_id));
}

static void take_account(struct acme_order *o, const struct acme_response *r, const json_t *body)
{
	if (!acme_is_url(r->location)) {
		fail(o, "the response has no https:// URL in Location");
		return;
	}
	mem_set(&o->account_url, r->location);
	json_t *contact = contact_of(o);
	if (contact && r->status == 200 && !json_equal(contact, json_object_get(body, "contact")))
		request(o, ACME_CONTACT, r->location, json_pack("{s:O}", "contact", contact));
	else
		place_order(o);
	json_decref(contact);
}

static void finalize(struct acme_order *o, const json_t *order)
{
	char *csr = acme_csr(o->certificate_key, o->name);

	o->finalized = true;
	request(o, ACME_FINALIZE, member_text_or_empty(order, "finalize"),
		json_pack("{s:s}", "csr", csr));
	free(csr);
}

static void take_order(struct acme_order *o, const json_t *body)
{
	bool pending = has(body, "status", "pending"), ready = has(body, "status", "ready");

	if (pending && o->step == ACME_NEW_ORDER) {
		mem_set(&o->authorization_url,
			json_string_value(
				json_array_get(json_object_get(body, "authorizations"), 0)));
		request(o, ACME_AUTHORIZATION, o->authorization_url, NULL);
	} else if (ready && !o->finalized) {
		finalize(o, body);
	} else if (pending || ready || has(body, "status", "processing")) {
		poll_later(o, ACME_ORDER, o->order_url);
	} else if (has(body, "status", "valid")) {
		request(o, ACME_DOWNLOAD, member_text_or_empty(body, "certificate"), NULL);
	} else {
		fail(o, "the order is '%.20s': %s", member_text_or_empty(body, "status"),
			member_text_or_empty(json_object_get(body, "error"), "detail"));
	}
}

static void take_authorization(struct acme_order *o, const json_t *body)
{
	const json_t *challenge =
		item_with(json_object_get(body, "challenges"), "type", "tls-alpn-01");

	if (has(body, "status", "valid")) {
		request(o, ACME_ORDER, o->order_url, NULL);
	} else if (!has(body, "status", "pending")) {
		fail(o, "the CA must reach the door at port 443 of this name; it reports '%.20s': %s",
			member_text_or_empty(body, "status"),
			member_text_or_empty(json_object_get(challenge, "error"), "detail"));
	} else if (o->step == ACME_VALIDATION) {
		poll_later(o, ACME_VALIDATION, o->authorization_url);
	} else if (!is_token(member_text_or_empty(challenge, "token"))) {
		fail(o, "the CA offers no valid challenge of the type tls-alpn-01");
	} else {
		o->key_authorization = acme_key_authorization(
			o->account_key, member_text_or_empty(challenge, "token"));
		request(o, ACME_CHALLENGE, member_text_or_empty(challenge, "url"), json_object());
	}
}

static void advance(struct acme_order *o, const struct acme_response *r, json_t *body)
{
	switch (o->step) {
	case ACME_DIRECTORY:
		take_directory(o, body);
		break;
	case ACME_RENEWAL_INFO:
		take_renewal_info(o, body);
		break;
	case ACME_NONCE:
		register_account(o);
		break;
	case ACME_ACCOUNT:
		take_account(o, r, body);
		break;
	case ACME_CONTACT:
		place_order(o);
		break;
	case ACME_NEW_ORDER:
		mem_set(&o->order_url, r->location);
		take_order(o, body);
		break;
	case ACME_AUTHORIZATION:
	case ACME_VALIDATION:
		take_authorization(o, body);
		break;
	case ACME_CHALLENGE:
		poll_later(o, ACME_VALIDATION, o->authorization_url);
		break;
	case ACME_ORDER:
	case ACME_FINALIZE:
		take_order(o, body);
		break;
	case ACME_DOWNLOAD:
		o->chain = mem_strdup(r->body);
		o->step = ACME_ISSUED;
		break;
	case ACME_ISSUED:
	case ACME_INFORMED:
	case ACME_FAILED:
		break;
	}
}

static void take_error(struct acme_order *o, long status, const json_t *body)
{
	/* A CA need not use the type of error for it, so the directory counts too. */
	bool needs_binding =
		has(body, "type", ERROR_TYPE("externalAccountRequired")) ||
		(status >= 400 && status <= 403 &&
			json_is_true(value_at(o->directory, "meta.externalAccountRequired")));

	if (o->step == ACME_NEW_ORDER && o->certificate_id && status != 429 && status != 503) {
		/*
		 * `replaces` must not prevent a renewal. CAs reject it with various errors: after
		 * an interrupted order, for a certificate of another account, or for one that they
		 * have forgotten.
		 */
		mem_set(&o->certificate_id, NULL);
		place_order(o);
	} else if (o->step == ACME_ACCOUNT && needs_binding && !o->eab_key) {
		fail(o, "the CA requires an external account binding; set door.acme.eab_key_id and "
			"door.acme.eab_key_file");
	} else {
		o->temporary = status >= 500;
		fail(o, "HTTP status %ld: %s", status,
			*member_text_or_empty(body, "detail") ? member_text_or_empty(body, "detail")
							      : "no details");
	}
}

void acme_order_take(struct acme_order *o, const struct acme_response *r)
{
	json_t *body = json_loads(r->body, JSON_REJECT_DUPLICATES, NULL);
	bool has_nonce = is_token(r->nonce);

	ensure(o->step < ACME_ISSUED);
	if (has_nonce)
		mem_set(&o->nonce, r->nonce);
	o->wait_ms = r->retry_after_s > DAY_S ? DAY_MS
		     : r->retry_after_s > 0   ? r->retry_after_s * SECOND_MS
					      : 0;
	if (++o->requests >= ACME_REQUESTS_MAX)
		fail(o, "no result after %d requests", ACME_REQUESTS_MAX);
	else if (r->status == 400 && has_nonce && has(body, "type", ERROR_TYPE("badNonce")))
		o->wait_ms = 0; /* the same request again, with the new nonce (section 6.5) */
	else if (r->status < 200 || r->status > 299)
		take_error(o, r->status, body);
	else if (o->step == ACME_NONCE && !has_nonce)
		fail(o, "the response has no valid Replay-Nonce");
	else if (o->step != ACME_NONCE && o->step != ACME_DOWNLOAD && !json_is_object(body))
		fail(o, "the response is not a JSON object");
	else
		advance(o, r, body);
	if (o->step <= ACME_ISSUED && o->step != ACME_ORDER && o->step != ACME_VALIDATION)
		o->wait_ms = 0;
	if (o->step <= ACME_ISSUED && o->wait_ms > POLL_MAX_MS)
		o->wait_ms = POLL_MAX_MS;
	json_decref(body);
}

void acme_order_abort(struct acme_order *o, const char *why)
{
	o->wait_ms = 0;
	o->temporary = true;
	fail(o, "%s", why);
}

char *acme_order_body(const struct acme_order *o)
{
	if (o->step <= ACME_NONCE)
		return NULL;
	return acme_sign(o->account_key, o->account_url, o->url, o->nonce, o->payload);
}

void acme_order_init(struct acme_order *o, const struct acme_setup *setup)
{
	*o = (struct acme_order){.account_key = setup->account_key,
		.certificate_key = setup->certificate_key,
		.eab_key = setup->eab_key,
		.query = setup->query};
	ensure(EVP_PKEY_up_ref(o->account_key) && EVP_PKEY_up_ref(o->certificate_key));
	ensure(!o->eab_key || EVP_PKEY_up_ref(o->eab_key));
	mem_set(&o->eab_key_id, setup->eab_key_id);
	mem_set(&o->certificate_id, setup->certificate_id);
	mem_set(&o->name, setup->name);
	mem_set(&o->email, setup->email);
	mem_set(&o->url, setup->directory);
}

void acme_order_clear(struct acme_order *o)
{
	char *texts[] = {o->name, o->email, o->eab_key_id, o->certificate_id, o->explanation_url,
		o->nonce, o->account_url, o->order_url, o->authorization_url, o->url,
		o->key_authorization, o->chain};

	for (size_t i = 0; i < ARRAY_LEN(texts); i++)
		free(texts[i]);
	EVP_PKEY_free(o->account_key);
	EVP_PKEY_free(o->certificate_key);
	EVP_PKEY_free(o->eab_key);
	json_decref(o->directory);
	json_decref(o->payload);
}
