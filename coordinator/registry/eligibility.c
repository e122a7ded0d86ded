// SPDX-License-Identifier: MIT
/*
 * Which probe may check which monitor, by the registered regions and organizations and by the
 * capabilities that each probe announced. A probe's newest announcement is stored, so that a
 * monitor can be validated while the probe is offline.
 */
#include "coordinator/registry/internal.h"

#include "coordinator/registry/remedies.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <string.h>

#define NAMED_MAX 3 /* probes that an error message names */

/* ---- organizations and regions */

bool registry_sees(const char *scope, const char *owner)
{
	return !owner || !scope || text_has_line(scope, owner);
}

bool registry_owns(const char *scope, const char *owner)
{
	return !scope || (owner && text_has_line(scope, owner));
}

bool registry_owns_named(const char *scope, const char *name, const char *otherwise)
{
	const char *slash = strchr(name, '/');
	char *owner = slash ? mem_strndup(name, (size_t)(slash - name)) : NULL;
	bool owns = registry_owns(scope, owner ? owner : otherwise);

	free(owner);
	return owns;
}

bool scope_is_wide(const char *scope)
{
	return !scope || strchr(scope, '\n');
}

char *scope_words(const char *scope)
{
	char *out = mem_alloc(2 * strlen(scope) + 1), *at = out;

	for (; *scope; scope++)
		at = *scope == '\n' ? stpcpy(at, ", ") : (*at = *scope, at + 1);
	return out;
}

void scope_refuse(
	const char *scope, bool missing, const char *path, const char *member, struct problems *p)
{
	char *words = scope_words(scope);

	problems_add_at(p, path, member,
		missing ? "missing; this key is for several organizations: %s"
			: "this key is for organization '%s' only",
		words);
	free(words);
}

/* Whether one of the region names of M ("*", "@set", a name) includes the region NAME. */
static bool is_in_regions(struct registry *r, const struct monitor *m, const char *name)
{
	const struct region *region = registry_region(r, name);

	for (size_t i = 0; i < m->regions.n; i++) {
		const char *want = m->regions.item[i];
		if (strcmp(want, "*") == 0 && !(region && region->organization))
			return true;
		if (strcmp(want, name) == 0)
			return true;
		if (want[0] == '@' && region && strings_have(&region->sets, want + 1))
			return true;
	}
	return false;
}

bool registry_serves(struct registry *r, const struct probe *probe, const struct monitor *m)
{
	return !check_traits(m->type)->witnessed &&
	       registry_sees(m->organization, probe->organization) &&
	       is_in_regions(r, m, probe->region);
}

/* ---- announcements */

/* A probe that has never connected is assumed to be capable, until it announces otherwise. */
enum restriction registry_restriction(const struct probe *probe, const struct monitor *m)
{
	if (probe->announced_wall_ms == UNSET)
		return RESTRICTION_NONE;
	return capabilities_check(&probe->announced, &probe->policy, m);
}

const struct monitor *registry_restricted_host(
	const struct probe *probe, const struct monitor *m, struct one_host *room)
{
	return capabilities_restricted_host(&probe->announced, &probe->policy, m, room);
}

bool registry_eligible(struct registry *r, const struct probe *probe, const struct monitor *m)
{
	return registry_serves(r, probe, m) && registry_restriction(probe, m) == RESTRICTION_NONE;
}

void registry_set_policy(struct probe *probe)
{
	policy_clear(&probe->policy);
	capabilities_policy(&probe->announced, &probe->policy);
}

bool registry_announce(
	struct registry *r, struct probe *probe, const struct capabilities *can, int64_t wall_ms)
{
	json_t *fresh = schema_encode(&capabilities_schema, SCHEMA_WIRE, can);
	json_t *known = schema_encode(&capabilities_schema, SCHEMA_WIRE, &probe->announced);
	bool has_changed = probe->announced_wall_ms == UNSET || !json_equal(fresh, known);
	struct problems problems = {0};

	if (has_changed) {
		schema_clear(&capabilities_schema, &probe->announced);
		ensure(schema_decode(&capabilities_schema, SCHEMA_WIRE, fresh, &probe->announced,
			       &problems) == 0); /* it was just encoded */
		probe->announced_wall_ms = wall_ms;
		registry_set_policy(probe);
		registry_store_probe(r, probe);
	}
	json_decref(fresh);
	json_decref(known);
	return has_changed;
}

/* ---- rejecting a monitor that no probe may check */

static const char *field_of(enum restriction restriction)
{
	switch (restriction) {
	case RESTRICTION_ORGANIZATION:
		return "organization";
	case RESTRICTION_TYPE:
	case RESTRICTION_BROWSER:
		return "type";
	case RESTRICTION_AGE:
		return "regions";
	case RESTRICTION_METHOD:
		return "request.method";
	case RESTRICTION_INTERVAL:
		return "interval";
	default:
		return "target";
	}
}

struct restrictions {
	char text[240], remedy[RESTRICTION_REMEDY_SIZE];
	int n, n_named;
	const char *field; /* that causes the first one */
};

/* The remedy ends the message, so it takes its room from the list of probes. */
static void add_restriction(struct registry *r, struct restrictions *all, const struct probe *probe,
	const struct monitor *m, enum restriction restriction)
{
	char words[RESTRICTION_TEXT_SIZE], one[sizeof(all->text)];
	size_t used = strlen(all->text);
	struct one_host room;
	const struct monitor *host = registry_restricted_host(probe, m, &room);

	if (all->n++ == 0) {
		/* Only the monitor of a further host has a text of its own. */
		bool is_further = host->target != m->target ||
				  host->request->server != m->request->server ||
				  host->request->connect_to != m->request->connect_to;
		all->field = is_further ? "request.other_hosts" : field_of(restriction);
		remedy_for_restriction(r, restriction, host, all->remedy);
	}
	if (all->n_named == NAMED_MAX)
		return;
	tr_format(one, sizeof(one), "%s%.32s (%.24s) %.48s", used ? ", " : "", probe->name,
		probe->region,
		restriction_text_translated(restriction, &probe->announced, host, words));
	if (used > 0 && used + strlen(one) + strlen(all->remedy) >= sizeof(all->text))
		return;
	memcpy(all->text + used, one, strlen(one) + 1);
	all->n_named++;
}

void registry_judge(
	struct registry *r, const struct monitor *m, const char *base, struct problems *p)
{
	struct restrictions all = {.n = 0};
	char more[32] = "";

	for (const struct probe *probe = NULL; (probe = registry_next_probe(r, probe));)
		if (registry_eligible(r, probe, m))
			return;
	for (const struct probe *probe = NULL; (probe = registry_next_probe(r, probe));)
		if (registry_serves(r, probe, m))
			add_restriction(r, &all, probe, m, registry_restriction(probe, m));
	if (all.n == 0) /* no probe is registered for it yet */
		return;
	if (all.n > all.n_named)
		tr_format(more, sizeof(more), ", and %d more", all.n - all.n_named);
	problems_add_at(p, base, all.field, "no probe of its regions would check it: %s%s; %s",
		all.text, more, all.remedy);
}
