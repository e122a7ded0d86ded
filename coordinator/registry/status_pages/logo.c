// SPDX-License-Identifier: MIT
#include "coordinator/registry/status_pages/logo.h"

#include "proto/base/encoding.h"
#include "proto/base/image.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>

#define LOGO_MIN_BYTES 12

/* The media type of the image in BASE64; NULL if it is none, or too large. */
static const char *type_of(const char *base64)
{
	unsigned char *bytes = mem_alloc(strlen(base64) + 1);
	ssize_t n = base64_decode(bytes, base64, strlen(base64));
	const char *type =
		n >= LOGO_MIN_BYTES && n <= LOGO_MAX_BYTES ? image_type(bytes, (size_t)n) : NULL;

	free(bytes);
	return type;
}

int logo_check(const void *value, const char **why)
{
	const char *url = *(char *const *)value, *comma = url ? strchr(url, ',') : NULL, *type;
	char prefix[32];

	*why = "a PNG, JPEG, GIF or WebP image of at most 32 KiB as a data URL of its type, such "
	       "as data:image/png;base64,…";
	if (!url)
		return 0;
	if (!comma || !(type = type_of(comma + 1)))
		return -1;
	snprintf(prefix, sizeof(prefix), "data:%s;base64,", type);
	return strncmp(url, prefix, strlen(prefix)) == 0 ? 0 : -1;
}
