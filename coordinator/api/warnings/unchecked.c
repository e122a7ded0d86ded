// SPDX-License-Identifier: MIT
/* The warnings about a monitor that too few probes can check, or whose job cannot report. The
 * registry rejects a monitor that all of its probes refuse. */
#include "coordinator/api/warnings/internal.h"

#include "coordinator/fleet/fleet.h"
#include "proto/base/i18n.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/monitor/monitor.h"
#include "proto/policy.h"

#include <string.h>

/* With fewer regions, one broken path decides or blocks the verdict. */
#define QUORUM_REGIONS 3

/* ---- regions */

enum region_service { REGION_IS_EMPTY, REGION_IS_BROKEN, REGION_WORKS };

/* Examines the Ith item of the regions of M, which may also be a set or "*". */
static enum region_service service_of(
	const struct coordinator *c, const struct monitor *m, size_t i)
{
	enum region_service best = REGION_IS_EMPTY;
	struct monitor there = *m;

	there.regions = (struct strings){&m->regions.item[i], 1};
	for (const struct probe *p = NULL; (p = registry_next_probe(c->registry, p));) {
		struct fleet_facts facts;

		if (p->joined_wall_ms == UNSET || !registry_serves(c->registry, p, &there))
			continue;
		fleet_facts(c->fleet, p, &facts);
		if (facts.standing == STANDING_VOTING || facts.standing == STANDING_DRAINED)
			return REGION_WORKS;
		best = REGION_IS_BROKEN;
	}
	return best;
}

/* Returns whether some region works. */
static bool examine_regions(
	struct review *v, const struct warning_subject *subject, const struct monitor *m)
{
	size_t n_working = 0;
	bool is_any_broken = false;

	for (size_t i = 0; i < m->regions.n; i++) {
		enum region_service service = service_of(v->c, m, i);

		n_working += service == REGION_WORKS;
		is_any_broken |= service == REGION_IS_BROKEN;
	}
	if (n_working == 0)
		findings_add(v, subject, "regions",
			is_any_broken
				? tr("no probe of its regions works, so it is not checked; repair the probes, or choose other regions")
				: tr("it is not yet checked, because no probe has joined in its regions; add a probe, or choose other regions"));
	for (size_t i = 0; n_working > 0 && n_working < m->regions.n && i < m->regions.n; i++)
		if (service_of(v->c, m, i) != REGION_WORKS)
			findings_addf(v, subject, "regions",
				"the region '%s' has no working probe, so it does not vote; add or repair its probe",
				m->regions.item[i]);
	return n_working > 0;
}

/* ---- private addresses */

/* The first distinct regions. */
struct region_sample {
	const char *name[QUORUM_REGIONS];
	int n;
};

static void sample_region(struct region_sample *s, const char *region)
{
	for (int i = 0; i < s->n; i++)
		if (text_same(s->name[i], region))
			return;
	if (s->n < QUORUM_REGIONS)
		s->name[s->n++] = region;
}

static bool forbids_address(const struct probe *p, const struct monitor *m, bool is_localhost)
{
	const struct sockaddr_in loopback = {
		.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};

	return is_localhost ? !policy_permits(&p->policy, (const struct sockaddr *)&loopback)
			    : registry_restriction(p, m) == RESTRICTION_ADDRESS;
}

static void examine_address(
	struct review *v, const struct warning_subject *subject, const struct monitor *m)
{
	struct region_sample all = {0}, permitting = {0};
	bool is_localhost = monitor_targets_localhost(m);
	struct registry *r = v->c->registry;

	for (const struct probe *p = NULL;
		permitting.n < QUORUM_REGIONS && (p = registry_next_probe(r, p));) {
		if (p->announced_wall_ms == UNSET || !registry_serves(r, p, m))
			continue;
		sample_region(&all, p->region);
		if (!forbids_address(p, m, is_localhost))
			sample_region(&permitting, p->region);
	}
	if (permitting.n == all.n || permitting.n >= m->quorum.seats)
		return;
	if (permitting.n == 0 && is_localhost)
		findings_add(v, subject, "target",
			tr("localhost is each probe's own machine, which no probe may contact; use the address at which the probes reach the service, or add \"127.0.0.1\" to the list 'allow' in probe.yml"));
	else if (permitting.n == 1)
		findings_addf(v, subject, "target",
			"only 1 probe region may contact this address, so there is no quorum; add the address to the list 'allow' in probe.yml of the others, or if that is intended, give the monitor '--region %s'",
			permitting.name[0]);
	else if (permitting.n == 2)
		findings_addf(v, subject, "target",
			"only 2 probe regions may contact this address, so the quorum needs both; add the address to the list 'allow' in probe.yml of the others, or if that is intended, give the monitor '--region %s --region %s'",
			permitting.name[0], permitting.name[1]);
}

/* ---- abilities of the probes */

static bool is_lack_of_ability(enum restriction restriction)
{
	return restriction == RESTRICTION_AGE || restriction == RESTRICTION_HTTP3;
}

/* Such a probe gets no seat, so the quorum would shrink without a word. */
static void examine_abilities(
	struct review *v, const struct warning_subject *subject, const struct monitor *m)
{
	struct region_sample all = {0}, able = {0};
	struct registry *r = v->c->registry;
	const struct probe *unable = NULL;
	char why[RESTRICTION_TEXT_SIZE], remedy[RESTRICTION_REMEDY_SIZE];

	for (const struct probe *p = NULL;
		able.n < QUORUM_REGIONS && (p = registry_next_probe(r, p));) {
		if (p->announced_wall_ms == UNSET || !registry_serves(r, p, m))
			continue;
		sample_region(&all, p->region);
		if (is_lack_of_ability(registry_restriction(p, m)))
			unable = p;
		else
			sample_region(&able, p->region);
	}
	if (!unable || able.n == all.n || able.n >= m->quorum.seats)
		return;
	enum restriction restriction = registry_restriction(unable, m);
	findings_addf(v, subject, "regions",
		"too few regions can check it (%d), so one broken path decides or blocks its verdict: probe %s %s; %s",
		able.n, unable->name,
		restriction_text_translated(restriction, &unable->announced, m, why),
		restriction_remedy(restriction, m, remedy));
}

/* ---- jobs */

void unchecked_examine(struct review *v, const struct monitor *old, const struct monitor *now)
{
	const struct warning_subject subject = {"monitor", now->organization, now->name, &now->id};

	if (!now->enabled)
		return;
	if (!check_traits(now->type)->witnessed) {
		if (!examine_regions(v, &subject, now))
			return;
		examine_address(v, &subject, now);
		examine_abilities(v, &subject, now);
	} else if (!(old && old->type == now->type) && v->c->conf.url &&
		   policy_host_is_loopback(v->c->conf.url)) {
		findings_add(v, &subject, "heartbeat",
			tr("its URL has a loopback address, so only jobs on the coordinator's machine can report; for others, the operator has to set 'url' in coordinator.yml"));
	}
}
