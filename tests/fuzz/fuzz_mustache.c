// SPDX-License-Identifier: MIT
/* Any text as a template of an organization: a mistake with a place in the text, or a result within its limit, in which values
 * are escaped. */
#include "coordinator/messages/mustache.h"
#include "proto/base/mem.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* The values have a '<', which stands for all that must not get out. */
static int put(struct buf *out, const char *value)
{
	for (; *value; value++)
		if (buf_add(out, *value == '<' ? "(" : value, 1) == -1)
			return -1;
	return 0;
}

static void check_fault(const struct mustache_fault *fault, const char *text)
{
	ensure(fault->line >= 1 && fault->column >= 1 && fault->why[0] != '\0');
	ensure((size_t)fault->line <= strlen(text) + 1 &&
		(size_t)fault->column <= strlen(text) + 1);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	json_t *values = json_pack("{s:s, s:b, s:[{s:s}, {s:s}, s], s:{s:s}}", "name", "<b>", "yes",
		1, "list", "name", "<1>", "name", "<2>", "<3>", "label", "team", "<t>");
	struct mustache_fault fault = {0};
	char *text = mem_strndup((const char *)data, size);
	bool literal = strchr(text, '<') != NULL;
	struct mustache *t = mustache_new(text, &fault);

	if (t) {
		char *out = mustache_render(t, values, put);
		ensure(!out ||
			(strlen(out) <= MUSTACHE_MAX_BYTES && (literal || !strchr(out, '<'))));
		free(out);
	} else {
		check_fault(&fault, text);
	}
	mustache_free(t);
	free(text);
	json_decref(values);
	return 0;
}
