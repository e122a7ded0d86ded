// SPDX-License-Identifier: MIT
#include "proto/percent.h"

#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <ctype.h>
#include <curl/curl.h>
#include <limits.h>
#include <stdlib.h>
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

#define LETTERS_AND_DIGITS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

/* A password may have a '%' and two digits by chance, so the whole text has to be plausible. */
static bool is_encoded(const char *text)
{
	size_t n = strlen(text), size_bytes, escapes = 0;
	char *decoded = percent_decode(text, n, &size_bytes);
	bool is_plausible = strspn(text, LETTERS_AND_DIGITS "-._~%/:=|,+@") == n &&
			    utf8_is_text(decoded, size_bytes) && !utf8_has_control(decoded);

	for (const char *at = text; is_plausible && (at = strchr(at, '%')); at++, escapes++)
		is_plausible = isxdigit((unsigned char)at[1]) && isxdigit((unsigned char)at[2]) &&
			       !strchr(LETTERS_AND_DIGITS "-._",
				       decoded[(size_t)(at - text) - 2 * escapes]);
	explicit_bzero(decoded, size_bytes);
	free(decoded);
	return is_plausible && escapes > 0;
}

char *percent_encode_once(const char *text)
{
	bool is_safe = strspn(text, LETTERS_AND_DIGITS "-._~:") == strlen(text);

	return is_safe || is_encoded(text) ? mem_strdup(text) : percent_encode(text);
}
