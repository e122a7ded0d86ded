// SPDX-License-Identifier: MIT
/* Twilio's voice callbacks and the responses to them (twilio.com/docs: "Webhooks security",
 * "TwiML"). */
#ifndef QUORATE_NOTIFY_TWILIO_H
#define QUORATE_NOTIFY_TWILIO_H

#include <jansson.h>

/*
 * Whether SIGNATURE is that of a request to URL with the fields of FORM, by an account with TOKEN.
 * Twilio signs the URL with its port or without it.
 */
bool twilio_verify(const char *token, const char *url, const json_t *form, const char *signature);

/* What a person hears. */
struct twilio_speech {
	const char *language; /* "en-US" */
	const char *text;
	const char *menu; /* what the keys do; NULL: the call ends after TEXT */
	const char *url;  /* where a pressed key is sent; unused without a menu */
};
/* SPEECH as TwiML. A menu is said twice. The caller frees the result. */
char *twilio_say(const struct twilio_speech *speech);

#endif
