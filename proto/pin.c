// SPDX-License-Identifier: MIT
#include "proto/pin.h"

#include "proto/base/encoding.h"

#include <ctype.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <string.h>

#define PREFIX_BYTES (sizeof(PIN_PREFIX) - 1)
#define DIGEST_BYTES 32

int pin_of_key(const struct evp_pkey_st *key, char pin[PIN_SIZE])
{
	unsigned char *der = NULL, digest[DIGEST_BYTES];
	int size = key ? i2d_PUBKEY(key, &der) : -1;
	int ok = size > 0 && EVP_Digest(der, (size_t)size, digest, NULL, EVP_sha256(), NULL);

	OPENSSL_free(der);
	pin[0] = '\0';
	if (!ok)
		return -1;
	memcpy(pin, PIN_PREFIX, PREFIX_BYTES);
	base64_encode(pin + PREFIX_BYTES, digest, sizeof(digest));
	return 0;
}

/* 32 bytes are 43 characters of base64 and one '='. */
bool pin_is(const char *text)
{
	if (strlen(text) != PIN_SIZE - 1 || strncmp(text, PIN_PREFIX, PREFIX_BYTES) != 0 ||
		text[PIN_SIZE - 2] != '=')
		return false;
	for (const char *c = text + PREFIX_BYTES; c[1]; c++)
		if (!isalnum((unsigned char)*c) && *c != '+' && *c != '/')
			return false;
	return true;
}
