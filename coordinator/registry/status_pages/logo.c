// SPDX-License-Identifier: MIT
#include "coordinator/registry/status_pages/logo.h"

#include "proto/base/image.h"

#include <openssl/evp.h>
#include <stdbool.h>
#include <stdio.h>

#define DIGITS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"

/* Whether TEXT is base64 for 12 to LOGO_MAX_BYTES bytes. */
static bool is_base64(const char *text)
{
	size_t digits = strspn(text, DIGITS), padding = strspn(text + digits, "=");

	return text[digits + padding] == '\0' && padding <= 2 && (digits + padding) % 4 == 0 &&
	       digits >= 16 && digits * 3 / 4 <= LOGO_MAX_BYTES;
}

int logo_check(const void *value, const char **why)
{
	const char *url = *(char *const *)value, *comma = url ? strchr(url, ',') : NULL, *type;
	unsigned char head[12];
	char prefix[32];

	*why = "a PNG, JPEG, GIF or WebP image of at most 32 KiB as a data URL of its type, such "
	       "as data:image/png;base64,…";
	if (!url)
		return 0;
	if (!comma || !is_base64(comma + 1) ||
		EVP_DecodeBlock(head, (const unsigned char *)comma + 1, 16) != (int)sizeof(head) ||
		!(type = image_type(head, sizeof(head))))
		return -1;
	snprintf(prefix, sizeof(prefix), "data:%s;base64,", type);
	return strncmp(url, prefix, strlen(prefix)) == 0 ? 0 : -1;
}
