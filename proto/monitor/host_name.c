// SPDX-License-Identifier: MIT
/* The conversion is libidn2's. libcurl offers it too, but only if it was built with that
 * library. */
#include "proto/monitor/host_name.h"

#include "proto/base/buf.h"
#include "proto/base/mem.h"

#include <idn2.h>

#include <stdlib.h>
#include <string.h>

#define LABELS_MAX_BYTES 1024 /* far more than DNS allows; the decoder validates the result */

bool host_name_is_international(const char *host, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if ((unsigned char)host[i] >= 0x80)
			return true;
	return false;
}

/* Names that are invalid in IDNA 2008, such as those with emoji, are converted by IDNA 2003. */
static bool convert(const char *label, char **out)
{
	return idn2_to_ascii_8z(label, out, IDN2_NFC_INPUT | IDN2_NONTRANSITIONAL) == IDN2_OK ||
	       idn2_to_ascii_8z(label, out, IDN2_TRANSITIONAL) == IDN2_OK;
}

static int add_label(struct buf *out, const char *label, size_t n)
{
	/* libidn2 passes other ASCII characters on, also those that delimit the parts of a URL. */
	static const char accepted[] = "abcdefghijklmnopqrstuvwxyz0123456789-._";
	if (!host_name_is_international(label, n))
		return buf_add(out, label, n);
	char *copy = mem_strndup(label, n), *converted = NULL;
	int rc = convert(copy, &converted) && converted[strspn(converted, accepted)] == '\0'
			 ? buf_add(out, converted, strlen(converted))
			 : -1;
	idn2_free(converted);
	free(copy);
	return rc;
}

char *host_name_to_ascii(const char *host, size_t n)
{
	struct buf out;
	const char *end = host + n;
	buf_init(&out, LABELS_MAX_BYTES);
	for (const char *label = host;; label++) {
		const char *dot = memchr(label, '.', (size_t)(end - label));
		if (add_label(&out, label, (size_t)((dot != NULL ? dot : end) - label)) != 0 ||
			(dot != NULL && buf_add(&out, ".", 1) != 0)) {
			buf_clear(&out);
			return NULL;
		}
		if (dot == NULL)
			return buf_take(&out);
		label = dot;
	}
}
