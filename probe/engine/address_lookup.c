// SPDX-License-Identifier: MIT
#include "probe/engine/address_lookup.h"

#include "probe/engine/engine.h"
#include "probe/net/net.h"
#include "probe/net/resolver.h"
#include "proto/base/clock.h"
#include "proto/monitor/monitor.h"

struct lookup {
	struct check *check;
	struct resolver_query *query;
	char host[MONITOR_HOST_SIZE];
	int port;
	struct addresses chosen; /* empty until the lookup has succeeded */
};

static const struct sockaddr *address_at(const struct addresses *list, int i)
{
	return (const struct sockaddr *)&list->item[i];
}

static bool has_family(const struct addresses *list, int family)
{
	for (int i = 0; i < list->n; i++)
		if (list->item[i].ss_family == family)
			return true;
	return false;
}

static bool can_reach(const struct addresses *list, int family)
{
	for (int i = 0; i < list->n; i++)
		if (list->item[i].ss_family == family && net_has_route(address_at(list, i)))
			return true;
	return false;
}

/* Leaves out a family to which this probe has no route. If it has none to either, all addresses
 * stay, and their checks report the reason. */
static void keep_reachable(const struct check *check, struct addresses *list)
{
	if (check->family != FAMILY_AUTO || !has_family(list, AF_INET) ||
		!has_family(list, AF_INET6))
		return;
	bool v4 = can_reach(list, AF_INET), v6 = can_reach(list, AF_INET6);
	int n = 0;
	if (v4 == v6)
		return;
	for (int i = 0; i < list->n; i++)
		if ((list->item[i].ss_family == AF_INET) == v4)
			list->item[n++] = list->item[i];
	list->n = n;
	check_trace(check, "%s is skipped: this probe has no route", v4 ? "IPv6" : "IPv4");
}

/* Ends the check if the name lacks addresses that the monitor asks for. */
static void require_enough_addresses(struct lookup *l, const struct addresses *found)
{
	struct check *check = l->check;
	int64_t needed = check->monitor->expect->working_addresses;
	bool v4 = has_family(found, AF_INET);
	if (check->family == FAMILY_BOTH && !(v4 && has_family(found, AF_INET6)))
		check_end(check, REASON_DNS_NO_ADDRESS, "%.150s has no %s address", l->host,
			v4 ? "IPv6" : "IPv4");
	else if (needed != WORKING_ALL && found->n < needed)
		check_end(check, REASON_ADDRESSES_TOO_FEW,
			"%.150s has %d address%s, but %lld must work", l->host, found->n,
			found->n == 1 ? "" : "es", (long long)needed);
}

/* Ends the check without a vote if this probe cannot check enough of the addresses in USABLE. */
static void require_enough_usable(struct lookup *l, const struct addresses *usable)
{
	struct check *check = l->check;
	int64_t needed = check->monitor->expect->working_addresses;
	struct check_way way = {.host = l->host, .port = l->port};
	struct addresses permitted;
	char detail[RESULT_DETAIL_MAX_BYTES];
	enum reason reason = check_police(check, &way, usable, &permitted, detail);
	if (reason != REASON_OK)
		check_end(check, reason, "%s", detail);
	else if (needed != WORKING_ALL && usable->n < needed)
		check_end(check, REASON_INTERNAL_NETWORK,
			"this probe has a route to %d of the addresses of %.150s, but %lld must "
			"work",
			usable->n, l->host, (long long)needed);
}

static void on_resolved(void *arg, enum reason reason, const struct addresses *found)
{
	struct lookup *l = arg;
	struct check *check = l->check;
	l->query = NULL;
	check->result.phases.resolve_us = clock_now_us() - check->started_at_us;
	if (reason != REASON_OK)
		check_end(check, reason, "%.150s: %s", l->host, reason_text_en(reason));
	else
		require_enough_addresses(l, found);
	if (check->ended)
		return;
	struct addresses usable = *found;
	keep_reachable(check, &usable);
	require_enough_usable(l, &usable);
	if (check->ended)
		return;
	l->chosen = usable;
	check->ended = true; /* without a finding, which the checks of the addresses will have */
	engine_check_ended(check);
}

static void lookup_start(struct check *check)
{
	struct lookup *l = check->state;
	l->check = check;
	monitor_named_host(check->monitor, l->host, &l->port);
	check_trace_lookup(check, l->host);
	l->query = resolver_find_all(engine_resolver(check->engine), l->host,
		check->family == FAMILY_BOTH ? FAMILY_AUTO : check->family,
		check->monitor->timeout_ms, on_resolved, l);
}

static void lookup_stop(struct check *check)
{
	struct lookup *l = check->state;
	resolver_cancel(l->query);
}

static enum reason lookup_expired(struct check *check)
{
	check->result.phases.resolve_us = clock_now_us() - check->started_at_us;
	return resolver_expired(((const struct lookup *)check->state)->query);
}

const struct check_type address_lookup_type = {
	.kind = CHECK_KIND_COUNT,
	.state_bytes = sizeof(struct lookup),
	.memory_kib = 8,
	.start = lookup_start,
	.stop = lookup_stop,
	.expired = lookup_expired,
};

const struct addresses *address_lookup_chosen(const struct check *check)
{
	const struct lookup *l = check->state;
	return check->type == &address_lookup_type && l != NULL && l->chosen.n > 0 ? &l->chosen
										   : NULL;
}
