// SPDX-License-Identifier: MIT
#include "probe/tls/tls_judge.h"

#include "probe/tls/certs_internal.h"
#include "proto/base/mem.h"

#include <openssl/evp.h>
#include <openssl/x509.h>

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FINGERPRINT_BYTES 32

enum reason tls_judge_version(const struct expect *expect, const struct certificate *facts,
	char detail[RESULT_DETAIL_MAX_BYTES])
{
	const struct tls_versions *expected = &expect->tls_version;
	const char *seen = facts->tls_version;
	int version = 0;
	if (seen == NULL)
		return REASON_OK;
	while (tls_version_names[version] != NULL && strcmp(tls_version_names[version], seen) != 0)
		version++;
	if (expected->min >= 0 && version < expected->min)
		snprintf(detail, RESULT_DETAIL_MAX_BYTES,
			"%s was negotiated; expected: at least %s", seen,
			tls_version_names[expected->min]);
	else if (expected->max >= 0 && version > expected->max)
		snprintf(detail, RESULT_DETAIL_MAX_BYTES, "%s was negotiated; expected: at most %s",
			seen, tls_version_names[expected->max]);
	else
		return REASON_OK;
	return REASON_TLS_VERSION;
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

/* Tools also differ in the order of the attributes, so each part of "C=US, O=Example" is searched
 * on its own. */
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

static enum reason check_expected_certificate(const struct expect *expect,
	const struct certificate *facts, const SSL *ssl, char detail[RESULT_DETAIL_MAX_BYTES])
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

enum reason tls_judge(const struct expect *expect, const struct cert_check *check, const SSL *ssl,
	char detail[RESULT_DETAIL_MAX_BYTES])
{
	enum reason reason = check_expected_certificate(expect, &check->facts, ssl, detail);
	if (reason == REASON_OK)
		reason = tls_judge_version(expect, &check->facts, detail);
	if (reason == REASON_OK && check->alpn != NULL && check->facts.alpn == NULL)
		reason = cert_check_no_alpn(check, detail);
	return reason;
}
