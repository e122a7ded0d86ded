// SPDX-License-Identifier: MIT
#include "probe/net/unit_filter.h"

#include "proto/base/mem.h"
#include "proto/policy.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct policy filter; /* only its allow list is used */

int unit_filter_load(void)
{
	char *list = mem_strdup(getenv(UNIT_FILTER_VARIABLE)), *rest = list;
	const char *network, *why;
	int error = 0;
	while (error == 0 && (network = strsep(&rest, ", ")) != NULL)
		if (*network != '\0' && (error = policy_allow(&filter, network, &why)) != 0)
			fprintf(stderr, UNIT_FILTER_VARIABLE ": '%.64s'; accepted: %s\n", network,
				why);
	free(list);
	return error;
}

bool unit_filter_permits(const struct sockaddr *address)
{
	struct in6_addr mapped = {.s6_addr = {[10] = 0xff, [11] = 0xff}};
	if (address->sa_family == AF_INET6)
		mapped = ((const struct sockaddr_in6 *)(const void *)address)->sin6_addr;
	else
		memcpy(mapped.s6_addr + 12,
			&((const struct sockaddr_in *)(const void *)address)->sin_addr, 4);
	for (size_t i = 0; i < filter.n_allow; i++)
		if (cidr_has(&filter.allow[i], &mapped))
			return true;
	return filter.n_allow == 0;
}
