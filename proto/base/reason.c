// SPDX-License-Identifier: MIT
/* The functions for the table of reasons in quorate/reason.h. */
#include "quorate/reason.h"
#include "proto/base/mem.h"

#include <string.h>

static const struct {
	const char *code;
	enum reason_class class;
	enum reason_cause cause;
	const char *en, *ja;
} table[] = {
#define REASON_ROW(e, code, class, cause, en, ja)                                                  \
	{code, REASON_CLASS_##class, REASON_CAUSE_##cause, en, ja},
	REASON_TABLE(REASON_ROW)
#undef REASON_ROW
};

const char *const reason_class_names[] = {"ok", "down", "warning", "internal", NULL};

static void check_range(enum reason reason)
{
	ensure((unsigned)reason < REASON_COUNT);
}

const char *reason_code(enum reason reason)
{
	check_range(reason);
	return table[reason].code;
}

enum reason_class reason_class(enum reason reason)
{
	check_range(reason);
	return table[reason].class;
}

enum reason_cause reason_cause(enum reason reason)
{
	return (unsigned)reason < REASON_COUNT ? table[reason].cause : REASON_CAUSE_NONE;
}

const char *reason_text_en(enum reason reason)
{
	check_range(reason);
	return table[reason].en;
}

const char *reason_text_ja(enum reason reason)
{
	check_range(reason);
	return table[reason].ja;
}

enum reason reason_find(const char *code)
{
	int i = 0;

	while (i < REASON_COUNT && strcmp(table[i].code, code) != 0)
		i++;
	return (enum reason)i;
}
