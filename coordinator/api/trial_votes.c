// SPDX-License-Identifier: MIT
#include "coordinator/api/trial_votes.h"

#include "coordinator/core/rule.h"
#include "coordinator/registry/registry.h"
#include "proto/base/encoding.h"
#include "proto/base/lists.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"

#include <string.h>

#define NO_PROBE   "no probe may run this check"
#define NOT_JOINED "no probe has joined yet"

/* VOTES is an object with a member for each region. */
static void set_vote(
	json_t *votes, const char *region, bool counts, enum verdict verdict, const char *detail)
{
	json_object_set_new(votes, region,
		json_pack("{s:s, s:b, s:s, s:s}", "region", region, "counts", counts, "verdict",
			verdict_names[verdict], "detail", detail));
}

/* Each step overrides the ones before it. A region without a suitable probe has no seat, so it
 * counts only if M names it. */
json_t *trial_votes_new(
	struct registry *registry, const struct monitor *m, const struct trial *trial)
{
	const char *unasked = trial_pending(trial) < TRIAL_PROBES_MAX
				      ? "not asked, because no probe is voting"
				      : "not asked, because the monitor has too many regions";
	json_t *votes = json_object();
	const struct probe *p;

	for (p = NULL; (p = registry_next_probe(registry, p));)
		if (registry_serves(registry, p, m))
			set_vote(votes, p->region, false, VERDICT_NONE, NO_PROBE);
	for (size_t i = 0; i < m->regions.n && !check_traits(m->type)->witnessed; i++)
		if (registry_region(registry, m->regions.item[i]))
			set_vote(votes, m->regions.item[i], true, VERDICT_NONE, NO_PROBE);
	for (p = NULL; (p = registry_next_probe(registry, p));)
		if (p->joined_wall_ms == UNSET && registry_eligible(registry, p, m))
			set_vote(votes, p->region, strings_have(&m->regions, p->region),
				VERDICT_NONE, NOT_JOINED);
	for (p = NULL; (p = registry_next_probe(registry, p));)
		if (p->joined_wall_ms != UNSET && registry_eligible(registry, p, m))
			set_vote(votes, p->region, true, VERDICT_NONE, unasked);
	for (int i = 0; i < trial_pending(trial); i++)
		set_vote(votes, trial_pending_probe(trial, i)->region, true, VERDICT_NONE,
			"the probe did not respond");
	return votes;
}

static enum verdict verdict_of(const struct monitor *m, const struct result *r)
{
	struct watch_rule rule;

	rule_of(m, 1, &rule);
	for (int t = 0; t < THRESHOLD_COUNT && r->verdict != VERDICT_NONE; t++)
		if ((rule.counts_as_down & (1U << t)) && r->severity[t] >= SEVERITY_CRITICAL)
			return VERDICT_DOWN;
	return (enum verdict)r->verdict;
}

static json_t *value_json(const struct seen_value *seen)
{
	char hash[2 * sizeof(seen->hash.byte) + 1];
	bool has_hash = seen_hash_is_set(&seen->hash);

	hex_encode(hash, seen->hash.byte, sizeof(seen->hash.byte));
	return json_pack("{s:s?, s:s?, s:b}", "hash", has_hash ? hash : NULL, "text", seen->text,
		"mixed", seen->mixed);
}

void trial_votes_take(
	json_t *votes, const struct monitor *m, const struct probe *probe, const struct result *r)
{
	set_vote(votes, probe->region, true, verdict_of(m, r),
		r->detail && *r->detail ? r->detail : reason_text_en((enum reason)r->reason));
	if (same_rule_is_set(&m->expect->same))
		json_object_set_new(
			json_object_get(votes, probe->region), "value", value_json(&r->seen));
}

void trial_votes_throttled(json_t *votes, const struct probe *probe)
{
	set_vote(votes, probe->region, true, VERDICT_NONE,
		"status 429, and the check could not be repeated in time");
}

void trial_votes_describe(json_t *votes, const struct monitor *m, json_t *response)
{
	json_t *list = json_array(), *vote;
	struct quorum_rule rule;
	const char *region;
	int n = 0, awaited = 0;

	json_object_foreach (votes, region, vote) {
		size_t at = json_array_size(list);

		while (at > 0 &&
			strcmp(value_text(json_array_get(list, at - 1), "region", ""), region) > 0)
			at--;
		json_array_insert(list, at, vote);
		if (json_is_true(json_object_get(vote, "counts")))
			n++;
		else
			awaited += text_same(value_text(vote, "detail", NULL), NOT_JOINED);
	}
	quorum_resolve_unlimited(&m->quorum, n > 0 ? n : 1, &rule);
	quorum_reserve(&m->quorum, awaited, &rule);
	json_object_set_new(response, "votes", list);
	json_object_set_new(
		response, "quorum", json_pack("{s:i, s:i}", "down", rule.down, "up", rule.up));
	json_object_set_new(response, "changes_target", json_boolean(monitor_changes_target(m)));
}
