// SPDX-License-Identifier: MIT
/* Private to schema.c and schema_*.c. */
#ifndef QUORATE_BASE_SCHEMA_INTERNAL_H
#define QUORATE_BASE_SCHEMA_INTERNAL_H

#include "proto/schema/schema.h"
#include "proto/schema/schema_field.h"

#define STRING_MAX_BYTES 4096 /* the limit of a text without `max` */
#define ITEMS_MAX        1024 /* the limit of a list or object without `max` */
#define ACCEPTS_SIZE     240

/* The variant of an object, which determines the fields that exist. The nearest selector chooses
 * it. */
struct scope {
	uint32_t mask;                /* bits of the possible variants */
	const struct field *selector; /* NULL: none */
	int value;                    /* of the selector */
};

/* Whether F exists in the variant of SCOPE. */
bool field_exists(const struct field *f, const struct scope *scope);
const struct field *field_find(const struct schema *schema, const char *name);
/* Writes what is accepted, for example "an integer from 1 to 15". */
void field_accepts(const struct field *f, char out[ACCEPTS_SIZE]);
/* Writes "a, b or c", cut at SIZE. */
void join_names(const char *const *names, size_t n, char *out, size_t size);
void field_unset(const struct field *f, void *value);
void field_clear(const struct field *f, void *value);
/* Whether the value must not be shown. */
bool field_is_secret(const struct field *f);
/* Describes a struct credential: {"secret": NAME}. On its way to a voter it also has the
 * "value". */
extern const struct schema credential_schema;
/* Returns the default as JSON, a new reference; NULL: there is none. */
json_t *field_fallback(const struct field *f);
/* Reads a PERCENT text such as "20%", "0.5 %" or "20". Returns -1 for anything else. */
double percent_parse(const char *text);

/* ---- forms: schema_form.c */

#define FORMS_MAX 32 /* so many forms are named in a message */

/* The place in OBJECT that holds its form. SCHEMA describes OBJECT. NULL: it has no forms. */
struct schema_form *form_at(const struct schema *schema, const void *object);
/* The form that IN has, by its members. If there is only one form, it is that one. Otherwise
 * NULL. */
const struct schema *form_of(const struct schema *schema, const json_t *in);
/* Writes the names of all forms: "webhook or mail". */
void form_names(const struct schema *schema, char *out, size_t size);
/* Finds the form that has a field NAME; NULL: there is none. */
const struct schema *form_with(const struct schema *schema, const char *name);

/* ---- decoding */

#define PATH_SIZE  sizeof(((struct problem *)0)->path)
#define FOUND_SIZE 72

struct decoder {
	unsigned flags;
	struct problems *problems;
};

/* A value that is being decoded, with its field and path. */
struct schema_place {
	const struct field *f;
	const json_t *in;
	const char *path;
};

/* Joins "quorum" and "down" to "quorum.down". */
void schema_join_path(char out[PATH_SIZE], const char *path, const char *name);
/* Writes, for example, "monitors[2]". */
void schema_index_path(char out[PATH_SIZE], const char *path, size_t i);
/* Writes the value as it may be shown: cut, and without control characters. Returns OUT. */
const char *schema_show(const struct schema_place *at, char out[FOUND_SIZE]);
/* Like schema_show(), but without quotes, and also for secrets. So it must not be called for
 * these. */
const char *schema_show_bare(const json_t *in, char out[FOUND_SIZE]);
/* Adds a problem. WHY is the middle of the sentence, for example "needs a unit, for example 5s". */
PRINTF_LIKE(3, 4)
void schema_refuse(const struct decoder *d, const struct schema_place *at, const char *why, ...);
void schema_refuse_type(const struct decoder *d, const struct schema_place *at);
/* Adds a problem with a field that exists, but not in the variant of SCOPE. */
void schema_refuse_variant(
	const struct decoder *d, const struct schema_place *at, const struct scope *scope);
/* Adds a problem for each member of IN that neither SCHEMA nor FORM knows. FORM is the form of the
 * object; NULL: it has none. */
void schema_refuse_unknown(const struct decoder *d, const struct schema *schema,
	const struct schema *form, const struct scope *scope, const json_t *in, const char *path);

#define SCHEMA_EXACT 128u /* inside of an object that is `whole` */

/* Whether unknown members are ignored. */
static inline bool unknown_is_skipped(const struct decoder *d)
{
	return (d->flags & SCHEMA_WIRE) != 0 && (d->flags & SCHEMA_EXACT) == 0;
}

/* Whether the value of F is read from this input. */
static inline bool field_is_read(const struct decoder *d, const struct field *f)
{
	bool wire = (d->flags & SCHEMA_WIRE) != 0;

	return wire || (f->flags & (FIELD_READONLY | FIELD_WIRE)) == 0;
}

/* Both decode a single JSON value, the first one a text. They return 0, or -1 after adding a
 * problem. See schema_scalar.c. */
MUST_CHECK int schema_decode_text(
	const struct decoder *d, const struct schema_place *at, char **out);
MUST_CHECK int schema_decode_scalar(
	const struct decoder *d, const struct schema_place *at, void *out);

#endif
