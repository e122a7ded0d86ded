// SPDX-License-Identifier: MIT
/* openapi.json against the route table and against itself. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/api/handlers.h"
#include "coordinator/api/openapi/openapi.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

static json_t *document;

static int set_up(void **state)
{
	(void)state;
	document = openapi_document();
	return document ? 0 : -1;
}

static int tear_down(void **state)
{
	(void)state;
	json_decref(document);
	return 0;
}

static json_t *at(const json_t *object, const char *name)
{
	json_t *value = json_object_get(object, name);

	if (!value)
		fail_msg("no member '%s'", name);
	return value;
}

/* Pages for browsers, whose addresses end with a slash, are left out. */
static bool is_page(const struct route *route)
{
	size_t n = strlen(route->pattern);

	return n > 1 && route->pattern[n - 1] == '/';
}

static const struct route *find_route(const char *method, const char *pattern)
{
	for (const struct route *route = api_routes(); route->method; route++)
		if (strcasecmp(route->method, method) == 0 && strcmp(route->pattern, pattern) == 0)
			return route;
	return NULL;
}

static void test_every_route_is_described(void **state)
{
	char method[16];

	(void)state;
	assert_string_equal(json_string_value(at(document, "openapi")), "3.1.0");
	for (const struct route *route = api_routes(); route->method; route++) {
		if (is_page(route))
			continue;
		snprintf(method, sizeof(method), "%s", route->method);
		for (char *p = method; *p; p++)
			*p = (char)tolower((unsigned char)*p);
		json_t *operation = at(at(at(document, "paths"), route->pattern), method);
		assert_string_equal(json_string_value(at(operation, "summary")), route->summary);
		char status[8];
		snprintf(status, sizeof(status), "%d", route->status);
		(void)at(at(operation, "responses"), status);
		(void)at(at(operation, "responses"), "default");
		assert_int_equal(json_object_get(operation, "requestBody") != NULL,
			route->body_max_bytes > 0);
		assert_int_equal(json_array_size(at(operation, "security")), route->role >= 0);
	}
}

static bool is_function_name(const char *text)
{
	size_t n = strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ");

	return islower((unsigned char)text[0]) && text[n] == '\0';
}

static bool has_tag(const char *name)
{
	json_t *tag;
	size_t i;

	json_array_foreach (at(document, "tags"), i, tag)
		if (strcmp(json_string_value(at(tag, "name")), name) == 0)
			return true;
	return false;
}

/* Generated clients have a function for each route, so a route without a name fails here. */
static void test_operations_have_names(void **state)
{
	(void)state;
	for (const struct route *route = api_routes(); route->method; route++) {
		if (!is_function_name(route->id) || !has_tag(route->tag))
			fail_msg("%s: not a name for a function, or no such tag", route->id);
		for (const struct route *other = api_routes(); other < route; other++)
			assert_string_not_equal(route->id, other->id);
	}
}

static size_t count_routes(void)
{
	size_t n = 0;

	while (api_routes()[n].method)
		n++;
	return n;
}

static void test_nothing_else_is_described(void **state)
{
	const char *pattern, *method;
	json_t *path, *operation;
	size_t n = 0;

	(void)state;
	json_object_foreach (at(document, "paths"), pattern, path) {
		json_object_foreach (path, method, operation) {
			if (!find_route(method, pattern))
				fail_msg("%s %s has no route", method, pattern);
			n++;
		}
	}
	for (const struct route *route = api_routes(); route->method; route++)
		n += is_page(route);
	assert_int_equal(n, count_routes()); /* so no route stands twice in the table */
}

/* Every {capture} is a required path parameter, and every query name is there. */
static void test_parameters(void **state)
{
	(void)state;
	for (const struct route *route = api_routes(); route->method; route++) {
		char method[16] = "";
		bool any = route->query && strcmp(route->query, ANY_QUERY) == 0;
		const char *query = any ? NULL : route->query;
		size_t captures = 0, in_path = 0, names = query ? 1 : 0, in_query = 0, k;
		json_t *parameter;

		if (is_page(route))
			continue;
		for (size_t c = 0; route->method[c]; c++)
			method[c] = (char)tolower((unsigned char)route->method[c]);
		for (const char *p = route->pattern; *p; p++)
			captures += *p == '{';
		for (const char *p = query; p && *p; p++)
			names += *p == ' ';
		json_array_foreach (
			at(at(at(at(document, "paths"), route->pattern), method), "parameters"), k,
			parameter) {
			const char *place = json_string_value(at(parameter, "in"));

			in_path += strcmp(place, "path") == 0;
			in_query += strcmp(place, "query") == 0;
			assert_int_equal(json_is_true(at(parameter, "required")),
				strcmp(place, "path") == 0);
			if (!json_object_get(parameter, "description"))
				fail_msg("%s %s: openapi/parameters.c says nothing about '%s'",
					route->method, route->pattern,
					json_string_value(at(parameter, "name")));
		}
		assert_int_equal(captures, in_path);
		assert_int_equal(names, in_query);
	}
}

static size_t check_references(const json_t *value)
{
	static const char prefix[] = "#/components/schemas/";
	const char *name;
	json_t *member;
	size_t i, n = 0;

	json_array_foreach ((json_t *)(uintptr_t)value, i, member)
		n += check_references(member);
	json_object_foreach ((json_t *)(uintptr_t)value, name, member) {
		if (strcmp(name, "$ref") == 0) {
			const char *ref = json_string_value(member);

			assert_int_equal(strncmp(ref, prefix, strlen(prefix)), 0);
			if (!json_object_get(at(at(document, "components"), "schemas"),
				    ref + strlen(prefix)))
				fail_msg("%s leads nowhere", ref);
			n++;
		}
		n += check_references(member);
	}
	return n;
}

static void test_references_lead_somewhere(void **state)
{
	const char *name;
	json_t *schema;

	(void)state;
	assert_true(check_references(document) > count_routes());
	json_object_foreach (at(at(document, "components"), "schemas"), name, schema)
		assert_true(json_is_object(schema));
}

static bool is_object(const json_t *schema)
{
	const json_t *type = json_object_get(schema, "type");

	return json_is_string(json_is_array(type) ? json_array_get(type, 0) : type) &&
	       strcmp(json_string_value(json_is_array(type) ? json_array_get(type, 0) : type),
		       "object") == 0;
}

/* An object of which nothing is said is no promise: each says its members, or that any may be there. */
static void check_complete(const json_t *value, const char *name)
{
	const char *inner;
	json_t *member;
	size_t i;

	if (is_object(value) && !json_object_get(value, "properties") &&
		!json_object_get(value, "additionalProperties") && !json_object_get(value, "$ref"))
		fail_msg("the schema '%s' does not say which members the object has", name);
	json_array_foreach ((json_t *)(uintptr_t)value, i, member)
		check_complete(member, name);
	json_object_foreach ((json_t *)(uintptr_t)value, inner, member)
		check_complete(member, inner);
}

static void test_schemas_are_complete(void **state)
{
	(void)state;
	check_complete(at(at(document, "components"), "schemas"), "schemas");
	check_complete(at(document, "paths"), "paths");
}

static void test_schemas_are_the_field_tables(void **state)
{
	static const struct {
		const char *name;
		const struct schema *schema;
	} rows[] = {{"monitor", &monitor_schema}, {"region", &region_schema},
		{"probe", &probe_schema}, {"key", &api_key_schema}, {"result", &result_schema}};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		json_t *properties = at(
			at(at(at(document, "components"), "schemas"), rows[i].name), "properties");

		for (size_t k = 0; k < rows[i].schema->n_fields; k++)
			if (!(rows[i].schema->fields[k].flags & FIELD_WIRE))
				(void)at(properties, rows[i].schema->fields[k].name);
		assert_null(json_object_get(properties, "hash"));
		assert_null(json_object_get(properties, "token_hash"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_every_route_is_described),
		cmocka_unit_test(test_operations_have_names),
		cmocka_unit_test(test_nothing_else_is_described),
		cmocka_unit_test(test_parameters),
		cmocka_unit_test(test_references_lead_somewhere),
		cmocka_unit_test(test_schemas_are_complete),
		cmocka_unit_test(test_schemas_are_the_field_tables),
	};

	return cmocka_run_group_tests(tests, set_up, tear_down);
}
