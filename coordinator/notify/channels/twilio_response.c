// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/twilio_response.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define ERROR_MAX 999999

/*
 * Twilio has hundreds of codes, and adds new ones. So only those that are known to be final are
 * listed. An unreachable or unknown handset (30003, 30005) is not among them, since it may only be
 * switched off.
 */
static const int errors_of_message[] = {
	21211, /* the number is invalid */
	21214, /* the number cannot be reached */
	21217, /* the number does not appear to be valid */
	21268, /* the number is a premium or information service */
	21602, /* the text is empty */
	21610, /* the recipient has unsubscribed */
	21614, /* the number is no mobile number */
	21617, /* the text is too long */
	30004, /* the recipient blocks the message */
	30006, /* the number is a landline */
	30007, /* a carrier has filtered the text */
};

enum delivery_outcome twilio_outcome_of(int error)
{
	for (size_t i = 0; i < ARRAY_LEN(errors_of_message); i++)
		if (errors_of_message[i] == error)
			return DELIVERY_DEAD;
	return DELIVERY_DENIED;
}

/* Not every carrier says that it has filtered a text: 30004 is "blocked", and 30008 "unknown
 * error". */
bool twilio_may_be_filter(int error)
{
	return error == 30004 || error == 30007 || error == 30008;
}

static int error_in(const json_t *body, const char *member)
{
	int64_t error = value_int(body, member, 0);
	return error > 0 && error <= ERROR_MAX ? (int)error : 0;
}

/* The message in a response repeats the number, so only the code is shown. */
int twilio_classify(
	const struct post_response *response, const char *refusal, struct delivery_result *out)
{
	long status = response->code == CURLE_OK ? response->status : 0;
	post_classify(response, out);
	if (status == 401 || status == 403 || status == 404)
		post_deny(response, "Twilio does not accept the account or its token", out);
	if (status != 400)
		return 0;
	json_t *body = json_loads(response->text, 0, NULL);
	int error = error_in(body, "code");
	char *meaning = mem_printf("%s with its error %d", refusal, error);
	out->outcome = twilio_outcome_of(error);
	post_explain(out, meaning);
	free(meaning);
	json_decref(body);
	return error;
}

/* A SID becomes a part of a URL. */
static bool is_sid(const char *text, const char *prefix)
{
	return strlen(text) == TWILIO_SID_BYTES && strncmp(text, prefix, 2) == 0 &&
	       strspn(text + 2, "0123456789abcdefABCDEF") == TWILIO_SID_BYTES - 2;
}

static enum twilio_status status_of(const char *name)
{
	if (strcmp(name, "delivered") == 0 || strcmp(name, "read") == 0)
		return TWILIO_DELIVERED;
	if (strcmp(name, "undelivered") == 0 || strcmp(name, "failed") == 0 ||
		strcmp(name, "canceled") == 0)
		return TWILIO_UNDELIVERED;
	return TWILIO_PENDING;
}

void twilio_message_read(struct twilio_message *m, const char *text)
{
	json_t *body = json_loads(text, 0, NULL);
	const char *sid = value_text(body, "sid", "");
	if (is_sid(sid, "SM") || is_sid(sid, "MM")) {
		memcpy(m->sid, sid, sizeof(m->sid));
		m->status = status_of(value_text(body, "status", ""));
		m->error = error_in(body, "error_code");
	}
	json_decref(body);
}

bool twilio_call_is_over(const char *status)
{
	static const char *const ends[] = {"completed", "busy", "failed", "no-answer", "canceled"};
	for (size_t i = 0; i < ARRAY_LEN(ends); i++)
		if (strcmp(status, ends[i]) == 0)
			return true;
	return false;
}

void twilio_call_read(struct twilio_call *call, const char *text)
{
	json_t *body = json_loads(text, 0, NULL);
	const char *sid = value_text(body, "sid", "");
	if (is_sid(sid, "CA")) {
		memcpy(call->sid, sid, sizeof(call->sid));
		call->is_over = twilio_call_is_over(value_text(body, "status", ""));
	}
	json_decref(body);
}
