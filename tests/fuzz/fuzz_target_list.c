// SPDX-License-Identifier: MIT
/* Any bytes as the list of `quorate monitor add --list`: an error, or rows in the order of their lines, each with a target or an error. */
#include "cli/import/target_list.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/check_kind.h"

#include <stdint.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const char *why = NULL;
	json_t *items = target_list_parse((const char *)data, size, &why), *item;
	int64_t line = 0;
	size_t i;

	ensure(items || why);
	json_array_foreach (items, i, item) {
		const char *name = value_text(item, "name", NULL),
			   *target = value_text(item, "target", NULL);

		ensure(value_int(item, "line", 0) > line);
		line = value_int(item, "line", 0);
		if (value_at(item, "error")) {
			ensure(!name && !target);
			continue;
		}
		ensure(name && name[0] && !strpbrk(name, "\t\r\n"));
		ensure(target && target[0] && !strpbrk(target, "\t\r\n"));
		ensure(check_kind_find(value_text(item, "type", "")) != -1);
	}
	json_decref(items);
	return 0;
}
