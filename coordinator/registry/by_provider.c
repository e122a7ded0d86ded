// SPDX-License-Identifier: MIT
#include "coordinator/registry/by_provider.h"

#include "coordinator/registry/internal.h"
#include "proto/base/i18n.h"
#include "proto/base/text.h"

static bool is_provider(const char *scope)
{
	return registry_owns(scope, ORGANIZATION_DEFAULT);
}

static bool has_mark(const struct object_type *type, const void *object)
{
	return *(const bool *)OBJECT_MEMBER(object, type->by_provider);
}

void by_provider_stamp(const struct object_type *type, const struct draft *d)
{
	if (!type->by_provider)
		return;
	const char *owner = object_owner(type, d->object);

	*(bool *)OBJECT_MEMBER(d->object, type->by_provider) =
		d->old ? has_mark(type, d->old)
		       : is_provider(d->scope) && owner && !text_same(owner, ORGANIZATION_DEFAULT);
}

/* Objects that versions before 0.12 have written lack the mark, but name their key. */
static bool has_provider_as_author(
	struct registry *r, const struct object_type *type, const void *object)
{
	const char *author = *(char *const *)OBJECT_MEMBER(object, type->personal[0].offset);

	OBJECTS_FOREACH (r, &key_type, const struct api_key, key)
		if (text_same(key->name, author) && is_provider(key->scope))
			return true;
	return false;
}

void by_provider_check(struct registry *r, const struct object_type *type, const char *scope,
	const void *old, const void *now, struct problems *p)
{
	if (!type->by_provider || !old || is_provider(scope) ||
		!(has_mark(type, old) || has_provider_as_author(r, type, old)))
		return;
	json_t *changes = object_changes(type->schema, old, now);

	if (json_array_size(changes) > 0)
		problems_add(p, "id",
			"%s '%.80s' was created by your provider, so only the provider can change or remove it",
			tr(type->noun), object_title(type, old));
	json_decref(changes);
}
