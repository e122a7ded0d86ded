// SPDX-License-Identifier: MIT
/* The keys in the help of `channel add`, `route add` and `rota add` are those of the API's schemas.
 * `make pages` (PAGES=write) writes their table, and any other run compares it. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/api/openapi/openapi.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "tests/unit/generate_kit.h"

static bool is_secret(const json_t *key)
{
	return json_is_true(json_object_get(key, "x-secret-only"));
}

static bool has_type(const json_t *key, const char *type)
{
	return text_same(member_text(key, "type"), type);
}

/* The name is an operand. A stored secret is a string, so only coordinator.yml has secret objects. */
static bool is_offered(const char *name, const json_t *key)
{
	return !text_same(name, "name") && !json_is_true(json_object_get(key, "readOnly")) &&
	       !(is_secret(key) && has_type(key, "object"));
}

static bool is_required(const json_t *schema, const char *name)
{
	const json_t *one;
	size_t i;

	json_array_foreach (json_object_get(schema, "required"), i, one)
		if (text_same(json_string_value(one), name))
			return true;
	return false;
}

static char *value_form(const json_t *key)
{
	json_t *members = json_object_get(json_object_get(key, "items"), "properties"), *one;
	const char *name;
	char *form = mem_strdup("");
	size_t i;

	if (is_secret(key)) {
		mem_append(
			&form, has_type(key, "array") ? "[{secret: NAME}, ...]" : "{secret: NAME}");
	} else if (members) {
		json_object_foreach (members, name, one)
			if (is_required(json_object_get(key, "items"), name))
				mem_append(&form, "%s%s: ...", *form ? ", " : "[{", name);
		mem_append(&form, "}, ...]");
	} else if (json_object_get(key, "enum")) {
		json_array_foreach (json_object_get(key, "enum"), i, one)
			mem_append(&form, "%s%s", i ? "|" : "", json_string_value(one));
	} else {
		mem_append(&form, "%s",
			has_type(key, "array")     ? "[VALUE, ...]"
			: has_type(key, "object")  ? "{NAME: VALUE}"
			: has_type(key, "boolean") ? "true|false"
						   : "VALUE");
	}
	return form;
}

static char *help_of(const json_t *key, bool required)
{
	const json_t *fallback = json_object_get(key, "default");
	char *help =
		mem_printf("%s%s", required ? "Required. " : "", member_text(key, "description"));

	if (fallback) {
		char *json = dump_json(fallback, JSON_ENCODE_ANY), *plain = without_quotes(json);

		mem_append(&help, " Default: %s.", plain);
		free(plain);
		free(json);
	}
	return help;
}

/* Takes TEXT. */
static void say_literal(struct buf *page, char *text)
{
	say(page, ", \"");
	for (const char *c = text; *c; c++)
		say(page, strchr("\"\\", *c) ? "\\%c" : "%c", *c);
	say(page, "\"");
	free(text);
}

static void say_keys(struct buf *page, const char *of, bool is_of_type, const json_t *schema)
{
	const char *name;
	json_t *key;

	assert_non_null(schema);
	json_object_foreach (json_object_get(schema, "properties"), name, key) {
		if (!is_offered(name, key))
			continue;
		say(page, "\t{\"%s\", %s, \"%s\"", of, is_of_type ? "true" : "false", name);
		say_literal(page, value_form(key));
		say_literal(page, help_of(key, is_required(schema, name)));
		say(page, "},\n");
	}
}

static void make_table(struct buf *page)
{
	json_t *schemas = openapi_schemas(), *form,
	       *channel = json_object_get(schemas, "channel_settings"),
	       *lists = json_object_get(json_object_get(schemas, "receivers"), "properties");
	const char *type;

	say_keys(page, "channel", false, channel);
	json_object_foreach (json_object_get(channel, "x-forms"), type, form)
		say_keys(page, type, true, form);
	say_keys(page, "route", false, json_object_get(json_object_get(lists, "routes"), "items"));
	say_keys(page, "rota", false, json_object_get(json_object_get(lists, "rotas"), "items"));
	json_decref(schemas);
}

static void the_table_is_current(void **state UNUSED)
{
	static const struct part table = {"cli/commands/receivers_keys.c",
		"\t/* made from the code: keys */\n", "\t/* end */\n", make_table};

	generate_parts(&table, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(the_table_is_current)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
