// SPDX-License-Identifier: MIT
/* Divides a check into several runs (struct parts), and merges their results. engine.c starts and
 * stops them. */
#include "probe/engine/engine_internal.h"

#include "probe/engine/address_merge.h"
#include "probe/engine/dual_stack.h"
#include "probe/engine/pinned.h"
#include "probe/engine/same.h"
#include "probe/net/net.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>

static void add(struct parts *parts, struct run *run, enum address_family family)
{
	parts->run[parts->n++] = run;
	parts->refs++;
	run->parts = parts;
	run->check.family = family;
}

static struct run *new_part(const struct check *of)
{
	const struct check_type *type = check_type_find((enum check_kind)of->monitor->type);
	return engine_run_new(of->engine, type, of->job, of->result.round);
}

void engine_split_by_family(struct run *run)
{
	struct parts *parts = mem_alloc(sizeof(*parts));
	add(parts, run, FAMILY_IPV4);
	add(parts, new_part(&run->check), FAMILY_IPV6);
}

struct run *engine_split_by_address(const struct run *lookup, const struct addresses *addresses)
{
	ensure(addresses->n > 0);
	struct parts *parts = mem_alloc(sizeof(*parts));
	parts->addresses = mem_alloc(sizeof(*parts->addresses));
	*parts->addresses = *addresses;
	parts->lookup_us = lookup->check.result.phases.resolve_us;
	for (int i = 0; i < addresses->n; i++) {
		struct run *run = new_part(&lookup->check);
		run->address = (const struct sockaddr *)&parts->addresses->item[i];
		run->done = lookup->done;
		run->arg = lookup->arg;
		run->give_up_at_us = lookup->give_up_at_us + parts->lookup_us;
		/* The family also applies to the other hosts that redirects lead to. */
		enum address_family family = lookup->check.family;
		if (family == FAMILY_BOTH)
			family = run->address->sa_family == AF_INET6 ? FAMILY_IPV6 : FAMILY_IPV4;
		add(parts, run, family);
	}
	return parts->run[0];
}

void engine_merge_parts(const struct parts *parts)
{
	struct check *first = &parts->run[0]->check;
	struct result *result[ADDRESSES_MAX];
	struct seen_value seen = {0};
	for (int i = 0; i < parts->n; i++)
		result[i] = &parts->run[i]->check.result;
	if (same_rule_is_set(&first->monitor->expect->same))
		same_merge(result, parts->n, &seen);
	if (parts->addresses == NULL)
		dual_stack_merge(&first->result, &parts->run[1]->check.result);
	else
		address_merge(first->monitor, parts->addresses, result);
	first->result.seen = seen;
	if (parts->addresses != NULL && first->result.phases.resolve_us < parts->lookup_us)
		first->result.phases.resolve_us = parts->lookup_us;
}

void engine_leave_parts(struct run *run)
{
	struct parts *parts = run->parts;
	if (--parts->refs > 0)
		return;
	free(parts->addresses);
	free(parts);
}

/* ---- for check types */

/* The one address at which CHECK has to reach the target's host, borrowed; NULL: any. */
static const struct sockaddr *check_pinned_address(const struct check *check)
{
	return ((const struct run *)check)->address;
}

void check_keep_pinned(const struct check *check, const char *first, struct addresses *found)
{
	const struct sockaddr *address = check_pinned_address(check);
	struct sockaddr_storage parsed;
	char host[URL_HOST_SIZE];
	if (check->job->is_member && first != NULL) {
		url_host(first, host);
		address = net_parse_literal(host, &parsed) ? (struct sockaddr *)&parsed : NULL;
	}
	for (int i = 0; address != NULL && i < found->n; i++) {
		if (net_same_host(address, (const struct sockaddr *)&found->item[i])) {
			found->item[0] = found->item[i];
			found->n = 1;
		}
	}
}

bool check_pinned(const struct check *check, const char *host, struct addresses *found)
{
	const struct sockaddr *address = check_pinned_address(check);
	char own[MONITOR_HOST_SIZE];
	int port;
	if (address == NULL)
		return false;
	monitor_named_host(check->monitor, own, &port);
	if (!host_same(host, own))
		return false;
	found->n = found->left_out = 0;
	addresses_add(found, address);
	return true;
}
