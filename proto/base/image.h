// SPDX-License-Identifier: MIT
/* Recognizes raster images by their signatures. Nothing is decoded. */
#ifndef QUORATE_BASE_IMAGE_H
#define QUORATE_BASE_IMAGE_H

#include <string.h>

/* The media type of DATA, a static text; NULL: it is no PNG, JPEG, GIF or WebP. */
static inline const char *image_type(const void *data, size_t size_bytes)
{
	const char *bytes = data;

	if (size_bytes < 12)
		return NULL;
	if (memcmp(bytes, "\x89PNG\r\n\x1a\n", 8) == 0)
		return "image/png";
	if (memcmp(bytes, "\xff\xd8\xff", 3) == 0)
		return "image/jpeg";
	if (memcmp(bytes, "GIF87a", 6) == 0 || memcmp(bytes, "GIF89a", 6) == 0)
		return "image/gif";
	if (memcmp(bytes, "RIFF", 4) == 0 && memcmp(bytes + 8, "WEBP", 4) == 0)
		return "image/webp";
	return NULL;
}

static inline bool image_is_jpeg(const void *data, size_t size_bytes)
{
	const char *type = image_type(data, size_bytes);

	return type != NULL && strcmp(type, "image/jpeg") == 0;
}

#endif
