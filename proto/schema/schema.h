// SPDX-License-Identifier: MIT
/*
 * A table of fields describes an object. Everything that must agree about the object is made from
 * this table: the decoder (JSON -> struct) with its error messages, the encoder, the release of
 * memory, the JSON Schema in openapi.json, and the lists of options in the man pages. Configuration
 * files, monitors, bodies of API requests and messages of the protocol all use it.
 *
 * An error message says where the mistake is, what was found, and what is accepted:
 *
 *   path           message
 *   -------------  ---------------------------------------------------------------------------
 *   interval       '5' needs a unit, for example 5s; accepted: a duration from 1s to 24h
 *   expect.prot    unknown option; did you mean 'port'?
 *   expect.port    not an option of type http, only of: tcp
 */
#ifndef QUORATE_BASE_SCHEMA_H
#define QUORATE_BASE_SCHEMA_H

#include "quorate/attr.h"
#include "quorate/list.h"
#include "quorate/since.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* The errors in an input. At most PROBLEMS_MAX are kept. */
#define PROBLEMS_MAX 16
enum problem_kind { PROBLEM_OTHER, PROBLEM_UNKNOWN_OPTION, PROBLEM_QUOTA };
struct problem {
	enum problem_kind kind;
	char path[160]; /* "monitors[3].expect.status"; "" for the whole input */
	char message[320];
};

struct problems {
	struct problem item[PROBLEMS_MAX];
	size_t n; /* problems in `item`; `total` includes those that are not kept */
	size_t total;
};
void problems_add(struct problems *p, const char *path, const char *format, ...) PRINTF_LIKE(3, 4);
/* Adds a problem with the member NAME (may be "") of the object at PATH. */
void problems_add_at(struct problems *p, const char *path, const char *name, const char *format,
	...) PRINTF_LIKE(4, 5);
/* Sets the KIND of the problems that were added since P had N_BEFORE of them. */
void problems_set_kind(struct problems *p, size_t n_before, enum problem_kind kind);

enum field_type {
	FIELD_BOOL,     /* bool                JSON true/false */
	FIELD_INT,      /* int64_t             integer, min … max */
	FIELD_NUMBER,   /* double              number, min … max */
	FIELD_DURATION, /* int64_t ms          "60s", min … max */
	FIELD_PERCENT,  /* double 0 … 100      "20%" or a number */
	FIELD_STRING,   /* char *              UTF-8 without NUL, min … max bytes (max 0: 4096) */
	FIELD_ENUM,     /* int                 one of names[] */
	FIELD_ID,       /* struct id           UUID string */
	FIELD_TIME,     /* int64_t wall ms     RFC 3339 string */
	FIELD_STRINGS, /* struct strings      list of strings, at most max items (one string is taken as
			  a list of one) */
	FIELD_PAIRS,       /* struct pairs        object of strings, at most max members */
	FIELD_OBJECT,      /* embedded struct     sub */
	FIELD_LIST,        /* struct list         list of sub, at most max items */
	FIELD_CREDENTIAL,  /* struct credential  a string as for STRING, or {"secret": NAME} */
	FIELD_CREDENTIALS, /* struct pairs      object of such, at most max members */
	FIELD_CUSTOM       /* anything            custom */
};

/* JSON null is the same as an absent field. */
#define FIELD_REQUIRED 1u /* must be present in the input */
/* The field appears in responses. Users may send it, but it is ignored (SCHEMA_STRICT). */
#define FIELD_READONLY 2u
/* The value never appears in an error message, is encoded as "[redacted]" with SCHEMA_REDACT, and
 * is overwritten before it is freed. Credentials are always secret, but the name in {"secret":
 * NAME} is shown. */
#define FIELD_SECRET 4u
#define FIELD_WIRE   8u /* decoded and encoded with SCHEMA_WIRE only */
/* The field concerns the verdict over several checks, so it is not an option of a single check. */
#define FIELD_OF_VERDICT 16u
/* The field is omitted at its default even with SCHEMA_FULL, because an older CLI reads this
 * object and would reject an unknown name. */
#define FIELD_SPARSE 32u
/* The field is encoded even when it is not set: as false, or else as null. An object with only
 * such members counts as not set. */
#define FIELD_ALWAYS 64u
/* The last field of a table, a JSON block without a name. It keeps the members for which the table has no field. */
#define FIELD_OTHERS 128u
/* The option has no effect without TLS. */
#define FIELD_OF_TLS 256u
/* The option decides where the check connects. */
#define FIELD_DESTINATION 512u
/* The option decides who else may get the monitor's credentials. */
#define FIELD_CREDENTIALS_TO 1024u
/* No row sets this flag: schema_each_marked() finds the rows with `since` by it. */
#define FIELD_NEW 2048u

struct schema;

/* For values that none of the types above can describe, such as a list of status classes. */
struct field_custom {
	/* Returns 0, or -1 with a static string in *WHY that describes the accepted values. */
	int (*decode)(const json_t *in, void *out, const char **why);
	/* Returns a new reference; NULL: the value is not set and is left out. */
	json_t *(*encode)(const void *in);
	void (*unset)(void *out); /* sets the value that means "not set" */
	void (*clear)(void *out); /* NULL: the value owns no memory */
	const char *json_schema;  /* the JSON Schema of the value, as text */
};

struct field {
	const char *name;
	enum field_type type;
	size_t offset;
	/* If not 0, the offset of a pointer in the struct; `offset` is then relative to the
	 * pointer's target. An OBJECT field owns that target. Other such fields follow that
	 * OBJECT in the table, and own no memory. */
	size_t behind;
	unsigned flags;
	/* For an option of monitors that the previous release lacks: the release that adds it. */
	enum min_version since;
	/* Both 0: numbers have no bounds, and strings and lists have the general limit. */
	int64_t min, max;
	const char *const *names; /* ENUM: its names, then NULL */
	const struct schema *sub; /* OBJECT, LIST */
	const struct field_custom *custom;
	/* CREDENTIALS: the NULL-terminated names of the members that should be secrets. */
	const char *const *sensitive;
	/* A bit for each variant of the object that has the field; 0: all have it. */
	uint32_t variants;
	/* The variants for which it is FIELD_SPARSE, because they got the field later than the others. */
	uint32_t sparse_variants;
	/* The default as JSON text, for example "\"60s\"" or "5". NULL: there is none. */
	const char *fallback;
	/* The documented default for user input, if the object's decoder applies a different one
	 * there. Messages and stored documents keep `fallback`, because older versions assume
	 * it. NULL: both are the same; "null": it depends on other fields. */
	const char *input_fallback;
	/* A description of the accepted values; NULL: derived from type, min, max and names. */
	const char *accepts;
	const char *doc; /* one sentence for documentation */
	/* The kind of thing that the value names, such as "monitor" or "time_zone"; NULL: none. It is "x-refers-to" in the JSON
	 * Schema, and makes the dashboard offer a list. The kinds are in coordinator/web/src/forms/references.js. */
	const char *refers;
	/* LIST: converts a word of a command line to an item, a new reference. NULL: items are
	 * written as YAML. */
	json_t *(*word)(const char *text);
	const char *word_form; /* an example of such a word */
	/* An additional validator for the decoded value (may be NULL). Returns 0, or -1 with a
	 * static string in *WHY that describes the accepted values. */
	int (*check)(const void *value, const char **why);
	/* Replaces other spellings in a decoded value, before `check`. May be NULL. */
	void (*normalize)(void *value);
};

/* What schema_clear() has to free, determined once, because results are cleared by the hundred
 * thousand. A schema that uses it has one in static memory. */
#define SCHEMA_OWNED_MAX 96
struct schema_owned {
	bool known;
	size_t n_texts, n;
	uint32_t text[SCHEMA_OWNED_MAX]; /* offsets of strings, which only need free() */
	struct {
		const struct field *field;
		size_t offset;
	} item[SCHEMA_OWNED_MAX]; /* values that need more than free() */
};

/*
 * An object may have several forms: a channel is a webhook, or something else. Each form has its
 * own table and struct. Its members are written beside the other members of the object. The member
 * with the same name as the table says which form the object has.
 */
struct schema_form {
	const struct schema *schema; /* the table of the form; NULL: the object has none */
	void *object;                /* owned; the struct that `schema` describes */
};

struct schema {
	const char *name; /* name of the object in the documentation: "monitor" */
	const struct field *fields;
	size_t n_fields;
	size_t size_bytes; /* size of the struct */
	/* Name of an ENUM field of this schema. Its value v selects the variant with the bit 1<<v.
	 * NULL: the variant of the enclosing object applies. */
	const char *selector;
	/* Checks rules over several fields, and adds its own problems. May be NULL. PATH is that of
	 * the object. */
	void (*check)(const void *object, const char *path, struct problems *problems);
	/* Returns the forms of the object one by one, then NULL. NULL: there are no forms. */
	const struct schema *(*form)(size_t i);
	size_t form_offset; /* offset of the struct schema_form in the struct */
	/* NULL: determined at each call; must be NULL for objects with forms. */
	struct schema_owned *owned;
	/* Without some of its members the object would mean something else (see SCHEMA_WHOLE). */
	bool whole;
};

/* Flags for decoding and encoding. */
#define SCHEMA_STRICT 0u /* for input from people: unknown fields are problems */
/* For messages: unknown fields are skipped, WIRE and READONLY fields are read. */
#define SCHEMA_WIRE   1u
#define SCHEMA_REDACT 2u /* encoding: secrets become "[redacted]" */
#define SCHEMA_FULL   4u /* encoding: includes fields that have their default */
/* Decoding with SCHEMA_WIRE: in objects that are `whole`, and below them, unknown fields are
 * problems. */
#define SCHEMA_WHOLE 8u

/*
 * Decodes IN into OUT (SIZE_BYTES of memory, whose old content is ignored). Every field is set: to
 * the input, to its default, or to "not set" (NULL, -1, false, empty). Returns 0, or -1 if a
 * problem was added to PROBLEMS. In both cases OUT must be cleared with schema_clear().
 */
MUST_CHECK int schema_decode(const struct schema *schema, unsigned flags, const json_t *in,
	void *out, struct problems *problems);
/* Like schema_decode(), for an object inside of a larger document. PATH ("monitors[3]") is the
 * beginning of all paths in PROBLEMS. */
MUST_CHECK int schema_decode_at(const struct schema *schema, unsigned flags, const json_t *in,
	void *out, const char *path, struct problems *problems);
/* Adds a warning to QUESTIONS for each value in IN that is valid but often a mistake, such as
 * 0.2 for 20%. IN is an object as the user wrote it. */
void schema_question(const struct schema *schema, const json_t *in, const char *path,
	struct problems *questions);
/* Returns a new reference, never NULL. Fields that are not set are left out. */
json_t *schema_encode(const struct schema *schema, unsigned flags, const void *in);
struct field_place {
	const struct field *field;
	const char *path; /* "request.auth.token_url"; it has no positions in lists */
	json_t *value;    /* borrowed; encoded with SCHEMA_REDACT */
	bool is_in_whole; /* an object around it is `whole` */
};
/* Calls FN for each field that has one of FLAGS, and is not at its default in OBJECT. If OBJECT is
 * NULL, it calls FN for each field with one of FLAGS, without a value. */
void schema_each_marked(const struct schema *schema, const void *object, unsigned flags,
	void (*fn)(void *arg, const struct field_place *at), void *arg);
/* The values of those fields by their paths, as a new JSON object. */
json_t *schema_marked_values(const struct schema *schema, const void *object, unsigned flags);
/* A quick test, for schemas without forms. If it is true, A and B have the same encoding. Otherwise
 * they still may, because a field that is not set is left out like one at its default. */
bool schema_identical(const struct schema *schema, const void *a, const void *b);
/* Frees the memory of all fields and sets the struct to zero. */
void schema_clear(const struct schema *schema, void *object);
/* Like schema_clear(), for a struct that is freed afterwards: it is not set to zero. */
void schema_release(const struct schema *schema, void *object);
/* Sets every field to its default, or to "not set". */
void schema_defaults(const struct schema *schema, void *object);
/* For an option or a short form: TEXT as a number if it is one, otherwise as a string. A new reference. */
json_t *schema_number_or_text(const char *text);

/* ---- credentials: what all fields of this type have in common */

struct credential_place {
	const char *path; /* "request.headers.Authorization" */
	const struct field *field;
	const char *member; /* of CREDENTIALS: "Authorization"; NULL */
	const char *secret; /* name of the secret; NULL: the value itself was given */
	char **value;       /* NULL: the value of a secret, which is not known here */
};
typedef void (*credential_fn)(void *arg, const struct credential_place *at);
/* Calls FN for each credential that is set in OBJECT. FN may change the values. PATH is as in
 * schema_decode_at(). */
void schema_each_credential(
	const struct schema *schema, void *object, const char *path, credential_fn fn, void *arg);
/* A field validator that accepts NAME or ORGANIZATION/NAME. */
int secret_name_check(const void *value, const char **why);
/* Returns the short form of NAME: "default/NAME" is the same as "NAME". The result points into
 * NAME. */
const char *secret_name_short(const char *name);

/* Returns the JSON Schema (2020-12, as in OpenAPI 3.1) of the object, a new reference. */
json_t *schema_describe(const struct schema *schema);

#endif
