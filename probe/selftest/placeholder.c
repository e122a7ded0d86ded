// SPDX-License-Identifier: MIT
#include "probe/selftest/placeholder.h"

#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/policy.h"

#include <arpa/inet.h>

/* RFC 5737, RFC 3849 and RFC 9637. */
static bool is_example_address(const char *host)
{
	static const char *const networks[] = {
		"192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24", "2001:db8::/32", "3fff::/20"};
	struct in6_addr address = {.s6_addr = {[10] = 0xff, [11] = 0xff}};
	struct cidr network;
	const char *why;

	if (inet_pton(AF_INET, host, &address.s6_addr[12]) != 1 &&
		inet_pton(AF_INET6, host, &address) != 1)
		return false;
	for (size_t i = 0; i < ARRAY_LEN(networks); i++) {
		ensure(cidr_parse(networks[i], &network, &why) == 0);
		if (cidr_has(&network, &address))
			return true;
	}
	return false;
}

/* Names below the domains of RFC 2606. The domains themselves do have web servers. */
static bool is_example_name(const char *host)
{
	return host_matches("*.example", host) || host_matches("*.example.com", host) ||
	       host_matches("*.example.net", host) || host_matches("*.example.org", host);
}

void placeholder_warn(FILE *out, const char *path, const struct list *anchors)
{
	const struct anchor *all = anchors->item;
	char host[MONITOR_HOST_SIZE];

	for (size_t i = 0; i < anchors->n; i++) {
		(void)anchor_name(&all[i], host);
		if (is_example_address(host) || is_example_name(host))
			fprintf(out,
				"%s: warning: anchors[%zu]: '%s' is reserved for documentation; "
				"the probe does not vote unless two thirds of its anchors "
				"respond\n",
				path, i, host);
	}
}
