// SPDX-License-Identifier: MIT
/* Warns of values that are valid, but probably not what the user meant. */
#include "proto/schema/schema.h"
#include "proto/schema/schema_internal.h"

#include <string.h>

/* In many programs 0.2 stands for 20 %. Here a number is the percentage itself. */
static void warn_of_fraction(const json_t *in, const char *path, struct problems *questions)
{
	const char *text = json_string_value(in);
	double value = json_number_value(in);

	if (text != NULL && strchr(text, '%') == NULL)
		value = percent_parse(text);

	if (value > 0 && value < 1)
		problems_add(questions, path,
			"%g is taken as %g %%; was %g %% meant? write %g%%, or %g%% if not", value,
			value, value * 100, value * 100, value);
}

static void warn_of_field(
	const struct field *f, const json_t *in, const char *path, struct problems *questions)
{
	char inner[PATH_SIZE];

	if (f->type == FIELD_PERCENT)
		warn_of_fraction(in, path, questions);
	else if (f->type == FIELD_OBJECT)
		schema_question(f->sub, in, path, questions);
	for (size_t i = 0; f->type == FIELD_LIST && i < json_array_size(in); i++) {
		schema_index_path(inner, path, i);
		schema_question(f->sub, json_array_get(in, i), inner, questions);
	}
}

void schema_question(
	const struct schema *schema, const json_t *in, const char *path, struct problems *questions)
{
	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];
		const json_t *value = json_object_get(in, f->name);
		char inner[PATH_SIZE];

		if (value == NULL)
			continue;
		schema_join_path(inner, path, f->name);
		warn_of_field(f, value, inner, questions);
	}
}
