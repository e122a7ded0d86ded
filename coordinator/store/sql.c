// SPDX-License-Identifier: MIT
/* Parameters of statements, and the encryption of the documents of objects. */
#include "coordinator/store/sql.h"

#include "proto/base/mem.h"

#include <stdlib.h>

struct sql_value sql_int(int64_t number)
{
	return (struct sql_value){.type = SQL_INT, .number = number};
}

struct sql_value sql_text(const char *text)
{
	return (struct sql_value){.type = SQL_TEXT, .data = text};
}

struct sql_value sql_bytes(const void *bytes, size_t size_bytes)
{
	return (struct sql_value){.type = SQL_BYTES, .data = bytes, .size_bytes = size_bytes};
}

struct sql_value sql_id(const struct id *id)
{
	return sql_bytes(id, sizeof(*id));
}

static int add(struct sql_args *a, struct sql_value value)
{
	ensure(a->n < SQL_ARGS_MAX);
	a->value[a->n] = value;
	return ++a->n;
}

int sql_add_int(struct sql_args *a, int64_t number)
{
	return add(a, sql_int(number));
}

int sql_add_text(struct sql_args *a, const char *text)
{
	return add(a, sql_text(text));
}

int sql_take_text(struct sql_args *a, char *taken)
{
	int number = sql_add_text(a, taken);

	a->owned[number - 1] = taken;
	return number;
}

int sql_add_id(struct sql_args *a, const struct id *id)
{
	return add(a, sql_id(id));
}

void sql_args_clear(struct sql_args *a)
{
	for (int i = 0; i < a->n; i++)
		free(a->owned[i]);
	*a = (struct sql_args){0};
}

/* The associated data of the encryption. Its layout is part of the stored format. */
struct object_row {
	uint8_t kind;
	struct id id;
};

uint8_t *sql_seal_object(const struct seal_key *key, enum store_kind kind, const struct id *id,
	const char *document, size_t size_bytes)
{
	struct object_row row = {(uint8_t)kind, *id};
	uint8_t *sealed = mem_alloc(size_bytes + SEAL_ROOM);

	seal(key, &row, sizeof(row), document, size_bytes, sealed);
	return sealed;
}

json_t *sql_unseal_object(const struct seal_key *key, enum store_kind kind, const struct id *id,
	const void *sealed, size_t size_bytes)
{
	struct object_row row = {(uint8_t)kind, *id};
	char *text = mem_alloc(size_bytes + 1);
	int64_t n = unseal(key, &row, sizeof(row), sealed, size_bytes, text);
	json_t *document = n == -1 ? NULL : row_document(text, (size_t)n);

	free(text);
	return document;
}
