// SPDX-License-Identifier: MIT
/* A selector that omits `match` or its organization selects no more than was named. Stored
 * documents omit "any" and "*" instead, which is what the previous release reads. */
#include "coordinator/registry/coverage.h"

#include "coordinator/registry/internal.h"
#include "proto/base/i18n.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

bool coverage_is_generic(const struct coverage *c)
{
	return c->services.n + c->labels.n > 0;
}

/* A named monitor is meant in addition to the others. */
static enum coverage_match default_match(size_t monitors, size_t services, size_t labels)
{
	return monitors == 0 && services > 0 && labels > 0 ? COVERAGE_MATCH_ALL
							   : COVERAGE_MATCH_ANY;
}

void coverage_fill_in_match(struct coverage *c, const json_t *in)
{
	if (!member_text(in, "match"))
		c->match = default_match(c->monitors.n, c->services.n, c->labels.n);
}

void coverage_state_match(json_t *document)
{
	if (!json_object_get(document, "match") &&
		default_match(json_array_size(json_object_get(document, "monitors")),
			json_array_size(json_object_get(document, "services")),
			json_object_size(json_object_get(document, "labels"))) !=
			COVERAGE_MATCH_ANY)
		json_object_set_new(
			document, "match", json_string(coverage_match_names[COVERAGE_MATCH_ANY]));
}

void coverage_state_owner(json_t *document)
{
	if (!member_text(document, "organization") &&
		(json_object_get(document, "services") || json_object_get(document, "labels")))
		json_object_set_new(
			document, "organization", json_string(COVERAGE_ANY_ORGANIZATION));
}

/* The other organizations of SCOPE in which C would select monitors, as text that the caller
 * frees. NULL: there are none. */
static char *other_owners(struct registry *r, const char *scope, const struct coverage *c)
{
	struct coverage anywhere = *c;
	json_t *names;
	char *words;

	if (!scope_is_wide(scope))
		return NULL;
	anywhere.organization = NULL;
	names = coverage_organizations(r, &anywhere);
	for (size_t i = json_array_size(names); i-- > 0;) {
		const char *name = json_string_value(json_array_get(names, i));

		if (text_same(name, c->organization) || !registry_owns(scope, name))
			json_array_remove(names, i);
	}
	words = json_array_size(names) > 0 ? value_join(names, ", ") : NULL;
	json_decref(names);
	return words;
}

static const char *default_owner(const struct draft *d, const struct coverage *c)
{
	const struct monitor *first =
		c->monitors.n > 0
			? coverage_find_monitor(d->registry, d->scope, NULL, c->monitors.item[0])
			: NULL;

	if (!scope_is_wide(d->scope))
		return d->scope;
	if (first)
		return first->organization;
	return registry_owns(d->scope, ORGANIZATION_DEFAULT) ? ORGANIZATION_DEFAULT : NULL;
}

/* Such a window would look planned, and the work would page. */
static void refuse_if_only_others_match(
	const struct draft *d, const struct coverage *c, struct problems *p)
{
	char *others = c->monitors.n == 0 && coverage_each_staged(d->registry, c, NULL, NULL) == 0
			       ? other_owners(d->registry, d->scope, c)
			       : NULL;

	if (others)
		problems_add(p, "organization",
			"missing, and only monitors of %.160s match, none of '%s'; accepted: an organization, or '*' for all (--org '*')",
			others, c->organization);
	free(others);
}

void coverage_fill_in(const struct draft *d, const struct object_type *type, struct problems *p)
{
	struct coverage *c = OBJECT_MEMBER(d->object, type->coverage);
	const struct coverage *old = d->old ? OBJECT_MEMBER(d->old, type->coverage) : NULL;

	coverage_fill_in_match(c, d->in);
	if (text_same(c->organization, COVERAGE_ANY_ORGANIZATION)) {
		mem_set(&c->organization, NULL);
		return;
	}
	if (c->organization || !coverage_is_generic(c))
		return;
	if (old && (old->organization || coverage_is_generic(old))) {
		mem_set(&c->organization, old->organization);
		return;
	}
	mem_set(&c->organization, default_owner(d, c));
	if (c->organization)
		refuse_if_only_others_match(d, c, p);
}

void coverage_warn_of_defaults(struct registry *r, const char *scope, const struct coverage *c,
	const json_t *in, json_t *out)
{
	char *others = c->organization && coverage_is_generic(c) && !member_text(in, "organization")
			       ? other_owners(r, scope, c)
			       : NULL;
	char message[1024];

	if (others) {
		tr_format(message, sizeof(message),
			"missing, so only monitors of '%s' are selected, and not those that match in %.512s; accepted: an organization, or '*' for all (--org '*')",
			c->organization, others);
		json_add_warning(out, "organization", json_string(message));
	}
	free(others);
	if (c->monitors.n > 0 && c->services.n > 0 && c->labels.n > 0 && !member_text(in, "match"))
		json_add_warning(out, "match",
			json_string(tr(
				"a monitor is selected if it matches any one of monitors, services and labels; 'match: all' (--match all) requires all of them")));
}

static bool has_strings(const struct strings *all, const struct strings *some)
{
	for (size_t i = 0; i < some->n; i++)
		if (!strings_have(all, some->item[i]))
			return false;
	return true;
}

static bool has_label(const struct pairs *labels, const struct pair *wanted)
{
	for (size_t i = 0; i < labels->n; i++)
		if (text_same(labels->item[i].name, wanted->name))
			return text_same(labels->item[i].value, wanted->value);
	return false;
}

bool coverage_equal(const struct coverage *a, const struct coverage *b)
{
	bool is_same = (a->organization == b->organization ||
			       text_same(a->organization, b->organization)) &&
		       coverage_is_union(a) == coverage_is_union(b) && a->labels.n == b->labels.n &&
		       has_strings(&a->services, &b->services) &&
		       has_strings(&b->services, &a->services) &&
		       has_strings(&a->monitors, &b->monitors) &&
		       has_strings(&b->monitors, &a->monitors);

	for (size_t i = 0; is_same && i < a->labels.n; i++)
		is_same = has_label(&b->labels, &a->labels.item[i]);
	return is_same;
}
