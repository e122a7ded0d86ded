// SPDX-License-Identifier: MIT
/*
 * Takes a probe off a monitor whose host name has addresses only in a family that the probe lacks.
 * The coordinator resolves no names, so it learns this from results: the probe reports that it has
 * no route, and another voter has used an address of that family. No probe can take the seat from
 * another one in this way, since the first result has to come from the probe itself.
 */
#include "coordinator/verdicts/internal.h"

#include "proto/base/log.h"
#include "proto/base/mem.h"

#define RETRY_MS 3600000 /* the name may have other addresses by then */

bool unreachable_has(const struct watched_monitor *wd, uint32_t key)
{
	for (size_t i = 0; i < wd->n_unreachable; i++) {
		if (wd->unreachable[i] == key)
			return true;
	}
	return false;
}

static bool lacks_family(const struct probe *probe, enum address_family family)
{
	return probe && probe->announced_wall_ms != UNSET &&
	       ((family == FAMILY_IPV4 && !probe->announced.ipv4) ||
		       (family == FAMILY_IPV6 && !probe->announced.ipv6));
}

static bool cannot_reach(const struct watched_monitor *wd, const struct watch_voter *voter)
{
	if (!voter->scheduled.present || voter->inherited ||
		voter->scheduled.revision != wd->w->rule.revision ||
		voter->scheduled.reason != REASON_INTERNAL_NETWORK)
		return false;
	const struct probe *probe = registry_probe_by_key(wd->v->c->registry, voter->key);
	for (int i = 0; i < wd->n_seated; i++) {
		if (wd->w->voter[i].key != voter->key &&
			lacks_family(probe, wd->evidence[i].family))
			return true;
	}
	return false;
}

static void add(struct watched_monitor *wd, uint32_t key, int64_t now_ms)
{
	log_info("probe.unreachable name=%s monitor=%s",
		log_quote(verdicts_voter(wd->v, key)->name), log_quote(wd->entry->m.name));
	if (wd->n_unreachable == 0)
		wd->unreachable_since_ms = now_ms;
	wd->unreachable =
		mem_resize(wd->unreachable, wd->n_unreachable + 1, sizeof(*wd->unreachable));
	wd->unreachable[wd->n_unreachable++] = key;
}

void unreachable_judge(struct watched_monitor *wd, int64_t now_ms)
{
	size_t before = wd->n_unreachable;

	for (int i = 0; i < wd->n_seated; i++) {
		const struct watch_voter *voter = &wd->w->voter[i];
		if (cannot_reach(wd, voter) && !unreachable_has(wd, voter->key))
			add(wd, voter->key, now_ms);
	}
	if (now_ms - wd->unreachable_since_ms >= RETRY_MS)
		wd->n_unreachable = 0;
	if (wd->n_unreachable == before)
		return;
	seating_assign(wd, wd->entry, false);
	verdicts_evaluate(wd);
}
