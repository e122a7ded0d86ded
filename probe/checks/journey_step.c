// SPDX-License-Identifier: MIT
#include "probe/checks/journey_step.h"

#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct filling {
	const struct journey_values *values;
	const char *too_long; /* the field that has become too long; NULL: none has */
};

/* A text is searched in a body only up to the length that the schema allows. */
static void fill(void *arg, const char *field, char **text, enum journey_syntax syntax)
{
	struct filling *f = arg;
	char *filled = journey_fill_as(f->values, *text, syntax);
	if (filled == NULL || (syntax == SYNTAX_TEXT && strlen(filled) > PATTERN_MAX_BYTES))
		f->too_long = field;
	free(*text);
	*text = filled;
}

static void find_slot(
	void *found, const char *field UNUSED, char **text, enum journey_syntax syntax UNUSED)
{
	*(bool *)found |= strstr(*text, "{{") != NULL;
}

static void copy_step(struct journey_step *out, const struct journey_step *step)
{
	struct problems problems = {0};
	json_t *tree = schema_encode(&journey_step_schema, SCHEMA_WIRE, step);
	ensure(schema_decode(&journey_step_schema, SCHEMA_WIRE, tree, out, &problems) == 0);
	json_decref(tree);
}

static void fill_value(struct filled_step *out, const struct value_rule *rule, struct filling *f)
{
	out->value_json = mem_strdup(rule->json);
	out->value_regex = mem_strdup(rule->regex);
	if (rule->json != NULL)
		fill(f, "expect.value.json", &out->value_json, SYNTAX_POINTER);
	if (rule->regex != NULL)
		fill(f, "expect.value.regex", &out->value_regex, SYNTAX_REGEX);
	out->expect.value = *rule;
	out->expect.value.json = out->value_json;
	out->expect.value.regex = out->value_regex;
}

enum reason filled_step_make(struct filled_step *out, const struct monitor *m, size_t index,
	const struct journey_values *values, char detail[RESULT_DETAIL_MAX_BYTES])
{
	struct filling f = {.values = values};
	bool has_slot = false;

	out->step = (const struct journey_step *)m->steps.item + index;
	journey_each_text(out->step, find_slot, &has_slot);
	if (has_slot) {
		copy_step(&out->copy, out->step);
		out->step = &out->copy;
		journey_each_text(out->step, fill, &f);
	}
	out->expect = out->step->expect;
	if (index + 1 == m->steps.n)
		fill_value(out, &m->expect->value, &f);
	if (f.too_long == NULL)
		return REASON_OK;
	snprintf(detail, RESULT_DETAIL_MAX_BYTES,
		"%s would have more than %d bytes with the saved values in it", f.too_long,
		PATTERN_MAX_BYTES);
	return REASON_INTERNAL_LIMIT;
}

void filled_step_clear(struct filled_step *filled)
{
	if (filled->step == &filled->copy)
		schema_clear(&journey_step_schema, &filled->copy);
	free(filled->value_json);
	free(filled->value_regex);
	memset(filled, 0, sizeof(*filled));
}
