// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/partial/samples.h"

#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/monitor/host_list.h"
#include "proto/monitor/monitor.h"

#include <string.h>
#include <stdlib.h>

/*
 * A permit lasts this many sampling periods, since a confirmation can interrupt samples that long.
 */
#define PERMIT_PERIODS     3
#define STATUS_UNAVAILABLE 503
/*
 * How long the entry of an address is kept after a pause in sampling began. This must exceed the 15
 * minutes between pauses.
 */
#define PAUSE_KEPT_MS HOUR_MS

struct sample_permit {
	struct id monitor;
	uint64_t organization;
	int64_t until_ms;
};

struct sampled_address {
	uint32_t hash;
	struct sample_permit permit[SAMPLED_PER_ADDRESS];
	struct sampling_rest rest;
	UT_hash_handle hh;
};

static uint32_t hash_host(const char *host)
{
	unsigned hash;

	HASH_VALUE(host, strlen(host), hash);
	return hash;
}

/*
 * If the target has several addresses, the recorded one stays fixed during sampling, so that the
 * monitor keeps its permit.
 */
void samples_record_address(struct watched_monitor *wd, const struct result *r)
{
	char host[URL_HOST_SIZE];

	if (!r->address ||
		(wd->address_hash != 0 &&
			(r->verdict != VERDICT_DOWN || partial_of(wd->w)->phase != PARTIAL_NONE)))
		return;
	url_host(r->address, host);
	wd->address_hash = hash_host(host);
}

/*
 * Finds or adds the entry for host I of WD. The host name is the key until a result provides an
 * address, and with several hosts.
 */
static struct sampled_address *sampled_address_of(const struct watched_monitor *wd, int i)
{
	uint32_t hash = wd->address_hash;
	struct sampled_address *a;
	char host[MONITOR_HOST_SIZE];

	if (hash == 0 || monitor_has_other_hosts(&wd->entry->m)) {
		monitor_host(&wd->entry->m, i, host);
		hash = hash_host(host);
	}
	HASH_FIND(hh, wd->v->sampled, &hash, sizeof(hash), a);
	if (a)
		return a;
	a = mem_alloc(sizeof(*a));
	a->hash = hash;
	HASH_ADD(hh, wd->v->sampled, hash, sizeof(a->hash), a);
	return a;
}

static struct sample_permit *held_permit(
	struct sampled_address *a, const struct id *monitor, int64_t now_ms)
{
	for (int i = 0; i < SAMPLED_PER_ADDRESS; i++)
		if (a->permit[i].until_ms > now_ms && id_equal(&a->permit[i].monitor, monitor))
			return &a->permit[i];
	return NULL;
}

static int count_permits(const struct sampled_address *a, uint64_t organization)
{
	int n = 0;

	for (int i = 0; i < SAMPLED_PER_ADDRESS; i++)
		n += a->permit[i].organization == organization;
	return n;
}

/*
 * Returns a permit that ORGANIZATION may take, or NULL. Each organization pages its own people, so
 * one without a permit takes one from an organization that has several.
 */
static struct sample_permit *find_available_permit(
	struct sampled_address *a, uint64_t organization, int64_t now_ms)
{
	struct sample_permit *displaceable = NULL;

	for (int i = 0; i < SAMPLED_PER_ADDRESS; i++) {
		if (a->permit[i].until_ms <= now_ms)
			return &a->permit[i];
		if (count_permits(a, a->permit[i].organization) > 1)
			displaceable = &a->permit[i];
	}
	return count_permits(a, organization) == 0 ? displaceable : NULL;
}

/*
 * With status 503, only one monitor per organization and address is sampled. That status may come
 * from a rate limit, and once samples have exceeded the limit, the confirmations of many monitors
 * can keep it exceeded.
 */
static bool must_yield_to_other_monitor(const struct sampled_address *a,
	const struct watched_monitor *wd, uint64_t organization, int64_t now_ms)
{
	if (failure_share_of(wd->w)->status != STATUS_UNAVAILABLE)
		return false;
	for (int i = 0; i < SAMPLED_PER_ADDRESS; i++)
		if (a->permit[i].until_ms > now_ms && a->permit[i].organization == organization)
			return !id_equal(&a->permit[i].monitor, &wd->id);
	return false;
}

void samples_sync_pause(struct watched_monitor *wd)
{
	if (partial_of(wd->w)->phase != PARTIAL_NONE)
		sampling_share_rest(wd->w, &sampled_address_of(wd, 0)->rest);
}

/* The permit with which WD may sample its host I, or NULL. Without MAY_BEGIN it has to hold one. */
static struct sample_permit *find_permit(const struct watched_monitor *wd, int i,
	uint64_t organization, bool may_begin, int64_t now_ms)
{
	struct sampled_address *a = sampled_address_of(wd, i);
	struct sample_permit *permit = held_permit(a, &wd->id, now_ms);

	if (sampling_is_resting(&a->rest, now_ms) ||
		must_yield_to_other_monitor(a, wd, organization, now_ms))
		return NULL;
	return permit || !may_begin ? permit : find_available_permit(a, organization, now_ms);
}

bool samples_try_charge(struct watched_monitor *wd, int index, int64_t now_ms)
{
	struct probe_record *probe = verdicts_probe_record(wd->v, wd->w->voter[index].key);

	if (!probe)
		return false;
	uint64_t organization = quarantine_organization_hash(monitor_organization(&wd->entry->m));
	int64_t rate = budget_rate_of_probe(probe->scheduled_per_1000_s, BUDGET_SAMPLE);
	struct budget *budget = &probe->budget[BUDGET_SAMPLE];
	/* Half of a probe's budget is reserved for monitors that already have a permit. */
	bool may_begin = budget_has(budget, rate, 1, now_ms - BUDGET_DEPTH_MS / 2);
	struct sample_permit *permit[HOST_LIST_MAX];
	int n = monitor_count_hosts(&wd->entry->m);

	for (int i = 0; i < n; i++)
		if (!(permit[i] = find_permit(wd, i, organization, may_begin, now_ms)))
			return false;
	if (!budget_has(budget, rate, 1, now_ms)) {
		for (int i = 0; i < n; i++)
			permit[i]->until_ms = 0;
		return false;
	}
	budget_take(budget, rate, 1, now_ms);
	for (int i = 0; i < n; i++)
		*permit[i] = (struct sample_permit){
			wd->id, organization, now_ms + PERMIT_PERIODS * sampling_period_ms(wd->w)};
	return true;
}

void samples_sweep(struct verdicts *v, int64_t now_ms)
{
	struct sampled_address *a, *next;

	HASH_ITER (hh, v->sampled, a, next) {
		bool is_used = now_ms < a->rest.from_ms + PAUSE_KEPT_MS && a->rest.from_ms != 0;
		for (int i = 0; i < SAMPLED_PER_ADDRESS; i++)
			if (a->permit[i].until_ms > now_ms)
				is_used = true;
		if (is_used)
			continue;
		HASH_DEL(v->sampled, a);
		free(a);
	}
}
