// SPDX-License-Identifier: MIT
#include "proto/tls_groups.h"

#include <openssl/crypto.h>

/* The defaults of OpenSSL 3.5. With "?" a group may be missing, and "*" sends its key at once. */
#define CLASSICAL "?*X25519:?secp256r1/?X448:?secp384r1:?secp521r1/?ffdhe2048:?ffdhe3072"

static bool has_ml_kem(void)
{
	return OPENSSL_version_major() > 3 || OPENSSL_version_minor() >= 5;
}

const char *tls_groups_classical(void)
{
	return has_ml_kem() ? CLASSICAL : NULL;
}

const char *tls_groups_post_quantum(void)
{
	return has_ml_kem() ? "?*X25519MLKEM768/" CLASSICAL : NULL;
}
