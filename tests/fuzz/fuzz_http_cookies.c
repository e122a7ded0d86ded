// SPDX-License-Identifier: MIT
/*
 * Lines: a monitor's Cookie header, the path of a request, and the cookies that a site has set, as libcurl lists them. The header
 * can only lose cookies, and loses no more of them when it is filtered again.
 */
#include "probe/http/http_cookies.h"
#include "proto/base/mem.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static bool is_subsequence(const char *part, const char *whole)
{
	for (; *whole != '\0'; whole++)
		part += *part == *whole;
	return *part == '\0';
}

static void try_request(
	const char *stated, const struct curl_slist *jar, const struct cookie_request *request)
{
	char *rest = http_cookies_not_replaced(stated, jar, request);
	char *again = http_cookies_not_replaced(rest, jar, request);

	ensure(is_subsequence(rest, stated) && strcmp(again, rest) == 0);
	size_t n;
	char *header = http_cookies_header(jar, request, 100, &n);
	ensure(header == NULL || (strlen(header) <= 100 && (n == 0) == (header[0] == '\0')));
	free(header);
	free(again);
	free(rest);
}

/* Each line gets an allocation of its own, so that a sanitizer notices a read beyond its end. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = mem_strndup((const char *)data, size), *left = text;
	struct curl_slist *lines = NULL;

	for (int i = 0; i < 20 && left != NULL; i++)
		ensure((lines = curl_slist_append(lines, strsep(&left, "\n"))) != NULL);
	if (lines->next != NULL) {
		struct cookie_request request = {
			.host = "www.example.com", .path = lines->next->data};

		try_request(lines->data, lines->next->next, &request);
		request.https = true;
		try_request(lines->data, lines->next->next, &request);
	}
	curl_slist_free_all(lines);
	free(text);
	return 0;
}
