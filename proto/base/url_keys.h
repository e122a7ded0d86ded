// SPDX-License-Identifier: MIT
/*
 * Keys in the query of a URL, such as "?api_key=…", wherever that URL stands in a text. Pure. The
 * replacement needs no escaping in JSON, HTML or CSV, so these can be redacted as they are.
 */
#ifndef QUORATE_BASE_URL_KEYS_H
#define QUORATE_BASE_URL_KEYS_H

#include "proto/base/url.h"

#include <jansson.h>

#define URL_KEY_REDACTED "[redacted]"

struct url_key {
	const char *parameter; /* where its name begins */
	struct url_part value;
};
/* Finds the first key in TEXT. A placeholder in {{…}} is none, nor is a redacted value. */
bool url_keys_find(const char *text, struct url_key *out);
/* TEXT with its keys redacted, which the caller frees; NULL: it has none. */
char *url_keys_redact(const char *text);
/* Redacts all strings in TREE, except below the members that the NULL-terminated KEPT names. */
void url_keys_redact_json(json_t *tree, const char *const *kept);
/* URL without the parameters that are keys. The caller frees it. */
char *url_keys_omit(const char *url);

#endif
