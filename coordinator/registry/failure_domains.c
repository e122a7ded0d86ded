// SPDX-License-Identifier: MIT
/*
 * What determines a monitor's seats: the regions that it names, and the failure domains of the
 * registered probes that may check it. Whether a probe is online does not matter here.
 */
#include "coordinator/registry/failure_domains.h"

#include "coordinator/registry/internal.h"
#include "coordinator/registry/references.h"
#include "coordinator/registry/shown.h"
#include "proto/base/mem.h"
#include "proto/base/nearest.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SEATS_DEFAULT      5 /* of quorum.seats */
#define REGIONS_FOR_QUORUM 3 /* the fewest that tolerate the fault of one */

void registry_path(char out[REGISTRY_PATH_BYTES], const char *base, const char *member)
{
	snprintf(out, REGISTRY_PATH_BYTES, "%s%s%s", base, base[0] ? "." : "", member);
}

/* ---- regions and failure domains */

static bool set_exists(struct registry *r, const char *set, const char *organization)
{
	OBJECTS_FOREACH (r, &region_type, struct region, region) {
		if (registry_sees(organization, region->organization) &&
			strings_have(&region->sets, set))
			return true;
	}
	return false;
}

void registry_check_sets_remain(struct registry *r, const struct region *gone, struct problems *p)
{
	for (size_t i = 0; i < gone->sets.n; i++) {
		const char *set = gone->sets.item[i];
		char *name = mem_printf("@%s", set);

		for (const struct reference *at = references_first(r, REFERENT_REGION, name); at;
			at = at->next) {
			const struct monitor *m = &at->entry->m;

			if (!staged_supersedes(r, m) && !set_exists(r, set, m->organization))
				problems_add(p, "name",
					"monitor '%s' uses the set '%s', and '%s' is its last region; change the monitor first",
					shown_monitor(m)->name, name, gone->name);
		}
		free(name);
	}
}

/* Reports that no region is in SET, and suggests the most similar set. */
static void reject_unknown_set(struct registry *r, const char *path, const char *set,
	const char *organization, struct problems *p)
{
	const char *near = NULL, *names[64];
	char hint[HINT_SIZE];
	size_t n = 0;

	OBJECTS_FOREACH (r, &region_type, struct region, e)
		for (size_t i = 0; i < e->sets.n && n < ARRAY_LEN(names); i++)
			if (registry_sees(organization, e->organization))
				names[n++] = e->sets.item[i];
	near = nearest_name(set, names, n);
	problems_add(p, path,
		"no registered region is in the set '@%s'%s; 'quorate region add NAME --set %s' adds one",
		set, nearest_hint(near, hint), set);
}

static bool region_exists(struct registry *r, const char *name, const char *organization)
{
	const struct region *region = registry_region(r, name);

	return region && registry_sees(organization, region->organization) &&
	       !registry_is_leaving(r, STORE_REGION, &region->id);
}

void registry_check_regions(
	struct registry *r, const struct monitor *m, const char *base, struct problems *p)
{
	char path[REGISTRY_PATH_BYTES], member[32];

	for (size_t i = 0; i < m->regions.n; i++) {
		const char *name = m->regions.item[i];
		snprintf(member, sizeof(member), "regions[%zu]", i);
		registry_path(path, base, member);
		if (strcmp(name, "*") == 0)
			continue;
		if (name[0] == '@' && !set_exists(r, name + 1, m->organization))
			reject_unknown_set(r, path, name + 1, m->organization, p);
		else if (name[0] != '@' && !region_exists(r, name, m->organization))
			registry_region_problem(r, path, name, m->organization, p);
	}
}

/* The first probe in REGION that an operator registered; NULL: there is none. */
static const struct probe *first_registered(struct registry *r, const char *region)
{
	const struct probe *probe = r->probes;

	while (probe && (probe->enrolment_key || strcmp(probe->region, region) != 0))
		probe = probe->hh.next;
	return probe;
}

const char *registry_provider_of(struct registry *r, const struct probe *probe)
{
	const struct region *region = probe->provider ? NULL : registry_region(r, probe->region);

	return region ? region->provider : probe->provider;
}

/*
 * The failure domain of PROBE at LEVEL, as a name. Anybody with an enrolment key can add probes. So
 * at every level the enrolled probes of a region are one domain, which they share with a registered
 * probe if the region has one.
 */
static const char *domain_name(
	struct registry *r, const struct probe *probe, enum failure_domain level)
{
	if (probe->enrolment_key && level != DOMAIN_REGION) {
		const struct probe *registered = first_registered(r, probe->region);

		probe = registered ? registered : probe;
	}
	if (level == DOMAIN_PROBE)
		return probe->enrolment_key ? probe->region : probe->name;
	if (level == DOMAIN_REGION)
		return probe->region;
	const char *provider = registry_provider_of(r, probe);
	return provider ? provider : probe->region;
}

/* Distinct domains among the registered probes that may check M, or among those of them that have
 * JOINED; at most SEATS_MAX. */
static int count_domains(
	struct registry *r, const struct monitor *m, enum failure_domain level, bool joined)
{
	const char *seen[SEATS_MAX];
	int n = 0, i;

	for (struct probe *probe = r->probes; probe && n < SEATS_MAX; probe = probe->hh.next) {
		if ((joined && probe->joined_wall_ms == UNSET) || !registry_serves(r, probe, m))
			continue;
		const char *name = domain_name(r, probe, level);
		for (i = 0; i < n && strcmp(seen[i], name) != 0; i++)
			;
		/* Capabilities cost the most, so they are tested only for a new domain. */
		if (i == n && registry_restriction(probe, m) == RESTRICTION_NONE)
			seen[n++] = name;
	}
	return n;
}

enum failure_domain registry_choose_domain(struct registry *r, const struct monitor *m)
{
	enum failure_domain best = DOMAIN_REGION;
	int most = -1;

	if (m->quorum.domain != DOMAIN_AUTO)
		return (enum failure_domain)m->quorum.domain;
	for (enum failure_domain level = DOMAIN_REGION; level <= DOMAIN_PROBE; level++) {
		int n = count_domains(r, m, level, false);
		if (n >= m->quorum.seats)
			return level;
		if (n > most) {
			most = n;
			best = level;
		}
	}
	return best;
}

/* Whether POLICY leaves the number of seats, their domain and both thresholds to the defaults. */
static bool is_default(const struct quorum_policy *policy)
{
	return policy->domain == DOMAIN_AUTO && policy->seats == SEATS_DEFAULT &&
	       policy->down.kind == SHARE_MAJORITY && policy->up.kind == SHARE_AUTO;
}

/* Only probes that have joined count, because two regions that are still being installed would take
 * the quorum from one that works. */
enum failure_domain registry_seat_domain(struct registry *r, const struct monitor *m)
{
	enum failure_domain saved =
		m->domain < 0 ? registry_choose_domain(r, m) : (enum failure_domain)m->domain;

	if (saved != DOMAIN_REGION && is_default(&m->quorum) &&
		count_domains(r, m, DOMAIN_REGION, true) >= REGIONS_FOR_QUORUM)
		return DOMAIN_REGION;
	return saved;
}

void registry_keep_stated_seats(struct monitor *m)
{
	if (m->domain != DOMAIN_REGION && is_default(&m->quorum))
		m->quorum.domain = m->domain;
}

uint64_t registry_domain(struct registry *r, const struct probe *probe, enum failure_domain level)
{
	return hash_text(domain_name(r, probe, level));
}

/* ---- the quorum policy */

int registry_count_seats(struct registry *r, const struct monitor *m)
{
	int n = count_domains(r, m, registry_seat_domain(r, m), false);

	return n < m->quorum.seats ? n : (int)m->quorum.seats;
}

int registry_count_joined_seats(struct registry *r, const struct monitor *m)
{
	int n = count_domains(r, m, registry_seat_domain(r, m), true);

	return n < m->quorum.seats ? n : (int)m->quorum.seats;
}

int registry_count_awaited_seats(struct registry *r, const struct monitor *m, int filled)
{
	if (m->quorum.down.kind != SHARE_NUMBER && m->quorum.up.kind != SHARE_NUMBER)
		return 0;
	enum failure_domain level = registry_seat_domain(r, m);
	int all = filled + count_domains(r, m, level, false) - count_domains(r, m, level, true);
	int in_rule = filled > 0 ? filled : 1; /* see quorum_resolve() */

	if (all > m->quorum.seats)
		all = (int)m->quorum.seats;
	return all > in_rule ? all - in_rule : 0;
}

/* "region", "regions" */
static const char *domains_word(enum failure_domain level, int n)
{
	static const char *const one[] = {"region", "provider", "probe"};
	static const char *const many[] = {"regions", "providers", "probes"};

	return n == 1 ? one[level] : many[level];
}

static void check_share(const struct monitor *m, const struct share *share, const char *member,
	int n, const char *base, struct problems *p)
{
	if (share->kind != SHARE_NUMBER || share->value <= n)
		return;
	problems_add_at(p, base, member,
		"%d seats can never agree: there are %d %s with a registered probe that may check "
		"it, and so %d seat%s; accepted: at most %d, or register more probes first",
		share->value, n, domains_word((enum failure_domain)m->domain, n), n,
		n == 1 ? "" : "s", n);
}

void registry_check_policy(struct registry *r, const struct monitor *m, bool seats_given,
	const char *base, struct problems *p)
{
	enum failure_domain level = (enum failure_domain)m->domain;
	int n = registry_count_seats(r, m);

	if (n == 0) /* no probe is registered for it yet */
		return;
	if (seats_given && n < m->quorum.seats) {
		problems_add_at(p, base, "quorum.seats",
			"%d seats need as many %s; %d %s with a registered probe that may check it; accepted: at most %d, or no number, which uses all",
			(int)m->quorum.seats, domains_word(level, 2), n,
			n == 1 ? "is there" : "are there", n);
		return; /* the remaining errors would only follow from this one */
	}
	check_share(m, &m->quorum.down, "quorum.down", n, base, p);
	check_share(m, &m->quorum.up, "quorum.up", n, base, p);
}
