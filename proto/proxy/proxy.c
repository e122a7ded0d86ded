// SPDX-License-Identifier: MIT
#include "proto/proxy/proxy.h"

#include "proto/base/mem.h"
#include "proto/base/url.h"

#include <stdlib.h>
#include <string.h>

void proxy_copy(struct proxy *to, const struct proxy *from)
{
	to->address = mem_strdup(from->address);
	to->password = mem_strdup(from->password);
}

void proxy_clear(struct proxy *proxy)
{
	mem_free_secret(proxy->password);
	free(proxy->address);
	*proxy = (struct proxy){0};
}

int proxy_check(const void *value, const char **why)
{
	const char *proxy = *(char *const *)value;
	if (!proxy || strcmp(proxy, "none") == 0)
		return 0;
	*why = "http://HOST:PORT or http://USER@HOST:PORT, or none";
	const char *rest = url_after(proxy, "http");
	if (!rest || !*rest || strpbrk(proxy, " \t\r\n"))
		return -1;
	*why = "http://USER@HOST:PORT; the password belongs in the file that proxy_password_file names";
	/* A password may have a slash, which url_split() would take for the path. */
	const char *at = strrchr(rest, '@');
	return at && memchr(rest, ':', (size_t)(at - rest)) ? -1 : 0;
}

/* Sets user and password separately. If the proxy's URL has a user, libcurl assumes an empty
 * password, and would ignore ours. */
static void set_user(CURL *easy, const char *address, const char *password)
{
	CURLU *url = curl_url();
	char *user = NULL, *bare = NULL;
	ensure(url);
	if (curl_url_set(url, CURLUPART_URL, address, 0) == CURLUE_OK &&
		curl_url_get(url, CURLUPART_USER, &user, CURLU_URLDECODE) == CURLUE_OK &&
		curl_url_set(url, CURLUPART_USER, NULL, 0) == CURLUE_OK &&
		curl_url_get(url, CURLUPART_URL, &bare, 0) == CURLUE_OK) {
		curl_easy_setopt(easy, CURLOPT_PROXY, bare);
		curl_easy_setopt(easy, CURLOPT_PROXYUSERNAME, user);
		curl_easy_setopt(easy, CURLOPT_PROXYPASSWORD, password ? password : "");
	}
	curl_free(user);
	curl_free(bare);
	curl_url_cleanup(url);
}

void proxy_set(CURL *easy, const char *address, const char *password)
{
	bool none = strcmp(address, "none") == 0;
	curl_easy_setopt(easy, CURLOPT_PROXYAUTH, (long)(CURLAUTH_BASIC | CURLAUTH_DIGEST));
	curl_easy_setopt(easy, CURLOPT_PROXY, none ? "" : address);
	curl_easy_setopt(easy, CURLOPT_NOPROXY, ""); /* ignores no_proxy of the environment */
	if (!none)
		set_user(easy, address, password);
}
