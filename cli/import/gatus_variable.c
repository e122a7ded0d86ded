// SPDX-License-Identifier: MIT
/*
 * Environment variables in the configuration of Gatus are replaced by their values, as Gatus does
 * it. One that is not set here stays as it is written.
 */
#include "cli/import/gatus_internal.h"

#include "proto/base/mem.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define REPLACED_MAX_BYTES 131072

/* Copies the name of the variable at TEXT ("$NAME" or "${NAME}"). Returns the length of the
 * whole. */
static size_t variable(const char *text, char name[128])
{
	bool braces = text[1] == '{';
	const char *from = text + 1 + braces;
	size_t n = 0;

	while (isalnum((unsigned char)from[n]) || from[n] == '_')
		n++;
	snprintf(name, 128, "%.*s", (int)n, from);
	return n == 0 || (braces && from[n] != '}') ? 0 : n + 1 + (braces ? 2 : 0);
}

/* The caller frees the result. */
static char *expanded(const char *text, json_t *unset)
{
	char *out = mem_strdup(""), name[128];

	while (*text) {
		size_t plain = strcspn(text, "$"),
		       n = text[plain] ? variable(text + plain, name) : 0;
		const char *value = n > 0 ? getenv(name) : NULL;
		if (n > 0 && !value)
			json_object_set_new(unset, name, json_null());
		if (text[plain] == '$' && text[plain + 1] == '$') /* an escaped one */
			n = 2, value = "$";
		if (!value) /* not set, or no variable */
			n = text[plain] ? (n > 0 ? n : 1) : 0;
		mem_append(&out, "%.*s%.*s", (int)plain, text, value ? (int)strlen(value) : (int)n,
			value ? value : text + plain);
		text += plain + n;
	}
	return out;
}

json_t *gatus_expand(const json_t *value, json_t *unset)
{
	json_t *out, *inner;
	const char *name;
	size_t i;

	if (json_is_object(value)) {
		out = json_object();
		json_object_foreach ((json_t *)(uintptr_t)value, name, inner)
			json_object_set_new(out, name, gatus_expand(inner, unset));
		return out;
	}
	if (json_is_array(value)) {
		out = json_array();
		json_array_foreach (value, i, inner)
			json_array_append_new(out, gatus_expand(inner, unset));
		return out;
	}
	if (!json_is_string(value) || !strchr(json_string_value(value), '$'))
		return json_incref((json_t *)(uintptr_t)value);
	char *text = expanded(json_string_value(value), unset);
	out = json_string(text);
	free(text);
	return out ? out : json_string("");
}

void gatus_report_unset(struct import *im, json_t *unset)
{
	char *list = import_brief_list(unset);
	const char *name;
	json_t *unused;

	if (*list)
		import_remark(im,
			"These variables are not set: %s. Endpoints that use them are lost or wrong. "
			"Set them as Gatus has them, and repeat the import.",
			list);
	json_object_foreach (unset, name, unused) {
		import_begin(im, unset, name);
		import_report_field(im, IMPORT_IMPOSSIBLE, "$...", NULL,
			"environment variables that are not set here stay as they are written; run "
			"the import where Gatus has them");
		import_end_other(im);
	}
	free(list);
}

char *gatus_replaced(const char *text, const char *place, const char *value)
{
	char *out = mem_strdup("");

	/* A text beyond the limit is rejected later anyway, so it need not grow further. */
	for (const char *at; (at = strstr(text, place)) && strlen(out) < REPLACED_MAX_BYTES;
		text = at + strlen(place))
		mem_append(&out, "%.*s%s", (int)(at - text), text, value);
	mem_append(&out, "%s", text);
	return out;
}
