// SPDX-License-Identifier: MIT
/*
 * Verifies a chain and collects all of its flaws: OpenSSL is made to continue after an error,
 * and the errors are grouped by what an operator can do about them.
 */
#include "probe/tls/certs_internal.h"

#include "probe/net/net.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DEPTH_MAX     10   /* intermediates; public chains have one to three */
#define KEY_BYTES_MAX 1100 /* encoded: RSA of 8,192 bits; verifying with 16,384 bits takes 8 ms */
#define SECURITY_BITS 112  /* RSA 2048, SHA-224: as OpenSSL's security level 2 requires */
#define NAME_SHOWN    90   /* bytes of a name within a sentence */

/* In the order in which they are reported; the first becomes the reason. The issuer comes before
 * the content, since the dates of a self-signed certificate mean nothing. */
enum flaw {
	SELF_SIGNED,
	UNKNOWN_ISSUER,
	INCOMPLETE,
	EXPIRED,
	NOT_YET_VALID,
	WRONG_NAME,
	WEAK,
	OTHER,
	N_FLAWS
};
static const enum reason reasons[N_FLAWS] = {
	[SELF_SIGNED] = REASON_TLS_SELF_SIGNED,
	[UNKNOWN_ISSUER] = REASON_TLS_UNKNOWN_ISSUER,
	[INCOMPLETE] = REASON_TLS_INCOMPLETE_CHAIN,
	[EXPIRED] = REASON_TLS_EXPIRED,
	[NOT_YET_VALID] = REASON_TLS_NOT_YET_VALID,
	[WRONG_NAME] = REASON_TLS_WRONG_NAME,
	[WEAK] = REASON_TLS_WEAK,
	[OTHER] = REASON_TLS_UNTRUSTED,
};

/* The text of each flaw, which continues "the certificate": "expired on 2026-11-20". Empty: the
 * chain does not have this flaw. */
struct flaws {
	char text[N_FLAWS][2 * NAME_SHOWN + 60];
};

static PRINTF_LIKE(3, 4) void add(struct flaws *f, enum flaw which, const char *format, ...)
{
	va_list args;
	if (f->text[which][0] != '\0')
		return; /* the one nearest to the server's own certificate is enough */
	va_start(args, format);
	vsnprintf(f->text[which], sizeof(f->text[which]), format, args);
	va_end(args);
}

/* Adds a flaw whose text is BEFORE, NAME and AFTER. */
static void add_name(struct flaws *f, enum flaw which, const char *before, const X509_NAME *name,
	const char *after)
{
	char *text = cert_name_text(name, NAME_SHOWN);
	add(f, which, "%s%s%s", before, text, after);
	free(text);
}

/* ---- OpenSSL's errors */

static void date_text(const ASN1_TIME *time, char text[TIME_TEXT_SIZE])
{
	time_format(cert_wall_ms(time), text);
	text[10] = '\0'; /* the day is enough */
}

static void add_date(struct flaws *f, enum flaw which, const X509 *x, int depth)
{
	char day[TIME_TEXT_SIZE];
	date_text(which == EXPIRED ? X509_get0_notAfter(x) : X509_get0_notBefore(x), day);
	const char *verb = which == EXPIRED ? "expired on" : "is valid from";
	const char *only = which == EXPIRED ? "" : " only";
	if (depth == 0) { /* OpenSSL reports the leaf last */
		f->text[which][0] = '\0';
		add(f, which, "%s %s%s", verb, day, only);
		return;
	}
	char *name = cert_name_text(X509_get_subject_name(x), NAME_SHOWN);
	add(f, which, "leads to %s, which %s %s%s", name, verb, day, only);
	free(name);
}

/* Whether X has a URL for its issuer's certificate. Public CAs add one, so such a certificate,
 * if sent alone, lacks its intermediate. */
static bool has_issuer_url(X509 *x)
{
	bool found = false;
	AUTHORITY_INFO_ACCESS *aia = X509_get_ext_d2i(x, NID_info_access, NULL, NULL);
	for (int i = 0; i < sk_ACCESS_DESCRIPTION_num(aia) && !found; i++)
		found = OBJ_obj2nid(sk_ACCESS_DESCRIPTION_value(aia, i)->method) ==
			NID_ad_ca_issuers;
	AUTHORITY_INFO_ACCESS_free(aia);
	return found;
}

static void add_issuer(struct flaws *f, X509 *x, int depth)
{
	const X509_NAME *issuer = X509_get_issuer_name(x);
	if (depth == 0 && has_issuer_url(x))
		add_name(f, INCOMPLETE, "is sent without the certificate of its issuer: ", issuer,
			"");
	else if (depth == 0)
		add_name(f, UNKNOWN_ISSUER, "is issued by ", issuer, ", which is not trusted");
	/* The URL may be that of a root, too. */
	else if (has_issuer_url(x) && X509_self_signed(x, 0) != 1)
		add_name(f, UNKNOWN_ISSUER, "leads to ", issuer,
			", which is not trusted, or is an intermediate that the server omits");
	else
		add_name(f, UNKNOWN_ISSUER, "leads to ", issuer, ", which is not trusted");
}

static bool has_issuer_flaw(const struct flaws *f)
{
	return f->text[SELF_SIGNED][0] != '\0' || f->text[UNKNOWN_ISSUER][0] != '\0' ||
	       f->text[INCOMPLETE][0] != '\0';
}

static void record_error(struct flaws *f, int error, X509 *x, int depth)
{
	switch (error) {
	case X509_V_ERR_CERT_HAS_EXPIRED:
		add_date(f, EXPIRED, x, depth);
		break;
	case X509_V_ERR_CERT_NOT_YET_VALID:
		add_date(f, NOT_YET_VALID, x, depth);
		break;
	case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
		add_name(f, SELF_SIGNED, "is self-signed (", X509_get_subject_name(x), ")");
		break;
	case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
	case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
	case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
		add_issuer(f, x, depth);
		break;
	case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE: /* consequences of those above */
	case X509_V_ERR_CERT_UNTRUSTED:
		if (!has_issuer_flaw(f))
			add_issuer(f, x, depth);
		break;
	case X509_V_ERR_EE_KEY_TOO_SMALL: /* check_chain() tests the whole chain */
	case X509_V_ERR_CA_KEY_TOO_SMALL:
	case X509_V_ERR_CA_MD_TOO_WEAK:
		break;
	default:
		add(f, OTHER, "could not be verified: %s", X509_verify_cert_error_string(error));
	}
}

static int index_of_flaws = -1; /* of ex data in an X509_STORE_CTX */

/* Records the error and clears it. Otherwise OpenSSL would repeat it instead of reporting the next
 * one. */
static int record_error_cb(int ok, X509_STORE_CTX *ctx)
{
	X509 *x = X509_STORE_CTX_get_current_cert(ctx);
	if (ok == 0)
		record_error(X509_STORE_CTX_get_ex_data(ctx, index_of_flaws),
			X509_STORE_CTX_get_error(ctx),
			x != NULL ? x : X509_STORE_CTX_get0_cert(ctx),
			X509_STORE_CTX_get_error_depth(ctx));
	X509_STORE_CTX_set_error(ctx, X509_V_OK);
	return 1;
}

/* ---- checks that are not left to OpenSSL */

/* Whether X has the name HOST: among its alternative names or, if it has none, in its subject. */
static bool has_name(X509 *x, const char *host, unsigned flags)
{
	size_t n = strlen(host);
	/* An absolute name; certificates write it without the dot. */
	if (n > 0 && host[n - 1] == '.')
		n--;
	flags |= X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS;
	return n > 0 && X509_check_host(x, host, n, flags, NULL) == 1;
}

/* Tests the subject in an otherwise empty certificate, because OpenSSL would go through all
 * alternative names again. */
static bool has_name_in_subject(const X509 *leaf, const char *host)
{
	X509 *bare = X509_new();
	ensure(bare != NULL && X509_set_subject_name(bare, X509_get_subject_name(leaf)) == 1);
	bool has = has_name(bare, host, 0);
	X509_free(bare);
	return has;
}

/* OpenSSL's wildcards match no label with an underscore, but those of browsers and libcurl do. So
 * the wildcard is looked for literally. As with OpenSSL, at least two labels must follow it. */
static bool has_wildcard_for_underscore(X509 *leaf, const char *host)
{
	char wildcard[NET_HOST_SIZE];
	size_t label = strcspn(host, ".");
	const char *dot = host[label] == '.' ? strchr(host + label + 1, '.') : NULL;
	if (memchr(host, '_', label) == NULL || dot == NULL || dot[1] == '\0' ||
		snprintf(wildcard, sizeof(wildcard), "*%s", host + label) >= (int)sizeof(wildcard))
		return false;
	return has_name(
		leaf, wildcard, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_WILDCARDS);
}

static bool is_for_host(X509 *leaf, const char *host)
{
	struct sockaddr_storage literal;
	char text[NET_ADDRESS_SIZE];
	if (net_parse_literal(host, &literal))
		return X509_check_ip_asc(leaf, net_format((struct sockaddr *)&literal, text), 0) ==
		       1;
	return has_name(leaf, host, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT) ||
	       has_wildcard_for_underscore(leaf, host);
}

/* Browsers ignore a host name that is only in the subject (CN), as every HTTP client must: RFC
 * 9110, section 4.3.4. */
static void check_host_name(struct flaws *f, X509 *leaf, const char *host)
{
	if (is_for_host(leaf, host))
		return;
	char *names = cert_names_text(leaf);
	if (has_name_in_subject(leaf, host))
		add(f, WRONG_NAME,
			"names %.*s in its subject (CN) only, which browsers ignore: it lacks a "
			"subjectAltName for it",
			NAME_SHOWN, host);
	else if (names[0] != '\0')
		add(f, WRONG_NAME, "is not for %.*s but for: %.*s", NAME_SHOWN, host, NAME_SHOWN,
			names);
	else
		add(f, WRONG_NAME, "is not for %.*s: it has no names", NAME_SHOWN, host);
	free(names);
}

/* Checks the key and the signature of X. The signature of a trust anchor does not matter. */
static void check_strength(struct flaws *f, X509 *x, int depth, bool anchor)
{
	char what[64], *name;
	int md = NID_undef, bits = 0;
	const EVP_PKEY *key = X509_get0_pubkey(x);
	bool weak_signature = !anchor && X509_get_signature_info(x, &md, NULL, &bits, NULL) == 1 &&
			      bits < SECURITY_BITS;
	if (key == NULL)
		snprintf(what, sizeof(what), "a key of an unknown kind");
	else if (EVP_PKEY_get_security_bits(key) < SECURITY_BITS)
		snprintf(what, sizeof(what), "a key of %d bits (%s)", EVP_PKEY_get_bits(key),
			EVP_PKEY_get0_type_name(key));
	else if (weak_signature)
		snprintf(what, sizeof(what), "a signature with %s", OBJ_nid2ln(md));
	else
		return;
	name = depth > 0 ? cert_name_text(X509_get_subject_name(x), NAME_SHOWN) : NULL;
	if (depth == 0)
		add(f, WEAK, "has %s, which is too weak", what);
	else
		add(f, WEAK, "leads to %s, which has %s: too weak", name, what);
	free(name);
}

static void check_chain(struct flaws *f, STACK_OF(X509) * chain, struct cert_dates *dates)
{
	int n = sk_X509_num(chain);
	bool complete = !has_issuer_flaw(f);
	*dates = (struct cert_dates){INT64_MIN, INT64_MAX, NULL};
	for (int i = 0; i < n; i++) {
		X509 *x = sk_X509_value(chain, i);
		bool anchor = (complete && i == n - 1) || X509_self_signed(x, 0) == 1;
		check_strength(f, x, i, anchor);
		int64_t from = cert_wall_ms(X509_get0_notBefore(x));
		int64_t until = cert_wall_ms(X509_get0_notAfter(x));
		dates->from_wall_ms = from > dates->from_wall_ms ? from : dates->from_wall_ms;
		if (until >= dates->until_wall_ms)
			continue;
		dates->until_wall_ms = until;
		dates->first = x;
	}
}

/* ---- the verdict */

static enum reason format_flaws(const struct flaws *f, char detail[RESULT_DETAIL_MAX_BYTES])
{
	enum reason reason = REASON_OK;
	size_t n = 0;
	for (int i = 0; i < N_FLAWS; i++) {
		if (f->text[i][0] == '\0')
			continue;
		n += (size_t)snprintf(detail + n, RESULT_DETAIL_MAX_BYTES - n, "%s%s",
			reason == REASON_OK ? "the certificate " : "; it ", f->text[i]);
		if (n >= RESULT_DETAIL_MAX_BYTES)
			n = RESULT_DETAIL_MAX_BYTES - 1;
		if (reason == REASON_OK)
			reason = reasons[i];
	}
	return reason;
}

/* Other kinds of keys have fixed sizes. Those of ML-DSA are large, but cheap to use. */
static bool may_have_any_size(const EVP_PKEY *key)
{
	int kind = key != NULL ? EVP_PKEY_get_base_id(key) : EVP_PKEY_NONE;
	return kind == EVP_PKEY_RSA || kind == EVP_PKEY_RSA_PSS || kind == EVP_PKEY_DSA;
}

/* Whether the chain has an oversized key. Its signatures are costly to verify, which OpenSSL
 * does before it checks trust. */
static bool has_oversized_key(X509_STORE_CTX *ctx)
{
	STACK_OF(X509) *sent = X509_STORE_CTX_get0_untrusted(ctx);
	for (int i = 0; i < sk_X509_num(sent); i++) {
		const X509 *x = sk_X509_value(sent, i);
		const ASN1_BIT_STRING *key = X509_get0_pubkey_bitstr(x);
		if (key == NULL || (ASN1_STRING_length(key) > KEY_BYTES_MAX &&
					   may_have_any_size(X509_get0_pubkey(x))))
			return true;
	}
	return false;
}

enum reason cert_judge(X509_STORE_CTX *ctx, const char *host, int64_t now_wall_ms,
	struct cert_dates *dates, char detail[RESULT_DETAIL_MAX_BYTES])
{
	struct flaws found = {0};
	X509 *leaf = X509_STORE_CTX_get0_cert(ctx);
	X509_VERIFY_PARAM *param = X509_STORE_CTX_get0_param(ctx);
	if (index_of_flaws == -1)
		index_of_flaws = X509_STORE_CTX_get_ex_new_index(0, NULL, NULL, NULL, NULL);
	X509_STORE_CTX_set_ex_data(ctx, index_of_flaws, &found);
	X509_STORE_CTX_set_verify_cb(ctx, record_error_cb);
	X509_VERIFY_PARAM_set_time(param, (time_t)(now_wall_ms / 1000));
	X509_VERIFY_PARAM_set_depth(param, DEPTH_MAX);
	if (has_oversized_key(ctx)) {
		add(&found, OTHER, "is not verified: a key of its chain is larger than 8192 bits");
		/* An error that did not pass through the callback. */
	} else if (X509_verify_cert(ctx) != 1) {
		int error = X509_STORE_CTX_get_error(ctx);
		record_error(&found, error != X509_V_OK ? error : X509_V_ERR_UNSPECIFIED, leaf, 0);
	}
	check_host_name(&found, leaf, host);
	check_chain(&found, X509_STORE_CTX_get0_chain(ctx), dates);
	ERR_clear_error();
	return format_flaws(&found, detail);
}
