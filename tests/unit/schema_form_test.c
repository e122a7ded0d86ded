// SPDX-License-Identifier: MIT
/* Objects that come in several forms: decoded, refused, encoded, described and freed. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/mem.h"
#include "proto/schema/schema.h"

#include <stdlib.h>
#include <string.h>

struct circle {
	int64_t radius;
	char *secret;
};

struct square {
	int64_t side, corners;
};

struct shape {
	char *name;
	struct schema_form form;
};

// clang-format off
static const struct field circle_fields[] = {
	{.name = "circle", .type = FIELD_INT, .offset = offsetof(struct circle, radius), .flags = FIELD_REQUIRED, .min = 1,
		.max = 9},
	{.name = "secret", .type = FIELD_STRING, .offset = offsetof(struct circle, secret), .flags = FIELD_SECRET},
};
// clang-format on

static void square_check(const void *object, const char *path, struct problems *problems)
{
	const struct square *square = object;
	if (square->corners != 4)
		problems_add_at(problems, path, "corners", "a square has four");
}

// clang-format off
static const struct field square_fields[] = {
	{.name = "square", .type = FIELD_INT, .offset = offsetof(struct square, side), .flags = FIELD_REQUIRED},
	{.name = "corners", .type = FIELD_INT, .offset = offsetof(struct square, corners), .fallback = "4"},
};

static const struct schema circle_schema = {.name = "circle", .fields = circle_fields, .n_fields = ARRAY_LEN(circle_fields),
	.size_bytes = sizeof(struct circle)};
// clang-format on
static const struct schema square_schema = {.name = "square",
	.fields = square_fields,
	.n_fields = ARRAY_LEN(square_fields),
	.size_bytes = sizeof(struct square),
	.check = square_check};

static const struct schema *shape_form(size_t i)
{
	static const struct schema *const forms[] = {&circle_schema, &square_schema, NULL};
	return forms[i];
}

static const struct schema *round_form(size_t i)
{
	return i == 0 ? &circle_schema : NULL;
}

// clang-format off
static const struct field shape_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = offsetof(struct shape, name)},
};

static const struct schema shape_schema = {.name = "shape", .fields = shape_fields, .n_fields = ARRAY_LEN(shape_fields),
	.size_bytes = sizeof(struct shape), .form = shape_form, .form_offset = offsetof(struct shape, form)};
// clang-format on
static const struct schema round_schema = {.name = "round",
	.fields = shape_fields,
	.n_fields = ARRAY_LEN(shape_fields),
	.size_bytes = sizeof(struct shape),
	.form = round_form,
	.form_offset = offsetof(struct shape, form)};

/* As it is sent back, or "PATH: MESSAGE" of the first problem; the caller frees it. */
static char *decode(const struct schema *schema, const char *text, unsigned flags)
{
	struct problems problems = {.n = 0};
	struct shape shape;
	json_t *in = json_loads(text, 0, NULL), *out;
	char *said;
	assert_non_null(in);
	if (schema_decode(schema, SCHEMA_STRICT, in, &shape, &problems) == 0) {
		out = schema_encode(schema, flags, &shape);
		said = json_dumps(out, JSON_COMPACT | JSON_SORT_KEYS);
		json_decref(out);
	} else {
		said = mem_printf("%s: %s", problems.item[0].path, problems.item[0].message);
	}
	schema_clear(schema, &shape);
	json_decref(in);
	return said;
}

static void the_member_with_a_name_of_a_form_decides(void **state UNUSED)
{
	static const struct {
		const char *in, *out;
	} cases[] = {
		{"{\"name\":\"a\",\"circle\":3,\"secret\":\"x\"}",
			"{\"circle\":3,\"name\":\"a\",\"secret\":\"[redacted]\"}"},
		{"{\"square\":3}", "{\"square\":3}"},
		{"{\"square\":3,\"circle\":null}", "{\"square\":3}"},
		{"{\"square\":3,\"corners\":5}", "corners: a square has four"},
		{"{\"name\":\"a\"}", ": one of these is required: circle or square"},
		{"{\"circle\":3,\"square\":3}", "square: not an option of circle, only of: square"},
		{"{\"square\":3,\"secret\":\"x\"}",
			"secret: not an option of square, only of: circle"},
		{"{\"circle\":12}", "circle: 12 is too large; accepted: an integer from 1 to 9"},
		{"{\"circle\":3,\"secert\":\"x\"}",
			"secert: unknown option; did you mean 'secret'?"},
		{"{\"square\":3,\"colour\":1}",
			"colour: unknown option; accepted: name, square or corners"},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *said = decode(&shape_schema, cases[i].in, SCHEMA_REDACT);
		assert_string_equal(said, cases[i].out);
		free(said);
	}
}

static void the_only_form_says_itself_what_is_missing(void **state UNUSED)
{
	char *said = decode(&round_schema, "{}", 0);
	assert_string_equal(said, "circle: is required; accepted: an integer from 1 to 9");
	free(said);
	said = decode(&round_schema, "{\"circle\":1}", SCHEMA_FULL);
	assert_string_equal(said, "{\"circle\":1}");
	free(said);
}

static void all_forms_are_described(void **state UNUSED)
{
	static const char *const names[] = {"name", "circle", "secret", "square", "corners"};
	json_t *described = schema_describe(&shape_schema),
	       *properties = json_object_get(described, "properties");
	assert_int_equal(json_object_size(properties), ARRAY_LEN(names));
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		assert_non_null(json_object_get(properties, names[i]));
	assert_null(json_object_get(described, "required"));
	json_decref(described);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_member_with_a_name_of_a_form_decides),
		cmocka_unit_test(the_only_form_says_itself_what_is_missing),
		cmocka_unit_test(all_forms_are_described),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
