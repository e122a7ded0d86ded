// SPDX-License-Identifier: MIT
#include "coordinator/notify/secret_keys.h"

#include "coordinator/notify/channel.h"
#include "proto/base/secret.h"
#include "quorate/limits.h"

#include <stdio.h>
#include <string.h>

static bool is_file_of(const struct field *file, const struct field *value)
{
	size_t n = strlen(value->name);
	return strncmp(file->name, value->name, n) == 0 && strcmp(file->name + n, "_file") == 0;
}

static bool is_set(const struct field *field, const void *options)
{
	return *(char *const *)(const void *)((const char *)options + field->offset) != NULL;
}

void secret_keys_check(
	const struct schema *type, const void *options, const char *path, struct problems *problems)
{
	for (size_t i = 1; i < type->n_fields; i++) {
		const struct field *value = &type->fields[i - 1], *file = &type->fields[i];
		if (!is_file_of(file, value))
			continue;
		int given = is_set(value, options) + is_set(file, options);
		if (given == 2)
			problems_add_at(problems, path, file->name,
				"%s is given too; accepted: one of the two", value->name);
		else if (given == 0 && (value->flags & CHANNEL_SECRET_REQUIRED))
			problems_add_at(problems, path, value->name,
				"missing; accepted: %s, or in coordinator.yml %s", value->name,
				file->name);
	}
}

static bool is_named_by_credential(const struct schema *type)
{
	for (size_t i = 0; i < type->n_fields; i++)
		if (strcmp(type->fields[i].name, type->name) == 0)
			return type->fields[i].flags & FIELD_SECRET;
	return false;
}

static void read_file(json_t *channel, const char *key, const char *path, struct problems *problems)
{
	char file_key[64], text[SECRET_VALUE_MAX_BYTES], why[CHANNEL_WHY_SIZE];
	snprintf(file_key, sizeof(file_key), "%s_file", key);
	const json_t *file = json_object_get(channel, file_key);
	if (!file)
		return;
	if (json_object_get(channel, key))
		problems_add_at(
			problems, path, file_key, "%s is given too; accepted: one of the two", key);
	else if (!json_is_string(file))
		problems_add_at(problems, path, file_key, "accepted: the name of a file");
	else if (secret_load(json_string_value(file), text, sizeof(text), why, sizeof(why)) == -1)
		problems_add_at(problems, path, file_key, "%s", why);
	else if (json_object_set_new(channel, key, json_string(text)) == -1)
		problems_add_at(problems, path, file_key, "the file's content is not UTF-8");
	json_object_del(channel, file_key);
	explicit_bzero(text, sizeof(text));
}

void secret_keys_read_files(json_t *root, struct problems *problems)
{
	json_t *channel;
	size_t i;
	json_array_foreach (json_object_get(root, "channels"), i, channel) {
		char path[32];
		snprintf(path, sizeof(path), "channels[%zu]", i);
		for (size_t k = 0; channel_types[k]; k++)
			if (is_named_by_credential(channel_types[k]->options))
				read_file(channel, channel_types[k]->options->name, path, problems);
	}
}
