// SPDX-License-Identifier: MIT
#include "coordinator/api/warnings/apply_review.h"

#include "coordinator/registry/receivers/receivers.h"
#include "coordinator/registry/status_pages/status_page.h"
#include "proto/base/json_edit.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

static json_t *find_result(const json_t *results, const char *type, const char *name)
{
	json_t *result;
	size_t i;

	json_array_foreach (results, i, result)
		if (text_same(member_text(result, "type"), type) &&
			text_same(member_text(result, "name"), name))
			return result;
	return NULL;
}

static void warn_of_installation(
	const struct coordinator *c, const struct staged *staged, const json_t *results)
{
	json_t *found = json_object(), *result = NULL;

	review_warn_of_installation(c, staged, found);
	if (json_object_size(found) > 0 && staged->type == &status_page_type)
		result = find_result(
			results, "status_page", ((const struct status_page *)staged->now)->name);
	else if (json_object_size(found) > 0)
		result = find_result(
			results, "organization", ((const struct organization *)staged->now)->name);
	if (result)
		json_add_warnings_of(result, found);
	json_decref(found);
}

static void review_object(const struct apply_review *a, struct transaction *t,
	const struct staged *staged, const json_t *results)
{
	if (staged->kind == PLAN_UNCHANGED || !staged->now)
		return;
	warn_of_installation(a->c, staged, results);
	if (staged->type != &receivers_type)
		return;
	/* The registry adds the time zone of the organization. */
	const char *organization = ((const struct receivers *)staged->now)->organization;
	const struct receivers *old = registry_receivers(a->c->registry, organization);

	transaction_enter(t);
	review_add_receivers(a->review, old, registry_receivers(a->c->registry, organization));
	transaction_leave(t);
}

static void review_monitor(const struct apply_review *a, const struct plan_item *item)
{
	if (item->kind == PLAN_UNCHANGED)
		return;
	const struct registered *old =
		item->kind == PLAN_CREATE ? NULL : registry_monitor(a->c->registry, &item->m.id);

	review_add_monitor(
		a->review, old ? &old->m : NULL, item->kind == PLAN_REMOVE ? NULL : &item->m);
}

bool apply_review_step(struct apply_review *a, struct transaction *t, const struct plan *plan,
	const json_t *results)
{
	bool has_more = true;

	if (!a->has_begun) {
		review_begin_apply(a->review, results);
		a->has_begun = true;
		a->next_object = t ? transaction_next(t, NULL) : NULL;
	}
	if (a->next_object) {
		review_object(a, t, a->next_object, results);
		a->next_object = transaction_next(t, a->next_object);
		return true;
	}
	if (t)
		transaction_enter(t);
	if (a->next_monitor < plan->n)
		review_monitor(a, &plan->item[a->next_monitor++]);
	else
		has_more = review_step(a->review);
	if (t)
		transaction_leave(t);
	return has_more;
}

void apply_review_reset(struct apply_review *a)
{
	*a = (struct apply_review){.c = a->c, .review = a->review};
}
