// SPDX-License-Identifier: MIT
#include "coordinator/explain/usual_times.h"

#include "proto/base/member.h"

#include <string.h>

int64_t usual_times_response_us(const json_t *result)
{
	const json_t *us = json_object_get(json_object_get(result, "ping"), "avg_us");

	if (!json_is_integer(us))
		us = json_object_get(json_object_get(result, "phases"), "total_us");
	return json_is_integer(us) ? json_integer_value(us) : UNSET;
}

void usual_times_set_limit(struct rehearsal_vote *vote, const struct unusual_policy *policy,
	const json_t *regions, const char *region)
{
	const json_t *row, *us = NULL;
	size_t i;

	json_array_foreach (regions, i, row)
		if (strcmp(member_text_or_empty(row, "region"), region) == 0)
			us = json_array_get(json_object_get(row, "usual_us"),
				(size_t)unusual_hour_of(vote->started_at_ms));
	vote->sample.for_ms = policy->for_ms;
	vote->sample.limit_us = unusual_limit_us(
		policy, json_is_integer(us) ? json_integer_value(us) : UNUSUAL_NONE);
}
