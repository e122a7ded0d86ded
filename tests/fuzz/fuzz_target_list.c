// SPDX-License-Identifier: MIT
/* Any bytes as a list of monitors: they are rejected, or each reported line is exactly one of a monitor, skipped, and an error. */
#include "coordinator/lists/list.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/check_kind.h"

#include <stdint.h>
#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_lines(const json_t *list, bool *seen, size_t n_lines)
{
	json_int_t last = 0;
	json_t *item;
	size_t i;

	ensure(json_is_array(list));
	json_array_foreach (list, i, item) {
		json_int_t line = member_int(item, "line");

		ensure(line > last && (size_t)line <= n_lines && !seen[line]);
		seen[last = line] = true;
	}
}

static void check_monitor(const json_t *monitor)
{
	const char *name = member_text(monitor, "name"), *target = member_text(monitor, "target");

	ensure(name && name[0] && !strpbrk(name, "\t\r\n"));
	ensure(target && target[0] && !strpbrk(target, "\t\r\n"));
	ensure(check_kind_find(member_text_or_empty(monitor, "type")) != -1);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const char *const lists[] = {"items", "skipped", "errors"};
	static const struct list_name_rules rules = {name_form, name_has_invisible};
	static const char *const sets[] = {NULL, "Shift_JIS", "windows-1258", "UTF-16"};
	char why[MESSAGE_SIZE] = "", *text = NULL;
	json_t *item;
	size_t i;

	for (i = 0; !text && i < ARRAY_LEN(sets); i++)
		text = list_decode((const char *)data, size, sets[i], why);
	ensure(text || *why);
	if (!text)
		return 0;
	struct list_reader *r = list_reader_new(text, &rules);

	free(text);
	for (size_t steps = 0; list_reader_step(r); steps++)
		ensure(steps <= 3 * (size + 1));
	bool *seen = mem_array(size + 2, sizeof(*seen));

	for (i = 0; i < ARRAY_LEN(lists); i++)
		check_lines(json_object_get(list_reader_result(r), lists[i]), seen, size + 1);
	json_array_foreach (json_object_get(list_reader_result(r), "items"), i, item)
		check_monitor(json_object_get(item, "monitor"));
	free(seen);
	list_reader_free(r);
	return 0;
}
