// SPDX-License-Identifier: MIT
/* What the responses of Twilio's API mean, for calls and SMS (twilio.com/docs, "Messages resource"
 * and api/errors). */
#ifndef QUORATE_NOTIFY_TWILIO_RESPONSE_H
#define QUORATE_NOTIFY_TWILIO_RESPONSE_H

#include "coordinator/notify/channels/post.h"

#define TWILIO_SID_BYTES 34

/* DELIVERY_DEAD if Twilio's ERROR concerns the recipient or the text, and otherwise
 * DELIVERY_DENIED. */
enum delivery_outcome twilio_outcome_of(int error);
/* Whether a carrier that blocks links can be the cause of ERROR. */
bool twilio_may_be_filter(int error);
/* Classifies the response to a request for a call or an SMS. REFUSAL begins the explanation of the
 * status 400. Returns Twilio's error code; 0: there is none. */
int twilio_classify(
	const struct post_response *response, const char *refusal, struct delivery_result *out);

struct twilio_message {
	enum twilio_status {
		TWILIO_UNKNOWN, /* no response has named the message */
		TWILIO_PENDING, /* some carriers never report more */
		TWILIO_DELIVERED,
		TWILIO_UNDELIVERED
	} status;
	char sid[TWILIO_SID_BYTES + 1]; /* letters and digits */
	int error;                      /* 0: there is none */
};
/* Updates M from TEXT, a Message resource. Anything else leaves M unchanged. */
void twilio_message_read(struct twilio_message *m, const char *text);

struct twilio_call {
	char sid[TWILIO_SID_BYTES + 1]; /* letters and digits; "": no response has named the call */
	bool is_over;
};
/* Updates CALL from TEXT, a Call resource. Anything else leaves CALL unchanged. */
void twilio_call_read(struct twilio_call *call, const char *text);
/* Whether STATUS is that of a call that has ended. */
bool twilio_call_is_over(const char *status);

#endif
