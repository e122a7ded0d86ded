// SPDX-License-Identifier: MIT
/*
 * The texts by which the name of a person is found and replaced in stored documents. They are compared as texts: this needs no index, and happens when
 * somebody asks what is stored about him, or wants to be forgotten.
 */
#include "coordinator/store/backend.h"

#include "proto/base/dump.h"
#include "proto/base/mem.h"

#include <stdlib.h>

static const char *const members[PERSON_MEMBERS] = {
	"acknowledged_by", "closed_by", "reopened_by", "by"};

char *person_text(int i, const char *person)
{
	json_t *name = json_string(person);
	char *text = name ? dump_json(name, JSON_ENCODE_ANY) : mem_strdup("\"\"");
	char *out = mem_printf("\"%s\":%s", members[i], text);

	free(text);
	json_decref(name);
	return out;
}
