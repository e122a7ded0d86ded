// SPDX-License-Identifier: MIT
/*
 * The networks of probes without a pin, which reject the door's own certificate. Such a probe
 * verifies against a certificate authority: its file sets `ca`, or it has stored no pin. It cannot
 * be recognized before the handshake. So the door records the network of a probe that has rejected
 * the certificate, and presents the operator's at the next attempt, which follows at once.
 */
#include "coordinator/door/internal.h"

#include "coordinator/door/client_network.h"

#include <string.h>

/* The entry of NETWORK; NULL: there is none. */
static struct in6_addr *find(struct unpinned *d, const struct in6_addr *network)
{
	for (size_t i = 0; i < d->n; i++)
		if (memcmp(&d->network[i], network, sizeof(*network)) == 0)
			return &d->network[i];
	return NULL;
}

bool unpinned_has(struct unpinned *d, const struct in6_addr *address)
{
	struct in6_addr network = client_network(address);

	return find(d, &network) != NULL;
}

/* When the table is full, the oldest entry is replaced. */
void unpinned_add(struct unpinned *d, const struct in6_addr *address)
{
	struct in6_addr network = client_network(address);

	if (find(d, &network))
		return;
	d->network[d->next] = network;
	d->next = (d->next + 1) % UNPINNED_MAX;
	if (d->n < UNPINNED_MAX)
		d->n++;
}

void unpinned_remove(struct unpinned *d, const struct in6_addr *address)
{
	struct in6_addr network = client_network(address), *entry = find(d, &network);

	if (entry)
		*entry = (struct in6_addr){0};
}
