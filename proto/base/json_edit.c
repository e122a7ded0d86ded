// SPDX-License-Identifier: MIT
#include "proto/base/json_edit.h"

#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>

json_t *json_strings(const struct strings *list)
{
	json_t *out = json_array();

	for (size_t i = 0; i < list->n; i++)
		json_array_append_new(out, json_string(list->item[i]));
	return out;
}

json_t *json_pick(const json_t *from, const char *const *names)
{
	json_t *out = json_object(), *value;

	for (; *names; names++)
		if ((value = json_object_get(from, *names)))
			json_object_set(out, *names, value);
	return out;
}

void json_add_warning(json_t *object, const char *path, json_t *message)
{
	json_array_append_new(member_or_add(object, "warnings", json_array),
		json_pack("{s:s, s:o}", "path", path, "message", message));
}

void json_add_warnings_of(json_t *object, const json_t *from)
{
	json_t *warnings = json_object_get(from, "warnings");

	if (json_array_size(warnings) > 0)
		json_array_extend(member_or_add(object, "warnings", json_array), warnings);
}

char *json_quote(const char *before, const char *text, const char *after)
{
	json_t *value = json_string(text);
	char *quoted = value ? dump_json(value, JSON_ENCODE_ANY) : NULL;
	char *out = mem_printf("%s%s%s", before, quoted ? quoted : "\"\"", after);

	free(quoted);
	json_decref(value);
	return out;
}

char *json_text(json_t *take, size_t flags)
{
	char *text = dump_json(take, JSON_COMPACT | flags);

	ensure(text);
	json_decref(take);
	return text;
}
