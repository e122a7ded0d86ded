// SPDX-License-Identifier: MIT
#include "probe/engine/same.h"

#include "probe/engine/redact.h"
#include "probe/net/addresses.h"
#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"
#include "proto/seen.h"

#include <openssl/evp.h>
#include <openssl/sha.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <stdlib.h>
#include <string.h>

#define TAG_BYTES 4 /* bytes of the hash that distinguish two shortened values */
#define CUT_BYTES (SEEN_TEXT_MAX_BYTES - sizeof("… #") - 2 * (size_t)TAG_BYTES)
/* A longer value is hashed as it is: the search for credentials needs 20 times its size. */
#define REDACTED_MAX_BYTES 4096

static struct seen_hash hash_of(const void *data, size_t n)
{
	unsigned char digest[SHA256_DIGEST_LENGTH];
	struct seen_hash hash;

	ensure(EVP_Digest(data, n, digest, NULL, EVP_sha256(), NULL) == 1);
	memcpy(hash.byte, digest, sizeof(hash));
	return hash;
}

/*
 * A weak password could be guessed from the hash of a response that echoes it, so credentials are
 * hidden first. Tokens that the check has learned are not: they are strong, and differ between
 * probes, whose hashes would then differ too.
 */
static struct seen_hash hash_without_secrets(const struct check *check, const char *data, size_t n)
{
	if (!check->job->has_secrets || n > REDACTED_MAX_BYTES || memchr(data, '\0', n) != NULL)
		return hash_of(data, n);
	char *text = mem_strndup(data, n);
	redact_guessable(&text, check->monitor);
	struct seen_hash hash = hash_of(text, strlen(text));
	free(text);
	return hash;
}

static char *shorten(const char *data, size_t n, const struct seen_hash *hash)
{
	char tag[2 * TAG_BYTES + 1];
	bool fits = n <= SEEN_TEXT_MAX_BYTES;
	char *text = utf8_replace_controls(utf8_clean(data, n, fits ? n : CUT_BYTES), ' ');

	if (fits)
		return text;
	hex_encode(tag, hash->byte, TAG_BYTES);
	char *cut = mem_printf("%s… #%s", text, tag);
	free(text);
	return cut;
}

static void set(struct check *check, struct seen_hash hash, char *take)
{
	seen_clear(&check->result.seen);
	check->result.seen = (struct seen_value){.hash = hash, .text = take};
}

void same_record(struct check *check, const char *data, size_t n)
{
	struct seen_hash hash = hash_without_secrets(check, data, n);
	/* Credentials are hidden before the cut, which could leave too little of one to be
	 * recognized. */
	char *head = utf8_clean(data, n, REDACTED_MAX_BYTES);

	redact_words(&head, check->monitor, &check->learned);
	set(check, hash, shorten(head, strlen(head), &hash));
	free(head);
}

void same_record_body(struct check *check, const char *data, size_t n)
{
	struct seen_hash hash = hash_without_secrets(check, data, n);
	char tag[2 * TAG_BYTES + 1];

	hex_encode(tag, hash.byte, TAG_BYTES);
	set(check, hash, mem_printf("%zu byte%s #%s", n, n == 1 ? "" : "s", tag));
}

void same_record_absent(struct check *check)
{
	static const char absent[] = "\0absent";

	set(check, hash_of(absent, sizeof(absent) - 1), NULL);
}

void same_record_unavailable(struct check *check, const char *why)
{
	set(check, (struct seen_hash){{0}}, utf8_clean(why, strlen(why), SEEN_TEXT_MAX_BYTES));
}

/* ---- certificates */

/* The form of curl's --pinnedpubkey. It stays the same when a certificate is renewed with its
 * key. */
static void record_public_key(struct check *check, const X509 *leaf)
{
	unsigned char *der = NULL, digest[SHA256_DIGEST_LENGTH];
	char text[sizeof("sha256//") + BASE64_SIZE(sizeof(digest))] = "sha256//";
	int n = i2d_X509_PUBKEY(X509_get_X509_PUBKEY(leaf), &der);

	if (n > 0 && EVP_Digest(der, (size_t)n, digest, NULL, EVP_sha256(), NULL) == 1) {
		base64_encode(text + strlen(text), digest, sizeof(digest));
		same_record(check, text, strlen(text));
	} else {
		same_record_unavailable(check, "the key of the certificate cannot be read");
	}
	OPENSSL_free(der);
}

/* A CA such as Let's Encrypt signs with several certificates in turn, which have only the
 * organization in common. */
static void record_issuer(struct check *check, const X509 *leaf)
{
	const X509_NAME *name = X509_get_issuer_name(leaf);
	int at = X509_NAME_get_index_by_NID(name, NID_organizationName, -1), n = -1;
	unsigned char *text = NULL;

	if (at < 0)
		at = X509_NAME_get_index_by_NID(name, NID_commonName, -1);
	if (at >= 0)
		n = ASN1_STRING_to_UTF8(
			&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, at)));
	if (n > 0)
		same_record(check, (const char *)text, (size_t)n);
	else
		same_record_absent(check);
	OPENSSL_free(text);
}

void same_record_certificate(struct check *check, const SSL *ssl)
{
	int part = check->monitor->expect->same.certificate;
	const X509 *leaf = part > SAME_CERTIFICATE_NONE ? SSL_get0_peer_certificate(ssl) : NULL;

	if (leaf != NULL && part == SAME_CERTIFICATE_KEY)
		record_public_key(check, leaf);
	else if (leaf != NULL)
		record_issuer(check, leaf);
}

/* ---- several addresses */

static bool has_passed(const struct result *r)
{
	return r->verdict == VERDICT_UP || r->verdict == VERDICT_WARNING;
}

static int by_hash(const void *a, const void *b)
{
	const struct result *x = *(struct result *const *)a, *y = *(struct result *const *)b;

	return memcmp(&x->seen.hash, &y->seen.hash, sizeof(x->seen.hash));
}

/* The hash depends only on which values there are, since regions get different addresses. */
static struct seen_value mix(struct result *const *sorted, size_t n)
{
	struct seen_hash hashes[ADDRESSES_MAX];
	char *text = mem_strdup("");
	size_t distinct = 0;

	for (size_t i = 0; i < n; i++) {
		if (i > 0 && by_hash(&sorted[i - 1], &sorted[i]) == 0)
			continue;
		char *value = seen_quote(sorted[i]->seen.text, false);
		mem_append(&text, "%s%s at %s", i > 0 ? " and " : "", value,
			sorted[i]->address != NULL ? sorted[i]->address : "?");
		free(value);
		hashes[distinct++] = sorted[i]->seen.hash;
	}
	struct seen_value out = {
		.hash = hash_of(hashes, distinct * sizeof(*hashes)), .mixed = true};
	out.text = shorten(text, strlen(text), &out.hash);
	free(text);
	return out;
}

void same_merge(struct result *const *part, int n, struct seen_value *out)
{
	struct result *passed[ADDRESSES_MAX];
	size_t k = 0;

	*out = (struct seen_value){0};
	for (int i = 0; i < n; i++)
		if (has_passed(part[i]))
			passed[k++] = part[i];
	qsort(passed, k, sizeof(struct result *), by_hash);
	/* A part without a value sorts first, and leaves the whole check without one. */
	if (k > 0 && seen_hash_is_set(&passed[0]->seen.hash) &&
		by_hash(&passed[0], &passed[k - 1]) != 0) {
		*out = mix(passed, k);
	} else if (k > 0) {
		*out = passed[0]->seen;
		passed[0]->seen.text = NULL;
	}
	for (int i = 0; i < n; i++)
		seen_clear(&part[i]->seen);
}

void same_conclude(struct result *r)
{
	bool has_value = seen_hash_is_set(&r->seen.hash);

	if (!has_passed(r))
		seen_clear(&r->seen);
	/* A warning's detail is the text of its alert, and that of a dns check has the records. */
	if (r->verdict != VERDICT_UP || r->detail == NULL ||
		(r->dns.rcode != NULL && has_value && !r->seen.mixed))
		return;
	char *value = seen_quote(r->seen.text, r->seen.mixed || !has_value);
	char *all = mem_printf(
		has_value ? "%s; sees %s" : "%s; no value to compare: %s", r->detail, value);
	free(r->detail);
	r->detail = utf8_clean(all, strlen(all), RESULT_DETAIL_MAX_BYTES);
	free(all);
	free(value);
}
