// SPDX-License-Identifier: MIT
/*
 * The objects of files other than monitors. They are only collected here, each with its position
 * for error messages: the coordinator has their schemas, and validates them.
 */
#include "proto/monitor/files_internal.h"

#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

const struct files_list files_lists[] = {
	{"organizations", false},
	{"regions", false},
	{"senders", true},
	{"channels", true},
	{"people", true},
	{"groups", true},
	{"routes", true},
	{"rotas", true},
	{"maintenances", true},
	{"exclusions", true},
	{"objectives", true},
	{"status_pages", true},
	{NULL, false},
};

const struct files_list *files_find_list(const char *name)
{
	const struct files_list *list = files_lists;

	while (list->name && strcmp(list->name, name) != 0)
		list++;
	return list->name ? list : NULL;
}

static void append(json_t *lists, const char *name, json_t *take)
{
	if (!json_object_get(lists, name))
		json_object_set_new(lists, name, json_array());
	json_array_append_new(json_object_get(lists, name), take);
}

void files_collect_objects(struct files *f, size_t file, const json_t *root)
{
	json_t *organization = json_object_get(root, "organization"), *written;
	size_t i;

	for (const struct files_list *list = files_lists; list->name; list++)
		json_array_foreach (json_object_get(root, list->name), i, written) {
			json_t *object = json_copy(written);

			if (list->inherits && json_is_string(organization) &&
				json_is_object(object) && !json_object_get(object, "organization"))
				json_object_set(object, "organization", organization);
			append(f->objects, list->name, object);
			append(f->positions, list->name,
				json_pack("[I, I]", (json_int_t)file, (json_int_t)i));
		}
}

json_t *files_objects(const struct files *f)
{
	return f->objects;
}

bool files_complain_object(struct files *f, const char *path, const char *message)
{
	size_t name_bytes = strcspn(path, "[");
	const json_t *position;
	char *rest, *at;

	if (!path[name_bytes])
		return false;
	position = json_array_get(json_object_getn(f->positions, path, name_bytes),
		strtoul(path + name_bytes + 1, &rest, 10));
	if (!position)
		return false;
	at = mem_printf("%.*s[%d%s", (int)name_bytes, path,
		(int)json_integer_value(json_array_get(position, 1)), rest);
	files_complain_at(f, (size_t)json_integer_value(json_array_get(position, 0)), at, message);
	free(at);
	return true;
}
