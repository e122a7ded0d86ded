// SPDX-License-Identifier: MIT
#include "probe/engine/lookups.h"

#include "probe/net/net.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

/* Most checks succeed and never need the text, so this is one block with binary addresses. */
struct lookup {
	struct lookup *next;
	const char *host; /* stored after the addresses */
	int n, left_out;
	struct sockaddr_in6 address[]; /* large enough for both families */
};

void lookups_add(struct lookup **lookups, const char *host, const struct addresses *found)
{
	struct sockaddr_storage literal;

	if (net_parse_literal(host, &literal))
		return;
	for (int n = 1; *lookups; lookups = &(*lookups)->next, n++)
		if (n == RESOLVED_HOSTS_MAX || host_same((*lookups)->host, host))
			return;
	size_t host_bytes = strlen(host) + 1;
	struct lookup *one = mem_resize(
		NULL, sizeof(*one) + (size_t)found->n * sizeof(*one->address) + host_bytes, 1);

	*one = (struct lookup){.n = found->n, .left_out = found->left_out};
	for (int i = 0; i < found->n; i++)
		memcpy(&one->address[i], &found->item[i], sizeof(*one->address));
	one->host = memcpy(&one->address[one->n], host, host_bytes);
	*lookups = one;
}

void lookups_write(const struct lookup *lookups, struct result *result)
{
	struct resolved_host *hosts = NULL;
	char text[NET_ADDRESS_SIZE];
	size_t n = 0;

	for (const struct lookup *one = lookups; one; one = one->next) {
		/* Readers take a list for complete, and would report the others as removed. */
		if (one->left_out > 0) {
			result->addresses_left_out = one->left_out;
			continue;
		}
		hosts = mem_resize(hosts, n + 1, sizeof(*hosts));
		hosts[n] = (struct resolved_host){.host = mem_strdup(one->host)};
		for (int i = 0; i < one->n; i++)
			strings_add(&hosts[n].addresses,
				mem_strdup(net_format(
					(const struct sockaddr *)&one->address[i], text)));
		n++;
	}
	result->resolved = (struct list){.item = hosts, .n = n};
}

void lookups_free(struct lookup *lookups)
{
	for (struct lookup *next; lookups; lookups = next) {
		next = lookups->next;
		free(lookups);
	}
}
