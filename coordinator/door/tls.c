// SPDX-License-Identifier: MIT
/*
 * The door's TLS settings, and which certificate a client sees. Only version 1.3 is spoken, without
 * tickets, since probes connect rarely and a stranger then costs less. The operator may permit 1.2
 * to clients that see the operator's certificate, because callbacks of receivers may know nothing
 * newer.
 *
 * There are two certificates. Probes pin the key of the one that the door made for itself, so they
 * see this one, whatever happens to the other. The operator's certificate ("door.certificate") is
 * for everybody else: browsers, receivers' callbacks and clients of the API, which verify against a
 * CA. With ACME, each host name has such a certificate, and the server name (SNI) selects it. A
 * client of the API that pins the door's key asks for it, by its pin (pin_ask()) or by the name
 * DOOR_OWN_NAME.
 */
#include "coordinator/door/internal.h"

#include "coordinator/door/acme.h"
#include "proto/base/credential_file.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/permission.h"

#include <errno.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define ACME_ALPN        "acme-tls/1"
#define SERVER_NAME_SIZE 256

const char *door_tls_error(void)
{
	static char text[200];
	unsigned long error = ERR_peek_last_error();

	ERR_error_string_n(error, text, sizeof(text));
	ERR_clear_error();
	return error ? text : "it is invalid";
}

/* ---- what the client asks for */

/* Whether the list of protocols IN (ALPN: each with a byte for its length) has NAME. */
static bool has_protocol(const unsigned char *in, size_t size, const char *name)
{
	size_t length = strlen(name);

	for (size_t at = 0; at < size; at += 1 + (size_t)in[at])
		if (in[at] == length && size - at > length &&
			memcmp(in + at + 1, name, length) == 0)
			return true;
	return false;
}

static bool offers(SSL *ssl, const char *protocol)
{
	const unsigned char *list;
	size_t size;

	return SSL_client_hello_get0_ext(ssl, TLSEXT_TYPE_application_layer_protocol_negotiation,
		       &list, &size) == 1 &&
	       size > 2 && has_protocol(list + 2, size - 2, protocol);
}

/* The server name that the client asks for (SNI, RFC 6066); "": none. */
static void read_server_name(SSL *ssl, char name[SERVER_NAME_SIZE])
{
	const size_t before = 5; /* size of the list, type, size of the name */
	const unsigned char *list;
	size_t size;

	name[0] = '\0';
	if (SSL_client_hello_get0_ext(ssl, TLSEXT_TYPE_server_name, &list, &size) != 1 ||
		size <= before || size - before >= SERVER_NAME_SIZE)
		return;
	memcpy(name, list + before, size - before);
	name[size - before] = '\0';
}

static int choose_certificate(SSL *ssl, int *alert UNUSED, void *arg)
{
	const struct door_tls *tls = arg;
	struct visitor *v = SSL_get_app_data(ssl);
	const struct door *d = v->door;
	char name[SERVER_NAME_SIZE];

	read_server_name(ssl, name);
	v->offers_link = offers(ssl, PREFACE_ALPN);
	bool own = v->offers_link ? !unpinned_has(&v->door->unpinned, &v->address)
				  : strcmp(name, DOOR_OWN_NAME) == 0 || offers(ssl, tls->pin);
	SSL_CTX *challenge = offers(ssl, ACME_ALPN) ? door_acme_context(d, name, true) : NULL;
	SSL_CTX *public = tls->public ? tls->public : door_acme_context(d, name, false);

	v->validates = challenge != NULL;
	v->sees_public = public && !own && !challenge;
	if (v->validates || v->sees_public)
		SSL_set_SSL_CTX(ssl, v->validates ? challenge : public);
	/* A CA need not know TLS 1.3 (RFC 8737, section 4). */
	if (v->validates || (v->sees_public && d->c->conf.door_tls_min == DOOR_TLS_12))
		ensure(SSL_set_min_proto_version(ssl, TLS1_2_VERSION));
	return SSL_CLIENT_HELLO_SUCCESS;
}

/* `quorate/1` is preferred to http/1.1. A client that offers neither gets an alert. */
static int choose_protocol(SSL *ssl, const unsigned char **out, unsigned char *out_size,
	const unsigned char *in, unsigned in_size, void *arg UNUSED)
{
	const struct visitor *v = SSL_get_app_data(ssl);
	const char *ours = v->validates ? "\x0a" ACME_ALPN : "\x09" PREFACE_ALPN "\x08http/1.1";
	unsigned char *chosen;

	if (SSL_select_next_proto(&chosen, out_size, (const unsigned char *)ours,
		    (unsigned)strlen(ours), in, in_size) != OPENSSL_NPN_NEGOTIATED)
		return SSL_TLSEXT_ERR_ALERT_FATAL;
	*out = chosen;
	return SSL_TLSEXT_ERR_OK;
}

/* ---- the contexts */

static SSL_CTX *new_context(struct door_tls *tls)
{
	SSL_CTX *context = SSL_CTX_new(TLS_server_method());

	ensure(context && SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION));
	SSL_CTX_set_num_tickets(context, 0);
	SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
	SSL_CTX_set_options(context, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION);
	/* Of TLS 1.2 only what is as good as 1.3: forward secrecy and authenticated encryption. */
	ensure(SSL_CTX_set_cipher_list(context, "ECDHE+AESGCM:ECDHE+CHACHA20"));
	SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE |
					  SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
					  SSL_MODE_RELEASE_BUFFERS);
	SSL_CTX_set_alpn_select_cb(context, choose_protocol, NULL);
	SSL_CTX_set_client_hello_cb(context, choose_certificate, tls);
	return context;
}

SSL_CTX *door_tls_context(struct door_tls *tls, X509 *leaf, STACK_OF(X509) * issuers, EVP_PKEY *key)
{
	SSL_CTX *context = new_context(tls);

	if (SSL_CTX_use_cert_and_key(context, leaf, key, issuers, 1) == 1)
		return context;
	ERR_clear_error();
	SSL_CTX_free(context);
	return NULL;
}

/* OpenSSL would only say "system lib". */
static bool is_readable(const char *path, char why[DOOR_WHY_SIZE])
{
	if (access(path, R_OK) == 0)
		return true;
	char cause[DOOR_WHY_SIZE];

	snprintf(why, DOOR_WHY_SIZE, "cannot read %.240s",
		permission_explain_file(cause, sizeof(cause), path, errno));
	return false;
}

/* A context with the certificate and key of these files, and the key's pin; NULL after writing
 * WHY. */
static SSL_CTX *load(struct door_tls *tls, const char *certificate, const char *key,
	char pin[PIN_SIZE], char why[DOOR_WHY_SIZE])
{
	if (!is_readable(certificate, why) || !is_readable(key, why))
		return NULL;
	SSL_CTX *context = new_context(tls);
	struct stat facts;

	ERR_clear_error();
	if (stat(key, &facts) == 0 && (facts.st_mode & S_IROTH))
		permission_explain_shared(why, DOOR_WHY_SIZE, key, &facts);
	else if (SSL_CTX_use_certificate_chain_file(context, certificate) != 1)
		snprintf(why, DOOR_WHY_SIZE, "%.100s: %.120s", certificate, door_tls_error());
	else if (SSL_CTX_use_PrivateKey_file(context, key, SSL_FILETYPE_PEM) != 1 ||
		 SSL_CTX_check_private_key(context) != 1 ||
		 pin_of_key(SSL_CTX_get0_privatekey(context), pin) == -1)
		snprintf(why, DOOR_WHY_SIZE, "%.100s: %.120s", key, door_tls_error());
	else
		return context;
	SSL_CTX_free(context);
	return NULL;
}

int door_tls_load_own(struct door_tls *tls, const struct coordinator_conf *conf)
{
	struct own_certificate own;
	char pin[PIN_SIZE], why[DOOR_WHY_SIZE] = "see the previous error";
	SSL_CTX *fresh = NULL;

	if (own_certificate_ensure(conf, &own) == 0)
		fresh = load(tls, own.certificate, own.key, pin, why);
	if (fresh) {
		SSL_CTX_free(tls->own);
		tls->own = fresh;
		memcpy(tls->pin, pin, sizeof(pin));
		memcpy(tls->next_pin, own.next_pin, sizeof(own.next_pin));
	} else {
		log_error("door.own_certificate why=%s", log_quote(why));
	}
	own_certificate_clear(&own);
	return fresh ? 0 : -1;
}

int door_tls_load_public(
	struct door_tls *tls, const struct coordinator_conf *conf, char why[DOOR_WHY_SIZE])
{
	struct credential_file certificate, key;
	char pin[PIN_SIZE] = "";
	SSL_CTX *fresh = NULL;

	if (conf->door_certificate) {
		credential_file_find(&certificate, conf->door_certificate);
		credential_file_find(&key, conf->door_key);
		fresh = load(tls, certificate.path, key.path, pin, why);
		if (!fresh)
			return -1;
	}
	SSL_CTX_free(tls->public);
	tls->public = fresh;
	memcpy(tls->public_pin, pin, sizeof(pin));
	return 0;
}

void door_tls_clear(struct door_tls *tls)
{
	SSL_CTX_free(tls->own);
	SSL_CTX_free(tls->public);
	*tls = (struct door_tls){0};
}

char *door_tls_certificate(const struct door_tls *tls)
{
	BIO *bio = BIO_new(BIO_s_mem());
	char *data, *text;
	long size;

	ensure(bio && PEM_write_bio_X509(bio, SSL_CTX_get0_certificate(tls->own)) == 1);
	size = BIO_get_mem_data(bio, &data);
	text = mem_strndup(data, (size_t)size);
	BIO_free(bio);
	return text;
}
