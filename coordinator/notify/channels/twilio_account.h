// SPDX-License-Identifier: MIT
/* What calls and SMS have in common: the rules for the keys of a Twilio account, and its login. */
#ifndef QUORATE_NOTIFY_TWILIO_ACCOUNT_H
#define QUORATE_NOTIFY_TWILIO_ACCOUNT_H

#define TWILIO_API_URL         "https://api.twilio.com/2010-04-01"
#define TWILIO_TOKEN_MAX_BYTES 128

/* Rules for fields: a telephone number in the form of E.164, a list of them, and the SID of an
 * account. */
int twilio_check_number(const void *value, const char **why);
int twilio_check_numbers(const void *value, const char **why);
int twilio_check_account(const void *value, const char **why);

/* The header for an account that logs in with its SID and its token. The caller frees it. */
char *twilio_authorization(const char *account, const char *token);

#endif
