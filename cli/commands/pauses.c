// SPDX-License-Identifier: MIT
#include "cli/commands/pauses.h"

#include <string.h>

const json_t *pauses_get(const json_t *monitor, size_t i)
{
	const json_t *newest = json_object_get(monitor, "pause");
	const json_t *others = json_object_get(newest, "others");

	if (i == 0)
		return newest;
	return i <= json_array_size(others) ? json_array_get(others, json_array_size(others) - i)
					    : NULL;
}

const char *pauses_end(const json_t *monitor)
{
	const json_t *pause;
	const char *last = NULL;

	for (size_t i = 0; (pause = pauses_get(monitor, i)); i++) {
		const char *until = json_string_value(json_object_get(pause, "until"));

		if (!until)
			return NULL;
		/* The API writes all times in UTC and with the same number of digits. */
		if (!last || strcmp(until, last) > 0)
			last = until;
	}
	return last;
}
