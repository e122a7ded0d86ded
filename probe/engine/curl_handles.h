// SPDX-License-Identifier: MIT
/*
 * Keeps libcurl's handles between HTTP checks, since making and freeing one takes a tenth of a
 * check's processor time.
 *
 * Only handles of plain requests whose transfer succeeded are kept. Each check writes all usual
 * options anew (http_hop.c). A request with a log-in, headers, a proxy or a body gets a handle that
 * is never used again. Cookies belong to the check, and a handle only borrows them.
 */
#ifndef QUORATE_PROBE_CURL_HANDLES_H
#define QUORATE_PROBE_CURL_HANDLES_H

#include <curl/curl.h>

/* The argument of all libcurl callbacks of a handle, which is set once. So the next
 * transfer only has to change its `owner`. */
struct curl_handle {
	CURL *easy;
	CURLSH *addresses; /* owned: libcurl's cache of addresses, for this handle only */
	unsigned uses;
	bool uses_cookies;
	void *owner; /* the owner of the current transfer */
};

struct curl_handles;
struct curl_handles *curl_handles_new(void);
void curl_handles_free(struct curl_handles *handles); /* NULL is allowed */

struct curl_handle *curl_handle_new(void);
void curl_handle_free(struct curl_handle *handle);
/* Makes HANDLE send and store the cookies of SHARED, until it is kept or freed. */
void curl_handle_use_cookies(struct curl_handle *handle, CURLSH *shared);

/* Returns a kept handle, owned by the caller, or NULL when there is none. */
struct curl_handle *curl_handles_take(struct curl_handles *handles);
/* Takes ownership of HANDLE, which must not be part of a multi handle any more. */
void curl_handles_keep(struct curl_handles *handles, struct curl_handle *handle);
/* Whether the running libcurl has HTTP/3 that checks can use. */
bool curl_handles_have_http3(void);

#endif
