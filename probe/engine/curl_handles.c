// SPDX-License-Identifier: MIT
/* A stack: the handle that was used last is still in the processor's cache. */
#include "probe/engine/curl_handles.h"

#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define KEPT_MAX     32 /* each takes about 6 kB */
#define ADDRESS_USES 16 /* transfers with one cache of addresses */

struct curl_handles {
	struct curl_handle *kept[KEPT_MAX];
	int n;
};

/*
 * After each transfer libcurl walks through its whole cache of addresses. In a common cache, that
 * would be every host of the last minute. So each handle has a cache of its own, which is replaced
 * before it grows long. No transfer uses an old entry: pin() in http_hop.c replaces that of its
 * host.
 */
static void forget_addresses(struct curl_handle *handle)
{
	CURLSH *old = handle->addresses;
	handle->addresses = curl_share_init();
	ensure(handle->addresses != NULL);
	curl_share_setopt(handle->addresses, CURLSHOPT_SHARE, CURL_LOCK_DATA_DNS);
	curl_easy_setopt(handle->easy, CURLOPT_SHARE, handle->addresses);
	curl_share_cleanup(old);
}

struct curl_handle *curl_handle_new(void)
{
	struct curl_handle *handle = mem_alloc(sizeof(*handle));
	handle->easy = curl_easy_init();
	ensure(handle->easy != NULL);
	forget_addresses(handle);
	return handle;
}

void curl_handle_free(struct curl_handle *handle)
{
	curl_easy_cleanup(handle->easy);
	curl_share_cleanup(handle->addresses);
	free(handle);
}

void curl_handle_use_cookies(struct curl_handle *handle, CURLSH *shared)
{
	handle->uses_cookies = true;
	curl_easy_setopt(handle->easy, CURLOPT_SHARE, shared);
	curl_easy_setopt(handle->easy, CURLOPT_COOKIEFILE, ""); /* no file: they stay in memory */
}

/* In this order, libcurl turns cookies off for the handle, and leaves them to the check's next
 * request. */
static void return_cookies(struct curl_handle *handle)
{
	handle->uses_cookies = false;
	curl_easy_setopt(handle->easy, CURLOPT_COOKIEFILE, NULL);
	curl_easy_setopt(handle->easy, CURLOPT_SHARE, handle->addresses);
}

struct curl_handles *curl_handles_new(void)
{
	return mem_alloc(sizeof(struct curl_handles));
}

void curl_handles_free(struct curl_handles *handles)
{
	if (handles == NULL)
		return;
	while (handles->n > 0)
		curl_handle_free(handles->kept[--handles->n]);
	free(handles);
}

struct curl_handle *curl_handles_take(struct curl_handles *handles)
{
	return handles->n > 0 ? handles->kept[--handles->n] : NULL;
}

void curl_handles_keep(struct curl_handles *handles, struct curl_handle *handle)
{
	if (handles->n == KEPT_MAX) {
		curl_handle_free(handle);
		return;
	}
	if (handle->uses_cookies)
		return_cookies(handle);
	if (++handle->uses % ADDRESS_USES == 0)
		forget_addresses(handle);
	handles->kept[handles->n++] = handle;
}

/* libcurl's other back ends are experimental, or were removed. */
bool curl_handles_have_http3(void)
{
	const curl_version_info_data *curl = curl_version_info(CURLVERSION_NOW);
	return (curl->features & CURL_VERSION_HTTP3) != 0 && curl->quic_version != NULL &&
	       strncmp(curl->quic_version, "ngtcp2/", strlen("ngtcp2/")) == 0;
}
