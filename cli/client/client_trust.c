// SPDX-License-Identifier: MIT
/*
 * Verifies the coordinator's certificate. Without a pin or a CA from the user, the system's CAs
 * decide; verification is never turned off just to get a response. The error for an untrusted
 * server shows its pin, so that the user can compare it.
 */
#include "cli/client/client_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <openssl/ssl.h>
#include <stdlib.h>
#include <string.h>

/* ---- the user's settings */

/* PINS as curl writes them, separated by ";". Returns 0, or -1 after printing an error. */
static int check_pins(const struct client *c, const char *pins, const char *from)
{
	char *copy = mem_strdup(pins), *rest = copy, *one;

	while ((one = strsep(&rest, ";")) && pin_is_valid(one))
		;
	if (one)
		client_say(c,
			"%s: '%s' is not a pin; accepted: sha256// and 44 characters, as 'quorate door show' prints it",
			from, one);
	free(copy);
	return one ? -1 : 0;
}

static const char *nonempty_env(const char *name)
{
	const char *value = getenv(name);

	return value && *value ? value : NULL;
}

int client_load_trust(struct client *c, const struct client_options *options)
{
	const char *pin = options->pin ? options->pin : nonempty_env("QUORATE_PIN");
	const char *ca = options->ca ? options->ca : nonempty_env("QUORATE_CA");

	if ((options->pin || options->ca) && !client_has_tls(c)) {
		client_say(c, "%s applies only to https://, and %s does not use TLS",
			options->pin ? "--pin" : "--ca", c->url);
		return -1;
	}
	const char *from = options->pin ? "--pin" : "QUORATE_PIN";
	if (!pin && !ca) {
		from = "the login";
		pin = c->login.pin;
		ca = c->login.ca;
	}
	c->pins = mem_strdup(pin);
	c->ca = mem_strdup(ca);
	return pin ? check_pins(c, pin, from) : 0;
}

/* ---- a connection */

/*
 * Only records the pin of the certificate; libcurl decides whether it is trusted. OpenSSL calls
 * this for each certificate of the chain.
 */
static int record_pin_cb(int preverified, X509_STORE_CTX *store)
{
	SSL *ssl = X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx());
	struct client *c = tls_owner_data(ssl);
	X509 *certificate = X509_STORE_CTX_get0_cert(store);

	if (!c)
		return 0;
	if (certificate)
		pin_of_key(X509_get0_pubkey(certificate), c->seen_pin);
	return preverified;
}

static CURLcode on_ssl_ctx(CURL *curl UNUSED, void *context, void *arg)
{
	struct client *c = arg;

	if (c->pins && !c->ca && pin_ask(context, c->pins) == -1)
		return CURLE_SSL_CONNECT_ERROR;
	tls_owner_attach(&c->tls, context, c);
	SSL_CTX_set_verify(context, SSL_CTX_get_verify_mode(context), record_pin_cb);
	return CURLE_OK;
}

/* A pin alone replaces CA verification; if a CA is given too, both must match. */
void client_set_trust(struct client *c)
{
	bool verify = !c->pins || c->ca;

	if (c->pins)
		curl_easy_setopt(c->curl, CURLOPT_PINNEDPUBLICKEY, c->pins);
	if (c->ca) {
		curl_easy_setopt(c->curl, CURLOPT_CAINFO, c->ca);
		curl_easy_setopt(c->curl, CURLOPT_CAPATH, NULL);
	}
	curl_easy_setopt(c->curl, CURLOPT_SSL_ENABLE_ALPN, verify ? 1L : 0L); /* see pin_ask() */
	curl_easy_setopt(c->curl, CURLOPT_SSL_VERIFYPEER, verify ? 1L : 0L);
	curl_easy_setopt(c->curl, CURLOPT_SSL_VERIFYHOST, verify ? 2L : 0L);
	curl_easy_setopt(c->curl, CURLOPT_SSL_CTX_FUNCTION, on_ssl_ctx);
	curl_easy_setopt(c->curl, CURLOPT_SSL_CTX_DATA, c);
}

/* ---- certificate errors */

static void print_how_to_accept(const struct client *c)
{
	text_printf(c->err,
		"Its key is  %s\n"
		"Compare this with what 'quorate door show' prints on the coordinator's machine.\n"
		"If both are the same, accept it:\n"
		"  quorate login %s --pin '%s'\n",
		c->seen_pin, c->url, c->seen_pin);
}

bool client_report_untrusted(struct client *c, CURLcode code, const char *curl_message)
{
	if (code == CURLE_SSL_PINNEDPUBKEYNOTMATCH)
		client_say(c,
			"the key of %s is not the pinned one: it was changed ('quorate door rotate'), or another server responds",
			c->url);
	else if (code == CURLE_PEER_FAILED_VERIFICATION)
		client_say(c, "the certificate of %s is not trusted: %s", c->url, curl_message);
	else
		return false;
	if (c->seen_pin[0])
		print_how_to_accept(c);
	return true;
}
