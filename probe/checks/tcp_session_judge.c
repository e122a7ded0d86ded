// SPDX-License-Identifier: MIT
/* Applies the monitor's settings to a TLS handshake, and compares the result with its
 * expectations. */
#include "probe/checks/tcp_session_internal.h"
#include "probe/tls/guard.h"
#include "proto/base/mem.h"

#include <openssl/evp.h>
#include <openssl/x509.h>

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FINGERPRINT_BYTES 32

static void offer_alpn(const struct strings *names, SSL *ssl)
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

void tcp_session_prepare_tls(const struct check *check, SSL *ssl)
{
	const struct tls_versions *versions = &check->monitor->expect.tls_version;
	/* A maximum below TLS 1.2 could never be met with the usual minimum. */
	bool only_old = versions->max == TLS_VERSION_1_0 || versions->max == TLS_VERSION_1_1;
	int min = versions->min < 0 && only_old ? TLS_VERSION_1_0 : versions->min;
	bool old = min == TLS_VERSION_1_0 || min == TLS_VERSION_1_1;
	offer_alpn(&check->monitor->request.alpn, ssl);
	/* The monitor is for an old device, whose versions and ciphers are below the usual security
	 * level. */
	if (old)
		(void)SSL_set_min_proto_version(ssl, TLS1_VERSION + min);
	/* As in tls/guard.h: a DHE group or certificates chosen by the server could need a second
	 * of processor time. */
	(void)SSL_set_cipher_list(ssl, old ? "DEFAULT:!kDHE:@SECLEVEL=0" : "DEFAULT:!kDHE");
	(void)SSL_set_max_cert_list(ssl, TLS_CERTIFICATES_BYTES);
	/* Returns after each session ticket, so that a server that sends them without end cannot
	 * block the loop. */
	(void)SSL_clear_mode(ssl, SSL_MODE_AUTO_RETRY);
}

/* ---- comparing */

static enum reason judge_version(
	const struct tls_versions *expected, const SSL *ssl, char detail[RESULT_DETAIL_MAX_BYTES])
{
	int version = SSL_version(ssl) - TLS1_VERSION;
	if (expected->min >= 0 && version < expected->min)
		snprintf(detail, RESULT_DETAIL_MAX_BYTES, "%s came out; expected: at least %s",
			SSL_get_version(ssl), tls_version_names[expected->min]);
	else if (expected->max >= 0 && version > expected->max)
		snprintf(detail, RESULT_DETAIL_MAX_BYTES, "%s came out; expected: at most %s",
			SSL_get_version(ssl), tls_version_names[expected->max]);
	else
		return REASON_OK;
	return REASON_TLS_VERSION;
}

enum reason tcp_session_no_alpn(const struct strings *offered, char detail[RESULT_DETAIL_MAX_BYTES])
{
	size_t n = (size_t)snprintf(detail, RESULT_DETAIL_MAX_BYTES,
		"the server takes none of the application protocols:");
	for (size_t i = 0; i < offered->n && n < RESULT_DETAIL_MAX_BYTES; i++)
		n += (size_t)snprintf(detail + n, RESULT_DETAIL_MAX_BYTES - n, "%s %s",
			i > 0 ? "," : "", offered->item[i]);
	return REASON_TLS_ALPN;
}

/* Writes it in capitals, without colons. */
static void fingerprint_of(const X509 *leaf, char out[2 * FINGERPRINT_BYTES + 1])
{
	unsigned char digest[EVP_MAX_MD_SIZE];
	unsigned n = 0;
	if (leaf == NULL || X509_digest(leaf, EVP_sha256(), digest, &n) != 1)
		n = 0;
	for (unsigned i = 0; i < n && i < FINGERPRINT_BYTES; i++)
		snprintf(out + 2 * (size_t)i, 3, "%02X", digest[i]);
	out[2 * (size_t)n] = '\0';
}

static bool same_fingerprint(const char *people, const char *ours)
{
	for (; *people != '\0'; people++) {
		if (*people == ':')
			continue;
		if (toupper((unsigned char)*people) != *ours)
			return false;
		ours++;
	}
	return *ours == '\0';
}

/* Tools differ in the spaces, quotes and escapes with which they print a name. */
static char *plain_name(const char *name)
{
	char *out = mem_strdup(name), *end = out;
	for (; *name != '\0'; name++)
		if (strchr(" \"\\", *name) == NULL)
			*end++ = (char)tolower((unsigned char)*name);
	*end = '\0';
	return out;
}

/* Tools also differ in the order of the attributes, so each part of "C=US, O=Example" is searched on its own. */
static bool issuer_has(const char *issuer, const char *expected)
{
	char *name = plain_name(issuer), *wanted = plain_name(expected), *rest = wanted, *part;
	const char *separators = strchr(wanted, '=') != NULL ? ",/" : "";
	bool has = *wanted != '\0';
	while (has && (part = strsep(&rest, separators)) != NULL)
		has = strstr(name, part) != NULL;
	free(wanted);
	free(name);
	return has;
}

static enum reason judge_certificate(const struct expect *expect, const struct certificate *facts,
	const SSL *ssl, char detail[RESULT_DETAIL_MAX_BYTES])
{
	char fingerprint[2 * FINGERPRINT_BYTES + 1] = "";
	if (expect->issuer != NULL &&
		(facts->issuer == NULL || !issuer_has(facts->issuer, expect->issuer))) {
		snprintf(detail, RESULT_DETAIL_MAX_BYTES,
			"the certificate's issuer is %.120s; expected: %.80s",
			facts->issuer != NULL ? facts->issuer : "not told", expect->issuer);
		return REASON_TLS_WRONG_CERTIFICATE;
	}
	if (expect->fingerprint == NULL)
		return REASON_OK;
	fingerprint_of(SSL_get0_peer_certificate(ssl), fingerprint);
	if (same_fingerprint(expect->fingerprint, fingerprint))
		return REASON_OK;
	snprintf(detail, RESULT_DETAIL_MAX_BYTES,
		"the certificate's fingerprint (SHA-256) is %s, not the expected one", fingerprint);
	return REASON_TLS_WRONG_CERTIFICATE;
}

enum reason tcp_session_judge_tls(const struct check *check, const struct cert_check *cert,
	const SSL *ssl, char detail[RESULT_DETAIL_MAX_BYTES])
{
	const struct expect *expect = &check->monitor->expect;
	enum reason reason = judge_certificate(expect, &cert->facts, ssl, detail);
	if (reason == REASON_OK)
		reason = judge_version(&expect->tls_version, ssl, detail);
	if (reason == REASON_OK && check->monitor->request.alpn.n > 0 && cert->facts.alpn == NULL)
		reason = tcp_session_no_alpn(&check->monitor->request.alpn, detail);
	return reason;
}
