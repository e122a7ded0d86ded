// SPDX-License-Identifier: MIT
/* Generates docs/quorate.schema.json, the JSON Schema of the files that `quorate apply` reads, from the tables of fields. */
#ifndef TESTS_UNIT_FILE_SCHEMA_H
#define TESTS_UNIT_FILE_SCHEMA_H

#include "coordinator/notify/notify.h"
#include "coordinator/registry/object.h"
#include "coordinator/registry/receivers/receivers.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/monitor/files.h"
#include "proto/schema/schema_internal.h"

static void allow_type(json_t *schema, const char *name)
{
	json_t *type = json_object_get(schema, "type");

	if (json_is_string(type))
		json_object_set_new(schema, "type", json_pack("[O, s]", type, name));
	else if (type)
		json_array_append_new(type, json_string(name));
}

/* `http_version: 2` needs no quotes. */
static void allow_numbers(json_t *schema)
{
	json_t *names = json_object_get(schema, "enum");
	size_t n = json_array_size(names);

	for (size_t i = 0; i < n; i++) {
		json_t *number = json_loads(
			json_string_value(json_array_get(names, i)), JSON_DECODE_ANY, NULL);

		if (json_is_number(number))
			json_array_append(names, number);
		json_decref(number);
	}
	if (json_array_size(names) > n)
		allow_type(schema, "number");
}

/*
 * The tables describe what the API returns. People may also write null for an absent member, one text for a list of texts, and more
 * units in durations.
 */
static json_t *as_written(json_t *schema)
{
	json_t *items = json_object_get(schema, "items"), *member;
	const char *name;

	if (text_same(member_text(items, "type"), "string") && json_object_size(items) == 1)
		allow_type(schema, "string");
	if (strstr(member_text_or_empty(schema, "pattern"), "(ms|s|m|h|d)"))
		json_object_set_new(schema, "pattern",
			json_string(
				"^([0-9]+(\\.[0-9]+)? ?(ms(ec)?|s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?) ?)+$"));
	allow_numbers(schema);
	json_object_del(schema, "x-only"); /* these two are for the dashboard's forms */
	json_object_del(schema, "x-selector");
	if (items)
		as_written(items);
	json_object_foreach (json_object_get(schema, "properties"), name, member) {
		as_written(member);
		allow_type(member, "null");
		if (json_object_get(member, "enum"))
			json_array_append_new(json_object_get(member, "enum"), json_null());
		if (json_object_get(member, "oneOf"))
			json_array_append_new(json_object_get(member, "oneOf"),
				json_pack("{s:s}", "type", "null"));
	}
	return schema;
}

static json_t *described(const char *type, const char *description)
{
	return json_pack("{s:[s, s], s:s}", "type", type, "null", "description", description);
}

static void add_property(json_t *schema, const char *name, json_t *take)
{
	json_object_set_new(json_object_get(schema, "properties"), name, take);
}

/* Nothing is required, since `defaults` and a monitor complete each other. */
static json_t *monitor_options_schema(void)
{
	json_t *schema = as_written(schema_describe(&monitor_schema));

	json_object_del(schema, "required");
	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++)
		add_property(schema, check_kind_names[kind],
			described("string", "The target of a check of this type."));
	return schema;
}

/* Any member of a channel, or any item of one, may be a secret. */
static json_t *channel_schema(void)
{
	json_t *schema = as_written(schema_describe(&channel_conf_schema)), *member;
	const char *name;

	json_object_foreach (json_object_get(schema, "properties"), name, member)
		json_object_set_new(json_object_get(schema, "properties"), name,
			json_pack("{s:s*, s:[O, {s:s}]}", "description",
				member_text(member, "description"), "anyOf", member, "$ref",
				"#/$defs/secrets"));
	return schema;
}

static json_t *item_schema(const char *list)
{
	const struct field *field = field_find(&receivers_schema, list);
	json_t *schema = NULL;

	for (const struct object_type *const *type = object_types; *type; type++)
		if (text_same((*type)->list, list))
			schema = as_written(schema_describe((*type)->schema));
	if (strcmp(list, organization_type.list) == 0)
		add_property(schema, "registered",
			json_pack("{s:b, s:s}", "const", false, "description",
				"Only declares the name of an organization without settings."));
	if (schema)
		return schema;
	assert_non_null(field); /* otherwise files_lists[] has a list that the coordinator lacks */
	schema = field->sub ? as_written(schema_describe(field->sub)) : channel_schema();
	if (strcmp(list, "routes") == 0)
		json_object_set_new(schema, "anyOf",
			json_pack("[{s:[s]}, {s:[s], s:{s:{s:b}}}]", "required", "to", "required",
				"silent", "properties", "silent", "const", true));
	add_property(schema, "organization",
		described("string", "Its organization; the default is that of the file."));
	return schema;
}

static json_t *list_schema(json_t *take_item)
{
	return json_pack("{s:[s, s], s:o}", "type", "array", "null", "items", take_item);
}

static json_t *file_schema(void)
{
	json_t *secret = json_pack("{s:s, s:{s:{s:s}}, s:[s], s:b}", "type", "object", "properties",
		"secret", "type", "string", "required", "secret", "additionalProperties", false);
	json_t *schema = json_pack("{s:s, s:s, s:s, s:{}, s:{s:b}, s:b, s:{s:o, s:{s:[O, o]}}}",
		"$schema", "http://json-schema.org/draft-07/schema#", "title",
		"A file for quorate apply", "type", "object", "properties", "patternProperties",
		"^x-", true, "additionalProperties", false, "$defs", "monitor",
		monitor_options_schema(), "secrets", "anyOf", secret, list_schema(secret));

	add_property(schema, "organization",
		described("string", "The organization of the objects that name none."));
	add_property(schema, "defaults",
		json_pack(
			"{s:[{s:s}, {s:s}]}", "anyOf", "$ref", "#/$defs/monitor", "type", "null"));
	add_property(schema, "monitors",
		list_schema(json_pack("{s:[{s:s}], s:[s]}", "allOf", "$ref", "#/$defs/monitor",
			"required", "name")));
	for (const struct files_list *list = files_lists; list->name; list++)
		add_property(schema, list->name, list_schema(item_schema(list->name)));
	for (const struct object_type *const *type = object_types; *type; type++)
		if ((*type)->list && !files_find_list((*type)->list))
			fail_msg("files_lists[] lacks '%s'", (*type)->list);
	return schema;
}

#endif
