// SPDX-License-Identifier: MIT
/*
 * Calendar events of systemd. Four bytes are an instant in seconds, and the rest is the text. What is refused has a reason; the next
 * time of what is accepted is not in the past, and no other time lies before it.
 */
#include "coordinator/jobs/schedule.h"
#include "proto/base/mem.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

#define HEAD_BYTES 4

static void try_event(const struct calendar_event *event, int64_t from_s)
{
	struct schedule s = {.is_event = true, .event = *event};
	int64_t next_s = calendar_event_next(event, from_s);

	ensure(next_s >= from_s);
	if (next_s != INT64_MAX) {
		ensure(calendar_event_next(event, next_s) == next_s);
		ensure(calendar_event_next(event, from_s + (next_s - from_s) / 2) == next_s);
	}
	s.zone = zone_or_utc(event->zone[0] ? event->zone : "Australia/Lord_Howe");
	ensure(schedule_next(&s, from_s * 1000) > from_s * 1000);
	schedule_close(&s);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	struct calendar_event event;
	const char *why = NULL;
	int64_t from_s = 0;

	if (size_bytes < HEAD_BYTES || size_bytes > 512)
		return 0;
	for (int i = 0; i < HEAD_BYTES; i++)
		from_s = from_s << 8 | data[i];
	char *text = mem_strndup((const char *)data + HEAD_BYTES, size_bytes - HEAD_BYTES);

	if (calendar_event_parse(text, &event, &why) == 0)
		try_event(&event, from_s);
	else
		ensure(why && *why);
	free(text);
	return 0;
}
