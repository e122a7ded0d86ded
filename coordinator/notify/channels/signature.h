// SPDX-License-Identifier: MIT
/*
 * Signing keys and signatures of Standard Webhooks 1.0.0: base64 of HMAC-SHA256 over
 * "id.timestamp.body".
 */
#ifndef QUORATE_NOTIFY_SIGNATURE_H
#define QUORATE_NOTIFY_SIGNATURE_H

#include "coordinator/notify/channel.h"

#include <stddef.h>

#define SIGNING_KEYS_MAX      4 /* several while a key is rotated */
#define SIGNING_KEY_MIN_BYTES 24
#define SIGNING_KEY_MAX_BYTES 64

struct signing_keys {
	struct {
		unsigned char byte[SIGNING_KEY_MAX_BYTES];
		size_t size_bytes;
	} key[SIGNING_KEYS_MAX];
	size_t n; /* 0: unsigned */
};
/*
 * Parses TEXT: one or more space-separated keys, each "whsec_" followed by 24 to 64 bytes in
 * base64. On error, returns -1 and sets *WHY to a static description of the accepted format.
 */
MUST_CHECK int signing_keys_parse(const char *text, struct signing_keys *out, const char **why);
/*
 * Loads the keys from SECRET, or else from SECRET_FILE, which must not be readable by other users.
 * If both are NULL, there are no keys. Returns -1 and WHY on error.
 */
MUST_CHECK int signing_keys_load(const char *secret, const char *secret_file,
	struct signing_keys *out, char why[CHANNEL_WHY_SIZE]);
void signing_keys_clear(struct signing_keys *keys);
/* The value of webhook-signature: "v1,BASE64 v1,BASE64"; the caller frees it. */
char *signature_make(
	const struct signing_keys *keys, const char *id, int64_t wall_s, const char *body);

#endif
