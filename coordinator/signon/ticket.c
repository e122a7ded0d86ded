// SPDX-License-Identifier: MIT
#include "coordinator/signon/ticket.h"

#include "coordinator/signon/conf.h"
#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"

#include <inttypes.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* PURPOSE keeps the values apart, also from other uses of the secret. */
static void derive(
	char out[TICKET_VALUE_SIZE], const char *secret, const char *purpose, const char *head)
{
	unsigned char digest[SHA256_DIGEST_LENGTH];
	char *text = mem_printf("sign-on %s %s", purpose, head);

	ensure(HMAC(EVP_sha256(), secret, (int)strlen(secret), (const unsigned char *)text,
		strlen(text), digest, NULL));
	base64url_encode(out, digest, sizeof(digest));
	free(text);
}

/* Completes T, whose text ends before the dot of the signature. */
static void sign(struct ticket *t, const char *secret)
{
	unsigned char digest[SHA256_DIGEST_LENGTH];
	char signature[TICKET_VALUE_SIZE];
	size_t n = strlen(t->text);

	derive(t->state, secret, "state", t->text);
	derive(t->nonce, secret, "nonce", t->text);
	derive(t->verifier, secret, "verifier", t->text);
	derive(signature, secret, "signature", t->text);
	ensure(SHA256((const unsigned char *)t->verifier, strlen(t->verifier), digest));
	base64url_encode(t->challenge, digest, sizeof(digest));
	snprintf(t->text + n, sizeof(t->text) - n, ".%s", signature);
}

/* Browsers read a backslash as a slash and drop tabs and line breaks, so "/\host" would be another
 * site. */
bool ticket_accepts_page(const char *page)
{
	return sign_on_is_visible(page, "\\") && page[0] == '/' && page[1] != '/' &&
	       strlen(page) <= TICKET_PAGE_MAX_BYTES && strncmp(page, "/sign-on", 8) != 0 &&
	       strncmp(page, "/api/", 5) != 0;
}

void ticket_make(struct ticket *out, const char *secret, const char *random, const char *page,
	int64_t now_wall_ms)
{
	ensure(ticket_accepts_page(page) && strlen(random) == (size_t)2 * TICKET_RANDOM_BYTES);
	int n = snprintf(
		out->text, sizeof(out->text), "%" PRId64 ".%s.", now_wall_ms + TICKET_MS, random);

	hex_encode(out->text + n, page, strlen(page));
	snprintf(out->page, sizeof(out->page), "%s", page);
	sign(out, secret);
}

int ticket_read(struct ticket *out, const char *secret, const char *text, size_t size_bytes,
	int64_t now_wall_ms)
{
	if (size_bytes <= TICKET_VALUE_SIZE || size_bytes >= sizeof(out->text))
		return -1;
	size_t head_bytes = size_bytes - TICKET_VALUE_SIZE, n = 0;

	*out = (struct ticket){0};
	memcpy(out->text, text, head_bytes);
	sign(out, secret);
	if (!bytes_equal(out->text, text, size_bytes) ||
		strtoll(out->text, NULL, 10) <= now_wall_ms)
		return -1;
	/* From here on the text is one that ticket_make() wrote. */
	const char *dot = memrchr(out->text, '.', head_bytes);

	ensure(dot);
	for (const char *p = dot + 1; *p != '.'; p += 2)
		out->page[n++] = (char)(hex_digit(p[0]) * 16 + hex_digit(p[1]));
	return 0;
}
