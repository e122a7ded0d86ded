// SPDX-License-Identifier: MIT
#include "proto/percent.h"

#include "proto/base/mem.h"

#include <curl/curl.h>
#include <limits.h>
#include <string.h>

/* Memory of libcurl needs curl_free(), since the probe gives it another allocator. */
static char *take(char *result, size_t n)
{
	char *out = memcpy(mem_alloc(n + 1), result, n);

	explicit_bzero(result, n);
	curl_free(result);
	return out;
}

char *percent_encode(const char *text)
{
	char *encoded = curl_easy_escape(NULL, text, 0);

	ensure(encoded != NULL);
	return take(encoded, strlen(encoded));
}

char *percent_decode(const char *text, size_t n, size_t *out_bytes)
{
	int size_bytes = 0;

	ensure(n <= INT_MAX);
	/* For libcurl, the length 0 means "up to the NUL". */
	char *decoded = curl_easy_unescape(NULL, n > 0 ? text : "", (int)n, &size_bytes);

	ensure(decoded != NULL);
	*out_bytes = (size_t)size_bytes;
	return take(decoded, *out_bytes);
}
