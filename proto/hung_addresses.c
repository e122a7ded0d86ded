// SPDX-License-Identifier: MIT
#include "proto/hung_addresses.h"

#include "proto/base/clock.h"

#include <string.h>

constexpr int64_t REMEMBER_HUNG_MS = 3600000; /* longer than the pause between retries */

void hung_addresses_add(struct hung_addresses *all, const struct sockaddr_storage *address)
{
	int oldest = 0;

	if (hung_addresses_find(all, address) != 0)
		return;
	for (int i = 1; i < HUNG_ADDRESSES_MAX; i++)
		if (all->item[i].until_ms < all->item[oldest].until_ms)
			oldest = i;
	all->item[oldest].address = *address;
	all->item[oldest].until_ms = clock_now_ms() + REMEMBER_HUNG_MS;
}

uint32_t hung_addresses_find(
	const struct hung_addresses *all, const struct sockaddr_storage *address)
{
	int64_t now_ms = clock_now_ms();

	for (int i = 0; i < HUNG_ADDRESSES_MAX; i++)
		if (all->item[i].until_ms > now_ms &&
			memcmp(&all->item[i].address, address, sizeof(*address)) == 0)
			return UINT32_C(1) << i;
	return 0;
}

void hung_addresses_forget(struct hung_addresses *all, uint32_t set)
{
	for (int i = 0; i < HUNG_ADDRESSES_MAX; i++)
		if (set & UINT32_C(1) << i)
			all->item[i].until_ms = 0;
}
