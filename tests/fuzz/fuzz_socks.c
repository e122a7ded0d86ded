// SPDX-License-Identifier: MIT
/* What a SOCKS5 client sends: a message ends within the input, and its beginning is never refused or accepted. */
#include "probe/browser/socks.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <stdint.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	char host[SOCKS_HOST_SIZE];
	int port, n = socks_parse_greeting(data, size_bytes);
	ensure(n <= 0 ||
		((size_t)n <= size_bytes && socks_parse_greeting(data, (size_t)n - 1) == 0));
	n = socks_parse_request(data, size_bytes, host, &port);
	if (n <= 0)
		return 0;
	ensure((size_t)n <= size_bytes && port >= 1 && port <= 65535);
	ensure(host[0] != '\0' && !utf8_has_control(host) && strpbrk(host, " /@%[") == NULL);
	ensure(socks_parse_request(data, (size_t)n - 1, host, &port) == 0);
	return 0;
}
