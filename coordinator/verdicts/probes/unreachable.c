// SPDX-License-Identifier: MIT
/*
 * Takes a probe off a monitor whose host name has addresses only in a family that the probe lacks.
 * The coordinator resolves no names, so it learns this from results: the probe reports that it has
 * no route, and another voter has used an address of that family. No probe can take the seat from
 * another one in this way, since the affected probe must itself report that it has no route.
 *
 * The same happens to a probe whose policy refuses the address to which the name resolves. It tries
 * again when its policy or the monitor changes, or when another voter finds the target in another
 * network.
 */
#include "coordinator/verdicts/internal.h"

#include "coordinator/registry/shown.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

/*
 * The time after which a probe that lost its seat tries again, since the name may have other
 * addresses by then. Each failed attempt costs the monitor a vote for a while.
 */
#define RETRY_MS 3600000
/* The minimum wait if the target has moved, because a name may alternate between networks. */
#define RETRY_MOVED_MS 60000

bool unreachable_has(const struct watched_monitor *wd, uint32_t key)
{
	for (size_t i = 0; i < wd->n_unreachable; i++) {
		if (wd->unreachable[i] == key)
			return true;
	}
	return false;
}

json_t *unreachable_explain(const struct watched_monitor *wd, const struct probe *probe)
{
	bool is_refused = wd->refusal.is_known;

	if (!unreachable_has(wd, probe->key))
		return NULL;
	for (int i = 0; i < wd->n_seated; i++)
		if (wd->seats[i].key == probe->key)
			return NULL;
	return json_pack("{s:s, s:s, s:s, s:s}", "probe", probe->name, "region", probe->region,
		"why",
		is_refused ? "may not contact the address to which the name resolves"
			   : "has no route to the name's addresses",
		"remedy",
		is_refused
			? "add the address to the list 'allow' in probe.yml, and reload the probe"
			: "give the probe's host that address family (IPv4 or IPv6), or choose other regions");
}

static bool lacks_family(const struct probe *probe, enum address_family family)
{
	if (!probe || probe->announced_wall_ms == UNSET)
		return false;
	return ((family == FAMILY_IPV4 || family == FAMILY_BOTH) && !probe->announced.ipv4) ||
	       ((family == FAMILY_IPV6 || family == FAMILY_BOTH) && !probe->announced.ipv6);
}

static bool has_result(const struct watched_monitor *wd, const struct watch_voter *voter)
{
	return voter->scheduled.present && !voter->inherited &&
	       voter->scheduled.revision == wd->w->rule.revision;
}

static bool lacks_target_family(const struct watched_monitor *wd, const struct watch_voter *voter)
{
	if (voter->scheduled.reason != REASON_INTERNAL_NETWORK || !has_result(wd, voter))
		return false;
	const struct probe *probe = registry_probe_by_key(wd->v->c->registry, voter->key);
	for (int i = 0; i < wd->n_seated; i++) {
		if (wd->w->voter[i].key != voter->key &&
			lacks_family(probe, wd->evidence[i].family))
			return true;
	}
	return false;
}

static bool is_rejected_by_policy(const struct watched_monitor *wd, const struct watch_voter *voter)
{
	return wd->by_name && voter->scheduled.reason == REASON_INTERNAL_POLICY &&
	       has_result(wd, voter);
}

/*
 * A voter loses its seat if its address policy rejects a check that began after the returned time.
 * If all voters reject the target, that applies at once; they keep their seats only if no other
 * probe can take them. Otherwise the rejections must last for about an interval, because the name
 * may be moving to or from an address that all probes reject.
 */
static int64_t rejection_cutoff_ms(struct watched_monitor *wd, int64_t now_ms)
{
	int refusing = 0, reporting = 0;

	for (int i = 0; i < wd->n_seated; i++) {
		refusing += is_rejected_by_policy(wd, &wd->w->voter[i]);
		reporting += has_result(wd, &wd->w->voter[i]);
	}
	if (refusing == wd->n_seated ||
		(refusing == 0 && reporting == wd->n_seated && wd->n_unreachable == 0))
		wd->refusal.since_ms = 0;
	else if (refusing > 0 && wd->refusal.since_ms == 0)
		wd->refusal.since_ms = now_ms;
	return refusing == wd->n_seated ? INT64_MIN
					: wd->refusal.since_ms + wd->w->rule.interval_ms * 3 / 4;
}

/*
 * A value that shows when the target moves to another network: the highest network hash among the
 * voters, which does not depend on how many of them see each network. 0: none has connected.
 */
static uint32_t target_network_hash(const struct watched_monitor *wd)
{
	uint32_t highest = 0;

	for (int i = 0; i < wd->n_seated; i++)
		if ((uint32_t)wd->evidence[i].network > highest)
			highest = (uint32_t)wd->evidence[i].network;
	return highest;
}

static bool is_time_to_retry(struct watched_monitor *wd, int64_t now_ms)
{
	int64_t waited_ms = now_ms - wd->unreachable_since_ms;
	uint32_t address = target_network_hash(wd);

	if (waited_ms >= RETRY_MS || !wd->refusal.is_known)
		return waited_ms >= RETRY_MS;
	for (size_t i = 0; i < wd->n_unreachable; i++) {
		const struct probe_record *s = verdicts_probe_record(wd->v, wd->unreachable[i]);
		if (s && s->announced_at_ms > wd->unreachable_since_ms)
			return true;
	}
	/*
	 * An unreachable probe keeps its seat if there is no replacement. Retry once such a probe
	 * has connected to the target.
	 */
	for (int i = 0; i < wd->n_seated; i++)
		if (wd->evidence[i].network != 0 && unreachable_has(wd, wd->seats[i].key) &&
			wd->w->voter[i].scheduled.verdict != VERDICT_NONE)
			return true;
	if (wd->refusal.address == 0)
		wd->refusal.address = address;
	return address != 0 && address != wd->refusal.address && waited_ms >= RETRY_MOVED_MS;
}

static void add_unreachable(struct watched_monitor *wd, uint32_t key, int64_t now_ms)
{
	log_info("probe.unreachable name=%s monitor=%s",
		log_quote(verdicts_voter(wd->v, key)->name),
		log_quote(shown_monitor(&wd->entry->m)->name));
	if (wd->n_unreachable == 0) {
		wd->unreachable_since_ms = now_ms;
		wd->refusal.is_known = false;
		wd->refusal.address = 0;
	}
	wd->unreachable =
		mem_resize(wd->unreachable, wd->n_unreachable + 1, sizeof(*wd->unreachable));
	wd->unreachable[wd->n_unreachable++] = key;
}

void unreachable_update(struct watched_monitor *wd, int64_t now_ms)
{
	size_t before = wd->n_unreachable;
	int64_t after_ms = rejection_cutoff_ms(wd, now_ms);

	for (int i = 0; i < wd->n_seated; i++) {
		const struct watch_voter *voter = &wd->w->voter[i];
		bool is_refused = is_rejected_by_policy(wd, voter) &&
				  voter->scheduled.started_at_ms > after_ms;
		if ((!is_refused && !lacks_target_family(wd, voter)) ||
			unreachable_has(wd, voter->key) || !verdicts_voter(wd->v, voter->key))
			continue;
		add_unreachable(wd, voter->key, now_ms);
		if (is_refused)
			wd->refusal.is_known = true;
		/* When the probe tries again, its seat must count as unproven, not as absent. */
		if (is_refused && proof_seats(wd->w, PROOF_REACHED) != 0)
			proofs_add(wd, voter->key, PROOF_BLOCKED);
	}
	if (wd->n_unreachable > 0 && is_time_to_retry(wd, now_ms))
		wd->n_unreachable = 0;
	if (wd->n_unreachable == before)
		return;
	seating_assign(wd, wd->entry, false);
	verdicts_evaluate(wd);
}
