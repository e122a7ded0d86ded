// SPDX-License-Identifier: MIT
/* Writes YAML that yaml.h reads as the same value. */
#include "proto/schema/yaml_internal.h"

#include "proto/base/dump.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

static void emit(yaml_emitter_t *emitter, yaml_event_t *event, int made)
{
	ensure(made == 1 && yaml_emitter_emit(emitter, event) == 1);
}

/* Readers of YAML 1.1, such as Ansible, take "no" for a boolean and "18:00" for a number. */
static bool is_typed_in_1_1(const char *text)
{
	static const char *const booleans[] = {"yes", "no", "on", "off"};
	const char *colon = strrchr(text, ':');

	for (size_t i = 0; i < sizeof(booleans) / sizeof(*booleans); i++)
		if (strcasecmp(text, booleans[i]) == 0)
			return true;
	return colon && *text >= '1' && *text <= '9' && !text[strspn(text, "0123456789:")];
}

/* Whether TEXT without quotes would be read as something other than this string. */
static bool needs_quotes(const char *text)
{
	const char *why;
	json_t *read = yaml_plain(text, &why);
	bool same = json_is_string(read) && strcmp(json_string_value(read), text) == 0;

	json_decref(read);
	return !same || is_typed_in_1_1(text);
}

static yaml_scalar_style_t style_of(const char *text)
{
	if (strchr(text, '\n'))
		return YAML_LITERAL_SCALAR_STYLE;
	return needs_quotes(text) ? YAML_SINGLE_QUOTED_SCALAR_STYLE : YAML_ANY_SCALAR_STYLE;
}

static void write_scalar(yaml_emitter_t *emitter, const json_t *value)
{
	const char *text = json_string_value(value);
	char *number = text ? NULL : dump_json(value, JSON_ENCODE_ANY);
	yaml_scalar_style_t style = text ? style_of(text) : YAML_PLAIN_SCALAR_STYLE;
	yaml_event_t event;

	text = text ? text : number;
	emit(emitter, &event,
		yaml_scalar_event_initialize(&event, NULL, NULL, (const yaml_char_t *)text,
			(int)strlen(text), 1, 1, style));
	free(number);
}

static void write_value(yaml_emitter_t *emitter, const json_t *value);

static void write_object(yaml_emitter_t *emitter, const json_t *object)
{
	yaml_event_t event;
	const char *name;
	json_t *member;

	emit(emitter, &event,
		yaml_mapping_start_event_initialize(
			&event, NULL, NULL, 1, YAML_BLOCK_MAPPING_STYLE));
	json_object_foreach ((json_t *)(uintptr_t)object, name, member) {
		json_t *key = json_string(name);
		write_scalar(emitter, key);
		json_decref(key);
		write_value(emitter, member);
	}
	emit(emitter, &event, yaml_mapping_end_event_initialize(&event));
}

/* Lists of scalars are written on one line. */
static void write_list(yaml_emitter_t *emitter, const json_t *list)
{
	yaml_sequence_style_t style = YAML_FLOW_SEQUENCE_STYLE;
	yaml_event_t event;
	json_t *item;
	size_t i;

	json_array_foreach (list, i, item)
		if (json_is_object(item) || json_is_array(item))
			style = YAML_BLOCK_SEQUENCE_STYLE;
	emit(emitter, &event, yaml_sequence_start_event_initialize(&event, NULL, NULL, 1, style));
	json_array_foreach (list, i, item)
		write_value(emitter, item);
	emit(emitter, &event, yaml_sequence_end_event_initialize(&event));
}

static void write_value(yaml_emitter_t *emitter, const json_t *value)
{
	if (json_is_object(value))
		write_object(emitter, value);
	else if (json_is_array(value))
		write_list(emitter, value);
	else
		write_scalar(emitter, value);
}

void yaml_write(const json_t *value, FILE *out)
{
	yaml_emitter_t emitter;
	yaml_event_t event;

	ensure(yaml_emitter_initialize(&emitter) == 1);
	yaml_emitter_set_output_file(&emitter, out);
	yaml_emitter_set_unicode(&emitter, 1);
	yaml_emitter_set_width(&emitter, -1);
	emit(&emitter, &event, yaml_stream_start_event_initialize(&event, YAML_UTF8_ENCODING));
	emit(&emitter, &event, yaml_document_start_event_initialize(&event, NULL, NULL, NULL, 1));
	write_value(&emitter, value);
	emit(&emitter, &event, yaml_document_end_event_initialize(&event, 1));
	emit(&emitter, &event, yaml_stream_end_event_initialize(&event));
	yaml_emitter_delete(&emitter);
}
