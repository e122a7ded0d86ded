// SPDX-License-Identifier: MIT
#include "coordinator/jobs/stored_job.h"

#include "proto/base/utf8.h"

#include <stdlib.h>
#include <string.h>

// clang-format off
#define OF(member) offsetof(struct stored_job, member)
static const struct field record_fields[] = {
	{.name = "token", .type = FIELD_STRING, .offset = OF(token), .flags = FIELD_REQUIRED | FIELD_SECRET, .min = 16, .max = 128},
	{.name = "state", .type = FIELD_ENUM, .offset = OF(job.state), .names = job_state_names, .fallback = "\"new\""},
	{.name = "since", .type = FIELD_TIME, .offset = OF(job.since_wall_ms), .flags = FIELD_REQUIRED},
	{.name = "running", .type = FIELD_BOOL, .offset = OF(job.running), .fallback = "false"},
	{.name = "started_at", .type = FIELD_TIME, .offset = OF(job.started_wall_ms)},
	{.name = "first_started_at", .type = FIELD_TIME, .offset = OF(job.first_started_wall_ms)},
	{.name = "ended_at", .type = FIELD_TIME, .offset = OF(job.ended_wall_ms)},
	{.name = "ran_ms", .type = FIELD_INT, .offset = OF(job.ran_ms)},
	{.name = "exit_status", .type = FIELD_INT, .offset = OF(job.exit_status)},
	{.name = "owed", .type = FIELD_BOOL, .offset = OF(job.owed), .fallback = "false"},
	{.name = "postponed_until", .type = FIELD_TIME, .offset = OF(job.postponed_wall_ms)},
	{.name = "failed_at", .type = FIELD_TIME, .offset = OF(job.failed_wall_ms)},
	{.name = "excuse", .type = FIELD_ENUM, .offset = OF(job.excuse), .names = job_excuse_names, .fallback = "\"none\""},
	{.name = "excused_until", .type = FIELD_TIME, .offset = OF(job.excused_until_wall_ms)},
	{.name = "known_failure", .type = FIELD_INT, .offset = OF(known_failure)},
	{.name = "informed_at", .type = FIELD_TIME, .offset = OF(informed_wall_ms)},
	{.name = "output", .type = FIELD_STRING, .offset = OF(output), .max = OUTPUT_KEPT_BYTES},
};
#undef OF
// clang-format on
const struct schema stored_job_schema = {.name = "heartbeat",
	.fields = record_fields,
	.n_fields = ARRAY_LEN(record_fields),
	.size_bytes = sizeof(struct stored_job)};

/* Replaces what terminals and pages would act upon, in place. */
static void replace_controls(char *text)
{
	uint32_t c;

	for (size_t n; *text; text += n) {
		n = utf8_decode(text, &c);
		if (c != '\n' && c != '\t' && utf8_is_unsafe(c))
			memset(text, ' ', n);
	}
}

char *output_keep(const char *data, size_t n)
{
	size_t skip = n > OUTPUT_KEPT_BYTES ? n - OUTPUT_KEPT_BYTES : 0;
	char *text, *end;

	while (skip > 0 && skip < n && ((unsigned char)data[skip] & 0xc0) == 0x80)
		skip++; /* the rest of a character */
	text = utf8_clean(data + skip, n - skip, OUTPUT_KEPT_BYTES);
	replace_controls(text);
	for (end = text + strlen(text); end > text && strchr(" \t\n", end[-1]);)
		*--end = '\0';
	memmove(text, text + strspn(text, "\n"), strlen(text) + 1 - strspn(text, "\n"));
	if (*text)
		return text;
	free(text);
	return NULL;
}

const char *output_tail(const char *output, size_t max)
{
	size_t n = strlen(output);
	const char *from = output + (n > max ? n - max : 0), *line;

	if (from == output || from[-1] == '\n')
		return from;
	line = strchr(from, '\n');
	if (line)
		return line + 1;
	while (((unsigned char)*from & 0xc0) == 0x80)
		from++;
	return from;
}
