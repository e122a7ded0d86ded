// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/incident_key.h"

#include "coordinator/notify/notify.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

char *incident_key_of(const struct notification *notification)
{
	const json_t *data = notification->event.data;
	const char *part = notify_part_of(data);

	if (notification->event.incident)
		return mem_printf("quorate-cause-%lld",
			(long long)value_int(notification->event.incident, "key", 0));
	if (notification->alert)
		return mem_strdup(notification->alert);
	if (part)
		return mem_printf("quorate-%s-%.200s", part, value_text(data, part, ""));
	return mem_printf("quorate-tested-%.200s-%s", value_text(data, "tested", ""),
		value_text(notification->message, "timestamp", ""));
}
