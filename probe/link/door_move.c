// SPDX-License-Identifier: MIT
#include "probe/link/door_move.h"

#include "proto/base/url.h"
#include "proto/policy.h"

#include <string.h>

bool door_move_has_host(const struct strings *announced, const char *address)
{
	char host[URL_HOST_SIZE], other[URL_HOST_SIZE];

	url_host(address, host);
	for (size_t i = 0; i < announced->n; i++) {
		url_host(announced->item[i], other);
		if (strcmp(host, other) == 0)
			return true;
	}
	return false;
}

struct strings door_move_addresses(
	const struct strings *announced, const char *working, char *room[JOIN_ADDRESSES_MAX])
{
	struct strings list = {.item = room};

	if (!working)
		return list;
	bool keep = !strings_have(announced, working), local = policy_host_is_loopback(working);
	for (size_t i = 0; i < announced->n && list.n + keep < JOIN_ADDRESSES_MAX; i++)
		if (!local ||
			door_move_has_host(&(struct strings){announced->item + i, 1}, working))
			room[list.n++] = announced->item[i];
	if (keep && list.n > 0)
		room[list.n++] = (char *)(uintptr_t)working;
	return list;
}
