// SPDX-License-Identifier: MIT
/* The custom body and headers of a webhook. They may contain the placeholders of fill.h. */
#ifndef QUORATE_NOTIFY_OWN_REQUEST_H
#define QUORATE_NOTIFY_OWN_REQUEST_H

#include "coordinator/notify/channels/fill.h"
#include "proto/schema/schema.h"

#include <curl/curl.h>

/* For a field of the type json_t *: an object or a list becomes JSON, and a string is sent as it
 * is. NULL: it is not set. */
extern const struct field_custom own_body_custom;

/* Adds a problem for each mistake in BODY (may be NULL) and HEADERS. PATH is that of the
 * channel. */
void own_request_check(const json_t *body, const struct pairs *headers, bool is_pager,
	const char *path, struct problems *problems);
/* Whether BODY or HEADERS have the placeholder NAME where it is expanded. */
bool own_request_uses(const json_t *body, const struct pairs *headers, const char *name);
/* Expands the placeholders of BODY; the caller frees the result. */
char *own_request_body(const json_t *body, const struct pairs *headers, struct facts *facts);
/* Appends HEADERS with their placeholders expanded to LIST, and for BODY (may be NULL) a
 * Content-Type if they have none. Returns the list. */
struct curl_slist *own_request_headers(struct curl_slist *list, const json_t *body,
	const struct pairs *headers, struct facts *facts);

#endif
