// SPDX-License-Identifier: MIT
/* One HTTPS request to the OpenID provider, whose response is a JSON object. Redirects are not
 * followed. */
#ifndef QUORATE_SIGNON_REQUEST_H
#define QUORATE_SIGNON_REQUEST_H

#include <jansson.h>
#include <stdint.h>

#define OIDC_RESPONSE_MAX_BYTES ((size_t)256 * 1024)
#define OIDC_TIMEOUT_MS         INT64_C(10000)

struct curl_loop;
struct oidc_request;

/* Everything is copied. Only the URL is required. */
struct oidc_request_setup {
	const char *url, *ca_file;
	const char *form;            /* the body of a POST */
	const char *user, *password; /* for Basic authentication, before their URL encoding */
	const char *bearer;          /* an access token */
};

/* Borrowed during the callback. */
struct oidc_response {
	const char *url;
	const char *failure; /* why no complete response arrived; NULL: one did */
	long status;
	json_t *body; /* NULL: it is no JSON object */
};

/* DONE comes exactly once, never before this function returns. The request is freed after it. */
struct oidc_request *oidc_request_start(struct curl_loop *curl,
	const struct oidc_request_setup *setup,
	void (*done)(void *arg, const struct oidc_response *response), void *arg);
/* DONE does not come afterwards. */
void oidc_request_cancel(struct oidc_request *request);

/* Appends NAME=VALUE, URL-encoded, to the query or form *TEXT, which is owned and may be NULL. */
void oidc_form_add(char **text, const char *name, const char *value);

#endif
