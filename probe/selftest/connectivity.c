// SPDX-License-Identifier: MIT
#include "probe/selftest/connectivity.h"

#include "probe/selftest/self_test.h"
#include "proto/monitor/monitor.h"

#include <arpa/inet.h>
#include <string.h>

/* ---- addresses and names */

/* An IPv4 /24 or an IPv6 /48. Targets in different networks count as unrelated. */
struct network {
	bool is_ipv6;
	uint64_t prefix;
};

/* Not the ranges of policy.c: those include addresses that a site may route over its line. */
static bool is_private_ipv4(const unsigned char *a)
{
	return a[0] == 0 || a[0] == 10 || a[0] == 127 || a[0] >= 224 ||
	       (a[0] == 100 && (a[1] & 0xc0) == 64) || (a[0] == 169 && a[1] == 254) ||
	       (a[0] == 172 && (a[1] & 0xf0) == 16) || (a[0] == 192 && a[1] == 168);
}

/* Global unicast, or translated by NAT64 (64:ff9b::/32). */
static bool is_public_ipv6(const unsigned char *a)
{
	return (a[0] & 0xe0) == 0x20 || memcmp(a, "\x00\x64\xff\x9b", 4) == 0;
}

/* ADDRESS is as net_format() writes it, or NULL. Returns false unless it is public. */
static bool public_network(const char *address, struct network *out)
{
	char text[INET6_ADDRSTRLEN];
	unsigned char bytes[16];
	if (address == NULL)
		return false;
	*out = (struct network){.is_ipv6 = strchr(address, ':') != strrchr(address, ':')};
	address += address[0] == '[';
	size_t n = strcspn(address, out->is_ipv6 ? "]" : ":");
	if (n >= sizeof text)
		return false;
	memcpy(text, address, n);
	text[n] = '\0';
	if (inet_pton(out->is_ipv6 ? AF_INET6 : AF_INET, text, bytes) != 1)
		return false;
	memcpy(&out->prefix, bytes, out->is_ipv6 ? 6 : 3);
	return out->is_ipv6 ? is_public_ipv6(bytes) : !is_private_ipv4(bytes);
}

/* The address of the monitor's own host, which after a redirect is not the result's. */
static const char *first_address(const struct result *r)
{
	const struct hop *hop = r->hops.item;
	return r->hops.n > 0 ? hop[0].address : r->address;
}

bool connectivity_is_used(const struct monitor *m, const struct result *r)
{
	char host[MONITOR_HOST_SIZE];
	struct network network;
	int port;
	if (!public_network(first_address(r), &network))
		return false;
	monitor_destination(m, host, &port);
	return strchr(host, '.') != NULL && address_family_of(host) == FAMILY_AUTO;
}

/* ---- what a result shows */

/* Whether REASON needs no packet from the target. */
static bool is_silence(int reason)
{
	switch (reason) {
	case REASON_L3_NO_ROUTE:
	case REASON_L3_HOST_UNREACHABLE:
	case REASON_L3_PROHIBITED:
	case REASON_L3_TTL_EXCEEDED:
	case REASON_L3_NO_REPLY:
	case REASON_TCP_TIMEOUT:
	case REASON_UDP_NO_ANSWER:
	case REASON_DNS_TIMEOUT:
	case REASON_DNS_UNREACHABLE:
	case REASON_TLS_TIMEOUT:
	case REASON_HTTP_TIMEOUT:
	case REASON_BROWSER_TIMEOUT:
	case REASON_PROGRAM_TIMEOUT:
		return true;
	default:
		return false;
	}
}

/* Whether a success or a failure of M can come about without a response. */
static bool hides_silence(const struct monitor *m)
{
	return m->type == CHECK_PROGRAM || m->expect->silence || m->expect->port == PORT_CLOSED;
}

static bool is_reached(const struct connectivity *l, const struct network *network)
{
	const struct connectivity_reach *reach = &l->reach[network->is_ipv6];
	return reach->networks > 1 || (reach->networks == 1 && reach->first == network->prefix);
}

static bool is_cut_off(const struct connectivity *l, int reason, const char *address)
{
	struct network network;
	return is_silence(reason) && public_network(address, &network) && !is_reached(l, &network);
}

/* Whether a failure of the line would explain all that is down in R. */
static bool could_explain(
	const struct connectivity *l, const struct monitor *m, const struct result *r)
{
	/* Failed look-ups are left to the resolver guard. */
	if (!l->proven || r->verdict != VERDICT_DOWN || self_test_suspects_resolver(m, r))
		return false;
	const struct list *parts = r->addresses.n > 0 ? &r->addresses : &r->families;
	const struct family_finding *part = parts->item;
	int down = 0, cut_off = 0;
	for (size_t i = 0; i < parts->n; i++) {
		if (part[i].verdict != VERDICT_DOWN)
			continue;
		down++;
		cut_off += is_cut_off(l, part[i].reason, part[i].address);
	}
	return down > 0 ? cut_off == down : is_cut_off(l, r->reason, r->address);
}

/* ---- the state */

void connectivity_tested(struct connectivity *l, bool worked, int64_t began_at_ms)
{
	if (worked && l->failing && l->proven)
		l->trusted_from_ms = began_at_ms;
	if (!worked && !l->failing) {
		l->failing_since_ms = began_at_ms;
		l->discarded_at_ms = INT64_MIN;
		memset(l->reach, 0, sizeof l->reach);
	}
	l->proven |= worked;
	l->failing = !worked;
	l->tested_at_ms = began_at_ms;
}

bool connectivity_note(struct connectivity *l, const struct monitor *m, const struct result *r,
	int64_t began_at_ms)
{
	struct network network;
	if (!l->failing || began_at_ms < l->failing_since_ms || r->verdict == VERDICT_NONE ||
		is_silence(r->reason) || hides_silence(m) ||
		!public_network(r->address, &network) || is_reached(l, &network))
		return false;
	struct connectivity_reach *reach = &l->reach[network.is_ipv6];
	reach->first = network.prefix;
	if (++reach->networks > 1)
		l->discarded_at_ms = INT64_MIN;
	return true;
}

bool connectivity_awaits(const struct connectivity *l, const struct monitor *m,
	const struct result *r, int64_t began_at_ms)
{
	/* The responses during a failure that is over say nothing about the next one. */
	const struct connectivity *known =
		l->failing ? l : &(struct connectivity){.proven = l->proven};
	return l->tested_at_ms < began_at_ms - CONNECTIVITY_FRESH_MS && could_explain(known, m, r);
}

bool connectivity_discards(struct connectivity *l, const struct monitor *m, const struct result *r,
	int64_t began_at_ms)
{
	if ((!l->failing && began_at_ms >= l->trusted_from_ms) || !could_explain(l, m, r))
		return false;
	l->discarded_at_ms = began_at_ms;
	return true;
}

int64_t connectivity_pause_ms(const struct connectivity *l)
{
	if (!l->failing)
		return CONNECTIVITY_EVERY_MS;
	int64_t ms = l->tested_at_ms - l->failing_since_ms + CONNECTIVITY_FRESH_MS;
	return ms < CONNECTIVITY_EVERY_MS ? ms : CONNECTIVITY_EVERY_MS;
}

enum self_test connectivity_state(const struct connectivity *l)
{
	if (!l->proven || l->tested_at_ms == INT64_MIN)
		return SELF_NOT_JUDGED;
	if (!l->failing)
		return SELF_OK;
	return l->discarded_at_ms > l->tested_at_ms - CONNECTIVITY_EVERY_MS ? SELF_FAILED
									    : SELF_NOT_JUDGED;
}
