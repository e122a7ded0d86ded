// SPDX-License-Identifier: MIT
/*
 * The combined rate at which monitors check a host, by all probes and by one. The limits are
 * enforced here, when a monitor is registered, so an accepted schedule can be kept. Confirmation
 * rounds are not counted, since they have their own budget (probe/engine/rate_limit.h,
 * core/budget.h). The registry keeps the rates of all its monitors, and a plan has a table of
 * its differences, so the work for a plan depends only on its own size. Rates are integers, so
 * subtracting what was added leaves no rounding error.
 */
#include "coordinator/registry/internal.h"

#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/monitor/host_list.h"

#include <stdlib.h>
#include <string.h>
#include <uthash.h>

#define RATE_ONE INT64_C(1000000) /* one check in a minute */

/* The checks of one host. In a plan's table a rate may be negative. */
struct check_rates {
	int64_t all_rate;  /* by all probes */
	int64_t each_rate; /* by a probe that votes on every monitor of the host */
	UT_hash_handle hh;
	char host[];
};

static struct check_rates *check_rates_find(struct check_rates *loads, const char *host)
{
	struct check_rates *load;

	HASH_FIND_STR(loads, host, load);
	return load;
}

static struct check_rates *check_rates_of(struct check_rates **loads, const char *host)
{
	struct check_rates *load = check_rates_find(*loads, host);

	if (load)
		return load;
	load = mem_alloc(sizeof(*load) + strlen(host) + 1);
	memcpy(load->host, host, strlen(host) + 1);
	HASH_ADD_STR(*loads, host, load);
	return load;
}

int check_rates_weight(const struct monitor *m)
{
	return m->request->addresses == ADDRESSES_ALL ? 4 : 1;
}

void check_rates_change(struct check_rates **loads, const struct monitor *m, int sign)
{
	struct limited_hosts hosts;
	int64_t each_rate =
		m->enabled && !check_traits(m->type)->witnessed
			? sign * 60000 * RATE_ONE / m->interval_ms * check_rates_weight(m)
			: 0;

	monitor_limited_hosts(m, &hosts);
	for (int i = 0; each_rate != 0 && i < hosts.n; i++) {
		struct check_rates *load = check_rates_of(loads, hosts.name[i]);

		load->each_rate += each_rate;
		load->all_rate += each_rate * m->quorum.seats * m->quorum.per_seat;
		if (load->each_rate == 0 && load->all_rate == 0) {
			HASH_DEL(*loads, load);
			free(load);
		}
	}
}

void check_rates_clear(struct check_rates **loads)
{
	struct check_rates *load, *next;

	HASH_ITER (hh, *loads, load, next) {
		HASH_DEL(*loads, load);
		free(load);
	}
}

/* The probe with the lowest limit of checks per host, among those that may check M; *N is their
 * number. NULL if none has announced a limit yet. */
static const struct probe *most_limited_probe(struct registry *r, const struct monitor *m, int *n)
{
	const struct probe *least = NULL;

	*n = 0;
	for (const struct probe *probe = NULL; (probe = registry_next_probe(r, probe));) {
		if (!registry_eligible(r, probe, m))
			continue;
		++*n;
		if (probe->announced_wall_ms != UNSET && probe->announced.per_destination > 0 &&
			(!least || probe->announced.per_destination <
					   least->announced.per_destination))
			least = probe;
	}
	return least;
}

/* A customer must not learn how often others check a host. */
static bool is_customers(const struct monitor *m)
{
	return strcmp(m->organization, ORGANIZATION_DEFAULT) != 0;
}

/* ALL and EACH: checks in a minute. */
static void check_each(struct registry *r, const char *host, double all, double each,
	const struct monitor *m, const char *path, struct problems *p)
{
	int n;
	const struct probe *probe = most_limited_probe(r, m, &n);
	double share = n > 0 && all / n < each ? all / n : each;

	if (!probe || share / 60 <= (double)probe->announced.per_destination)
		return;
	if (is_customers(m)) {
		problems_add(p, path,
			"%s would be checked more often than the probes permit; use a longer interval",
			host);
		return;
	}
	problems_add(p, path,
		"all monitors of %s would make %.1f checks per second from each probe, and %s starts at most %lld "
		"towards one host (per_destination in its probe.yml); more probes also raise the limit",
		host, share / 60, probe->name, (long long)probe->announced.per_destination);
}

static void check_host(struct registry *r, struct check_rates *changes, const struct monitor *m,
	const char *host, const char *path, struct problems *p)
{
	static const struct check_rates none;
	const struct check_rates *now = check_rates_find(r->loads, host),
				 *change = check_rates_find(changes, host);
	now = now ? now : &none;
	change = change ? change : &none;
	const double all = (double)(now->all_rate + change->all_rate) / RATE_ONE,
		     each = (double)(now->each_rate + change->each_rate) / RATE_ONE;

	if (all > (double)r->per_target && is_customers(m))
		problems_add(p, path,
			"%s would be checked more often than %lld times per minute, which is the limit for all monitors "
			"together; use a longer interval",
			host, (long long)r->per_target);
	else if (all > (double)r->per_target)
		problems_add(p, path,
			"all monitors of %s would make %.0f checks per minute; at most %lld are allowed (per_target in coordinator.yml)",
			host, all, (long long)r->per_target);
	else if (m->enabled)
		check_each(r, host, all, each, m, path, p);
}

void check_rates_check(struct registry *r, struct check_rates *changes, const struct monitor *m,
	const char *base, struct problems *p)
{
	char path[REGISTRY_PATH_BYTES];
	struct limited_hosts hosts;

	registry_path(path, base, "interval");
	monitor_limited_hosts(m, &hosts);
	for (int i = 0; i < hosts.n; i++)
		check_host(r, changes, m, hosts.name[i], path, p);
}
