// SPDX-License-Identifier: MIT
/*
 * Any text as the body of a response of Twilio, with each kind of status. An error shows nothing of the body but its code, because
 * the body repeats the phone number. A SID is safe in a URL, and a body without one changes nothing.
 */
#include "coordinator/notify/channels/twilio_response.h"
#include "proto/base/mem.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static int judge(long status, const char *text, struct delivery_result *out)
{
	*out = (struct delivery_result){0};
	return twilio_classify(
		&(struct post_response){.status = status, .text = text}, "refused", out);
}

static void try_judge(long status, const char *text)
{
	struct delivery_result result, of_code;
	char only_code[32];
	int error = judge(status, text, &result);

	ensure(error == 0 || (error > 0 && status == 400));
	ensure((result.outcome == DELIVERY_DONE) == (status / 100 == 2));
	ensure(result.outcome != DELIVERY_DEAD || error != 0);
	snprintf(only_code, sizeof(only_code), "{\"code\": %d}", error);
	ensure(judge(status, only_code, &of_code) == error);
	ensure(result.outcome == of_code.outcome && strcmp(result.error, of_code.error) == 0);
}

static void try_message(const char *text)
{
	struct twilio_message m = {.status = TWILIO_UNKNOWN, .sid = "earlier", .error = -1};

	twilio_message_read(&m, text);
	if (m.status == TWILIO_UNKNOWN) {
		ensure(strcmp(m.sid, "earlier") == 0 && m.error == -1);
		return;
	}
	ensure(m.error >= 0 && m.sid[TWILIO_SID_BYTES] == '\0');
	for (size_t i = 0; i < TWILIO_SID_BYTES; i++)
		ensure(isalnum((unsigned char)m.sid[i]));
}

static void try_call(const char *text)
{
	struct twilio_call call = {0};

	twilio_call_read(&call, text);
	ensure(call.sid[0] ? strlen(call.sid) == TWILIO_SID_BYTES : !call.is_over);
	for (const char *c = call.sid; *c; c++)
		ensure(isalnum((unsigned char)*c));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const long statuses[] = {201, 302, 400, 401, 429, 500};
	char *text = mem_strndup((const char *)data, size);

	for (size_t i = 0; i < ARRAY_LEN(statuses); i++)
		try_judge(statuses[i], text);
	try_message(text);
	try_call(text);
	free(text);
	return 0;
}
