// SPDX-License-Identifier: MIT
#include "coordinator/notify/secret_keys.h"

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
