// SPDX-License-Identifier: MIT
#include "proto/pin.h"

#include "proto/base/encoding.h"

#include <ctype.h>
#include <openssl/evp.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <string.h>

#define ASKED_MAX 8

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
bool pin_is_valid(const char *text)
{
	if (strlen(text) != PIN_SIZE - 1 || strncmp(text, PIN_PREFIX, PREFIX_BYTES) != 0 ||
		text[PIN_SIZE - 2] != '=')
		return false;
	for (const char *c = text + PREFIX_BYTES; c[1]; c++)
		if (!isalnum((unsigned char)*c) && *c != '+' && *c != '/')
			return false;
	return true;
}

int pin_ask(SSL_CTX *context, const char *pins)
{
	static const char http[] = "\x08http/1.1";
	unsigned char list[sizeof(http) + (size_t)ASKED_MAX * PIN_SIZE];
	size_t size = sizeof(http) - 1;

	memcpy(list, http, size);
	for (size_t n; *pins && size + PIN_SIZE <= sizeof(list); pins += n + (pins[n] == ';')) {
		n = strcspn(pins, ";");
		if (n != PIN_SIZE - 1)
			continue;
		list[size] = (unsigned char)n;
		memcpy(list + size + 1, pins, n);
		size += 1 + n;
	}
	return SSL_CTX_set_alpn_protos(context, list, (unsigned)size) == 0 ? 0 : -1;
}
