// SPDX-License-Identifier: MIT
/* See the header. */
#include "coordinator/explain/json.h"

#include "proto/base/clock.h"
#include "quorate/monitor.h"

json_t *json_time(int64_t wall_ms)
{
	char text[TIME_TEXT_SIZE];

	return wall_ms == UNSET ? json_null() : json_string(time_format(wall_ms, text));
}

json_t *json_id(const struct id *id)
{
	char text[ID_TEXT_SIZE];

	return json_string(id_format(id, text));
}

json_t *json_percent(int64_t thousandths)
{
	return thousandths < 0 ? json_null() : json_real((double)thousandths / 1000);
}
