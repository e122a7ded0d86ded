// SPDX-License-Identifier: MIT
/*
 * What each organization uses, and how much it may. The quotas hold for every organization but
 * `default`, the operator's own. A change that uses less than before is accepted also above a
 * quota, so that an organization can get below it again.
 */
#include "coordinator/registry/internal.h"
#include "coordinator/registry/references.h"

#include "proto/base/mem.h"
#include "proto/monitor/host_list.h"

#include <stdlib.h>
#include <string.h>
#include <uthash.h>

#define RATE_ONE INT64_C(1000000) /* one check in a minute, by one probe */

const struct quotas quotas_none = {
	UNSET, UNSET, UNSET, UNSET, UNSET, UNSET, UNSET, UNSET, UNSET, UNSET, UNSET, UNSET, UNSET};

#define QUOTA(member) offsetof(struct quotas, member)
// clang-format off
#define OBJECT_QUOTA(member, text) \
	{.name = #member, .type = FIELD_INT, .offset = QUOTA(member), .min = 1, .max = 10000, .doc = (text)}
static const struct field quotas_fields[] = {
	{.name = "monitors", .type = FIELD_INT, .offset = QUOTA(monitors), .min = 1, .max = 1000000, .doc = "Monitors."},
	{.name = "checks", .type = FIELD_INT, .offset = QUOTA(checks), .min = 1, .max = 100000000,
		.doc = "Checks per minute, by all probes together."},
	{.name = "checks_of_host", .type = FIELD_INT, .offset = QUOTA(checks_of_host), .min = 1, .max = 1000000,
		.doc = "Checks per minute of one host. Set it to a fraction of per_target, so "
			"that several organizations can check the same host."},
	{.name = "browser_checks", .type = FIELD_INT, .offset = QUOTA(browser_checks), .min = 0, .max = 1000000,
		.doc = "Checks in a browser per minute, by all probes together."},
	OBJECT_QUOTA(maintenances, "Maintenances."),
	OBJECT_QUOTA(mutes, "Mutes."),
	OBJECT_QUOTA(secrets, "Secrets."),
	OBJECT_QUOTA(keys, "API keys."),
	OBJECT_QUOTA(exclusions, "Periods excluded from reports."),
	OBJECT_QUOTA(objectives, "Service level objectives."),
	OBJECT_QUOTA(status_pages, "Status pages."),
	{.name = "streams", .type = FIELD_INT, .offset = QUOTA(streams), .min = 1, .max = 10000,
		.doc = "Event streams at the same time."},
	{.name = "busy_ms", .type = FIELD_INT, .offset = QUOTA(busy_ms), .min = 100, .max = 60000,
		.doc = "Milliseconds of coordinator time per minute that its requests may use."},
};
const struct schema quotas_schema = {.name = "quotas", .fields = quotas_fields, .n_fields = ARRAY_LEN(quotas_fields),
	.size_bytes = sizeof(struct quotas)};
// clang-format on

static int64_t *quota_at(const struct quotas *quotas, size_t i)
{
	return OBJECT_MEMBER(quotas, quotas_fields[i].offset);
}

struct quotas quotas_of(const struct registry *r, const char *organization)
{
	const struct organization *o = objects_named(r, &organization_type, organization);
	struct quotas out = r->quotas;

	for (size_t i = 0; o && i < ARRAY_LEN(quotas_fields); i++)
		if (*quota_at(&o->quotas, i) != UNSET)
			*quota_at(&out, i) = *quota_at(&o->quotas, i);
	return out;
}

/* Of an organization, or ("ORGANIZATION HOST") of what it has on one host, or ("ORGANIZATION *") of
 * its browser monitors. In a plan's table the numbers may be negative. */
struct use {
	int64_t monitors, rate;
	UT_hash_handle hh;
	char key[];
};

static const struct use *find(const struct use *uses, const char *key)
{
	static const struct use nothing;
	struct use *use;

	HASH_FIND_STR((struct use *)(uintptr_t)uses, key, use);
	return use ? use : &nothing;
}

static void add(struct use **uses, const char *key, int64_t monitors, int64_t rate)
{
	struct use *use;
	size_t n = strlen(key);

	HASH_FIND_STR(*uses, key, use);
	if (!use) {
		use = mem_alloc(sizeof(*use) + n + 1);
		memcpy(use->key, key, n);
		HASH_ADD_STR(*uses, key, use);
	}
	use->monitors += monitors;
	use->rate += rate;
	if (use->monitors != 0 || use->rate != 0)
		return;
	HASH_DEL(*uses, use);
	free(use);
}

static char *key_on_host(const struct monitor *m, const char *host)
{
	return mem_printf("%s %s", m->organization, host);
}

static char *key_of_browsers(const struct monitor *m)
{
	return mem_printf("%s *", m->organization);
}

static void change_use(struct use **uses, const struct monitor *m, int64_t seats, int sign)
{
	int64_t rate = m->enabled ? 60000 * RATE_ONE / m->interval_ms * seats * m->quorum.per_seat *
					    check_rates_weight(m)
				  : 0;
	struct limited_hosts hosts;

	if (strcmp(m->organization, ORGANIZATION_DEFAULT) == 0)
		return;
	monitor_limited_hosts(m, &hosts);
	add(uses, m->organization, sign, sign * rate * hosts.n);
	for (int i = 0; i < hosts.n; i++) {
		char *on_host = key_on_host(m, hosts.name[i]);
		add(uses, on_host, sign, sign * rate);
		free(on_host);
	}
	if (check_traits(m->type)->needs_browser) {
		char *key = key_of_browsers(m);
		add(uses, key, sign, sign * rate);
		free(key);
	}
}

void uses_change(struct use **uses, const struct monitor *m, int sign)
{
	change_use(uses, m, m->quorum.seats, sign);
}

/* A monitor that no probe can check yet counts with all its seats, or it would be free. */
void uses_change_seated(struct registry *r, struct use **uses, const struct monitor *m, int sign)
{
	int seats = strcmp(m->organization, ORGANIZATION_DEFAULT) ? registry_count_seats(r, m) : 0;

	change_use(uses, m, seats > 0 ? seats : m->quorum.seats, sign);
}

void uses_clear(struct use **uses)
{
	struct use *use, *next;

	HASH_ITER (hh, *uses, use, next) {
		HASH_DEL(*uses, use);
		free(use);
	}
}

/* Whether MORE on top of NOW goes beyond QUOTA. */
static bool exceeds(int64_t now, int64_t more, int64_t quota)
{
	return quota != UNSET && more > 0 && now + more > quota;
}

/* QUOTA: of its checks of one host. */
static void check_hosts(const struct use *uses, const struct use *changes, const struct monitor *m,
	int64_t quota, const char *path, struct problems *p)
{
	struct limited_hosts hosts;

	monitor_limited_hosts(m, &hosts);
	for (int i = 0; quota != UNSET && i < hosts.n; i++) {
		char *key = key_on_host(m, hosts.name[i]);
		const struct use *now = find(uses, key), *change = find(changes, key);

		if (exceeds(now->rate, change->rate, quota * RATE_ONE))
			problems_add(p, path,
				"organization '%s' would check %s %lld times per minute; its quota is %lld (quotas.checks_of_host in coordinator.yml)",
				m->organization, hosts.name[i],
				(long long)((now->rate + change->rate) / RATE_ONE),
				(long long)quota);
		free(key);
	}
}

/* QUOTA: of its checks in a browser. */
static void check_browsers(const struct use *uses, const struct use *changes,
	const struct monitor *m, int64_t quota, const char *path, struct problems *p)
{
	char *key = key_of_browsers(m);
	const struct use *now = find(uses, key), *change = find(changes, key);

	if (exceeds(now->rate, change->rate, quota == UNSET ? UNSET : quota * RATE_ONE))
		problems_add(p, path,
			"organization '%s' would make %.1f browser checks per minute; its quota is %lld (quotas.browser_checks in coordinator.yml)",
			m->organization, (double)(now->rate + change->rate) / RATE_ONE,
			(long long)quota);
	free(key);
}

static void check_uses(struct registry *r, const struct use *uses, const struct use *changes,
	const struct monitor *m, const char *base, struct problems *p)
{
	const struct use *now = find(uses, m->organization),
			 *change = find(changes, m->organization);
	struct quotas quota = quotas_of(r, m->organization);
	char path[REGISTRY_PATH_BYTES];
	size_t before = p->n;

	if (exceeds(now->monitors, change->monitors, quota.monitors))
		problems_add(p, base,
			"organization '%s' would have %lld monitors; its quota is %lld "
			"(quotas.monitors of the organization, or in coordinator.yml)",
			m->organization, (long long)(now->monitors + change->monitors),
			(long long)quota.monitors);
	registry_path(path, base, "interval");
	if (exceeds(now->rate, change->rate,
		    quota.checks == UNSET ? UNSET : quota.checks * RATE_ONE))
		problems_add(p, path,
			"organization '%s' would make %lld checks per minute; its quota is %lld (quotas.checks in "
			"coordinator.yml); use a longer interval",
			m->organization, (long long)((now->rate + change->rate) / RATE_ONE),
			(long long)quota.checks);
	check_hosts(uses, changes, m, quota.checks_of_host, path, p);
	if (check_traits(m->type)->needs_browser)
		check_browsers(uses, changes, m, quota.browser_checks, path, p);
	problems_set_kind(p, before, PROBLEM_QUOTA);
}

/* Seats change with the probes, so the registry keeps an upper bound. The seats are counted only if
 * that bound is too high. */
void quota_check(struct registry *r, const struct use *changes, struct use **seated,
	const struct monitor *m, const char *base, struct problems *p)
{
	if (strcmp(m->organization, ORGANIZATION_DEFAULT) == 0)
		return;
	if (find(*seated, m->organization)->monitors == 0) {
		struct problems at_most = {0};

		check_uses(r, r->uses, changes, m, base, &at_most);
		if (at_most.total == 0)
			return;
		for (const struct reference *at =
				references_first(r, REFERENT_ORGANIZATION, m->organization);
			at; at = at->next)
			uses_change_seated(r, seated, &at->entry->m, 1);
	}
	check_uses(r, *seated, changes, m, base, p);
}

static int64_t quota_named(const struct registry *r, const char *organization, const char *name)
{
	struct quotas quotas = quotas_of(r, organization);
	size_t i = 0;

	while (strcmp(quotas_fields[i].name, name) != 0)
		ensure(++i < ARRAY_LEN(quotas_fields));
	return *quota_at(&quotas, i);
}

void quota_check_objects(struct registry *r, const struct object_type *type, const char *owner,
	int64_t now, int64_t more, struct problems *p)
{
	bool customer = owner && strcmp(owner, ORGANIZATION_DEFAULT) != 0;
	int64_t quota = customer && type->quota ? quota_named(r, owner, type->quota) : UNSET;

	if (exceeds(now, more, quota) && now >= quota)
		problems_add(p, "",
			"organization '%s' has %lld %s, which is its quota (quotas.%s in coordinator.yml)",
			owner, (long long)now, type->plural, type->quota);
	else if (exceeds(now, more, quota))
		problems_add(p, "",
			"organization '%s' would have %lld %s; its quota is %lld (quotas.%s in coordinator.yml)",
			owner, (long long)(now + more), type->plural, (long long)quota,
			type->quota);
	else if (type->most && exceeds(now, more, type->most))
		problems_add(p, "", "organization '%s' would have %lld %s; the limit is %lld",
			owner ? owner : ORGANIZATION_DEFAULT, (long long)(now + more), type->plural,
			(long long)type->most);
}

void registry_set_quotas(struct registry *r, const struct quotas *quotas)
{
	r->quotas = *quotas;
}
