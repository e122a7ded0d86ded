// SPDX-License-Identifier: MIT
#include "coordinator/registry/coverage.h"

#include "proto/base/nearest.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/reporting/listings.h"
#include "coordinator/registry/names/names.h"
#include "coordinator/registry/references.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

const char *const coverage_match_names[] = {"any", "all", NULL};

static bool has_labels(const struct monitor *m, const struct pairs *labels)
{
	for (size_t i = 0; i < labels->n; i++) {
		bool found = false;
		for (size_t k = 0; k < m->labels.n && !found; k++)
			found = name_same(m->labels.item[k].name, labels->item[i].name) &&
				name_same(m->labels.item[k].value, labels->item[i].value);
		if (!found)
			return false;
	}
	return labels->n > 0;
}

static bool has_service(const struct monitor *m, const struct strings *services)
{
	for (size_t i = 0; m->service && i < services->n; i++)
		if (name_same(services->item[i], m->service))
			return true;
	return false;
}

static bool has_id(const struct monitor *m, const struct strings *ids)
{
	char id[ID_TEXT_SIZE];

	return ids->n > 0 && strings_have(ids, id_format(&m->id, id));
}

static int count_criteria(const struct coverage *c)
{
	return (c->monitors.n > 0) + (c->services.n > 0) + (c->labels.n > 0);
}

static bool names_any(const struct coverage *c)
{
	return count_criteria(c) > 0;
}

bool coverage_is_union(const struct coverage *c)
{
	return c->match == COVERAGE_MATCH_ANY && count_criteria(c) > 1;
}

bool coverage_has(const struct coverage *c, const struct monitor *m)
{
	const char *whose = m->organization ? m->organization : ORGANIZATION_DEFAULT;
	int matched;

	if (c->organization && strcmp(c->organization, whose) != 0)
		return false;
	matched =
		has_labels(m, &c->labels) + has_service(m, &c->services) + has_id(m, &c->monitors);
	return coverage_is_union(c) ? matched > 0 : matched == count_criteria(c);
}

struct visiting {
	const struct coverage *coverage;
	void (*visit)(void *arg, const struct registered *entry);
	void *arg;
	size_t n;
};

static void offer(struct visiting *v, const struct registered *entry)
{
	if (!coverage_has(v->coverage, &entry->m))
		return;
	v->n++;
	if (v->visit)
		v->visit(v->arg, entry);
}

/* A monitor needs all labels, so the rarest one leads to all of them. */
static void offer_labelled(struct registry *r, struct visiting *v)
{
	const struct pairs *labels = &v->coverage->labels;
	const char *rarest = labels->item[0].value;

	for (size_t i = 1; i < labels->n; i++)
		if (references_count(r, REFERENT_LABEL, labels->item[i].value) <
			references_count(r, REFERENT_LABEL, rarest))
			rarest = labels->item[i].value;
	for (const struct reference *at = references_first(r, REFERENT_LABEL, rarest); at;
		at = at->next)
		if (has_labels(&at->entry->m, labels))
			offer(v, at->entry);
}

static void offer_services(struct registry *r, struct visiting *v)
{
	const struct coverage *c = v->coverage;

	for (struct strings before = {.item = c->services.item}; before.n < c->services.n;
		before.n++) {
		const struct reference *at =
			references_first(r, REFERENT_SERVICE, c->services.item[before.n]);

		if (at && has_service(&at->entry->m, &before))
			continue;
		for (; at; at = at->next)
			if (!has_labels(&at->entry->m, &c->labels))
				offer(v, at->entry);
	}
}

static void offer_named(struct registry *r, struct visiting *v)
{
	const struct coverage *c = v->coverage;

	for (struct strings before = {.item = c->monitors.item}; before.n < c->monitors.n;
		before.n++) {
		const char *text = c->monitors.item[before.n];
		struct id id;
		const struct registered *entry =
			id_parse(text, &id) == 0 ? registry_monitor(r, &id) : NULL;

		if (entry && !strings_have(&before, text) && !has_labels(&entry->m, &c->labels) &&
			!has_service(&entry->m, &c->services))
			offer(v, entry);
	}
}

/* The number of monitors that the criteria of C lead to, in all organizations. */
static size_t count_candidates(struct registry *r, const struct coverage *c)
{
	size_t n = 0;

	for (size_t i = 0; i < c->labels.n; i++) {
		size_t labelled = references_count(r, REFERENT_LABEL, c->labels.item[i].value);

		n = i == 0 || labelled < n ? labelled : n;
	}
	for (size_t i = 0; i < c->services.n; i++)
		n += references_count(r, REFERENT_SERVICE, c->services.item[i]);
	return n + c->monitors.n;
}

/* Many organizations use the same labels and services, so the organization's own list can be the
 * shorter one. */
static bool goes_by_criteria(struct registry *r, const struct coverage *c)
{
	return names_any(c) &&
	       (!c->organization ||
		       count_candidates(r, c) <=
			       references_count(r, REFERENT_ORGANIZATION, c->organization));
}

size_t coverage_cost(struct registry *r, const struct coverage *c)
{
	if (goes_by_criteria(r, c))
		return count_candidates(r, c);
	return c->organization ? references_count(r, REFERENT_ORGANIZATION, c->organization)
			       : registry_count_monitors(r);
}

size_t coverage_each(struct registry *r, const struct coverage *c,
	void (*visit)(void *arg, const struct registered *entry), void *arg)
{
	struct visiting v = {.coverage = c, .visit = visit, .arg = arg};

	if (goes_by_criteria(r, c)) {
		if (c->labels.n > 0)
			offer_labelled(r, &v);
		offer_services(r, &v);
		offer_named(r, &v);
	} else if (c->organization) {
		for (const struct reference *at =
				references_first(r, REFERENT_ORGANIZATION, c->organization);
			at; at = at->next)
			offer(&v, at->entry);
	} else {
		for (const struct registered *entry = r->monitors; entry; entry = entry->hh.next)
			offer(&v, entry);
	}
	return v.n;
}

struct staged_visiting {
	struct registry *registry;
	const struct coverage *coverage;
	void (*visit)(void *arg, const struct monitor *m);
	void *arg;
	size_t n;
};

static void offer_staged(struct staged_visiting *v, const struct monitor *m)
{
	v->n++;
	if (v->visit)
		v->visit(v->arg, m);
}

static void offer_stored(void *arg, const struct registered *entry)
{
	struct staged_visiting *v = arg;

	if (!staged_supersedes(v->registry, &entry->m))
		offer_staged(v, &entry->m);
}

static void offer_planned(void *arg, const struct monitor *m)
{
	struct staged_visiting *v = arg;

	if (coverage_has(v->coverage, m))
		offer_staged(v, m);
}

static void offer_planned_by_id(struct staged_visiting *v)
{
	const struct strings *ids = &v->coverage->monitors;

	for (struct strings before = {.item = ids->item}; before.n < ids->n; before.n++) {
		const struct monitor *m = staged_planned(v->registry, ids->item[before.n]);

		if (m && !strings_have(&before, ids->item[before.n]))
			offer_planned(v, m);
	}
}

size_t coverage_each_staged(struct registry *r, const struct coverage *c,
	void (*visit)(void *arg, const struct monitor *m), void *arg)
{
	const struct plan *plan = r->entered ? r->entered->plan : NULL;
	struct staged_visiting v = {.registry = r, .coverage = c, .visit = visit, .arg = arg};

	(void)coverage_each(r, c, offer_stored, &v);
	if (c->monitors.n > 0 && !coverage_is_union(c))
		offer_planned_by_id(&v);
	else if (c->organization)
		staged_each_planned(r, BY_ORGANIZATION, c->organization, offer_planned, &v);
	else
		for (size_t i = 0; plan && i < plan->n; i++)
			if (plan->item[i].kind != PLAN_REMOVE)
				offer_planned(&v, &plan->item[i].m);
	return v.n;
}

static void add_organization(void *arg, const struct monitor *m)
{
	json_t *names = arg;
	size_t low = 0, high = json_array_size(names);

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		int order =
			strcmp(m->organization, json_string_value(json_array_get(names, middle)));

		if (order == 0)
			return;
		if (order < 0)
			high = middle;
		else
			low = middle + 1;
	}
	json_array_insert_new(names, low, json_string(m->organization));
}

json_t *coverage_organizations(struct registry *r, const struct coverage *c)
{
	json_t *names = json_array();

	(void)coverage_each_staged(r, c, add_organization, names);
	return names;
}

char *coverage_audience(struct registry *r, const struct coverage *c, struct problems *p)
{
	json_t *names = !c->organization && names_any(c) ? coverage_organizations(r, c) : NULL;
	size_t n = json_array_size(names);
	char *audience = n == 1 ? mem_strdup(json_string_value(json_array_get(names, 0))) : NULL;

	if (n > 1) {
		char *words = value_words(names);
		problems_add(p, "organization",
			"missing: the text would be announced to %zu organizations; choose one with --org: %s",
			n, words);
		free(words);
	}
	json_decref(names);
	return audience;
}

/* Objects keep the ids of removed monitors, so exports have them. To a key with a SCOPE, those of
 * other organizations look the same. */
static bool is_former_monitor(struct registry *r, const char *scope, const char *text)
{
	struct id id;

	return r->entered && r->entered->actor.from_file && id_parse(text, &id) == 0 &&
	       (scope || !registry_monitor(r, &id));
}

const struct monitor *coverage_find_monitor(
	struct registry *r, const char *scope, const char *organization, const char *text)
{
	const struct monitor *m = staged_monitor(r, organization ? organization : scope, text);

	return m && registry_sees(scope, m->organization) ? m : NULL;
}

/* The search is slow, so it is left out for a problem that no response would show. */
static const char *find_hint(
	struct registry *r, const char *name, const char *scope, const struct problems *p)
{
	if (p->n == PROBLEMS_MAX || (r->entered && r->entered->lacks_plan))
		return NULL;
	return registry_nearest(r, STORE_MONITOR, name, scope);
}

static void resolve_monitors(const struct draft *d, const struct object_type *type,
	struct coverage *c, struct problems *p)
{
	struct registry *r = d->registry;
	const char *scope = d->scope, *former;
	const char *within = c->organization ? c->organization : scope;

	for (size_t i = 0; i < c->monitors.n; i++) {
		char **name = &c->monitors.item[i], id[ID_TEXT_SIZE], hint[HINT_SIZE], several[256];
		const struct monitor *found =
			coverage_find_monitor(r, scope, c->organization, *name);

		if (found) {
			mem_set(name, id_format(&found->id, id));
			continue;
		}
		if (d->old && (former = listings_find_former(r, type, d->old, *name))) {
			mem_set(name, former);
			continue;
		}
		if (is_former_monitor(r, scope, *name))
			continue;
		if (scope_is_wide(within) &&
			registry_namesakes(r, within, *name, several, sizeof(several)) > 1) {
			problems_add(p, "monitors",
				"several organizations have a monitor '%.64s'; accepted: %s", *name,
				several);
			continue;
		}
		problems_add(p, "monitors", "there is no monitor '%.64s'%s%s%s%s", *name,
			c->organization ? " in organization '" : "",
			c->organization ? c->organization : "", c->organization ? "'" : "",
			nearest_hint(find_hint(r, *name, within, p), hint));
	}
}

/* An object that a key for some organizations writes must belong to one of them. */
static void check_owner(struct coverage *c, const char *scope, struct problems *p)
{
	if (!c->organization && !scope_is_wide(scope))
		mem_set(&c->organization, scope);
	if (scope && !(c->organization && registry_sees(scope, c->organization)))
		scope_refuse(scope, !c->organization, "", "organization", p);
}

void coverage_check_draft(const struct draft *d, const struct object_type *type, struct coverage *c,
	struct problems *p)
{
	if (type && type->coverage)
		coverage_fill_in(d, type, p);
	if (!c->organization && !names_any(c))
		problems_add(p, "monitors",
			"nothing is selected; accepted: monitors, services, labels, or a whole "
			"organization");
	check_owner(c, d->scope, p);
	resolve_monitors(d, type, c, p);
}
