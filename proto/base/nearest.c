// SPDX-License-Identifier: MIT
#include "proto/base/nearest.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define NEAREST_MAX_BYTES 64

static size_t min_size(size_t a, size_t b)
{
	return a < b ? a : b;
}

/* The Levenshtein distance, in which two swapped letters count once. Both texts have at most
 * NEAREST_MAX_BYTES. The search ends early when the distance is certainly more than MOST. */
static size_t distance(const char *a, const char *b, size_t most)
{
	size_t least_before = 0;
	size_t rows[3][NEAREST_MAX_BYTES + 1], n = strlen(b), i;

	for (size_t j = 0; j <= n; j++)
		rows[0][j] = j;
	for (i = 1; a[i - 1] != '\0'; i++) {
		const size_t *before = rows[(i + 1) % 3], *last = rows[(i - 1) % 3];
		size_t *row = rows[i % 3];

		size_t least_here = i;
		row[0] = i;
		for (size_t j = 1; j <= n; j++) {
			row[j] = min_size(
				last[j - 1] +
					(tolower((unsigned char)a[i - 1]) ==
								tolower((unsigned char)b[j - 1])
							? 0
							: 1),
				min_size(last[j], row[j - 1]) + 1);
			if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
				row[j] = min_size(row[j], before[j - 2] + 1);
			least_here = min_size(least_here, row[j]);
		}
		if (least_here > most && least_before > most)
			return most + 1;
		least_before = least_here;
	}
	return rows[(i - 1) % 3][n];
}

const char *nearest_name(const char *name, const char *const *candidates, size_t n)
{
	const char *nearest = NULL;
	size_t length = strnlen(name, NEAREST_MAX_BYTES + 1), allowed = length / 3 ? length / 3 : 1;

	if (length > NEAREST_MAX_BYTES)
		return NULL;
	for (size_t i = 0; i < n; i++) {
		size_t d, other = strlen(candidates[i]);

		if (other > NEAREST_MAX_BYTES || other > length + allowed ||
			length > other + allowed)
			continue;
		d = distance(name, candidates[i], allowed);
		if (d < allowed || (d == allowed && nearest == NULL)) {
			nearest = candidates[i];
			allowed = d;
		}
	}
	return nearest;
}

const char *nearest_hint(const char *near, char out[HINT_SIZE])
{
	out[0] = '\0';
	if (near != NULL)
		tr_format(out, HINT_SIZE, ", did you mean '%.*s'?", NEAREST_MAX_BYTES, near);
	return out;
}

char *nearest_url(const char *word)
{
	static const char *const schemes[] = {"http", "https"};
	size_t n = strcspn(word, ":/"), marks = strspn(word + n, ":/");
	char *scheme = mem_strndup(word, n);
	const char *near = nearest_name(scheme, schemes, ARRAY_LEN(schemes));
	/* With a single ':' or '/', "httpd:80" is a host and its port. */
	bool is_typo =
		near && !url_is_http(word) && marks >= (strcasecmp(near, scheme) == 0 ? 1 : 2);

	free(scheme);
	return is_typo ? mem_printf("%s://%s", near, word + n + marks) : NULL;
}
