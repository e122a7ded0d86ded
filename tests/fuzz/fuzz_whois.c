// SPDX-License-Identifier: MIT
/* A response of a WHOIS server: there are facts only with a record of the domain, and a referral is validated before use. */
#include "probe/checks/whois_message.h"
#include "proto/base/mem.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	static const char *const domains[] = {"a.jp", "a.co.jp", "xn--r8jz45g.io"};

	for (size_t i = 0; i < ARRAY_LEN(domains); i++) {
		struct whois_response r;
		char host[MONITOR_HOST_SIZE];
		int port;

		whois_response_read((const char *)data, size_bytes, domains[i], &r);
		ensure(!r.found || !r.unregistered);
		ensure(r.found || (r.facts.ends_wall_ms == UNSET && r.facts.hold == NULL));
		if (domain_whois_split(r.referral, host, &port))
			ensure(port >= 1 && port <= 65535 && strpbrk(host, " /\r\n") == NULL);
	}
	return 0;
}
