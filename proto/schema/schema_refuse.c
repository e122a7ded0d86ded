// SPDX-License-Identifier: MIT
/*
 * Writes the messages about invalid values: what was found, where, and what is accepted. The value
 * of a secret is never shown.
 */
#include "proto/base/login.h"
#include "proto/base/i18n.h"
#include "proto/base/nearest.h"
#include "proto/base/mem.h"
#include "proto/schema/schema_internal.h"
#include "proto/base/utf8.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SHOWN_MAX 48 /* bytes of a value in a message */

void schema_join_path(char out[PATH_SIZE], const char *path, const char *name)
{
	size_t n = strnlen(path, PATH_SIZE - 1), more;

	memcpy(out, path, n);
	if (n > 0 && n < PATH_SIZE - 1)
		out[n++] = '.';
	more = strnlen(name, PATH_SIZE - 1 - n);
	memcpy(out + n, name, more);
	out[n + more] = '\0';
	if (n + more == PATH_SIZE - 1) /* it may be cut */
		utf8_trim(out);
}

void schema_index_path(char out[PATH_SIZE], const char *path, size_t i)
{
	snprintf(out, PATH_SIZE, "%s[%zu]", path, i);
}

static const char *kind_of(const json_t *in)
{
	switch (json_typeof(in)) {
	case JSON_OBJECT:
		return tr("an object");
	case JSON_ARRAY:
		return tr("a list");
	case JSON_STRING:
		return tr("a string");
	case JSON_INTEGER:
	case JSON_REAL:
		return tr("a number");
	case JSON_TRUE:
	case JSON_FALSE:
		return tr("a boolean");
	default:
		return "null";
	}
}

/* Writes TEXT as it may be shown: cut, and without logins and control characters. */
static void show_text(const char *text, const char *quote, char out[FOUND_SIZE])
{
	char *shown = login_hide(text);
	bool cut = strlen(shown) > SHOWN_MAX;

	snprintf(out, FOUND_SIZE, "%s%.*s", quote, SHOWN_MAX, shown);
	utf8_replace_controls(utf8_trim(out), '?');
	snprintf(out + strlen(out), FOUND_SIZE - strlen(out), "%s%s", cut ? "…" : "", quote);
	free(shown);
}

static void show_json(const json_t *in, char out[FOUND_SIZE])
{
	char text[SHOWN_MAX + 1];
	size_t n = json_dumpb(in, text, SHOWN_MAX, JSON_ENCODE_ANY | JSON_REAL_PRECISION(12));

	if (n == 0 || n > SHOWN_MAX) {
		snprintf(out, FOUND_SIZE, "%s", kind_of(in));
		return;
	}
	text[n] = '\0';
	show_text(text, "", out);
}

const char *schema_show_bare(const json_t *in, char out[FOUND_SIZE])
{
	if (json_is_string(in))
		show_text(json_string_value(in), "", out);
	else
		show_json(in, out);
	return out;
}

/* Whether IN may be a secret: F is one, or F is an object with a secret and IN is not an object. */
static bool may_be_secret(const struct field *f, const json_t *in)
{
	bool found = field_is_secret(f);

	for (size_t i = 0; f->sub != NULL && !json_is_object(in) && i < f->sub->n_fields; i++)
		found = found || field_is_secret(&f->sub->fields[i]);
	return found;
}

const char *schema_show(const struct schema_place *at, char out[FOUND_SIZE])
{
	if (may_be_secret(at->f, at->in))
		tr_format(out, FOUND_SIZE, "the value");
	else if (json_is_string(at->in))
		show_text(json_string_value(at->in), "'", out);
	else
		show_json(at->in, out);
	return out;
}

/* Writes, for example: "'5' needs a unit, for example 5s; accepted: a duration from 1s to 1d". */
void schema_refuse(const struct decoder *d, const struct schema_place *at, const char *why, ...)
{
	char found[FOUND_SIZE], accepts[ACCEPTS_SIZE], text[160];
	va_list args;

	va_start(args, why);
	tr_vformat(text, sizeof(text), why, args);
	va_end(args);
	field_accepts(at->f, accepts);
	problems_add(d->problems, at->path, "%s %s; accepted: %s", schema_show(at, found), text,
		accepts);
}

/* Explains why a value that looks right has the wrong type. */
static const char *type_hint(const struct schema_place *at)
{
	enum field_type type = at->f->type;
	const char *text = json_string_value(at->in);

	if ((type == FIELD_STRING || type == FIELD_CREDENTIAL) && json_is_number(at->in))
		return tr(" (for a string, put it in quotes)");
	if (text != NULL && strstr(text, "\xc2\xa0") != NULL)
		return tr(" (it contains a no-break space, U+00A0)");
	json_t *bare = text != NULL ? json_loads(text, JSON_DECODE_ANY, NULL) : NULL;
	bool is_quoted = (type == FIELD_INT || type == FIELD_NUMBER) && json_is_number(bare);

	json_decref(bare);
	return is_quoted ? tr(" (for a number, remove the quotes)") : "";
}

void schema_refuse_type(const struct decoder *d, const struct schema_place *at)
{
	char found[FOUND_SIZE], shown[FOUND_SIZE + 4] = "", accepts[ACCEPTS_SIZE];

	schema_show(at, found);
	if (strcmp(found, kind_of(at->in)) != 0)
		tr_format(shown, sizeof(shown), "%s is ", found);
	field_accepts(at->f, accepts);
	problems_add(d->problems, at->path, "%s%s%s; accepted: %s", shown, kind_of(at->in),
		type_hint(at), accepts);
}

/* Writes, for example: "not an option of type http, only of: tcp". */
void schema_refuse_variant(
	const struct decoder *d, const struct schema_place *at, const struct scope *scope)
{
	const char *const *names = scope->selector->names;
	char only[96] = "";
	size_t n = 0;

	for (int v = 0; names[v] != NULL && n < sizeof(only); v++)
		if ((at->f->variants >> v & 1) != 0)
			n += (size_t)snprintf(
				only + n, sizeof(only) - n, "%s%s", n == 0 ? "" : ", ", names[v]);
	size_t before = d->problems->n;
	problems_add(d->problems, at->path, "not an option of %s %s, only of: %s",
		scope->selector->name, names[scope->value], only);
	problems_set_kind(d->problems, before, PROBLEM_UNKNOWN_OPTION);
}

/* Appends the names of the fields of SCHEMA that may be given. Returns the new number of NAMES. */
static size_t add_known(const struct decoder *d, const struct schema *schema,
	const struct scope *scope, const char **names, size_t n)
{
	for (size_t i = 0; i < schema->n_fields; i++)
		if (field_exists(&schema->fields[i], scope) && field_is_read(d, &schema->fields[i]))
			names[n++] = schema->fields[i].name;
	return n;
}

void schema_refuse_unknown(const struct decoder *d, const struct schema *schema,
	const struct schema *form, const struct scope *scope, const json_t *in, const char *path)
{
	const char **known =
		mem_array(schema->n_fields + (form ? form->n_fields : 0), sizeof(*known));
	size_t n = add_known(d, schema, scope, known, 0);
	char all[ACCEPTS_SIZE];
	const char *name;
	json_t *value;

	if (form != NULL)
		n = add_known(d, form, scope, known, n);
	json_object_foreach ((json_t *)(uintptr_t)in, name, value) {
		const struct field *f = field_find(schema, name);
		const struct schema *other = f == NULL ? form_with(schema, name) : NULL;
		char at[PATH_SIZE];
		const char *near;

		if (f == NULL && form != NULL)
			f = field_find(form, name);
		if (f != NULL && (field_is_read(d, f) || (f->flags & FIELD_WIRE) == 0))
			continue;
		if (other != NULL && json_is_null(value))
			continue;
		near = nearest_name(name, known, n);
		size_t before = d->problems->n;
		schema_join_path(at, path, name);
		if (other != NULL && form != NULL)
			problems_add(d->problems, at, "not an option of %s, only of: %s",
				form->name, other->name);
		else if (near != NULL)
			problems_add(d->problems, at, "unknown option; did you mean '%s'?", near);
		else {
			join_names(known, n, all, sizeof(all));
			problems_add(d->problems, at, "unknown option; accepted: %s", all);
		}
		problems_set_kind(d->problems, before, PROBLEM_UNKNOWN_OPTION);
	}
	free(known);
}
