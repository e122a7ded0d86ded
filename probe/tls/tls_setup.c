// SPDX-License-Identifier: MIT
#include "probe/tls/tls_setup.h"

#include "probe/net/net.h"
#include "probe/tls/certs_internal.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor.h"
#include "proto/tls_groups.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* Level 3 would reject RSA keys of 2,048 bits, which most sites have. */
#define SECURITY_LEVEL_MAX 2

#define POST_QUANTUM_KEY_BYTES 1216   /* of X25519MLKEM768 */
#define RESERVED_EXTENSION     0x4a4a /* never gets a meaning (RFC 8701) */

/* TLS 1.2 is the minimum, as in browsers, unless the monitor expects an older version. */
static int oldest_version(const struct tls_versions *expected)
{
	if (expected->min >= 0)
		return expected->min < TLS_VERSION_1_2 ? expected->min : TLS_VERSION_1_2;
	bool only_old = expected->max >= 0 && expected->max < TLS_VERSION_1_2;
	return only_old ? TLS_VERSION_1_0 : TLS_VERSION_1_2;
}

/* Checks of what browsers visit must fail where browsers do. */
static bool is_post_quantum(const struct monitor *m)
{
	char host[MONITOR_HOST_SIZE];
	int port;
	if (m->request->post_quantum != OPTION_UNSET)
		return m->request->post_quantum == OPTION_TRUE;
	if (m->type != CHECK_TLS)
		return m->type == CHECK_HTTP || m->type == CHECK_REDIRECT ||
		       m->type == CHECK_JOURNEY || m->type == CHECK_WEBSOCKET;
	monitor_destination(m, host, &port);
	return port == 443;
}

void tls_setup_init(
	struct cert_check *check, const struct monitor *m, const char *host, bool with_identity)
{
	cert_check_init(check, host, m->request->verify);
	check->identity = with_identity ? m->request->client_certificate.value : NULL;
	check->oldest_version = oldest_version(&m->expect->tls_version);
	check->post_quantum = is_post_quantum(m);
	check->has_version_option = m->type != CHECK_DNS && m->type != CHECK_REGISTRATION;
	check->alpn = m->request->alpn.n > 0 ? &m->request->alpn : NULL;
}

/* OpenSSL needs 3 % of a handshake's time to build the list, and a new context nearly always has it
 * already. */
static void use_default_ciphers(SSL_CTX *ctx)
{
	static STACK_OF(SSL_CIPHER) * wanted;
	const STACK_OF(SSL_CIPHER) *has = SSL_CTX_get_ciphers(ctx);
	int i = 0, n = sk_SSL_CIPHER_num(wanted);
	while (i < n && sk_SSL_CIPHER_value(has, i) == sk_SSL_CIPHER_value(wanted, i))
		i++;
	if (i == n && sk_SSL_CIPHER_num(has) == n)
		return;
	(void)SSL_CTX_set_cipher_list(ctx, "DEFAULT");
	if (wanted == NULL)
		wanted = sk_SSL_CIPHER_dup(SSL_CTX_get_ciphers(ctx));
}

static int add_padding(SSL *ssl UNUSED, unsigned type UNUSED, unsigned context UNUSED,
	const unsigned char **data, size_t *n, X509 *cert UNUSED, size_t depth UNUSED,
	int *alert UNUSED, void *arg UNUSED)
{
	static const unsigned char padding[POST_QUANTUM_KEY_BYTES];
	*data = padding;
	*n = sizeof(padding);
	return 1;
}

/* An OpenSSL without the post-quantum key reaches the same size with an extension that servers must
 * ignore. Otherwise the probes of a mixed fleet would disagree. */
static void set_key_exchange(SSL_CTX *ctx, bool post_quantum)
{
	const char *groups = post_quantum ? tls_groups_post_quantum() : tls_groups_classical();
	if (groups != NULL)
		(void)SSL_CTX_set1_groups_list(ctx, (char *)(uintptr_t)groups);
	else if (post_quantum)
		(void)SSL_CTX_add_custom_ext(ctx, RESERVED_EXTENSION, SSL_EXT_CLIENT_HELLO,
			add_padding, NULL, NULL, NULL, NULL);
}

/* Sets every value in which libcurl's contexts, OpenSSL's defaults and the host's openssl.cnf could
 * differ. */
static void configure(SSL_CTX *ctx, const struct cert_check *check)
{
	int oldest = check->oldest_version;
	SSL_CTX_set_min_proto_version(ctx, TLS1_VERSION + oldest);
	SSL_CTX_set_max_proto_version(ctx, 0);
	/* The versions before TLS 1.2 sign with MD5 and SHA-1, which only level 0 permits. */
	if (oldest < TLS_VERSION_1_2)
		SSL_CTX_set_security_level(ctx, 0);
	else if (SSL_CTX_get_security_level(ctx) > SECURITY_LEVEL_MAX)
		SSL_CTX_set_security_level(ctx, SECURITY_LEVEL_MAX);
	use_default_ciphers(ctx);
	set_key_exchange(ctx, check->post_quantum);
	/*
	 * SSL_OP_ALL pads a ClientHello of 256 to 511 bytes, on which some load balancers hang (RFC
	 * 7685). Servers without RFC 5746 are old, not down: browsers open them, and OpenSSL never
	 * renegotiates with them.
	 */
	SSL_CTX_set_options(ctx, (SSL_OP_ALL & ~SSL_OP_DONT_INSERT_EMPTY_FRAGMENTS) |
					 SSL_OP_LEGACY_SERVER_CONNECT | SSL_OP_NO_COMPRESSION |
					 SSL_OP_NO_TICKET);
	SSL_CTX_set_session_cache_mode(ctx, SSL_SESS_CACHE_OFF);
	/* A TLS 1.3 server may ask for the client certificate only when it knows the request. */
	SSL_CTX_set_post_handshake_auth(ctx, 1);
	tls_guard_attach(ctx);
}

void tls_setup_attach(struct certs *certs, SSL_CTX *ctx, struct cert_check *check)
{
	configure(ctx, check);
	certs_set_callbacks(ctx);
	certs_verify_context(certs, ctx, check);
}

void tls_setup_reuse(struct certs *certs, const SSL *ssl, struct cert_check *check)
{
	certs_verify_context(certs, SSL_get_SSL_CTX(ssl), check);
}

/* Sends the name as browsers and libcurl do: in lower case and without the root's dot, and never an
 * address (RFC 6066). */
static void set_server_name(SSL *ssl, const char *host)
{
	struct sockaddr_storage literal;
	if (net_parse_literal(host, &literal))
		return;
	size_t n = strlen(host);
	char *name = mem_strndup(host, n > 0 && host[n - 1] == '.' ? n - 1 : n);
	for (char *c = name; *c != '\0'; c++)
		*c = (char)tolower((unsigned char)*c);
	SSL_set_tlsext_host_name(ssl, name);
	free(name);
}

static void set_alpn(SSL *ssl, const struct strings *names)
{
	unsigned char wire[ALPN_MAX * (1 + ALPN_NAME_MAX_BYTES)];
	unsigned n = 0;
	for (size_t i = 0; i < names->n && i < ALPN_MAX; i++) {
		/* "h2,http/1.1", as `openssl s_client -alpn` takes it, is two names. */
		for (const char *at = names->item[i]; *(at += strspn(at, ", ")) != '\0';) {
			size_t length = strcspn(at, ",");
			wire[n++] = (unsigned char)length;
			memcpy(wire + n, at, length);
			n += (unsigned)length;
			at += length;
		}
	}
	if (n > 0)
		(void)SSL_set_alpn_protos(ssl, wire, n);
}

SSL *tls_setup_client(struct certs *certs, struct cert_check *check)
{
	SSL_CTX **ctx = certs_shared_context(certs, check);
	if (*ctx == NULL) {
		*ctx = SSL_CTX_new(TLS_client_method());
		ensure(*ctx != NULL);
		configure(*ctx, check);
		certs_set_callbacks(*ctx);
	}
	SSL *ssl = SSL_new(*ctx);
	ensure(ssl != NULL);
	certs_verify_connection(certs, ssl, check);
	set_server_name(ssl, check->host);
	if (check->alpn != NULL)
		set_alpn(ssl, check->alpn);
	SSL_set_connect_state(ssl);
	return ssl;
}

void tls_setup_established(struct cert_check *check, SSL *ssl)
{
	const unsigned char *alpn = NULL;
	unsigned n_alpn = 0;
	/* Many servers close without close_notify, which browsers accept. The protocol above TLS
	 * still shows a truncated response. During the handshake such an end is an error. */
	SSL_set_options(ssl, SSL_OP_IGNORE_UNEXPECTED_EOF);
	mem_set(&check->facts.tls_version, SSL_get_version(ssl));
	mem_set(&check->facts.cipher, SSL_get_cipher_name(ssl));
	mem_set(&check->facts.group, SSL_group_to_name(ssl, (int)SSL_get_negotiated_group(ssl)));
	SSL_get0_alpn_selected(ssl, &alpn, &n_alpn);
	if (n_alpn == 0)
		return;
	free(check->facts.alpn);
	check->facts.alpn = utf8_clean((const char *)alpn, n_alpn, 255);
}
