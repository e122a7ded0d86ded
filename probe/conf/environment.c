// SPDX-License-Identifier: MIT
#include "probe/conf/environment.h"

#include "proto/base/mem.h"
#include "proto/base/nearest.h"
#include "proto/schema/yaml.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define PREFIX        "QUORATE_PROBE_"
#define VARIABLES_MAX 64
#define NAME_SIZE     80

struct variable {
	char name[NAME_SIZE], path[NAME_SIZE];
	const struct field *parent, *field; /* parent: NULL for a key at the top */
	bool is_set;
};

struct variables {
	struct variable item[VARIABLES_MAX];
	size_t n;
};

static void list_variables(
	struct variables *all, const struct schema *schema, const struct field *parent)
{
	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *field = &schema->fields[i];
		if (field->type == FIELD_OBJECT && !parent) {
			list_variables(all, field->sub, field);
			continue;
		}
		ensure(all->n < VARIABLES_MAX);
		struct variable *v = &all->item[all->n++];
		*v = (struct variable){.name = PREFIX, .parent = parent, .field = field};
		snprintf(v->path, NAME_SIZE - strlen(PREFIX), "%s%s%s", parent ? parent->name : "",
			parent ? "." : "", field->name);
		for (size_t k = 0; v->path[k]; k++)
			v->name[strlen(PREFIX) + k] =
				v->path[k] == '.' ? '_' : (char)toupper((unsigned char)v->path[k]);
	}
}

/* Returns whether ENTRY, "NAME=VALUE", is known. The value is not printed, since it may be a
 * misplaced secret. */
static bool check_name(const struct variables *all, const char *entry, FILE *out)
{
	char *name = mem_strndup(entry, strcspn(entry, "=")), hint[HINT_SIZE];
	const char *names[VARIABLES_MAX];
	bool known = false;
	for (size_t i = 0; i < all->n; i++) {
		names[i] = all->item[i].name;
		known |= strcmp(name, names[i]) == 0;
	}
	if (!known)
		fprintf(out, "%s: unknown variable%s\n", name,
			nearest_hint(nearest_name(name, names, all->n), hint));
	free(name);
	return known;
}

/* ---- values; the functions return a new reference, or NULL after printing the error */

static json_t *text_value(const struct variable *v, const char *text, size_t n, FILE *out)
{
	json_t *value = json_stringn(text, n);
	if (!value)
		fprintf(out, "%s: not valid UTF-8\n", v->name);
	return value;
}

static json_t *yaml_value(const struct variable *v, const char *text, FILE *out)
{
	struct yaml_error error;
	struct yaml_doc *doc;
	if (yaml_load_text(v->name, text, strlen(text), &doc, &error) == -1) {
		yaml_print_error(&error, out);
		return NULL;
	}
	json_t *value = json_deep_copy(yaml_root(doc));
	yaml_doc_free(doc);
	return value;
}

/* Commas and blanks separate the items. NUMBERS: an item of digits is an integer. */
static json_t *list_value(const struct variable *v, const char *text, bool numbers, FILE *out)
{
	static const char separators[] = ", \t\n";
	json_t *list = json_array();
	while (*(text += strspn(text, separators))) {
		size_t n = strcspn(text, separators);
		json_t *item = numbers && strspn(text, "0123456789") == n
				       ? json_integer(strtoll(text, NULL, 10))
				       : text_value(v, text, n, out);
		if (json_array_append_new(list, item) == -1) {
			json_decref(list);
			return NULL;
		}
		text += n;
	}
	return list;
}

static json_t *value_of(const struct variable *v, const char *text, FILE *out)
{
	size_t n = strlen(text);
	switch (v->field->type) {
	case FIELD_STRING:
	case FIELD_ENUM:
	case FIELD_DURATION:
		return text_value(v, text, n, out);
	case FIELD_STRINGS:
	case FIELD_CUSTOM: /* ports */
		if (text[0] == '[' && text[n - 1] == ']')
			return yaml_value(v, text, out);
		return list_value(v, text, v->field->type == FIELD_CUSTOM, out);
	default:
		return yaml_value(v, text, out);
	}
}

/* A document of the wrong shape is left as it is, for the decoder to report. */
static void set_value(json_t *root, const struct variable *v, json_t *take)
{
	if (v->parent) {
		const json_t *inner = json_object_get(root, v->parent->name);
		if (!inner || json_is_null(inner))
			json_object_set_new(root, v->parent->name, json_object());
		root = json_object_get(root, v->parent->name);
	}
	json_object_set_new(root, v->field->name, take);
}

static int overlay(json_t *root, struct variables *all, FILE *out)
{
	int result = 0;
	for (char **entry = environ; *entry; entry++)
		if (strncmp(*entry, PREFIX, strlen(PREFIX)) == 0 && !check_name(all, *entry, out))
			result = -1;
	for (size_t i = 0; i < all->n; i++) {
		struct variable *v = &all->item[i];
		const char *text = getenv(v->name);
		if (!text || !text[0])
			continue;
		json_t *value = value_of(v, text, out);
		v->is_set = value != NULL;
		if (value)
			set_value(root, v, value);
		else
			result = -1;
	}
	return result;
}

/* ---- problems */

static bool is_within(const char *path, const char *outer)
{
	size_t n = strlen(outer);
	return strncmp(path, outer, n) == 0 && (!path[n] || path[n] == '.' || path[n] == '[');
}

static const struct variable *source_of(const struct variables *all, const char *path)
{
	for (const struct variable *v = all->item; v < all->item + all->n; v++)
		if (v->is_set && (is_within(path, v->path) || is_within(v->path, path)))
			return v;
	return NULL;
}

static void print_problems(const struct yaml_doc *doc, const struct variables *all,
	const struct problems *problems, FILE *out)
{
	struct problems of_file = {.total = problems->total};
	for (const struct problem *p = problems->item; p < problems->item + problems->n; p++) {
		const struct variable *v = source_of(all, p->path);
		if (v) {
			fprintf(out, "%s: %s: %s\n", v->name, p->path, p->message);
			of_file.total--;
		} else {
			of_file.item[of_file.n++] = *p;
		}
	}
	if (of_file.total > 0)
		yaml_print_problems(doc, &of_file, out);
}

int environment_load(const char *path, bool missing_ok, const struct schema *schema, void *object,
	json_t **given, FILE *out)
{
	bool absent = missing_ok && access(path, F_OK) == -1 && errno == ENOENT;
	struct problems problems = {0};
	struct variables all = {.n = 0};
	struct yaml_error error;
	struct yaml_doc *doc;
	memset(object, 0, schema->size_bytes);
	if ((absent ? yaml_load_text(path, "", 0, &doc, &error)
		    : yaml_load_file(path, &doc, &error)) == -1) {
		yaml_print_error(&error, out);
		return -1;
	}
	list_variables(&all, schema, NULL);
	int result = overlay(yaml_root(doc), &all, out);
	if (schema_decode(schema, SCHEMA_STRICT, yaml_root(doc), object, &problems) == -1) {
		print_problems(doc, &all, &problems, out);
		result = -1;
	}
	if (result == -1)
		schema_clear(schema, object);
	else
		*given = json_incref(yaml_root(doc));
	yaml_doc_free(doc);
	return result;
}
