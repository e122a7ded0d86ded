// SPDX-License-Identifier: MIT
/*
 * An older program would lose members of documents that it does not know. So a store has another number as soon as its
 * documents change, not only its tables, and an older program refuses it. tests/stored-documents has the members and the
 * number that belong together.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/registry/former.h"
#include "coordinator/registry/object.h"
#include "coordinator/store/sqlite/sqlite.h"
#include "proto/base/buf.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PATH "tests/stored-documents"

static void list(struct buf *out, const char *path, const struct schema *schema)
{
	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];
		char *inner = mem_printf("%s.%s", path, f->name);

		ensure(buf_printf(out, "%s %d\n", inner, (int)f->type) == 0);
		if (f->sub)
			list(out, inner, f->sub);
		free(inner);
	}
}

/* The number in the first line, and all members of all documents behind it. */
static char *present(void)
{
	struct buf out;

	buf_init(&out, 1 << 20);
	ensure(buf_printf(&out, "%d\n", sqlite_state_schema.n_steps) == 0);
	for (const struct object_type *const *type = object_types; *type; type++)
		list(&out, (*type)->schema->name, (*type)->schema);
	list(&out, pause_schema.name, &pause_schema);
	list(&out, former_monitor_schema.name, &former_monitor_schema);
	return buf_take(&out);
}

static char *read_kept(void)
{
	char *text = mem_alloc(1 << 20);
	FILE *f = fopen(PATH, "r");

	if (f) {
		text[fread(text, 1, (1 << 20) - 1, f)] = '\0';
		fclose(f);
	}
	return text;
}

static void write_kept(const char *text)
{
	FILE *f = fopen(PATH, "w");

	ensure(f && fputs(text, f) >= 0 && fclose(f) == 0);
}

static void other_documents_have_another_number(void **state)
{
	char *now = present(), *kept = read_kept();
	bool same = strcmp(now, kept) == 0, same_number = atoi(now) == atoi(kept);

	(void)state;
	if (!same && getenv("PAGES") && strcmp(getenv("PAGES"), "write") == 0)
		write_kept(now);
	else if (!same && same_number)
		fail_msg(
			"the documents of the store have changed, and its number is still %d. If a "
			"release has that number, add a step to state_steps in "
			"coordinator/store/sqlite/schema.c (\"\" will do); then run this test with "
			"PAGES=write",
			atoi(now));
	else if (!same)
		fail_msg(PATH " is not up to date: run this test with PAGES=write");
	free(now);
	free(kept);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(other_documents_have_another_number)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
