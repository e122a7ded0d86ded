// SPDX-License-Identifier: MIT
#include "cli/commands/pauses.h"

#include "proto/base/member.h"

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

const json_t *pauses_longest(const json_t *monitor)
{
	const json_t *pause, *longest = NULL;

	for (size_t i = 0; (pause = pauses_get(monitor, i)); i++) {
		const char *until = member_text(pause, "until");

		if (!until)
			return pause;
		/* The API writes all times in UTC and with the same number of digits. */
		if (!longest || strcmp(until, member_text(longest, "until")) > 0)
			longest = pause;
	}
	return longest;
}

const char *pauses_end(const json_t *monitor)
{
	return member_text(pauses_longest(monitor), "until");
}
