// SPDX-License-Identifier: MIT
/*
 * Which values in a URL are keys: that of a parameter with a known name, such as "?api_key=…", and
 * any long value in the query or the path that looks random. This is the only test, for all
 * programs. Pure. Callers limit the length of a text first.
 */
#ifndef QUORATE_BASE_URL_KEYS_H
#define QUORATE_BASE_URL_KEYS_H

#include "proto/base/url.h"

#define URL_KEY_REDACTED "[redacted]"

/* The parts point into the text that was searched, and are percent-encoded as they are there. */
struct url_key {
	struct url_part name;  /* absent in a path */
	struct url_part value; /* absent before the first key has been found */
	/* The end of `value`. A key that only its form marks may be the id of a product, so its
	 * first four characters are shown. */
	struct url_part hidden;
	bool is_named;
};

/*
 * Advances KEY, which is zeroed at first, to the next key of URL. URL may be NULL, relative, or
 * without a scheme. A value ends only at '&', '#' or, in the path, '/'. A value with a placeholder
 * in {{…}} is no key, nor is a redacted one.
 */
bool url_keys_next(const char *url, struct url_key *key);
bool url_keys_has_named(const char *url);
/* Whether the N bytes at TEXT have a stretch that looks like a generated key or a hash. */
bool url_keys_looks_random(const char *text, size_t n);

/* Each returns a new string, or NULL if there is no key. */
char *url_keys_redact(const char *url);
/*
 * Redacts the queries of the URLs in TEXT, such as a signed URL to which a site has redirected. The
 * end of a URL has to be guessed there, so this is for machines' texts. It would break the links
 * that people write.
 */
char *url_keys_redact_queries(const char *text);
/* The same, but only where the URL is the same as OWN up to the query, with any scheme. */
char *url_keys_redact_queries_of(const char *text, const char *own);

/* URL without the parameters that are keys by their names. The caller frees it. */
char *url_keys_omit(const char *url);

#endif
