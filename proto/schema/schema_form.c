// SPDX-License-Identifier: MIT
/* Objects with several forms: which form an input has, and which members belong to it. */
#include "proto/schema/schema_internal.h"

struct schema_form *form_at(const struct schema *schema, const void *object)
{
	if (schema->form == NULL)
		return NULL;
	return (struct schema_form *)((uintptr_t)object + schema->form_offset);
}

const struct schema *form_of(const struct schema *schema, const json_t *in)
{
	const struct schema *form;

	if (schema->form == NULL)
		return NULL;
	for (size_t i = 0; (form = schema->form(i)) != NULL; i++)
		if (!json_is_null(json_object_get(in, form->name)) &&
			json_object_get(in, form->name) != NULL)
			return form;
	/* If there is only one form, its own fields report what is missing. */
	return schema->form(1) == NULL ? schema->form(0) : NULL;
}

void form_names(const struct schema *schema, char *out, size_t size)
{
	const char *names[FORMS_MAX];
	size_t n = 0;

	while (n < FORMS_MAX && schema->form(n) != NULL) {
		names[n] = schema->form(n)->name;
		n++;
	}
	join_names(names, n, out, size);
}

const struct schema *form_with(const struct schema *schema, const char *name)
{
	const struct schema *form;

	for (size_t i = 0; schema->form != NULL && (form = schema->form(i)) != NULL; i++)
		if (field_find(form, name) != NULL)
			return form;
	return NULL;
}
