// SPDX-License-Identifier: MIT
#include "tests/whole/record.h"

#include "proto/base/mem.h"
#include "tests/whole/machine.h"

#include <stdio.h>

#define RECORD_FILE "record.jsonl" /* in the current directory */

/* The file is closed each time, because the process may be killed at any moment. */
void record_add(json_t *entry)
{
	FILE *out = fopen(RECORD_FILE, "a");

	ensure(out && entry);
	json_object_set_new(entry, "at_ms", json_integer(machine_now_ms()));
	ensure(json_dumpf(entry, out, JSON_COMPACT) == 0 && fputc('\n', out) != EOF);
	ensure(fclose(out) == 0);
	json_decref(entry);
}

void record_action(int index, json_t *saw)
{
	record_add(json_pack("{s:i, s:o*}", "action", index, "saw", saw));
}

void record_message(int channel, const char *body)
{
	record_add(json_pack("{s:i, s:o}", "to", channel, "body", json_loads(body, 0, NULL)));
}

json_t *record_read(void)
{
	FILE *in = fopen(RECORD_FILE, "r");
	json_t *all = json_array(), *entry;

	while (in && (entry = json_loadf(in, JSON_DISABLE_EOF_CHECK, NULL)))
		json_array_append_new(all, entry);
	if (in)
		fclose(in);
	return all;
}
