// SPDX-License-Identifier: MIT
/* Members of JSON objects. Unlike in value_text(), a name is no path and numbers are not
 * converted. */
#ifndef QUORATE_BASE_MEMBER_H
#define QUORATE_BASE_MEMBER_H

#include <jansson.h>
#include <string.h>

/* The member NAME of OBJECT, borrowed. NULL if it is absent or no string, or if OBJECT is no
 * object. */
static inline const char *member_text(const json_t *object, const char *name)
{
	return json_string_value(json_object_get(object, name));
}

/* The same, with "" in place of NULL. */
static inline const char *member_text_or_empty(const json_t *object, const char *name)
{
	const char *text = member_text(object, name);

	return text ? text : "";
}

/* The member NAME of OBJECT, borrowed. If it is absent, MAKE (json_object or json_array) creates
 * it. */
static inline json_t *member_or_add(json_t *object, const char *name, json_t *(*make)(void))
{
	if (!json_object_get(object, name))
		json_object_set_new(object, name, make());
	return json_object_get(object, name);
}

/* The first item of LIST whose member NAME is TEXT, borrowed, or NULL. */
static inline json_t *item_with(const json_t *list, const char *name, const char *text)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		if (strcmp(member_text_or_empty(json_array_get(list, i), name), text) == 0)
			return json_array_get(list, i);
	return NULL;
}

static inline bool list_has(const json_t *list, const json_t *item)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		if (json_equal(json_array_get(list, i), item))
			return true;
	return false;
}

/* Whether LIST has the string TEXT. False if TEXT is NULL. */
static inline bool list_has_text(const json_t *list, const char *text)
{
	for (size_t i = 0; text && i < json_array_size(list); i++) {
		const char *item = json_string_value(json_array_get(list, i));

		if (item && strcmp(item, text) == 0)
			return true;
	}
	return false;
}

/* 0 if the member is no integer. */
static inline json_int_t member_int(const json_t *object, const char *name)
{
	return json_integer_value(json_object_get(object, name));
}

static inline bool member_is_true(const json_t *object, const char *name)
{
	return json_is_true(json_object_get(object, name));
}

/* The index of NAME in NAMES, which is NULL-terminated. OTHERWISE if NAME is NULL or not among
 * them. */
static inline int name_index(const char *const *names, const char *name, int otherwise)
{
	for (int i = 0; name && names[i]; i++)
		if (strcmp(names[i], name) == 0)
			return i;
	return otherwise;
}

/* The same for the member NAME of OBJECT. */
static inline int member_enum(
	const json_t *object, const char *name, const char *const *names, int otherwise)
{
	return name_index(names, member_text(object, name), otherwise);
}

#endif
