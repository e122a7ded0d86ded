// SPDX-License-Identifier: MIT
/* Examines both address families: whether there is an address and a route, and whether it works.
 * For that, only the coordinator and the name servers are contacted, which the probe uses
 * anyway. */
#include "probe/commands/doctor_internal.h"

#include "probe/net/net.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <netinet/in.h>

/* Finds the first address of FAMILY that other machines can reach. Returns false if there is
 * none. */
static bool own_address(int family, char out[NET_ADDRESS_SIZE])
{
	struct ifaddrs *all;
	bool found = false;
	if (getifaddrs(&all) == -1)
		return false;
	for (const struct ifaddrs *i = all; i && !found; i = i->ifa_next) {
		if (!i->ifa_addr || i->ifa_addr->sa_family != family)
			continue;
		if (family == AF_INET) {
			const struct sockaddr_in *a = (const void *)i->ifa_addr;
			found = ntohl(a->sin_addr.s_addr) >> 24 != 127;
		} else {
			const struct sockaddr_in6 *a = (const void *)i->ifa_addr;
			found = !IN6_IS_ADDR_LOOPBACK(&a->sin6_addr) &&
				!IN6_IS_ADDR_LINKLOCAL(&a->sin6_addr);
		}
		if (found)
			net_format(i->ifa_addr, out);
	}
	freeifaddrs(all);
	return found;
}

static bool has_outside_route(int family)
{
	struct sockaddr_storage to;
	if (!net_parse_literal(family == AF_INET ? "192.0.2.1" : "2001:db8::1", &to))
		return false;
	return net_has_route((struct sockaddr *)&to);
}

static void examine_outside_route(
	struct doctor *d, int family, const char *step, const char *address)
{
	const char *to = NULL;
	enum reach reach = REACH_UNTRIED;
	if (family == AF_INET6 && (reach = doctor_visits_ipv6(d, &to)) == REACH_UNTRIED)
		reach = doctor_dns_ipv6(d, &to);
	if (reach == REACH_FAILS) {
		doctor_add_finding(d, MARK_WARN, step, "%s, with a route, but %s does not respond",
			address, to);
		doctor_advise(d,
			"repair IPv6 here, or remove its route: checks of IPv6 targets would fail at this probe");
	} else if (reach == REACH_WORKS) {
		doctor_add_finding(d, MARK_OK, step, "%s, with a route; %s responds", address, to);
	} else {
		doctor_add_finding(d, MARK_OK, step, "%s, with a route%s", address,
			family == AF_INET6 ? "; there is no target to test it with" : "");
	}
}

static void examine_family(struct doctor *d, int family, const char *step)
{
	char address[NET_ADDRESS_SIZE];
	if (!own_address(family, address)) {
		doctor_add_finding(
			d, MARK_NOTE, step, "no address: this probe is given no such targets");
	} else if (!has_outside_route(family)) {
		doctor_add_finding(d, MARK_NOTE, step,
			"%s, but no route to the outside: only networks in allow: count", address);
	} else {
		examine_outside_route(d, family, step, address);
	}
}

void doctor_network_report(struct doctor *d)
{
	char address[NET_ADDRESS_SIZE];
	if (!own_address(AF_INET, address) && !own_address(AF_INET6, address)) {
		doctor_add_finding(
			d, MARK_WARN, "address", "this machine has only loopback addresses");
		doctor_advise(d, "check that its network is up: ip address");
		return;
	}
	examine_family(d, AF_INET, "ipv4");
	examine_family(d, AF_INET6, "ipv6");
}
